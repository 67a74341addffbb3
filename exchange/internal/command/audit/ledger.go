package audit

import (
	"context"
	"encoding/json"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/core/normalize"
)

// newLedgerCommand returns `xinqiao ledger`: the access ledger for people.
func newLedgerCommand() *cobra.Command {
	cmd := cli.New(&cobra.Command{
		Use:   "ledger",
		Short: "Search, export, verify and maintain the ledger",
	}, cli.APIFlags)
	return cli.Parent(cmd, newLedgerSearch(), newLedgerTail(), newLedgerShow(), newLedgerExport(), newLedgerErase(),
		newLedgerSignErasure(), newLedgerDisclose(), newLedgerAudit(), newLedgerScrub(), newLedgerRepair(),
		newLedgerArchive(), newLedgerPrune(), newLedgerProve(), newLedgerRead())
}

// searchFlags are the conditions of a search as they are typed.
type searchFlags struct {
	dept, outcome, kind, from, to, item, purpose, number, operator, unit, authority, reason, subjectFile, cursor string
	partial                                                                                                      bool
	limit                                                                                                        int
}

func newLedgerSearch() *cobra.Command {
	s := &searchFlags{}
	cmd := cli.New(&cobra.Command{
		Use:   "search",
		Short: "Search ledger entries, newest first",
		Long: `Search ledger entries, newest first. The item, purpose, case, operator, unit, authority, reason
and subject filters match only entries whose details this node can decrypt. The subject's
identifier is read from a file to keep it out of process lists and shell history.

Searches by person, case, operator or legal basis are audited. List this department's audited
reads with --kind view, optionally with --subject-file or --case.

On the node's machine, --config replaces the API settings. Every search is then audited, in the
name of the operating system user.

--operator matches requests, approvals and reads by roster ID, administrator login, system name or
operating system user. Names are not unique across departments; add --department to select one.`,
		Example: `  xinqiao ledger search --config node.yaml --subject-file person.txt
  xinqiao ledger search --outcome denied --from 2026-11-23 --to 2026-11-29
  xinqiao ledger search --operator op-0417`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := s.query(cmd)
			if err != nil {
				return cli.UsageError(cmd, err)
			}
			c, err := openLedger(cmd)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), cli.ResponseTimeout)
			defer cancel()
			found, err := c.Find(ctx, q)
			if err != nil {
				return err
			}
			u := found.Unsearched
			if cli.WantsJSON(cmd) {
				all := map[string]any{"entries": found.Rows, "next": found.Next}
				if u.Entries > 0 {
					all["unsearched"] = map[string]any{"entries": u.Entries, "before": u.Before}
				}
				if !found.Missing.IsZero() {
					all["missing"] = found.Missing
				}
				return cli.PrintJSON(cmd.OutOrStdout(), all)
			}
			render.LedgerTable(cmd, found.Rows)
			render.NoteMissing(cmd, found.Missing)
			if u.Entries > 0 {
				cli.Notef(cmd,
					"NOT SEARCHED: %d entries from before %s, "+
						"in an archive that the node could not read when it started (xinqiao manual operate/archive)\n",
					u.Entries, u.Before.Local().Format(time.RFC3339))
			}
			if q.Subject != "" && (q.Kind == "" || q.Kind == "access") {
				cli.Notef(cmd, "Only this department's accesses were searched: those that it requested or answered.\n")
			}
			s.notePeriod(cmd, q)
			cli.NoteCursor(cmd, found.Next)
			return nil
		},
	}, localFlag)
	s.add(cmd.Flags())
	s.addPartial(cmd.Flags())
	cmd.Flags().StringVar(&s.cursor, "cursor", "", "cursor from the previous page")
	cmd.Flags().IntVar(&s.limit, "limit", 50, "maximum number of entries, up to 200")
	return cmd
}

// add offers the conditions.
func (s *searchFlags) add(flags *pflag.FlagSet) {
	flags.StringVar(&s.dept, "department", "",
		"filter by author, holder or requester; with --operator, the operator's department")
	flags.StringVar(&s.outcome, "outcome", "", "filter by outcome: allowed, no_record or denied")
	flags.StringVar(&s.kind, "kind", "", "filter by kind: access, ack, view, authority, authority-withdrawn, …")
	flags.StringVar(&s.from, "from", "", "first day (2026-11-23, Beijing time), or start time in RFC 3339")
	flags.StringVar(&s.to, "to", "", "last day (included), or end time (excluded) in RFC 3339")
	flags.StringVar(&s.item, "item", "", "filter by item, CLASS/NAME")
	flags.StringVar(&s.purpose, "purpose", "", "filter by purpose")
	flags.StringVar(&s.authority, "authority", "", "filter by consent, duty or emergency ID")
	flags.StringVar(&s.number, "case", "", "filter by the requester's case number")
	flags.StringVar(&s.reason, "reason", "", "filter by denial code, XQ-DENY-…")
	flags.StringVar(&s.operator, "operator", "", "filter by the operator who requested, approved or viewed")
	flags.StringVar(&s.unit, "unit", "", "filter by requesting unit (单位), such as a township or counter")
	flags.StringVar(&s.subjectFile, "subject-file", "", "file with the subject's identifier, or - for standard input")
}

func (s *searchFlags) addPartial(flags *pflag.FlagSet) {
	flags.BoolVar(&s.partial, "partial", false,
		"after a restore, accept a result without the members that the node still awaits")
}

func (s *searchFlags) query(cmd *cobra.Command) (exchange.LedgerQuery, error) {
	q := exchange.LedgerQuery{Dept: exchange.Dept(s.dept), Kind: s.kind, Item: exchange.Item(s.item), Purpose: exchange.Purpose(s.purpose), Authority: s.authority,
		Case: normalize.Case(exchange.Case(s.number)), Operator: exchange.Operator(s.operator), Unit: exchange.Unit(s.unit), Reason: exchange.Code(s.reason), Page: exchange.Page{Cursor: s.cursor, Limit: s.limit}}
	q.Partial = s.partial
	var err error
	if s.outcome != "" {
		if q.Outcome, err = exchange.ParseOutcome(s.outcome); err != nil {
			return q, err
		}
	}
	if q.From, _, err = parsePeriod(s.from); err != nil {
		return q, err
	}
	if _, q.To, err = parsePeriod(s.to); err != nil || s.subjectFile == "" {
		return q, err
	}
	q.Subject, err = fileio.ReadSubject(cmd, s.subjectFile)
	if err == nil && q.Subject == "" { // the search would return everybody's entries
		err = exchange.Errorf("%s is empty: write the subject's identifier into it", s.subjectFile)
	}
	return q, err
}

// notePeriod says when each given day begins or ends in the zone of the table's times, if that is not Beijing's.
func (s *searchFlags) notePeriod(cmd *cobra.Command, q exchange.LedgerQuery) {
	for _, bound := range []struct {
		flag, text string
		at         time.Time
	}{{"--from", s.from, q.From}, {"--to", s.to, q.To}} {
		isDay := len(bound.text) == len(time.DateOnly)
		if isDay && bound.at.Local().Format(time.TimeOnly) != "00:00:00" {
			cli.Notef(cmd, "%s %s is a day of Beijing time. On this machine's clock, that limit is %s.\n",
				bound.flag, bound.text, cli.LocalTimestamp(bound.at))
		}
	}
}

// parsePeriod reads a moment or a whole day. As in the console, a day is one of Beijing time, so that a search has the
// same result on every machine.
func parsePeriod(text string) (start, end time.Time, err error) {
	if text == "" {
		return start, end, nil
	}
	if day, err := time.ParseInLocation(time.DateOnly, text, exchange.Zone()); err == nil {
		return day, day.AddDate(0, 0, 1), nil
	}
	if start, err = time.Parse(time.RFC3339, text); err != nil {
		err = exchange.Errorf("invalid time %q: use the format 2026-11-23 or 2026-11-23T00:00:00+08:00", text)
	}
	return start, start, err
}

func newLedgerShow() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "show INDEX|ID",
		Short: "Show an entry with its decision and proof",
		Long: `Show an entry with its decision and proof. Give its index, or the ID of an exchange: the "id" of an
allowed or denied response. Only the requester's node knows that ID.`,
		Example: `  xinqiao ledger show 42
  xinqiao ledger show 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --config node.yaml`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			at, notIndex := strconv.ParseUint(args[0], 10, 64)
			if notIndex != nil && !exchange.ValidID(args[0]) {
				return cli.Usagef(cmd, "%q is neither a ledger index nor an ID of 32 hexadecimal digits", args[0])
			}
			c, err := openLedger(cmd)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), cli.ResponseTimeout)
			defer cancel()
			if notIndex != nil {
				if at, err = c.locate(ctx, args[0]); err != nil {
					return err
				}
			}
			row, err := c.Row(ctx, at)
			if err != nil {
				return err
			}
			proof, err := c.Proof(ctx, at)
			if err != nil {
				return err
			}
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd.OutOrStdout(), map[string]any{"entry": row, "proof": proof})
			}
			render.LedgerEntry(cmd, cmd.OutOrStdout(), row, proof)
			return nil
		},
	}, localFlag)
}

// tailEvery is the pause before a node without news is asked again.
const tailEvery = time.Second

func newLedgerTail() *cobra.Command {
	var after int64
	var once bool
	cmd := &cobra.Command{
		Use:   "tail [--after INDEX]",
		Short: "Stream ledger entries, oldest first",
		Long: `Print each entry once, in order, as soon as a cosigned checkpoint covers it. -o json prints one
entry per line for log platforms. To resume without gaps or duplicates, set --after to the last
index you stored.

The command waits while the node is unavailable. It fails if the next entries are in an unreadable
archive: mount the archive and restart the node, or skip them with the suggested --after.`,
		Example: "  xinqiao ledger tail -o json --after 41 >> ledger.ndjson",
		RunE: cli.With(cli.Client, func(cmd *cobra.Command, c *client.Client, _ []string) error {
			out := json.NewEncoder(cmd.OutOrStdout())
			for {
				rows, err := c.Feed(cmd.Context(), after)
				switch {
				case err != nil:
					return err
				case len(rows) == 0 && once:
					return nil
				case len(rows) == 0:
					select {
					case <-cmd.Context().Done():
						return nil
					case <-time.After(tailEvery):
					}
					continue
				}
				if cli.Flag(cmd, "output") == "table" {
					render.LedgerTable(cmd, rows)
				}
				for _, r := range rows {
					if cli.WantsJSON(cmd) {
						if err := out.Encode(r); err != nil {
							return err
						}
					}
					after = int64(r.Index)
				}
			}
		}),
	}
	cmd.Flags().Int64Var(&after, "after", -1, "start after this index; -1 starts at the first entry")
	cmd.Flags().BoolVar(&once, "once", false, "exit when there are no more entries")
	return cmd
}
