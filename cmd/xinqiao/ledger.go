package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/normalize"
	"xinqiao/policy"
	law "xinqiao/policy/profile"
)

// answerWithin bounds how long a person waits for a node that does not answer;
// until then the call is tried again.
const answerWithin = 15 * time.Second

// newLedgerCommand returns `xinqiao ledger`: the access ledger for people.
func newLedgerCommand() *cobra.Command {
	cmd := newCommand(&cobra.Command{
		Use:   "ledger",
		Short: "Search, export, verify and maintain the ledger",
	}, apiFlags)
	return parentCommand(cmd, newLedgerSearch(), newLedgerTail(), newLedgerShow(), newLedgerExport(), newLedgerErase(), newLedgerDisclose(), newLedgerAudit(), newLedgerScrub(), newLedgerRepair(), newLedgerArchive(), newLedgerPrune(), newLedgerProve(), newLedgerRead())
}

// searchFlags are the conditions of a search as they are typed.
type searchFlags struct {
	dept, outcome, kind, from, to, item, purpose, number, operator, unit, authority, reason, subjectFile, cursor string
	limit                                                                                                        int
}

func newLedgerSearch() *cobra.Command {
	s := &searchFlags{}
	cmd := &cobra.Command{
		Use:   "search",
		Short: "Search ledger entries, newest first",
		Long: `Search ledger entries, newest first. The item, purpose, case, operator, unit, authority, reason
and subject filters match only entries whose details this node can decrypt. The subject's
identifier is read from a file to keep it out of process lists and shell history.

Searches by person, case, operator or legal basis are audited. List this department's audited
reads with --kind view, optionally with --subject-file or --case.

--operator matches requests, approvals and reads by roster ID, administrator login, system name or
operating system user. Names are not unique across departments; add --department to select one.`,
		Example: "  xinqiao ledger search --outcome denied --from 2026-11-23T00:00:00+08:00\n  xinqiao ledger search --operator op-0417",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := s.query(cmd)
			if err != nil {
				return usageError(cmd, err)
			}
			c, err := apiClient(cmd)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), answerWithin)
			defer cancel()
			found, err := c.Find(ctx, q)
			if err != nil {
				return err
			}
			u := found.Unsearched
			if forScript(cmd) {
				all := map[string]any{"entries": found.Rows, "next": found.Next}
				if u.Entries > 0 {
					all["unsearched"] = map[string]any{"entries": u.Entries, "before": u.Before}
				}
				return printJSON(cmd.OutOrStdout(), all)
			}
			printLedgerTable(cmd, found.Rows)
			if u.Entries > 0 {
				notef(cmd,
					"NOT SEARCHED: %d entries from before %s, "+
						"in an archive that the node could not read when it started (xinqiao manual operate/archive)\n",
					u.Entries, u.Before.Local().Format(time.RFC3339))
			}
			noteCursor(cmd, found.Next)
			return nil
		},
	}
	s.add(cmd.Flags())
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
	flags.StringVar(&s.from, "from", "", "start time (inclusive), RFC 3339")
	flags.StringVar(&s.to, "to", "", "end time (exclusive), RFC 3339")
	flags.StringVar(&s.item, "item", "", "filter by item, CLASS/NAME")
	flags.StringVar(&s.purpose, "purpose", "", "filter by purpose")
	flags.StringVar(&s.authority, "authority", "", "filter by consent, duty or emergency ID")
	flags.StringVar(&s.number, "case", "", "filter by the requester's case number")
	flags.StringVar(&s.reason, "reason", "", "filter by denial code, XQ-DENY-…")
	flags.StringVar(&s.operator, "operator", "", "filter by the operator who requested, approved or viewed")
	flags.StringVar(&s.unit, "unit", "", "filter by requesting unit (单位), such as a township or counter")
	flags.StringVar(&s.subjectFile, "subject-file", "", "file with the subject's identifier, or - for standard input")
}

func (s *searchFlags) query(cmd *cobra.Command) (exchange.LedgerQuery, error) {
	q := exchange.LedgerQuery{Dept: exchange.Dept(s.dept), Kind: s.kind, Item: exchange.Item(s.item), Purpose: exchange.Purpose(s.purpose), Authority: s.authority,
		Case: normalize.Case(exchange.Case(s.number)), Operator: exchange.Operator(s.operator), Unit: exchange.Unit(s.unit), Reason: exchange.Code(s.reason), Page: exchange.Page{Cursor: s.cursor, Limit: s.limit}}
	var err error
	if s.outcome != "" {
		if q.Outcome, err = exchange.ParseOutcome(s.outcome); err != nil {
			return q, err
		}
	}
	for text, at := range map[string]*time.Time{s.from: &q.From, s.to: &q.To} {
		if text == "" {
			continue
		}
		if *at, err = time.Parse(time.RFC3339, text); err != nil {
			return q, fmt.Errorf("invalid time %q: use the format 2026-11-23T00:00:00+08:00", text)
		}
	}
	if s.subjectFile != "" {
		q.Subject, err = readSubject(cmd, s.subjectFile)
	}
	return q, err
}

// readSubject reads a subject's identifier from a file, - for standard input.
func readSubject(cmd *cobra.Command, file string) (string, error) {
	in, err := openInput(cmd, file)
	if err != nil {
		return "", err
	}
	defer in.Close()
	b, err := io.ReadAll(io.LimitReader(in, 256))
	if err == nil {
		b, err = decodeText(file, b)
	}
	return strings.TrimSpace(string(b)), err
}

func printLedgerTable(cmd *cobra.Command, rows []exchange.LedgerRow) {
	t := newColumnWriter(cmd.OutOrStdout())
	printHeader(cmd, t, "INDEX\tTIME\tKIND\tRESULT\tBY\tHOLDER\tREQUESTER\tCLASS/ITEM\tOUTCOME\tOPERATOR\tSUPERVISOR\tCOSIGNED")
	printRows(t, rows)
	t.Flush()
}

func printRows(t io.Writer, rows []exchange.LedgerRow) {
	for _, r := range rows {
		what, outcome, who := r.Class, "", string(r.Operator)
		if v := r.Viewing; v != nil {
			what, who = visible(strings.Join(append([]string{v.Action}, lookedFor(*v)...), " ")), v.By
		}
		if r.Open {
			what = visible(r.Item)
		}
		if r.Outcome != exchange.Undecided {
			outcome = r.Outcome.String()
		}
		if r.DeferredUntil.After(time.Now()) {
			outcome += " (deferred)"
		}
		printRow(t, r.Index, localTimestamp(r.Time), r.Kind,
			r.Result, r.Author,
			dash(r.Holder), dash(visible(strings.TrimSpace(string(r.Requester)+" "+string(r.Unit)))), dash(what), dash(outcome), dash(visible(who)), dash(visible(r.Supervisor)), r.Cosigned)
	}
}

// lookedFor lists what somebody has looked for or at, where this node knows.
func lookedFor(v exchange.Viewing) (list []string) {
	for _, name := range slices.Sorted(maps.Keys(v.For)) {
		list = append(list, name+"="+v.For[name])
	}
	return list
}

func dash[S ~string](text S) string { return cmp.Or(string(text), "-") }

func newLedgerShow() *cobra.Command {
	return &cobra.Command{
		Use:   "show INDEX",
		Short: "Show an entry with its decision and proof",
		Example: `  xinqiao ledger show 42
  xinqiao ledger show 42 --lang en`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			at, err := strconv.ParseUint(args[0], 10, 64)
			if err != nil {
				return usageError(cmd, fmt.Errorf("INDEX %q is not a ledger index", args[0]))
			}
			c, err := apiClient(cmd)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), answerWithin)
			defer cancel()
			row, err := c.Row(ctx, at)
			if err != nil {
				return err
			}
			proof, err := c.Proof(ctx, at)
			if err != nil {
				return err
			}
			if forScript(cmd) {
				return printJSON(cmd.OutOrStdout(), map[string]any{"entry": row, "proof": proof})
			}
			printEntry(cmd, cmd.OutOrStdout(), row, proof)
			return nil
		},
	}
}

func printEntry(cmd *cobra.Command, w io.Writer, r exchange.LedgerRow, p exchange.LedgerProof) {
	t := newColumnWriter(w)
	line := func(name string, value any) {
		fmt.Fprintf(t, "%s\t%s\n", localeOf(cmd).text(name), visible(fmt.Sprint(value)))
	}
	line("index", r.Index)
	line("entry", r.Entry)
	line("time", r.Time.Local().Format(time.RFC3339))
	line("kind", r.Kind)
	line("result", r.Result)
	line("author", r.Author)
	if r.Outcome != exchange.Undecided {
		line("holder", r.Holder)
		line("requester", r.Requester)
		line("class", r.Class)
		line("outcome", r.Outcome)
	}
	if r.Emergency != "" {
		line("emergency", r.Emergency)
	}
	if v := r.Viewing; v != nil {
		line("action", sprintf(cmd, "%s, %d shown", v.Action, v.Entries))
		if v.Sight != "" {
			line("who", fmt.Sprintf("%s (%s)", dash(v.By), v.Sight))
		}
		for _, what := range lookedFor(*v) {
			line("looked for", what)
		}
	}
	if r.Open {
		line("item", r.Item)
		for _, v := range r.Views {
			line("field", strings.TrimSuffix(fmt.Sprintf("%s %s %s", v.Field, v.Mode, v.Predicate), " "))
		}
		line("purpose", r.Purpose)
		line("case", r.Case)
		line("operator", r.Operator)
		if r.Unit != "" {
			line("unit", r.Unit)
		}
		if r.Supervisor != "" {
			line("supervisor", r.Supervisor)
		}
		if !r.DeferredUntil.IsZero() {
			line("deferred until", localTimestamp(r.DeferredUntil))
		}
		if r.Authority != "" {
			line("authority", r.Authority)
		}
		for _, who := range r.Signed {
			line("signed by", who)
		}
		if r.Rule != "" {
			line("rule", r.Rule)
		}
		for _, reason := range r.Reasons {
			printReason(line, reason, localeOf(cmd).content())
		}
	} else if x := r.Erasure; x != nil {
		line("erasure", sprintf(cmd, "entry %d erased the detail of entry %d on %s, by %s, reason: %s",
			x.Entry, x.Access, x.Time.Local().Format(time.RFC3339), x.By, x.Reason))
	} else if r.Kind == "access" {
		line("detail", sprintf(cmd, "unavailable: this node is not a party, or has just started"))
	}
	if d := r.Disposed; d != nil {
		line("disposed", sprintf(cmd, "%s, certified by entry %d on %s",
			d.How, d.Entry, d.Time.Local().Format(time.RFC3339)))
	}
	line("leaf", r.Leaf)
	line("proof", sprintf(cmd, "%d hashes to the cosigned tree head of size %d", len(p.Path), p.Size))
	_ = t.Flush()
}

// printReason says what a reason of denial means, what it rests on and what to do about it.
func printReason(line func(name string, value any), r exchange.Reason, language lang.Language) {
	text, article, remedy := policy.Explain(law.CN(), r.Code, string(language))
	if r.Article != "" { // of the law in force, which the node knows
		article = r.Article
	}
	line("reason", strings.TrimSpace(fmt.Sprintf("%s %s", r.Code, r.Detail)))
	for _, words := range []string{text, article, remedy} {
		if words != "" {
			line("", words)
		}
	}
}
