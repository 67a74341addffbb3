package itemdraft

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source"
)

// proposing reports whether the owner takes responsibility for the proposals, by a confirmation or in advance.
func (d *draft) proposing() bool { return d.Confirm != nil || d.AcceptProposals }

// settleReading reads the data until the owner has confirmed how it is read. Where nobody can be asked, it reads the
// data once, and leaves the questions open.
func (d *draft) settleReading(ctx context.Context) (source.Report, error) {
	report, err := d.completeContract(ctx, d.askOwner)
	if err == nil && d.proposing() && d.proposeFrom(report) {
		report, err = d.reread(ctx)
	}
	for err == nil && d.aborted == nil && d.Confirm != nil && report.Profile != nil {
		line, confirmed := d.askConfirmation(report)
		if confirmed || d.aborted != nil {
			break
		}
		d.correct(line, report.Profile.Reading)
		report, err = d.reread(ctx)
	}
	return report, err
}

func (d *draft) reread(ctx context.Context) (source.Report, error) {
	if d.Confirm != nil {
		d.offerName()
	}
	d.addFields()
	return d.completeContract(ctx, d.askOwner)
}

// proposeFrom settles what only the check of all rows shows, and reports whether that changes the mapping.
func (d *draft) proposeFrom(report source.Report) (changed bool) {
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
		if proposal := d.proposeRows(d.countRepeats()); d.isDocumentNumber(proposal) {
			return d.setRows(proposal) == nil || changed
		}
	}
	return changed
}

// askConfirmation shows the summary, and returns the line that the owner wants to change.
func (d *draft) askConfirmation(report source.Report) (line source.SummaryLine, confirmed bool) {
	lines := report.Profile.Reading.Summary()
	lines, total := lines[:len(lines)-1], lines[len(lines)-1]
	text := []string{d.sayf("This is how the node will read the data of %s:", d.Item), ""}
	for i, l := range lines {
		text = append(text, fmt.Sprintf("%3d  %s", i+1, d.say(l.Text)))
	}
	text = append(text, "", d.say(total.Text))
	text = append(text, d.summaryNotes(report)...)
	text = append(text, "")
	question := d.sayf("Press Enter if this is right. Type a line's number to change it, or q to stop.")
	again := d.sayf("That is not a line's number, from 1 to %d.", len(lines)) + " " + question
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
func (d *draft) summaryNotes(report source.Report) (notes []string) {
	var fields []string
	for _, f := range d.fields {
		fields = append(fields, fmt.Sprintf("%s=%s", f.Name, f.column.title()))
	}
	if !d.Match {
		notes = append(notes, d.sayf("Fields (choose others with --field): %s", strings.Join(fields, ", ")))
	}
	if report.IncompleteKey != nil {
		notes = append(notes, d.sayf(`The item will not certify "no record" yet: %v`, report.IncompleteKey))
	}
	return notes
}

func (d *draft) correct(line source.SummaryLine, r *source.Reading) {
	switch line.Topic {
	case source.TopicIdentifier:
		d.askAgain("subject", d.describe(d.candidates()), d.changeSubjects)
	case source.TopicName:
		if d.canCheckNames() {
			d.askAgain("name-column", d.describe(d.columns), d.setNames)
		}
	case source.TopicKey:
		d.askAgain("rows", d.fieldNames(), d.changeRows)
	case source.TopicValues:
		at := slices.IndexFunc(r.Columns, func(c source.ColumnReading) bool { return c.Name == line.Column })
		d.correctValues(r.Columns[at])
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

// correctValues asks which of a column's values do not count. The others that are shown then count.
func (d *draft) correctValues(c source.ColumnReading) {
	var choices []string
	for i, v := range c.Values {
		choices = append(choices, fmt.Sprintf("#%d %s", i+1, d.say(v.Text())))
	}
	help := d.sayf("With which values does a row not count? Type them or their numbers, as in #2,#3; or none.") +
		"\n      " + strings.Join(choices, "; ")
	d.resolve(c.Label, help, "", func(answer string) error {
		ended, err := d.valuesIn(c, answer)
		if err != nil {
			return err
		}
		for _, v := range c.Values {
			d.contract.decide(c, v, !slices.Contains(ended, v.Value))
		}
		for _, value := range ended {
			d.contract.decide(c, source.ValueReading{Value: value}, false)
		}
		return nil
	})
	if c.OpenRareRows == 0 {
		return
	}
	d.resolve(c.Label, d.sayf("With which of the rare values does a row count? Type them, or none."), "",
		func(answer string) error {
			counted, err := d.valuesIn(c, answer)
			for _, value := range counted {
				d.contract.declare(c.Name, source.SetInForce, value)
			}
			return err
		})
}

// valuesIn reads a list of a column's values. It refuses one that the data does not have, which would be a typo.
func (d *draft) valuesIn(c source.ColumnReading, answer string) (values []string, err error) {
	if answer == "none" || answer == "无" {
		return nil, nil
	}
	data := d.columnNamed(c.Name)
	mayBeRemark := c.OtherRemarks > 0 && !strings.HasPrefix(answer, "#")
	if data != nil && answer != "" && (data.values[answer] || mayBeRemark && data.mayHave(answer)) {
		return []string{answer}, nil // a remark may have commas
	}
	for _, value := range splitList(strings.ReplaceAll(answer, "、", ",")) {
		n, _ := strconv.Atoi(strings.TrimPrefix(value, "#"))
		switch shown := slices.ContainsFunc(c.Values, func(v source.ValueReading) bool { return v.Value == value }); {
		case strings.HasPrefix(value, "#") && n >= 1 && n <= len(c.Values):
			value = c.Values[n-1].Value
		case !shown && data != nil && !data.mayHave(value):
			return nil, exchange.Errorf("no row has the value %q", value)
		}
		values = append(values, value)
	}
	return values, nil
}
