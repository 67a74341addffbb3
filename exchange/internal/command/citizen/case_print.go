package citizen

import (
	"cmp"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/command/internal/cli"
)

func printCase(cmd *cobra.Command, w io.Writer, c api.Case) {
	printSummaries(cmd, w, c.Summary)
	printDecision(cmd, w, c.Decision)
	if c.State == cases.Draft {
		cli.NextHeader(cmd, w, "PARTY\tLINES\tCHECKSUM")
		for _, p := range c.Parties {
			if p.Sheet != nil {
				cli.Row(w, p.Party, len(p.Sheet.Lines), p.Sheet.Root)
			}
		}
	}
	cli.NextHeader(cmd, w, "PARTY\tNAME CHECK\tREMEDY")
	for _, p := range c.Parties {
		check := cmp.Or(p.NameCheck, &cases.NameCheck{State: cases.NameUnchecked})
		cli.Row(w, p.Party, check.State, cli.Dash(check.Remedy))
		if p.Sheet != nil && p.Sheet.EvidenceReused {
			cli.Notef(cmd, "The scan for %s was already used in another case.\n", p.Party)
		}
	}
	cli.NextHeader(cmd, w, "NEED\tHOLDER\tSTATUS\tENDS\tREMEDY")
	for _, n := range c.Needs {
		fmt.Fprintf(w, "%s/%s\t%s\t%s\t%s\t%s\n",
			n.Party, n.Need.Need, cli.Dash(n.Holder), n.Status, cli.LocalTime(n.Ends), cli.Dash(n.Remedy))
	}
	if c.State == cases.Open && len(c.Form) > 0 {
		cli.NextHeader(cmd, w, "FIELD\tORIGIN\tVALUE")
		for _, f := range c.Form {
			fmt.Fprintf(w, "%s/%s\t%s\t%s\n", f.Party, f.Field, cli.Dash(f.Origin), cli.Dash(cli.OneCell(f.Value)))
		}
	}
	printRemaining(cmd, w, c.Steps, c.Bring)
}

func printCases(cmd *cobra.Command, w io.Writer, page api.CasePage) {
	printSummaries(cmd, w, page.Cases...)
	cli.NoteCursor(cmd, page.Next)
}

func printProgress(cmd *cobra.Command, w io.Writer, p cases.Progress) {
	fmt.Fprintf(w, "%s  %s  %s\n", p.Case, cli.OneCell(p.Title), p.State)
	printDecision(cmd, w, p.Decision)
	printRemaining(cmd, w, p.Steps, p.Bring)
}

func printDecision(cmd *cobra.Command, w io.Writer, d *cases.Decision) {
	if d != nil {
		cli.NextHeader(cmd, w, "RESULT\tTIME\tREASON")
		cli.Row(w, d.Result, cli.LocalTime(d.At), cli.Dash(cli.OneCell(d.Reason)))
	}
}

func printSummaries(cmd *cobra.Command, w io.Writer, list ...cases.Summary) {
	cli.Header(cmd, w, "ID\tCASE\tLEAD\tSTATE\tREADY\tENDS\tMATTER")
	for _, c := range list {
		cli.Row(w, c.ID, c.Case, c.Lead, c.State, c.Ready, cli.LocalTime(c.Ends), cli.OneCell(c.Title))
		if c.Ending {
			cli.Notef(cmd, "The case %s lasts only until %s. Its lead can extend it: xinqiao case plan --extends ID\n",
				c.Case, cli.LocalTime(c.Ends))
		}
	}
}

func printRemaining(cmd *cobra.Command, w io.Writer, steps []cases.Step, bring []cases.Bring) {
	if len(steps) > 0 {
		cli.NextHeader(cmd, w, "STEP\tDEPARTMENT\tSTATE\tDUE\tREASON")
	}
	for _, s := range steps {
		due := cli.LocalTime(s.Due)
		if s.Overdue {
			due = cli.Sprintf(cmd, "%s (overdue)", due)
		}
		cli.Row(w, s.ID, s.Department, cmp.Or(s.Result, string(s.State)), due,
			cli.Dash(cli.OneCell(cmp.Or(s.Reason, s.OverdueReason))))
		if s.WithdrawalPending {
			cli.Notef(cmd, "A withdrawal has not taken effect at %s yet. The node keeps trying.\n", s.Department)
		}
	}
	if len(bring) > 0 {
		cli.NextHeader(cmd, w, "TO BRING\tDEPARTMENT\tREQUIRED\tTITLE")
	}
	for _, b := range bring {
		fmt.Fprintf(w, "%s/%s\t%s\t%t\t%s\n", b.Party, b.Need, b.Department, b.Required, cli.OneCell(b.Title))
	}
}
