package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/itemdraft"
	"xinqiao/cmd/xinqiao/internal/trial"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/node"
	"xinqiao/exchange/table"
	"xinqiao/policy/rule"
)

func newItemCommand() *cobra.Command {
	return parentCommand(&cobra.Command{Use: "item", Short: "Share a new item from a file or a database query"}, newItemAdd(), newItemPublish())
}

func newItemAdd() *cobra.Command {
	r, answers := itemdraft.Request{Answers: map[string][]string{}}, map[string]*[]string{}
	cmd := &cobra.Command{
		Use:   "add CLASS/NAME --config FILE (--file FILE | --query SQL)",
		Short: "Draft the source mapping, catalogue entry and rule of a new item",
		Long: `Draft the source mapping, catalogue entry and rule of a new item from a CSV file, an .xlsx
workbook or a database query. The subject column and the field types are inferred from the data.

On a terminal the command prompts for what it cannot infer. Otherwise it lists every missing
flag and exits with code 2. Separate list values with commas, or repeat the flag.

The drafts are checked before any file changes. No data is shared until two administrators
have signed the rule (xinqiao policy sign) and it is published (xinqiao item publish).`,
		Example: `  xinqiao item add civil/marriage-record --config node.yaml --file marriages.xlsx
  xinqiao item add civil/marriage-record --config node.yaml --query 'SELECT * FROM marriage' --url-file db.url`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			r.Item = exchange.Item(args[0])
			for flag, values := range answers {
				r.Answers[flag] = *values
			}
			return addItem(cmd, r)
		},
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	requiredString(cmd, &r.ConfigPath, "config", "node configuration `file`")
	flags.StringVar(&r.File, "file", "", "the CSV or .xlsx `file`; it is copied to the exports directory")
	flags.StringVar(&r.Sheet, "sheet", "", "the `name` of the sheet, if several contain data")
	flags.StringVar(&r.Encoding, "encoding", "", "utf-8, utf-16 or gb18030 (default: detected)")
	flags.StringVar(&r.Query, "query", "", "a `SELECT` of all rows, without parameters")
	flags.StringVar(&r.URLFile, "url-file", "", "the `file` with the database's URL (default: the configured database)")
	for _, q := range itemdraft.Questions() {
		answers[q.Flag] = flags.StringArray(q.Flag, nil, q.Help)
	}
	offerOutput(cmd)
	cmd.MarkFlagsOneRequired("file", "query")
	for _, pair := range [][]string{{"file", "query"}, {"file", "url-file"}, {"query", "sheet"}, {"query", "encoding"}} {
		cmd.MarkFlagsMutuallyExclusive(pair...)
	}
	return cmd
}

func addItem(cmd *cobra.Command, r itemdraft.Request) error {
	cfg, standing, err := loadRulesSnapshot(cmd)
	if err != nil {
		return err
	}
	if r.Book, err = node.ReadRuleBook(cfg, "", standing); err != nil {
		return &hintError{err, "fix the existing catalogue and rules first"}
	}
	if r.Provider = standing.Member(cfg.Department).USCC; r.Provider == "" {
		return &hintError{fmt.Errorf("no membership record found for %s", cfg.Department), "start the node first"}
	}
	r.Config, r.Now, r.Prompt, r.Progress = cfg, time.Now(), terminalPrompt(cmd), cmd.ErrOrStderr()
	t := &trial.Trial{Dir: filepath.Join(filepath.Dir(r.ConfigPath), "..")}
	if cfg.Department == trial.Holder && t.Check() == nil {
		r.Trial = &itemdraft.Trial{Requester: trial.Requester, Placeholder: t.Placeholder()}
	}
	result, err := itemdraft.Add(cmd.Context(), r)
	if r.Trial != nil && errors.Is(err, itemdraft.ErrNoSubject) {
		return &hintError{err, populationHint}
	}
	if _, input := errors.AsType[*itemdraft.InputError](err); input {
		return usageError(cmd, err)
	} else if err != nil {
		return withHint(err, []hinted{{table.ErrSheets, exitUsage, "name the sheet with --sheet"}})
	}
	err = show(cmd, result, func(w io.Writer) { printDraftedItem(cmd, w, result) })
	if r.Trial != nil {
		if result.Report.Quarantined > 0 {
			notef(cmd, "\nIf the quarantined identifiers are synthetic, run xinqiao trial start --synthetic%s\n",
				dirFlag(t))
		}
		notef(cmd, "\nThis is a trial: decisions that you left out have placeholders. Next:\n"+
			"  xinqiao trial share%s %s\n", dirFlag(t), r.Item)
		return err
	}
	notef(cmd, `
Review the files. Defaults: %[2]s is the source department; sharing is conditional on the rule's
purposes; the rule is valid for one year, with 10 reads per case and 30 days' retention. Then:
  xinqiao policy sign --config %[1]s --keyring OWNER.xq
  xinqiao policy sign --config %[1]s --keyring SECURITY.xq
  xinqiao item publish --config %[1]s
Each requester also needs a share grant for the item (xinqiao share request).
`, visible(r.ConfigPath), cfg.Department)
	return err
}

func printDraftedItem(cmd *cobra.Command, w io.Writer, r itemdraft.Result) {
	for _, column := range append([]string{r.Subject}, r.OtherSubjects...) {
		printf(cmd, w, "subject: %s, in column %s\n", r.Entry.About[0], visible(column))
	}
	printHeader(cmd, w, "FIELD\tTYPE\tCOLUMN")
	for _, f := range r.Entry.Fields {
		note := ""
		if f.Name == r.Entry.NameField {
			note = sprintf(cmd, " (nameField: requesters can check a subjectName against it)")
		} else if rows := r.Entry.Rows; rows != nil && rows.Key == f.Name {
			note = sprintf(cmd, " (key of the list; at most %d rows per response)", rows.Max)
		} else if f.Values != nil {
			note = " (" + strings.Join(f.Values, ", ") + ")"
		}
		printRow(w, f.Name, f.Type, visible(f.Title+note))
	}
	printSourceReport(localeOf(cmd), w, r.Report)
	for _, path := range r.Files {
		printf(cmd, w, "wrote %s\n", visible(path))
	}
}

func newItemPublish() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "publish --config FILE",
		Short: "Publish the sources, catalogue and signed rules",
		Long: `Reload the sources, then publish the catalogue and the signed rules, without a restart.
All changes in those files are published. Nothing is published while a changed rule lacks a
signature. The command can safely be repeated.`,
		Example: "  xinqiao item publish --config node.yaml",
		RunE:    publishItems,
	}, runningNode)
}

func publishItems(cmd *cobra.Command, _ []string) error {
	cfg, standing, err := loadRulesSnapshot(cmd)
	if err != nil {
		return err
	}
	if _, err := node.ReadRuleBook(cfg, "", standing); err != nil {
		return err
	}
	now := time.Now()
	pending, err := governance.Signings(gm.Emmansun(), cfg.Department, cfg.Rules, standing, now, now.AddDate(1, 0, 0))
	if err != nil {
		return err
	}
	for _, s := range pending {
		if s.Kind == rule.KindRules && !maps.EqualFunc(s.Files, s.Last, bytes.Equal) { // not merely due for renewal
			return &hintError{errors.New("the changed rules do not have two signatures; nothing was published"),
				"the owner and the security administrator each run xinqiao policy sign"}
		}
	}
	change, err := callNode(cmd.Context(), cfg, admin.PublishCatalogue(), admin.None{})
	if err != nil {
		return fmt.Errorf("publish the catalogue: %w", err)
	}
	rules, err := callNode(cmd.Context(), cfg, admin.PublishRules(), admin.None{})
	if err != nil {
		return &hintError{fmt.Errorf("publish the rules: %w", err), "the catalogue is published; fix this and repeat"}
	}
	return show(cmd, map[string]any{"catalogue": change, "rules": rules}, func(w io.Writer) {
		printf(cmd, w, "catalogue: ")
		printReread(cmd, w, change.Added, change.Changed, change.Removed)
		printPublished(cmd, w, rules)
	})
}
