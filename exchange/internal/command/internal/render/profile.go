package render

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/supply/source/quality"
)

// SourceProfile prints a load's profile, the item's contract and the questions that it leaves open. p may be nil.
func SourceProfile(l *cli.Locale, w io.Writer, p *quality.Profile) {
	if p == nil {
		return
	}
	say := func(m *exchange.Message) string { return cli.Visible(l.Translate(m)) }
	fmt.Fprintln(w, l.Text("  profile:"))
	for _, c := range p.Columns {
		var notes []string
		for _, note := range c.Notes() {
			notes = append(notes, say(note))
		}
		fmt.Fprintf(w, "    %s\t%s\n", cli.Dash(cli.Visible(c.Label)), strings.Join(notes, "; "))
	}
	for _, note := range p.Notes() {
		fmt.Fprintf(w, "    %s\n", say(note))
	}
	if len(p.Contract) > 0 {
		fmt.Fprintln(w, l.Text("  contract:"))
	}
	for _, term := range p.Contract {
		fmt.Fprintf(w, "    %s\n", say(p.Describe(term)))
	}
	if p.Reading != nil {
		fmt.Fprintln(w, l.Text("  how the data is read:"))
		SourceReading(l, w, p.Reading)
	}
	SourceQuestions(l, w, p)
}

// SourceReading prints the summary that an item's owner confirms.
func SourceReading(l *cli.Locale, w io.Writer, r *quality.Reading) {
	for _, line := range r.Summary() {
		fmt.Fprintf(w, "    %s\n", cli.Visible(l.Translate(line.Text)))
	}
}

// SourceQuestions prints an item's open questions, with the flags that answer them. p may be nil.
func SourceQuestions(l *cli.Locale, w io.Writer, p *quality.Profile) {
	say := func(m *exchange.Message) string { return cli.Visible(l.Translate(m)) }
	if len(p.OpenQuestions()) == 0 {
		return
	}
	fmt.Fprintln(w, l.Text("  questions for the data's owner:"))
	for _, q := range p.Questions() {
		fmt.Fprintf(w, "    %s\n", say(p.Question(q)))
		fmt.Fprintf(w, l.Text("      yes: %s\n      no:  %s\n"), answerFlag(l, p, q, q.Yes), answerFlag(l, p, q, q.No))
	}
	for _, doubt := range p.Doubts {
		fmt.Fprintf(w, "    %s\n", say(doubt))
		if yes, no := identifierFlags(p.Reading, doubt); yes != "" {
			fmt.Fprintf(w, l.Text("      yes: %s\n      no:  %s\n"), yes, no)
		}
	}
	fmt.Fprintln(w, l.Text("  Answer in the console, or repeat xinqiao item add with --replace and the flags: "+
		"see xinqiao manual integrate/completeness"))
}

// answerFlag returns the flag of item add that gives an answer, quoted for a shell.
func answerFlag(l *cli.Locale, p *quality.Profile, q quality.Proposal, setting quality.Setting) string {
	value := q.Value
	if q.Column != "" {
		value = p.Label(q.Column) + ":" + value
	}
	flag := quotedFlag(strings.ReplaceAll(string(setting), "_", "-"), value)
	if setting == q.Proposed {
		return flag + l.Text(" (proposed)")
	}
	return flag
}

// identifierFlags returns the flags that answer a doubt about an undeclared column of identifiers, or "".
func identifierFlags(r *quality.Reading, doubt *exchange.Message) (yes, no string) {
	var subjects []string
	for _, id := range cmp.Or(r, &quality.Reading{}).Identifiers {
		if id.Subject {
			subjects = append(subjects, id.Label)
		} else if !id.Other && len(doubt.Args) == 1 && doubt.Args[0] == id.Label {
			no = id.Label
		}
	}
	if no == "" {
		return "", ""
	}
	return quotedFlag("subject", strings.Join(append(subjects, no), ",")), quotedFlag("not-subject", no)
}

func quotedFlag(name, value string) string {
	return "--" + name + " '" + strings.ReplaceAll(cli.Visible(value), "'", `'\''`) + "'"
}
