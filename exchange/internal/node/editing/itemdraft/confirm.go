package itemdraft

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source/quality"
)

// proposing reports whether the owner takes responsibility for the proposals, by a confirmation or in advance.
func (d *draft) proposing() bool { return d.Confirm != nil || d.AcceptProposals }

// settleReading reads the data until the owner has said which rows count, and has confirmed how it is read. Where
// nobody can be asked, it leaves the questions open.
func (d *draft) settleReading(ctx context.Context) (quality.Report, error) {
	d.askReloads(d.askOwner)
	report, err := d.completeContract(ctx, d.askOwner)
	if err == nil && d.Confirm != nil {
		report, err = d.askUntilTotalFits(ctx, report)
	}
	if err == nil && d.proposing() && d.proposeFrom(report) {
		report, err = d.reread(ctx)
	}
	for err == nil && d.aborted == nil && d.Confirm != nil && report.Profile != nil {
		line, confirmed := d.askConfirmation(report)
		if confirmed || d.aborted != nil {
			return report, nil
		}
		d.correct(line, report)
		if report, err = d.reread(ctx); err == nil && line.Topic == quality.TopicValues {
			c := counting{draft: d, ask: d.askOnTerminal, standIns: d.askOwner}
			report, err = c.rounds(ctx, report, c.askHouseholds)
		}
	}
	if difference := checkTotal(report, d.expectedTotal); difference != nil && err == nil {
		return report, &InputError{[]string{"--expect-subjects: " + d.explainTotal(report, difference)}}
	}
	return report, err
}

// askUntilTotalFits goes back to the questions while the node's count differs from the owner's.
func (d *draft) askUntilTotalFits(ctx context.Context, report quality.Report) (_ quality.Report, err error) {
	given := d.contract.clone()
	for thorough := false; d.aborted == nil; thorough = true {
		c := counting{draft: d, ask: d.askOnTerminal, standIns: d.askOwner, thorough: thorough}
		report, err = c.run(ctx, report)
		if err != nil || !report.Scanned || report.Profile == nil {
			break
		}
		if d.expectedTotal == "" {
			d.expectedTotal = c.answer(d.totalQuestion())[0]
		}
		difference := checkTotal(report, d.expectedTotal)
		if difference == nil {
			break
		}
		fmt.Fprintf(d.Progress, "\n%s\n", d.explainTotal(report, difference))
		fmt.Fprintln(d.Progress, d.sprintf("Please answer the questions again. If none of them covers the difference, "+
			"stop with Ctrl-C, and add a status column to the data."))
		d.expectedTotal = ""
		d.contract = given.clone()
		if report, err = d.completeContract(ctx, d.askOwner); err != nil {
			break
		}
	}
	return report, err
}

// explainTotal adds to a result of checkTotal what each column has done to the count.
func (d *draft) explainTotal(report quality.Report, difference *exchange.Message) string {
	text := d.localise(difference)
	for _, line := range report.Profile.Reading.Summary() {
		if line.Topic == quality.TopicValues {
			text += "\n      " + d.localise(line.Text)
		}
	}
	return text
}

func (d *draft) reread(ctx context.Context) (quality.Report, error) {
	d.offerName()
	d.addFields()
	return d.completeContract(ctx, d.askOwner)
}

// proposeFrom settles what only the check of all rows shows, and reports whether that changes the mapping.
func (d *draft) proposeFrom(report quality.Report) (changed bool) {
	if report.Profile == nil {
		return false
	}
	for _, id := range report.Profile.Reading.Identifiers {
		if c := d.columnNamed(id.Name); c != nil && !id.Subject && !id.Other && d.prompt != nil {
			d.promptRole(c)
			changed = true
		}
	}
	if report.Duplicates > 0 && d.rows == nil && !d.given("rows") && !d.Match {
		r := d.countRepeats()
		if r.looksLikeList() {
			d.offerPeriod()
		}
		if proposal := d.proposeRows(r); proposal != "" && (r.looksLikeList() || d.isDocumentNumber(proposal)) {
			return d.setRows(proposal) == nil || changed
		}
	}
	return changed
}

// askConfirmation shows the summary, and returns the line that the owner wants to change.
func (d *draft) askConfirmation(report quality.Report) (line quality.SummaryLine, confirmed bool) {
	lines := report.Profile.Reading.Summary()
	lines, total := lines[:len(lines)-1], lines[len(lines)-1]
	text := []string{d.sprintf("This is how the node will read the data of %s:", d.Item), ""}
	for i, l := range lines {
		text = append(text, fmt.Sprintf("%3d  %s", i+1, d.localise(l.Text)))
	}
	text = append(text, "", d.localise(total.Text))
	text = append(text, d.summaryNotes(report)...)
	text = append(text, "")
	question := d.sprintf("Press Enter if this is right. Type a line's number to change it, or q to stop.")
	again := d.sprintf("That is not a line's number, from 1 to %d.", len(lines)) + " " + question
	for prompt := strings.Join(append(text, question), "\n"); d.aborted == nil; prompt = again {
		var answer string
		answer, d.aborted = d.Confirm(prompt)
		answer = strings.ToLower(normalize.Fold(answer))
		if n, err := strconv.Atoi(answer); err == nil && n >= 1 && n <= len(lines) {
			return lines[n-1], false
		}
		if slices.Contains([]string{"", "y", "yes", "是", "确认"}, answer) {
			return line, d.aborted == nil
		}
		if slices.Contains([]string{"q", "quit", "退出"}, answer) {
			d.aborted = exchange.Errorf("stopped at your request")
		}
	}
	return line, false
}

// summaryNotes has the fields' names, and what keeps the item from answering.
func (d *draft) summaryNotes(report quality.Report) (notes []string) {
	var fields []string
	for _, f := range d.fields {
		fields = append(fields, fmt.Sprintf("%s=%s", f.Name, f.column.title()))
	}
	if !d.Match {
		notes = append(notes, d.sprintf("Fields (choose others with --field): %s", strings.Join(fields, ", ")))
	}
	if difference := checkTotal(report, d.expectedTotal); difference != nil {
		notes = append(notes, d.localise(difference))
	}
	if report.IncompleteKey != nil {
		notes = append(notes, d.sprintf(`The item will not certify "no record" yet: %v`, report.IncompleteKey))
	}
	return notes
}

func (d *draft) correct(line quality.SummaryLine, report quality.Report) {
	switch line.Topic {
	case quality.TopicIdentifier:
		d.reprompt("subject", d.describe(d.candidates()), d.changeSubjects)
	case quality.TopicName:
		if d.canCheckNames() {
			d.reprompt("name-column", d.describe(d.columns), d.setNames)
		}
	case quality.TopicKey:
		d.reprompt("rows", d.fieldNames(), d.changeRows)
		if s, ok := d.origin.(*serviceOrigin); ok {
			s.askPaging(d)
		}
	case quality.TopicValues:
		c := counting{draft: d, ask: d.askOnTerminal, standIns: d.askOwner, thorough: true, report: report}
		for _, column := range c.shownColumns() {
			if column.Name == line.Column {
				c.askValues(column, false)
			}
		}
	}
}

// changeSubjects makes all other columns of identifiers somebody else's.
func (d *draft) changeSubjects(answer string) error {
	before := d.subjectColumns
	if err := d.setSubjects(answer); err != nil {
		return err
	}
	if d.subject.kind() != before.subject.kind() {
		d.subjectColumns = before
		return exchange.Errorf("to change between people and organisations, start again with --subject")
	}
	d.notSubjects = slices.DeleteFunc(slices.Concat(before.subjects(), before.notSubjects), func(c *column) bool {
		return slices.Contains(d.subjects(), c)
	})
	d.nameColumns = nameColumns{}
	if d.Match {
		delete(d.answers, "name-column")
		d.askNames()
	}
	return nil
}

func (d *draft) changeRows(answer string) error {
	hasTotals := slices.ContainsFunc(d.fields, func(f *field) bool { return len(f.Predicates) > 0 })
	if answer == "none" && hasTotals {
		return exchange.Errorf("a total needs a list: give --rows")
	}
	return d.setRows(answer)
}
