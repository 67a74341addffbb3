package audit

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
)

func newFlagCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "flag",
		Short: "List and show misuse flags",
		Long: `Read the misuse flags (预警) that this node has raised. Each read is recorded in the ledger.
Officers handle flags in the console; see xinqiao manual govern/flags.`,
	}, newFlagList(), newFlagShow())
}

// changeFilter holds the options that the lists of flags and reviews share.
type changeFilter struct {
	since, cursor string
}

func (f *changeFilter) add(cmd *cobra.Command) {
	cli.NodeFlags(cmd)
	cmd.Flags().StringVar(&f.since, "since", "", "only those changed since this date or RFC 3339 time")
	cmd.Flags().StringVar(&f.cursor, "cursor", "", "cursor from the previous page")
}

func (f *changeFilter) parse(cmd *cobra.Command) (since time.Time, page exchange.Page, err error) {
	page = exchange.Page{Cursor: f.cursor}
	if f.since == "" {
		return since, page, nil
	}
	if since, err = time.ParseInLocation(time.DateOnly, f.since, time.Local); err != nil {
		since, err = time.Parse(time.RFC3339, f.since)
	}
	if err != nil {
		err = cli.Usagef(cmd, "--since %q is not a date or an RFC 3339 time", f.since)
	}
	return since, page, err
}

func newFlagList() *cobra.Command {
	var filter changeFilter
	var q exchange.FlagQuery
	cmd := cli.New(&cobra.Command{
		Use:     "list --config FILE",
		Short:   "List misuse flags, newest first",
		Example: "  xinqiao flag list --state open --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if q.Since, q.Page, err = filter.parse(cmd); err != nil {
				return err
			}
			page, err := cli.Call(cmd, admin.ListFlags(), q)
			if err != nil {
				return err
			}
			defer cli.NoteCursor(cmd, page.Next)
			return cli.Show(cmd, page, func(w io.Writer) { printFlags(cmd, w, page.Flags...) })
		},
	}, filter.add)
	cmd.Flags().StringVar((*string)(&q.State), "state", "", "only this state: open, muted, in_review or closed")
	cmd.Flags().StringVar(&q.Rule, "rule", "", "only flags raised by this rule")
	return cmd
}

func printFlags(cmd *cobra.Command, w io.Writer, flags ...exchange.Flag) {
	cli.Header(cmd, w, "ID\tRULE\tSTATE\tPERSON\tENTRIES\tRAISED")
	for _, f := range flags {
		who := cmp.Or(string(f.Operator), f.Officer)
		if g := f.Group; g != nil {
			who = g.Scope + " " + g.Name
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s/%s\t%d\t%s\n", f.ID, f.Rule, f.State, f.Department,
			cli.OneCell(who), len(f.Entries), cli.LocalTime(f.Raised))
	}
}

func newFlagShow() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "show ID --config FILE",
		Short:   "Show a flag with its measurements and ledger entries",
		Example: "  xinqiao flag show 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return cli.CallAndShow(cmd, admin.ShowFlag(), args[0], printFlag)
		},
	}, cli.NodeFlags)
}

func printFlag(cmd *cobra.Command, w io.Writer, f exchange.Flag) {
	printFlags(cmd, w, f)
	cli.NextHeader(cmd, w, "RULE\tOBSERVED\tTHRESHOLD\tWINDOW")
	for _, r := range f.Reasons {
		cli.Row(w, strings.TrimSpace(r.Rule+" "+r.Variant), r.Observed, r.Threshold,
			render.Window(cmd, r.WindowSeconds))
	}
	fmt.Fprintln(w)
	printEntryList(cmd, w, f.Entries)
	for _, b := range f.Batches {
		cli.Printf(cmd, w, "Supervisor %s is named in %d unsigned entries; confirmed: %s\n", b.Supervisor, b.Entries,
			cli.LocalTime(b.Confirmed))
		if !b.Unverified.IsZero() {
			cli.Printf(cmd, w, "Unverified: the requester reported a confirmation on %s\n", cli.LocalTime(b.Unverified))
		}
	}
	for _, m := range f.Mutes {
		cli.Printf(cmd, w, "Muted by %s until %s: %s\n", m.By, cli.LocalTime(m.Until), cli.OneCell(m.Reason))
	}
	if f.Review != "" {
		cli.Printf(cmd, w, "Review: %s\n", f.Review)
	}
}

func printEntryList(cmd *cobra.Command, w io.Writer, entries []uint64) {
	numbers := make([]string, len(entries))
	for i, index := range entries {
		numbers[i] = strconv.FormatUint(index, 10)
	}
	cli.Printf(cmd, w, "Ledger entries: %s\n", cli.Dash(strings.Join(numbers, " ")))
}
