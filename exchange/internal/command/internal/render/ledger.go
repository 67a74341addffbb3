package render

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	law "xinqiao/policy/profile"
)

// LedgerTable prints entries under a header. A terminal gets three more columns; programs rely on the others.
func LedgerTable(cmd *cobra.Command, rows []exchange.LedgerRow) {
	t := cli.NewColumnWriter(cmd.OutOrStdout())
	const titles = "INDEX\tTIME\tKIND\tRESULT\tBY\tHOLDER\tREQUESTER\tCLASS/ITEM\tOUTCOME\tOPERATOR\tSUPERVISOR\tCOSIGNED"
	wide := cli.IsTerminal(cmd.OutOrStdout())
	if wide {
		cli.Header(cmd, t, titles+"\tPURPOSE\tCASE\tDENIAL")
	} else {
		cli.Header(cmd, t, titles)
	}
	LedgerRows(t, rows, wide)
	t.Flush()
}

// LedgerRows prints one row for each entry. A wide row ends with the purpose, the case and the codes of a denial.
func LedgerRows(t io.Writer, rows []exchange.LedgerRow, wide bool) {
	for _, r := range rows {
		what, outcome, who := r.Class, "", string(r.Operator)
		if v := r.Viewing; v != nil {
			what, who = cli.Visible(strings.Join(append([]string{v.Action}, lookedFor(*v)...), " ")), v.By
		}
		if r.Open {
			what = cli.Visible(r.Item)
		}
		if r.Outcome != exchange.Undecided {
			outcome = r.Outcome.String()
		}
		if r.DeferredUntil.After(time.Now()) {
			outcome += " (deferred)"
		}
		cells := []any{r.Index, cli.LocalTimestamp(r.Time), r.Kind, r.Result, r.Author, cli.Dash(r.Holder),
			cli.Dash(cli.Visible(strings.TrimSpace(string(r.Requester) + " " + string(r.Unit)))), cli.Dash(what),
			cli.Dash(outcome), cli.Dash(cli.Visible(who)), cli.Dash(cli.Visible(r.Supervisor)), r.Cosigned}
		if wide {
			cells = append(cells, cli.Dash(cli.Visible(string(r.Purpose))), cli.Dash(cli.Visible(string(r.Case))),
				cli.Dash(cli.Visible(cli.CommaList(policy.Codes(r.Reasons)))))
		}
		cli.Row(t, cells...)
	}
}

// lookedFor lists what somebody has looked for or at, where this node knows.
func lookedFor(v exchange.Viewing) (list []string) {
	for _, name := range slices.Sorted(maps.Keys(v.For)) {
		list = append(list, name+"="+v.For[name])
	}
	return list
}

// LedgerEntry prints one entry with its details and proof.
func LedgerEntry(cmd *cobra.Command, w io.Writer, r exchange.LedgerRow, p exchange.LedgerProof) {
	t := cli.NewColumnWriter(w)
	line := func(name string, value any) {
		fmt.Fprintf(t, "%s\t%s\n", cli.LocaleOf(cmd).Text(name), cli.Visible(fmt.Sprint(value)))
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
		line("action", cli.Sprintf(cmd, "%s, %d shown", v.Action, v.Entries))
		if v.Sight != "" {
			line("who", fmt.Sprintf("%s (%s)", cli.Dash(v.By), v.Sight))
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
		if r.Load != 0 {
			line("data load", r.Load)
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
			line("deferred until", cli.LocalTimestamp(r.DeferredUntil))
		}
		if r.Authority != "" {
			line("authority", r.Authority)
		}
		for _, who := range r.Signed {
			if !decision.SignatureRejected(r, who) {
				line("signed by", who)
			}
		}
		if r.Rule != "" {
			line("rule", r.Rule)
		}
		for _, reason := range r.Reasons {
			printReason(line, reason, cli.LocaleOf(cmd).Content())
		}
	} else if x := r.Erasure; x != nil {
		line("erasure", cli.Sprintf(cmd, "entry %d erased the detail of entry %d on %s, by %s, reason: %s",
			x.Entry, x.Access, x.Time.Local().Format(time.RFC3339), x.By, x.Reason))
	} else if r.Kind == "access" {
		line("detail", cli.Sprintf(cmd,
			"unavailable: this node is not a party, has just started, or has not recovered it since a restore"))
	}
	if d := r.Disposed; d != nil {
		line("disposed", cli.Sprintf(cmd, "%s, certified by entry %d on %s",
			d.How, d.Entry, d.Time.Local().Format(time.RFC3339)))
	}
	line("leaf", r.Leaf)
	line("proof", cli.Sprintf(cmd, "%d hashes to the cosigned tree head of size %d", len(p.Path), p.Size))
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
