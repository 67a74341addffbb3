package main

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
)

func newFlagCommand() *cobra.Command {
	return parentCommand(&cobra.Command{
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
	runningNode(cmd)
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
		err = usageError(cmd, fmt.Errorf("--since %q is not a date or an RFC 3339 time", f.since))
	}
	return since, page, err
}

func noteCursor(cmd *cobra.Command, next string) {
	if next != "" && !forScript(cmd) {
		notef(cmd, "More: add --cursor %s\n", next)
	}
}

func newFlagList() *cobra.Command {
	var filter changeFilter
	var q exchange.FlagQuery
	cmd := newCommand(&cobra.Command{
		Use:     "list --config FILE",
		Short:   "List misuse flags, newest first",
		Example: "  xinqiao flag list --state open --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if q.Since, q.Page, err = filter.parse(cmd); err != nil {
				return err
			}
			page, err := askOwn(cmd, admin.ListFlags(), q)
			if err != nil {
				return err
			}
			defer noteCursor(cmd, page.Next)
			return show(cmd, page, func(w io.Writer) { printFlags(cmd, w, page.Flags...) })
		},
	}, filter.add)
	cmd.Flags().StringVar((*string)(&q.State), "state", "", "only this state: open, muted, in_review or closed")
	cmd.Flags().StringVar(&q.Rule, "rule", "", "only flags raised by this rule")
	return cmd
}

func printFlags(cmd *cobra.Command, w io.Writer, flags ...exchange.Flag) {
	printHeader(cmd, w, "ID\tRULE\tSTATE\tPERSON\tENTRIES\tRAISED")
	for _, f := range flags {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s/%s\t%d\t%s\n", f.ID, f.Rule, f.State, f.Department,
			oneCell(cmp.Or(string(f.Operator), f.Officer)), len(f.Entries), localTime(f.Raised))
	}
}

func newFlagShow() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:     "show ID --config FILE",
		Short:   "Show a flag with its measurements and ledger entries",
		Example: "  xinqiao flag show 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --config node.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return callAndShow(cmd, admin.ShowFlag(), args[0], printFlag)
		},
	}, runningNode)
}

func printFlag(cmd *cobra.Command, w io.Writer, f exchange.Flag) {
	printFlags(cmd, w, f)
	nextHeader(cmd, w, "RULE\tOBSERVED\tTHRESHOLD\tWINDOW")
	for _, r := range f.Reasons {
		printRow(w, strings.TrimSpace(r.Rule+" "+r.Variant), r.Observed, r.Threshold,
			window(cmd, r.WindowSeconds))
	}
	fmt.Fprintln(w)
	printEntryList(cmd, w, f.Entries)
	for _, m := range f.Mutes {
		printf(cmd, w, "Muted by %s until %s: %s\n", m.By, localTime(m.Until), oneCell(m.Reason))
	}
	if f.Review != "" {
		printf(cmd, w, "Review: %s\n", f.Review)
	}
}

// window writes a rule's time window in the largest unit that divides it.
func window(cmd *cobra.Command, seconds int) string {
	const minute, hour, day = 60, 60 * 60, 24 * 60 * 60
	switch {
	case seconds == 0:
		return dash("")
	case seconds > day && seconds%day == 0:
		return sprintf(cmd, "%d days", seconds/day)
	case seconds == hour:
		return sprintf(cmd, "1 hour")
	case seconds%hour == 0:
		return sprintf(cmd, "%d hours", seconds/hour)
	case seconds == minute:
		return sprintf(cmd, "1 minute")
	case seconds%minute == 0:
		return sprintf(cmd, "%d minutes", seconds/minute)
	}
	return sprintf(cmd, "%d seconds", seconds)
}

func printEntryList(cmd *cobra.Command, w io.Writer, entries []uint64) {
	numbers := make([]string, len(entries))
	for i, index := range entries {
		numbers[i] = strconv.FormatUint(index, 10)
	}
	printf(cmd, w, "Ledger entries: %s\n", dash(strings.Join(numbers, " ")))
}

// oneCell keeps a user's text on one line of one column.
func oneCell(text string) string {
	return dash(strings.Map(quiet, strings.Join(strings.Fields(text), " ")))
}
