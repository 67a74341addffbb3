package provide

import (
	"fmt"
	"io"
	"sync"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/supply/source/quality"
)

func newSourceCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{Use: "source", Short: "Check and reload this department's data sources"},
		newSourceCheck(), newSourceReload(), newSourceAccept())
}

func newSourceCheck() *cobra.Command {
	var trial sourceTrial
	return cli.New(&cobra.Command{
		Use:   "check --config FILE",
		Short: "Check every source and report irregular rows",
		Long: `Read every source as the node would. Report repaired, quarantined, unidentified and duplicate
identifiers and bad cells, each with its line and remedy. Show each item's profile, its contract and
the questions that the contract leaves open. No identifier or rare value is printed.

A database is read in full if its item has a scan query, or if one can be derived from sql.
Otherwise, and for a service, one test request is made. The node need not be running.

For a database, also check replica lag, row-level security, masking, row limits and warnings.
If the node's account cannot make a check, print the GRANT that would allow it.

With --item, look up one subject in a service, or read a saved response, and show how each
field is mapped. Values are masked unless --show-values is given. The lookup is not recorded
in the ledger: use a test subject.

The exit code is 1 if an item cannot be read, or some requests would be denied because of its data.`,
		Example: `  xinqiao source check --config node.yaml
  xinqiao source check --config node.yaml --item civil/marriage-record --response saved.xml`,
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, _ []string) error {
			if trial.requested() {
				return trial.run(cmd, cfg)
			}
			cli.Notef(cmd, "reading the sources of %s\n", cfg.Department)
			var printing sync.Mutex
			reports, err := maintain.CheckSources(cmd.Context(), cfg, func(item exchange.Item, rows int) {
				printing.Lock()
				defer printing.Unlock()
				cli.Notef(cmd, "%s: %d rows read\n", item, rows)
			})
			if err != nil {
				return err
			}
			// Only a running node has the keys to them.
			withheld, _ := admin.ListWithheld().Call(cmd.Context(), admin.NewClient(cfg.Data), admin.None{})
			if err := showSourceReports(cmd, reports, withheld...); err != nil {
				return err
			}
			if _, rows := render.SplitWithheld(withheld); len(rows) > 0 {
				return cli.Hint(exchange.Errorf("refused licence rows and unfinished imports: %d", len(rows)),
					"repair and import them, or see and dismiss them with xinqiao licence refused")
			}
			unreliable := len(cli.Filter(reports, func(r quality.Report) bool { return !r.Reliable() }))
			if unreliable > 0 {
				return cli.Hint(exchange.Errorf("%d of %d items cannot be answered reliably", unreliable, len(reports)),
					"apply the remedies and check again; see xinqiao manual integrate/sources")
			}
			return nil
		}),
	}, cli.ConfigFlag, trial.add, cli.OutputFlag)
}

func newSourceReload() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "reload --config FILE",
		Short: "Reload a running node's sources",
		Long: `Reload the configured sources with their credentials, exports and scan queries. Requests continue
meanwhile. Nothing changes if a working item would break.

A new export needs no reload: the node loads it when its .sm3 file is written.`,
		Example: "  xinqiao source reload --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			reports, err := cli.Call(cmd, admin.ReloadSources(), admin.None{})
			if err != nil {
				return exchange.Errorf("the sources were not reloaded: %w", err)
			}
			return showSourceReports(cmd, reports)
		},
	}, cli.NodeFlags)
}

func newSourceAccept() *cobra.Command {
	var rows int
	var hash string
	cmd := cli.New(&cobra.Command{
		Use:   "accept ITEM --rows N --config FILE",
		Short: "Accept a source that has really changed",
		Long: `A source that has lost rows or changed its meaning gives no "no record", list, count or sum. If
the change is real, accept the present load. xinqiao doctor shows its number of rows.`,
		Example: "  xinqiao source accept housing/homes --rows 8200 --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			load := admin.SourceAcceptance{Item: exchange.Item(args[0]), Rows: rows, SM3: hash}
			reports, err := cli.Call(cmd, admin.AcceptSource(), load)
			if err != nil {
				return err
			}
			return showSourceReports(cmd, reports)
		},
	}, cli.NodeFlags)
	cmd.Flags().IntVar(&rows, "rows", 0, "the number of rows in the load that you have examined")
	cmd.Flags().StringVar(&hash, "sm3", "",
		"the export's hash; confirms one that is in doubt after a takeover or restore")
	cli.Require(cmd, "rows")
	return cmd
}

func showSourceReports(cmd *cobra.Command, reports []quality.Report, withheld ...exchange.Withheld) error {
	l := cli.LocaleOf(cmd)
	for i := range reports {
		dropKeys(cmd, &reports[i])
	}
	out := map[string]any{"items": reports}
	if len(withheld) > 0 {
		out["withheld"] = withheld
	}
	fields, rows := render.SplitWithheld(withheld)
	return cli.Show(cmd, out, func(w io.Writer) {
		if len(reports) == 0 {
			fmt.Fprintln(w, l.Text("no sources are configured"))
		}
		for _, r := range reports {
			render.SourceReport(l, cli.RunnableWriter(cmd, w), r)
			render.SourceProfile(l, cli.RunnableWriter(cmd, w), r.Profile)
		}
		if len(fields) > 0 {
			cli.Printf(cmd, w, "\nFields that were reported as corrected, and are withheld until they change:\n")
			render.WithheldFields(cmd, w, fields)
		}
		if len(rows) > 0 {
			cli.Printf(cmd, w, "\nRows that licence imports have left unissued:\n")
			render.RefusedRows(cmd, w, rows)
		}
	})
}

// dropKeys keeps the message keys out of -o json.
func dropKeys(cmd *cobra.Command, r *quality.Report) {
	if cli.WantsJSON(cmd) {
		r.IncompleteKey, r.WarningKey = nil, nil
		for i := range r.Checks {
			r.Checks[i].DetailKeys = nil
		}
		for i := range r.Findings {
			r.Findings[i].CauseKey = nil
		}
	}
}
