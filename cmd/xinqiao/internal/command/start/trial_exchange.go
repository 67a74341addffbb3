package start

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/apiform"
	"xinqiao/cmd/xinqiao/internal/cli"
	"xinqiao/cmd/xinqiao/internal/fileio"
	"xinqiao/cmd/xinqiao/internal/pki"
	"xinqiao/cmd/xinqiao/internal/render"
	"xinqiao/cmd/xinqiao/internal/snapshot"
	"xinqiao/cmd/xinqiao/internal/trial"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/node"
	"xinqiao/exchange/normalize"
)

// trialItem is an item of the trial's holder, with the most revealing view of each field that the requester may see.
type trialItem struct {
	exchange.CatalogueItem
	views   []exchange.View
	host    exchange.Dept // the holder's active one
	statute string        // one that its rules cite, if any
}

// runningHolder returns the holder's active host and its configuration.
func runningHolder(cmd *cobra.Command, t *trial.Trial) (host exchange.Dept, cfg node.Config, err error) {
	if err := t.Check(); err != nil {
		return host, cfg, trialError(err)
	}
	if host, err = t.ActiveHolder(cmd.Context()); err != nil {
		return host, cfg, err
	}
	if cfg, err = cli.LoadNode(t.Config(host)); err == nil && !cfg.Runs() {
		err = cli.Hint(errors.New("the trial is not running"), "start it with xinqiao trial start")
	}
	return host, cfg, err
}

// publishTrialItems signs and publishes the holder's files on its active host.
func publishTrialItems(ctx context.Context, t *trial.Trial, host exchange.Dept) error {
	err := adminKeys(t.AdminKeys(trial.Holder)).signAll(ctx, t.Run, t.Config(host))
	if err == nil {
		_, err = t.Run(ctx, "", "item", "publish", "--config", t.Config(host))
	}
	return err
}

func readTrialItem(cmd *cobra.Command, t *trial.Trial, name string) (item trialItem, err error) {
	var cfg node.Config
	if item.host, cfg, err = runningHolder(cmd, t); err != nil {
		return item, err
	}
	standing, err := snapshot.Rules(cmd, cfg)
	if err != nil {
		return item, err
	}
	book, accesses, err := snapshot.Permits(cfg, "", standing)
	if err != nil {
		return item, err
	}
	var names []string
	for _, entry := range book.Words.Items {
		if names = append(names, string(entry.Item)); string(entry.Item) == name {
			item.CatalogueItem = entry
		}
	}
	for _, r := range book.Rules {
		if r.Item == item.Item && len(r.Statute) > 0 {
			item.statute = r.Statute[0]
		}
	}
	for _, a := range accesses {
		if a.Item != item.Item || a.Requester != trial.Requester || a.Purpose != trial.Purpose {
			continue
		}
		at := slices.IndexFunc(item.views, func(v exchange.View) bool {
			return v.Field == a.View.Field && !v.IsTotal()
		})
		if a.View.IsTotal() || at < 0 {
			if slices.Contains(item.views, a.View) {
				continue
			}
			item.views = append(item.views, a.View)
		} else if a.View.Mode > item.views[at].Mode {
			item.views[at] = a.View
		}
	}
	if len(item.views) == 0 {
		return item, cli.Hint(cli.Errorf("no rule gives %s to the requester; the holder's items are: %s",
			name, cli.Dash(strings.Join(names, ", "))), "add it with xinqiao item add")
	}
	return item, nil
}

func newTrialShare(t *trial.Trial) *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "share ITEM",
		Short: "Sign and publish an item, and grant it to the requester",
		Long: `Sign the holder's rules as its two administrators, publish the item, and take it through a share
request. Repeat the command after you edit the rule.`,
		Example: "  xinqiao trial share my/item",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			item, err := readTrialItem(cmd, t, args[0])
			if err != nil {
				return err
			}
			ctx := cmd.Context()
			if err := publishTrialItems(ctx, t, item.host); err != nil {
				return err
			}
			if err := t.Grant(ctx, item.host, item.Item, item.views); err != nil {
				return err
			}
			if item.IsMatch() {
				if err := shareTrialMatch(ctx, t, item); err != nil {
					return err
				}
				cli.Notef(cmd, "Signed, published and granted %s. Next, with a file of citizen numbers and names:\n"+
					"  xinqiao trial match%s %s FILE --out hits.csv\n", item.Item, render.TrialDirFlag(t), item.Item)
			} else {
				cli.Notef(cmd, "Signed, published and granted %s. Next, with an identifier from your file:\n"+
					"  xinqiao trial ask%s %s ID\n", item.Item, render.TrialDirFlag(t), item.Item)
			}
			return cli.ShowJSON(cmd, map[string]any{"item": item.Item, "requester": trial.Requester})
		},
	}, cli.OutputFlag)
}

func newTrialAsk(t *trial.Trial) *cobra.Command {
	var params []string
	cmd := cli.New(&cobra.Command{
		Use:   "ask ITEM ID",
		Short: "Request one subject's record, and export the evidence",
		Long: `As the requester, register the subject's consent, request every field that the rule permits, and
export the evidence. ID is a citizen number or a credit code. Use - to read it from standard input
and keep it out of the shell history.`,
		Example: "  xinqiao trial ask my/item 990102198808080037",
		Args:    cli.ExactArgs(2),
		RunE:    func(cmd *cobra.Command, args []string) error { return askTrial(cmd, t, args[0], args[1], params) },
	}, cli.OutputFlag)
	cmd.Flags().StringArrayVar(&params, "param", nil,
		"parameter of every request, as year=2025 or months=2024-01/2025-12; repeatable")
	return cmd
}

func askTrial(cmd *cobra.Command, t *trial.Trial, name, id string, paramFlags []string) error {
	item, err := readTrialItem(cmd, t, name)
	if err != nil {
		return err
	}
	if item.IsMatch() {
		return cli.Errorf("the item takes a whole roll: xinqiao trial match%s %s FILE", render.TrialDirFlag(t), name)
	}
	params, err := apiform.ParseParams(paramFlags)
	if err != nil {
		return cli.UsageError(cmd, err)
	}
	if err := item.CheckParams(params); err != nil {
		return cli.Exit(cli.ExitUsage, cli.Hint(errors.New(err.Msg),
			"give each parameter with --param, as in year=2025 or months=2024-01/2025-12"))
	}
	if id == "-" {
		text, err := fileio.ReadText(cmd, id, 1<<10)
		if err != nil {
			return err
		}
		id = string(text)
	}
	population, err := t.Population()
	if err != nil {
		return err
	}
	subject := normalize.Subject(exchange.Subject{Kind: item.About[0], ID: id}, population)
	if err := subject.Check(population); err != nil && !slices.Contains(item.IssuedCodes, subject.ID) {
		return cli.Exit(cli.ExitUsage, cli.Hint(errors.New(err.Msg), render.PopulationHint))
	}
	// A comparison needs a value to compare with.
	views := slices.DeleteFunc(item.views, func(v exchange.View) bool {
		return v.Mode == exchange.Compare || v.Predicate != "" && !v.IsTotal()
	})
	position := func(v exchange.View) int {
		return slices.IndexFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Name == v.Field })
	}
	slices.SortStableFunc(views, func(a, b exchange.View) int { return position(a) - position(b) }) // as in the file
	line, err := t.Ask(cmd.Context(), item.Item, views, params, subject)
	if err != nil {
		_, _ = cmd.OutOrStdout().Write(line) // the reasons for a denial
		return err
	}
	var result struct{ Answer api.Answer }
	if err := json.Unmarshal(line, &result); err != nil {
		return err
	}
	if err := cli.Show(cmd, result.Answer,
		func(w io.Writer) { printTrialAnswer(cmd, w, item, result.Answer) }); err != nil {
		return err
	}
	evidence, err := t.Export(cmd.Context(), line)
	if err == nil {
		cli.Notef(cmd, "Verify the evidence offline:\n  xqverify %s --trust %s\n",
			cli.Visible(evidence), cli.Visible(t.Path(pki.TrustFile)))
	}
	return err
}

func printTrialAnswer(cmd *cobra.Command, w io.Writer, item trialItem, a api.Answer) {
	cli.Printf(cmd, w, "%s, ledger entry %d\n", a.Outcome, a.Receipt.Index)
	printReleased(w, item, "", a.Fields)
	for i, row := range a.Rows {
		printReleased(w, item, strconv.Itoa(i+1)+" ", row.Fields)
	}
}

// printReleased prints one line per field. A row's lines begin with its number.
func printReleased(w io.Writer, item trialItem, prefix string, fields []api.Released) {
	for _, released := range fields {
		value := "-"
		if released.Value != nil {
			value = *released.Value
		} else if released.Holds != nil {
			value = strconv.FormatBool(*released.Holds)
		}
		for _, f := range item.Fields {
			if f.Name == released.Field.Field {
				cli.Row(w, prefix+cli.Visible(cmp.Or(released.Predicate, string(f.Name))),
					cli.Visible(f.Label()), cli.Visible(value))
			}
		}
	}
}
