package provide

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy/catalogue"
)

// newCatalogueCommand returns `xinqiao catalogue`: what departments hold, and whether it
// says what it has to.
func newCatalogueCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "catalogue",
		Short: "Browse, publish and review data catalogues",
		Long: `Manage the government data catalogue (政务数据目录, State Council Decree 809 Arts. 12 to 19). Each node
publishes its department's catalogue file. The sharing authority reviews it within two working
days. An item it objects to is disabled on every node until a higher version is published.`,
	}
	cmd.AddCommand(newCatalogueCheck(), newCataloguePublish(), newCatalogueList(), newCatalogueShow(), newCatalogueSchema(), newCatalogueSnapshot(), newCatalogueReview())
	return cli.Parent(cmd, newCatalogueExport(), newCatalogueImport())
}

func newCatalogueCheck() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "check FILE [--config FILE]",
		Short: "Validate a catalogue file",
		Long: `Validate a catalogue file as the node would. Each finding gives the line, item, field and fix. A
draft needs only a name and a holder.

With --config, also report published items that have changed without a version increase, and
list the rules, grants and matters that publishing the file would break.`,
		Example: "  xinqiao catalogue check catalogue.json --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			published, drafts, err := governance.ReadCatalogue(args[0], "")
			if err == nil && cli.ConfigPath(cmd) != "" {
				err = checkAgainstLedger(cmd, published)
			}
			if err != nil {
				return err
			}
			return cli.Showf(cmd, map[string]int{"published": len(published), "drafts": len(drafts)},
				"ok: %d items can be published, %d are drafts\n", len(published), len(drafts))
		},
	}, cli.OptionalNodeFlags)
}

// checkAgainstLedger refuses items that are to replace another content under the same version, or an older one. It
// notes what the items would break.
func checkAgainstLedger(cmd *cobra.Command, items []exchange.CatalogueItem) error {
	s, err := snapshot.Part(cmd, admin.SnapshotQuery{Catalogue: true, Uses: true})
	if err != nil {
		return err
	}
	holder := s.Node.Department
	if len(items) > 0 {
		holder = items[0].Holder
	}
	var stands []exchange.CatalogueItem
	for _, e := range s.Catalogue.Items {
		if e.Holder == holder {
			stands = append(stands, e.CatalogueItem)
		}
	}
	if _, err := publish.CompareCatalogues(stands, items); err != nil {
		return err
	}
	noteLimits(cmd, governance.ItemsNearLimits(items))
	return snapshot.NoteBreakage(cmd, s, impact.Catalogue(holder, items))
}

func newCatalogueList() *cobra.Command {
	var late, disputed bool
	cmd := cli.New(&cobra.Command{
		Use:   "list [DEPARTMENT] --config FILE",
		Short: "List catalogue items and their status",
		Example: `  xinqiao catalogue list --config node.yaml
  xinqiao catalogue list minzheng --standing inbox.json --late`,
		Args: cobra.MaximumNArgs(1),
		RunE: cli.With(snapshot.Catalogue, func(cmd *cobra.Command, s governance.Snapshot, args []string) error {
			entries := cli.Filter(s.Catalogue.Items, func(e governance.CatalogueEntry) bool {
				return (len(args) == 0 || string(e.Holder) == args[0]) && (!late || e.Late > 0) &&
					(!disputed || len(e.Rivals) > 0)
			})
			list := withData(cmd, entries)
			return cli.Show(cmd, list, func(w io.Writer) {
				cli.Header(cmd, w, "HOLDER\tITEM\tVERSION\tSHARING\tGRADE\tSOURCE\tSTATE\tREVIEW BY\tDATA")
				for _, e := range list {
					cli.Row(w, e.Holder, cli.Visible(e.Item), e.Version, cli.Visible(e.Sharing), cli.Visible(e.Grade),
						sourceOf(e.CatalogueEntry), e.State, reviewOf(cmd, e.CatalogueEntry), e.summary(cmd))
				}
			})
		}),
	}, snapshot.Flags)
	cmd.Flags().BoolVar(&late, "late", false, "list only items whose review is overdue")
	cmd.Flags().BoolVar(&disputed, "disputed", false, "list only data with conflicting source departments")
	return cmd
}

// reviewOf names the last day on which the authority's look at the item is in time.
func reviewOf(cmd *cobra.Command, e governance.CatalogueEntry) string {
	if e.Review == nil {
		return "reviewed"
	}
	return render.WithLate(cmd, render.LastDay(cmd, *e.Review), e.Late)
}

// sourceOf names where the data arises, and where else others say that it does.
func sourceOf(e governance.CatalogueEntry) string {
	text := cli.Visible(e.Source)
	for _, r := range e.Rivals {
		text += ", or " + cli.Visible(r.Source) + "?"
	}
	return text
}

// rivalsOf says who names another source for an item.
func rivalsOf(cmd *cobra.Command, e governance.CatalogueEntry) (lines []string) {
	for _, r := range e.Rivals {
		lines = append(lines, cli.Sprintf(cmd, "%s lists %s with the source %s",
			r.By, cli.Visible(r.Item), cli.Visible(r.Source)))
	}
	return lines
}

// printRivals tells whoever reviews a department's catalogue which of its items, but for the one
// objected to, is about data of which somebody else is said to be the source.
func printRivals(cmd *cobra.Command, items []governance.CatalogueEntry, dept exchange.Dept, objected exchange.Item) {
	for _, e := range items {
		if e.Holder != dept || e.Item == objected {
			continue
		}
		for _, text := range rivalsOf(cmd, e) {
			cli.Notef(cmd, "%s has the source %s, but %s. Art. 19 allows one source: object to the wrong item.\n",
				cli.Visible(e.Item), cli.Visible(e.Source), text)
		}
	}
}

// findItem returns the entries of an item, from any holder if holder is empty. It fails if there is none.
func findItem(cmd *cobra.Command, item, holder string) ([]governance.CatalogueEntry, error) {
	s, err := snapshot.Catalogue(cmd)
	if err != nil {
		return nil, err
	}
	found := slices.DeleteFunc(s.Catalogue.Items, func(e governance.CatalogueEntry) bool {
		return string(e.Item) != item || holder != "" && string(e.Holder) != holder
	})
	if len(found) == 0 {
		return nil, cli.Hint(exchange.Errorf("no department lists %q", item), "see xinqiao catalogue list")
	}
	return found, nil
}

func newCatalogueShow() *cobra.Command {
	var loads bool
	cmd := cli.New(&cobra.Command{
		Use:     "show ITEM --config FILE",
		Short:   "Show an item as published by each holder",
		Example: "  xinqiao catalogue show civil/marriage-record --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if loads {
				return showLoads(cmd, exchange.Item(args[0]))
			}
			entries, err := findItem(cmd, args[0], "")
			if err != nil {
				return err
			}
			list := withData(cmd, entries)
			return cli.Show(cmd, list, func(w io.Writer) {
				for _, e := range list {
					printCatalogueEntry(cmd, w, e.CatalogueEntry)
					cli.Printf(cmd, w, "data\t%s\n", e.details(cmd))
				}
			})
		},
	}, snapshot.Flags)
	cmd.Flags().BoolVar(&loads, "loads", false, "list the ledger's entries about this department's data of the item")
	cmd.MarkFlagsMutuallyExclusive("loads", "standing")
	return cmd
}

func newCatalogueSchema() *cobra.Command {
	var holder string
	cmd := cli.New(&cobra.Command{
		Use:   "schema ITEM --config FILE",
		Short: "Print the JSON Schema of an item's records",
		Long: `Print the JSON Schema (2020-12) of an item in the published catalogue. The holder's node validates
issued records and source responses against it.`,
		Example: "  xinqiao catalogue schema civil/marriage-record --config node.yaml > marriage-record.schema.json",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			found, err := findItem(cmd, args[0], holder)
			if err != nil {
				return err
			}
			if len(found) == 1 {
				return cli.PrintJSON(cmd.OutOrStdout(), found[0].Schema())
			}
			return cli.Usagef(cmd, "%d departments list %s: choose one with --holder", len(found), args[0])
		},
	}, snapshot.Flags)
	cmd.Flags().StringVar(&holder, "holder", "", "holder department, if several list the item")
	return cmd
}

func printCatalogueEntry(cmd *cobra.Command, w io.Writer, e governance.CatalogueEntry) {
	line := func(name, text string) {
		fmt.Fprintf(w, "%s\t%s\n", cli.Visible(cli.LocaleOf(cmd).Text(name)), cli.Visible(text))
	}
	line("item", cli.Sprintf(cmd, "%s, version %d", e.Item, e.Version))
	line("title", e.Title+" / "+e.TitleEN)
	line("holder", cli.Sprintf(cmd, "%s (%s); source: %s", e.Holder, e.Provider, e.Source))
	line("subjects", fmt.Sprint(e.About))
	line("format",
		cli.Sprintf(cmd, "%s, updated %s, provided by %s", e.Format, e.Updated, strings.Join(e.Methods, ", ")))
	line("class", fmt.Sprintf("%s, %s", e.Class, e.Grade))
	line("sharing", string(e.Sharing))
	if c := e.Conditions; c != nil {
		line("scope", cli.Sprintf(cmd, "%s; purposes %v", strings.Join(c.Scope, "; "), c.Purposes))
		for _, t := range c.Terms {
			line("condition", t.Text+" ("+cited(t.Basis)+")")
		}
	}
	if e.Denial != nil {
		line("reason", e.Denial.Reason)
		for _, b := range e.Denial.Basis {
			line("legal basis", cited(b))
		}
	}
	line("approval", e.Approval)
	for _, f := range e.Fields {
		note := fmt.Sprintf("%s, %v", f.Label(), f.Modes)
		if f.Sensitive {
			note += cli.Sprintf(cmd, ", sensitive")
		}
		line("  "+string(f.Name), strings.TrimSpace(note+" "+strings.Join(f.Predicates, " ")))
	}
	cli.Printf(cmd, w, "state\t%s\nreview by\t%s\n", e.State, reviewOf(cmd, e))
	if e.MovedTo != "" {
		cli.Printf(cmd, w, "moved to\t%s (%s)\n", e.MovedTo, e.Objection.Article)
	} else if e.Objection != nil {
		cli.Printf(cmd, w, "objection\tto version %d: %s (%s)\n",
			e.Objection.Version, e.Objection.Reason, e.Objection.Article)
	}
	for _, text := range rivalsOf(cmd, e) {
		line("disputed", text)
	}
	for _, flaw := range catalogue.Check(e.CatalogueItem) {
		line("flaw", flaw.Msg)
	}
	fmt.Fprintln(w)
}

func cited(b exchange.LegalBasis) string {
	return strings.Join([]string{b.Title, b.Article, b.Number}, " ")
}

func newCatalogueSnapshot() *cobra.Command {
	return snapshot.ExportCommand("Export a snapshot for offline catalogue review", "catalogue")
}

func newCatalogueReview() *cobra.Command {
	var object, lift string
	var said catalogue.Objection
	cmd := cli.New(&cobra.Command{
		Use:   "review DEPARTMENT --standing FILE --keyring FILE --out FILE",
		Short: "Sign a catalogue review as the sharing authority",
		Long: `Sign a review of a department's catalogue as it appears in the snapshot. Take the snapshot from
another department's node.

--object disables the current and earlier versions of an item on every node; the department must
publish a higher version. An objection remains until it is lifted. Its reason is visible to all
members.`,
		Example: `  xinqiao catalogue review minzheng --standing inbox.json --keyring authority/keys.xq --out outbox.json
  xinqiao catalogue review minzheng --object civil/marriage-record --text "the law cited is about something else" --article "809-14" \
    --standing inbox.json --keyring authority/keys.xq --out outbox.json`,
		Args: cli.ExactArgs(1),
		RunE: cli.With(snapshot.Catalogue, func(cmd *cobra.Command, s governance.Snapshot, args []string) error {
			var objections []catalogue.Objection
			var lifted []exchange.Item
			if object != "" {
				said.Item = exchange.Item(object)
				objections = append(objections, said)
			}
			if lift != "" {
				lifted = append(lifted, exchange.Item(lift))
			}
			change, err := s.ReviewCatalogue(exchange.Dept(args[0]), lifted, objections...)
			if err != nil {
				return err
			}
			printRivals(cmd, s.Catalogue.Items, exchange.Dept(args[0]), exchange.Item(object))
			return snapshot.SignChange(cmd, s, change)
		}),
	}, snapshot.ChangeFlags)
	flags := cmd.Flags()
	flags.StringVar(&object, "object", "", "item to object to")
	flags.StringVar(&said.Reason, "text", "", "reason for the objection")
	flags.StringVar(&said.Article, "article", "", "legal article that supports the objection")
	flags.StringVar(&lift, "lift", "", "item whose objection to lift")
	cmd.MarkFlagsRequiredTogether("object", "text", "article")
	return cmd
}

func newCataloguePublish() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "publish --config FILE",
		Short: "Publish this department's catalogue",
		Long: `Publish the current catalogue file through the running node, without a restart or interrupted
exchanges. Nothing changes if any item is invalid. The catalogue must include every item that a
source refers to.`,
		Example: "  xinqiao catalogue publish --config node.yaml",
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, _ []string) error {
			// Here a wrong line has its place in the file.
			items, drafts, err := governance.ReadCatalogue(cfg.Catalogue, cfg.Department)
			if err != nil {
				return cli.Hint(err, "nothing has changed; validate the file with xinqiao catalogue check")
			}
			if err := noteCatalogueBreakage(cmd, cfg, items); err != nil {
				return err
			}
			c, err := cli.CallNode(cmd.Context(), cfg, admin.PublishCatalogue(), admin.None{})
			if err != nil {
				return cli.Hint(err, "fix the reported problems and publish again")
			}
			if len(drafts) > 0 {
				cli.Notef(cmd, "%d entries have \"draft\": true, and are not published.\n", len(drafts))
			}
			return cli.Show(cmd, c, func(w io.Writer) { render.Reloaded(cmd, w, c.Added, c.Changed, c.Removed) })
		}),
	}, cli.ConfigFlag, cli.OutputFlag)
}

// noteCatalogueBreakage lists what publishing a department's items breaks.
func noteCatalogueBreakage(cmd *cobra.Command, cfg host.Config, items []exchange.CatalogueItem) error {
	s, err := cli.CallNode(cmd.Context(), cfg, admin.Snapshot(), admin.SnapshotQuery{Rules: true, Uses: true})
	if err != nil {
		return err
	}
	noteLimits(cmd, governance.ItemsNearLimits(items))
	return snapshot.NoteBreakage(cmd, s, impact.Catalogue(cfg.Department, items))
}
