package main

import (
	"fmt"
	"io"
	"sync"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/node"
	"xinqiao/exchange/source"
)

// findingsShown is how many findings of each kind the table lists per item.
const findingsShown = 20

func newSourceCommand() *cobra.Command {
	return parentCommand(&cobra.Command{Use: "source", Short: "Check and reload this department's data sources"}, newSourceCheck(), newSourceReload(), newSourceAccept())
}

func newSourceCheck() *cobra.Command {
	var trial sourceTrial
	return newCommand(&cobra.Command{
		Use:   "check --config FILE",
		Short: "Check every source and report irregular rows",
		Long: `Read every source as the node would. Report repaired, quarantined, unidentified and duplicate
identifiers and bad cells, each with its line and remedy. No identifier or value is printed.

A database is read in full if its item has a scan query, or if one can be derived from sql.
Otherwise, and for a service, one test request is made. The node need not be running.

With --item, look up one subject in a service, or read a saved response, and show how each
field is mapped. Values are masked unless --show-values is given. The lookup is not recorded
in the ledger: use a test subject.

The exit code is 1 if an item cannot be read, or some requests would be denied because of its data.`,
		Example: `  xinqiao source check --config node.yaml
  xinqiao source check --config node.yaml --item civil/marriage-record --response saved.xml`,
		RunE: withLoaded(loadConfig, func(cmd *cobra.Command, cfg node.Config, _ []string) error {
			if trial.requested() {
				return trial.run(cmd, cfg)
			}
			l := localeOf(cmd)
			fmt.Fprintf(cmd.ErrOrStderr(), l.text("reading the sources of %s\n"), cfg.Department)
			var printing sync.Mutex
			reports, err := node.CheckSources(cmd.Context(), cfg, func(item exchange.Item, rows int) {
				printing.Lock()
				defer printing.Unlock()
				fmt.Fprintf(cmd.ErrOrStderr(), l.text("%s: %d rows read\n"), item, rows)
			})
			if err != nil {
				return err
			}
			if err := showSourceReports(cmd, reports); err != nil {
				return err
			}
			unreliable := 0
			for _, r := range reports {
				if !r.Reliable() {
					unreliable++
				}
			}
			if unreliable > 0 {
				return &hintError{fmt.Errorf("%d of %d items cannot be answered reliably", unreliable, len(reports)),
					"apply the remedies and check again; see xinqiao manual integrate/sources"}
			}
			return nil
		}),
	}, configFlag, trial.add, offerOutput)
}

func newSourceReload() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "reload --config FILE",
		Short: "Reload a running node's sources",
		Long: `Reload the configured sources with their credentials, exports and scan queries. Requests continue
meanwhile. Nothing changes if a working item would break.

A new export needs no reload: the node loads it when its .sm3 file is written.`,
		Example: "  xinqiao source reload --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			reports, err := askOwn(cmd, admin.ReloadSources(), admin.None{})
			if err != nil {
				return fmt.Errorf("the sources were not reloaded: %w", err)
			}
			return showSourceReports(cmd, reports)
		},
	}, runningNode)
}

func newSourceAccept() *cobra.Command {
	var rows int
	cmd := newCommand(&cobra.Command{
		Use:   "accept ITEM --rows N --config FILE",
		Short: "Accept a source that has really shrunk",
		Long: `A source that is empty or has shrunk sharply gives no "no record", list, count or sum. If the
rows were removed on purpose, accept the present load. xinqiao doctor shows its number of rows.`,
		Example: "  xinqiao source accept housing/homes --rows 8200 --config node.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			load := admin.SourceAcceptance{Item: exchange.Item(args[0]), Rows: rows}
			reports, err := askOwn(cmd, admin.AcceptSource(), load)
			if err != nil {
				return err
			}
			return showSourceReports(cmd, reports)
		},
	}, runningNode)
	cmd.Flags().IntVar(&rows, "rows", 0, "the number of rows in the load that you have examined")
	mustRequire(cmd, "rows")
	return cmd
}

func showSourceReports(cmd *cobra.Command, reports []source.Report) error {
	l := localeOf(cmd)
	return show(cmd, map[string]any{"items": reports}, func(w io.Writer) {
		if len(reports) == 0 {
			fmt.Fprintln(w, l.text("no sources are configured"))
		}
		for _, r := range reports {
			printSourceReport(l, w, r)
		}
	})
}

func printSourceReport(l *locale, w io.Writer, r source.Report) {
	summary := l.text("rows not read")
	if r.Scanned {
		summary = fmt.Sprintf(
			l.text("rows %d, repaired %d, quarantined %d, unidentified %d, duplicates %d, bad cells %d, as of %s"),
			r.Rows, r.Repaired, r.Quarantined, r.Unidentified, r.Duplicates, r.BadCells, localTime(r.AsOf))
	}
	state := "ok"
	if !r.Reliable() {
		state = "UNRELIABLE"
	}
	fmt.Fprintf(w, l.text("%s (source %s): %s\n  %s\n"), dash(r.Item), r.Source, l.text(state), summary)
	if r.Skipped > 0 {
		fmt.Fprintf(w, l.text("  title, repeated header and total rows skipped: %d\n"), r.Skipped)
	}
	notes := [][2]string{{"error", r.Error}, {`"no record" is withheld`, r.Incomplete}, {"warning", r.Warning}}
	for _, note := range notes {
		if note[1] != "" {
			fmt.Fprintf(w, l.text("  %s: %s\n"), l.text(note[0]), l.message(visible(note[1])))
		}
	}
	shown, omitted := map[source.FindingKind]int{}, false
	for _, f := range r.Findings {
		if shown[f.Kind]++; shown[f.Kind] > findingsShown {
			omitted = true
			continue
		}
		fmt.Fprintf(w, l.text("  line %d\t%s\t%s: %s; remedy: %s\n"),
			f.Line, l.text(string(f.Kind)), dash(visible(f.Column)), l.message(f.Cause), l.message(f.Remedy))
	}
	if omitted {
		fmt.Fprintf(w, l.text("  only the first %d of each kind are listed; -o json has more\n"), findingsShown)
	}
}
