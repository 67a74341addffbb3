package provide

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/command/internal/trial"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/table"
	"xinqiao/policy/rule"
)

func newItemCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{Use: "item", Short: "Share a new item from a file, a database or a service"},
		newItemAdd(), newItemPublish())
}

func newItemAdd() *cobra.Command {
	r, answers := itemdraft.Request{Answers: map[string][]string{}}, map[string]*[]string{}
	cmd := &cobra.Command{
		Use:   "add CLASS/NAME --config FILE (--file FILE | --query SQL | --response FILE)",
		Short: "Draft the source mapping, catalogue entry and rule of a new item",
		Long: `Draft the source mapping, catalogue entry and rule of a new item from a CSV file, an .xlsx
workbook, a database query or a service's saved response. The subject column and the field types
are inferred from the data.

On a terminal the command prompts for what it cannot infer. It asks what can end a row, and how many
people should have a record. It then shows how it will read the data, and you confirm or correct that.

In a script, or with --yes, it lists every missing flag and exits with code 2. Rows that may not count
get no answer until you say whether they do, with --in-force and --not-in-force. Separate list values
with commas, or repeat the flag.

The drafts are checked before any file changes. No data is shared until two administrators
have signed the rule (xinqiao policy sign) and it is published (xinqiao item publish).`,
		Example: `  xinqiao item add civil/marriage-record --config node.yaml --file marriages.xlsx
  xinqiao item add civil/marriage-record --config node.yaml --query 'SELECT * FROM marriage' --url-file db.url
  xinqiao item add civil/deaths-match --config node.yaml --match --file deaths.xlsx`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			r.Item = exchange.Item(args[0])
			if !r.Item.Valid() {
				return cli.UsageError(cmd, itemNameError(args[0]))
			}
			for flag, values := range answers {
				r.Answers[flag] = *values
			}
			return addItem(cmd, r)
		},
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	cli.RequiredString(cmd, &r.ConfigPath, "config", "node configuration `file`")
	flags.StringVar(&r.File, "file", "", "the CSV or .xlsx `file`; it is copied to the exports directory")
	flags.StringVar(&r.Sheet, "sheet", "", "the `name` of the sheet, if several contain data")
	flags.StringVar(&r.Encoding, "encoding", "", "utf-8, utf-16 or gb18030 (default: detected)")
	flags.StringVar(&r.Query, "query", "", "a `SELECT` of all rows, without parameters")
	flags.StringVar(&r.URLFile, "url-file", "", "the `file` with the database's URL (default: the configured database)")
	flags.StringVar(&r.RowSecurity, "row-security", "",
		"`intended`, if rows that row-level security hides do not count")
	flags.StringVar(&r.Response, "response", "", "a `file` with a configured service's JSON or XML response")
	flags.BoolVar(&r.Replace, "replace", false, "redraft an existing item, and show every line that changes")
	flags.BoolVar(&r.Match, "match", false, "draft an item that says only who on a roll is in the data (数据比对)")
	flags.BoolVar(&r.AcceptProposals, "yes", false,
		"accept the proposed subjects, key and names, and never prompt; it does not say which rows count")
	for _, q := range r.Questions() {
		answers[q.Flag] = flags.StringArray(q.Flag, nil, q.Help)
	}
	cli.OutputFlag(cmd)
	cmd.MarkFlagsOneRequired("file", "query", "response")
	for _, pair := range [][]string{{"file", "query"}, {"file", "url-file"}, {"query", "sheet"}, {"query", "encoding"},
		{"response", "file"}, {"response", "query"}, {"response", "sheet"}, {"response", "encoding"},
		{"response", "url-file"}, {"file", "row-security"}, {"response", "row-security"}} {
		cmd.MarkFlagsMutuallyExclusive(pair...)
	}
	return cmd
}

// itemNameError says what is wrong with an invalid item name.
func itemNameError(item string) error {
	class, name, _ := strings.Cut(item, "/")
	switch {
	case strings.Count(item, "/") != 1:
		return exchange.Errorf("item %q is not CLASS/NAME: it needs one slash, as in civil/marriage-record", item)
	case !exchange.Dept(class).Valid():
		return exchange.Errorf("the class %q is invalid: "+
			"use 2 to 32 lower-case letters, digits and hyphens, starting with a letter", class)
	}
	return exchange.Errorf("the name %q is invalid: "+
		"use 2 to 48 lower-case letters, digits and hyphens, starting with a letter", name)
}

func addItem(cmd *cobra.Command, r itemdraft.Request) error {
	t := &trial.Trial{Dir: filepath.Join(filepath.Dir(r.ConfigPath), "..")}
	cfg, err := cli.LoadConfig(cmd)
	if err != nil {
		return err
	}
	inTrial := cfg.Department == trial.Holder && t.Check() == nil
	if inTrial && t.HasStandby() { // the active host would overwrite an edit on the standby
		active, err := t.ActiveHolder(cmd.Context())
		r.ConfigPath = t.Config(active)
		if err := errors.Join(err, cmd.Flags().Set("config", r.ConfigPath)); err != nil {
			return err
		}
	}
	cfg, standing, err := snapshot.LoadWithRules(cmd)
	if err != nil {
		return err
	}
	if r.Book, err = host.ReadRuleBook(cfg, "", standing); err != nil {
		return cli.Hint(err, "fix the existing catalogue and rules first")
	}
	if r.Provider = standing.Member(cfg.Department).USCC; r.Provider == "" {
		return cli.Hint(exchange.Errorf("no membership record found for %s", cfg.Department), "start the node first")
	}
	r.Config = cfg
	r.Clock = time.Now
	r.Progress = cmd.ErrOrStderr()
	if !r.AcceptProposals {
		r.Prompt = cli.TerminalPrompt(cmd)
		r.Confirm = r.Prompt
	}
	r.Translate = cli.LocaleOf(cmd).Translate
	if inTrial {
		r.Trial.Requester, r.Trial.Placeholder = trial.Requester, t.Placeholder()
	}
	result, err := r.Add(cmd.Context())
	if inTrial && r.LacksSubject(err) {
		return cli.Hint(err, render.PopulationHint)
	}
	if input, ok := errors.AsType[*itemdraft.InputError](err); ok {
		return cli.Usagef(cmd, "missing or invalid input; nothing was written:\n  %s",
			strings.Join(input.Problems, "\n  "))
	} else if err != nil {
		return cli.Advise(err, cli.On(table.ErrSheets, cli.ExitUsage, "name the sheet with --sheet"))
	}
	dropKeys(cmd, &result.Report)
	err = cli.Show(cmd, result, func(w io.Writer) { printDraftedItem(cmd, w, result, r.Confirm != nil) })
	if result.Report.Held {
		cli.Notef(cmd, "\nThe item is held: it will give no \"no record\", list, total or match, "+
			"for the reason above.\n"+
			"Correct the data and repeat this command with --replace. If the data is right, publish the item and run:\n"+
			"  xinqiao source accept %s --rows %d --config %s\n", r.Item, result.Report.Rows, cli.Visible(r.ConfigPath))
	}
	if slices.ContainsFunc(result.Report.Checks, func(c quality.Check) bool { return c.Withholds != "" }) {
		cli.Notef(cmd, "\nThe item will withhold responses until you settle the checks of the source above.\n"+
			"xinqiao source check repeats them.\n")
	}
	if inTrial {
		if result.Report.Quarantined > 0 {
			cli.Notef(cmd, "\nIf the quarantined identifiers are synthetic, run xinqiao trial start --synthetic%s\n",
				render.TrialDirFlag(t))
		}
		cli.Notef(cmd, "\nThis is a trial: decisions that you left out have placeholders. Next:\n"+
			"  xinqiao trial share%s %s\n", render.TrialDirFlag(t), r.Item)
		return err
	}
	limits := cli.Sprintf(cmd, "10 reads per case")
	if result.Entry.IsMatch() {
		limits = cli.Sprintf(cmd, "the limits of --batch and --matches")
	}
	cli.Notef(cmd, `
Review the files. Defaults: %[2]s is the source department; sharing is conditional on the rule's
purposes; the rule is valid for one year, with %[3]s and 30 days' retention. Then:
  xinqiao policy sign --config %[1]s --keyring OWNER.xq
  xinqiao policy sign --config %[1]s --keyring SECURITY.xq
  xinqiao item publish --config %[1]s
Each requester also needs a share grant for the item (xinqiao share request).
`, cli.Visible(r.ConfigPath), cfg.Department, limits)
	if result.Entry.IsMatch() {
		cli.Notef(cmd, "It must also list the item under rolls in its restrictions, and the baseline needs the basis\n"+
			"statutory_duty and the role supervisor (xinqiao manual integrate/matches).\n")
	}
	return err
}

// printDraftedItem leaves out the reading if the owner has just confirmed it.
func printDraftedItem(cmd *cobra.Command, w io.Writer, r itemdraft.Result, confirmed bool) {
	for _, column := range append([]string{r.Subject}, r.OtherSubjects...) {
		cli.Printf(cmd, w, "subject: %s, in column %s\n", r.Entry.About[0], cli.Visible(column))
	}
	cli.Header(cmd, w, "FIELD\tTYPE\tCOLUMN")
	for _, f := range r.Entry.Fields {
		note := ""
		if f.Name == r.Entry.NameField {
			note = cli.Sprintf(cmd, " (nameField: requesters can check a subjectName against it)")
		} else if rows := r.Entry.Rows; rows != nil && rows.Key == f.Name {
			note = cli.Sprintf(cmd, " (key of the list; at most %d rows per response)", rows.Max)
		} else if r.Entry.IsMatch() {
			note = cli.Sprintf(cmd, " (compared with the names on a roll, and never disclosed)")
		} else if f.KeyPart {
			note = cli.Sprintf(cmd, " (part of the key)")
		} else if f.Values != nil {
			note = " (" + strings.Join(f.Values, ", ") + ")"
		}
		cli.Row(w, f.Name, f.Type, cli.Visible(cmp.Or(r.NameColumn, f.Label())+note))
	}
	if r.NamesUnchecked {
		cli.Printf(cmd, w, "This item cannot check names: it has no nameField. See xinqiao manual govern/catalogue.\n")
	}
	render.SourceReport(cli.LocaleOf(cmd), w, r.Report)
	if confirmed {
		render.SourceQuestions(cli.LocaleOf(cmd), w, r.Report.Profile)
	} else {
		render.SourceProfile(cli.LocaleOf(cmd), w, r.Report.Profile)
	}
	if r.ProposedRows != "" && r.Entry.Rows == nil {
		cli.Printf(cmd, w, "Some subjects have several rows, and get no answer. Are these rows different records? "+
			"Then repeat this with --replace --rows %s\n", r.ProposedRows)
	} else if r.ProposedRows != "" {
		cli.Printf(cmd, w, "Some rows have the same key. If they are different records, repeat this with "+
			"--replace --rows %s\n", r.ProposedRows)
	}
	for line := range strings.Lines(r.Diff) {
		cli.Row(w, cli.Visible(strings.TrimRight(line, "\r\n")))
	}
	for _, path := range r.Files {
		cli.Printf(cmd, w, "wrote %s\n", cli.Visible(path))
	}
}

func newItemPublish() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "publish --config FILE",
		Short: "Publish the sources, catalogue and signed rules",
		Long: `Reload the sources, then publish the catalogue and the signed rules, without a restart.
All changes in those files are published. Nothing is published while a changed rule lacks a
signature. The command can safely be repeated.`,
		Example: "  xinqiao item publish --config node.yaml",
		RunE:    publishItems,
	}, cli.NodeFlags)
}

func publishItems(cmd *cobra.Command, _ []string) error {
	cfg, standing, err := snapshot.LoadWithRules(cmd)
	if err != nil {
		return err
	}
	if _, err := host.ReadRuleBook(cfg, "", standing); err != nil {
		return err
	}
	now := time.Now()
	pending, err := governance.Signings(gm.Emmansun(), cfg.Department, cfg.Rules, standing, now, now.AddDate(1, 0, 0))
	if err != nil {
		return err
	}
	for _, s := range pending {
		if s.Kind == rule.KindRules && !maps.EqualFunc(s.Files, s.Last, bytes.Equal) { // not merely due for renewal
			return cli.Hint(errors.New("the changed rules do not have two signatures; nothing was published"),
				"the owner and the security administrator each run xinqiao policy sign")
		}
	}
	items, _, err := governance.ReadCatalogue(cfg.Catalogue, cfg.Department)
	if err == nil {
		err = noteCatalogueBreakage(cmd, cfg, items)
	}
	if err != nil {
		return err
	}
	change, err := cli.CallNode(cmd.Context(), cfg, admin.PublishCatalogue(), admin.None{})
	if err != nil {
		return exchange.Errorf("publish the catalogue: %w", err)
	}
	rules, err := cli.CallNode(cmd.Context(), cfg, admin.PublishRules(), admin.None{})
	if err != nil {
		return cli.Hint(exchange.Errorf("publish the rules: %w", err),
			"the catalogue is published; fix this and repeat")
	}
	return cli.Show(cmd, map[string]any{"catalogue": change, "rules": rules}, func(w io.Writer) {
		cli.Printf(cmd, w, "catalogue: ")
		render.Reloaded(cmd, w, change.Added, change.Changed, change.Removed)
		printPublished(cmd, w, rules)
	})
}
