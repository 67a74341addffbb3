package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
)

// printed returns a function that decodes a response and prints it for people.
func printed[T any](table func(*cobra.Command, io.Writer, T)) func(*cobra.Command, []byte) error {
	return func(cmd *cobra.Command, response []byte) error {
		var v T
		if err := json.Unmarshal(response, &v); err != nil {
			return err
		}
		return show(cmd, json.RawMessage(response), func(w io.Writer) { table(cmd, w, v) })
	}
}

func printCase(cmd *cobra.Command, w io.Writer, c api.Case) {
	printSummaries(cmd, w, c.Summary)
	if c.State == cases.Draft {
		nextHeader(cmd, w, "PARTY\tLINES\tCHECKSUM")
		for _, p := range c.Parties {
			if p.Sheet != nil {
				printRow(w, p.Party, len(p.Sheet.Lines), p.Sheet.Root)
			}
		}
	}
	nextHeader(cmd, w, "NEED\tHOLDER\tSTATUS\tREMEDY")
	for _, n := range c.Needs {
		fmt.Fprintf(w, "%s/%s\t%s\t%s\t%s\n",
			n.Party, n.Need.Need, dash(n.Holder), n.Status, dash(n.Remedy))
	}
	if c.State == cases.Open && len(c.Form) > 0 {
		nextHeader(cmd, w, "FIELD\tORIGIN\tVALUE")
		for _, f := range c.Form {
			fmt.Fprintf(w, "%s/%s\t%s\t%s\n", f.Party, f.Field, dash(f.Origin), dash(oneCell(f.Value)))
		}
	}
	printRemaining(cmd, w, c.Steps, c.Bring)
}

func printCases(cmd *cobra.Command, w io.Writer, page api.CasePage) {
	printSummaries(cmd, w, page.Cases...)
	noteCursor(cmd, page.Next)
}

func printProgress(cmd *cobra.Command, w io.Writer, p cases.Progress) {
	fmt.Fprintf(w, "%s  %s  %s\n", p.Case, oneCell(p.Title), p.State)
	printRemaining(cmd, w, p.Steps, p.Bring)
}

func printSummaries(cmd *cobra.Command, w io.Writer, list ...cases.Summary) {
	printHeader(cmd, w, "ID\tCASE\tLEAD\tSTATE\tREADY\tMATTER")
	for _, c := range list {
		printRow(w, c.ID, c.Case, c.Lead, c.State, c.Ready, oneCell(c.Title))
	}
}

func printRemaining(cmd *cobra.Command, w io.Writer, steps []cases.Step, bring []cases.Bring) {
	if len(steps) > 0 {
		nextHeader(cmd, w, "STEP\tDEPARTMENT\tSTATE\tDUE\tREASON")
	}
	for _, s := range steps {
		due := localTime(s.Due)
		if s.Overdue {
			due = sprintf(cmd, "%s (overdue)", due)
		}
		printRow(w, s.ID, s.Department, cmp.Or(s.Result, string(s.State)), due,
			dash(oneCell(cmp.Or(s.Reason, s.OverdueReason))))
	}
	if len(bring) > 0 {
		nextHeader(cmd, w, "TO BRING\tDEPARTMENT\tREQUIRED\tTITLE")
	}
	for _, b := range bring {
		fmt.Fprintf(w, "%s/%s\t%s\t%t\t%s\n", b.Party, b.Need, b.Department, b.Required, oneCell(b.Title))
	}
}
