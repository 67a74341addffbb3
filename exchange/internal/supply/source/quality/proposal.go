package quality

import (
	"cmp"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/table"
)

// A Proposal is a value, a sheet or a share of rows that the item's settings do not cover, and where to put it.
type Proposal struct {
	Column   string  `json:"column,omitempty"`
	Value    string  `json:"value"`
	Rows     int     `json:"rows,omitempty"`
	Line     int     `json:"line,omitempty"`     // see ValueReading
	Lines    string  `json:"lines,omitempty"`    // the first rows without a number
	ByName   bool    `json:"byName,omitempty"`   // the names in requests can be compared with those rows
	Proposed Setting `json:"proposed,omitempty"` // empty for the question whether rows count
	// Yes and No are the settings for the answers to Question. They are empty if the owner need not be asked.
	Yes Setting `json:"yes,omitempty"`
	No  Setting `json:"no,omitempty"`
}

// Questions returns the proposals that only the owner can settle. p may be nil.
func (p *Profile) Questions() []Proposal {
	if p == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.Proposals), func(q Proposal) bool { return q.Yes == "" })
}

// Question words one of Questions.
func (p *Profile) Question(q Proposal) *exchange.Message {
	column := p.Label(q.Column)
	switch {
	case q.Yes == SetSheets:
		return exchange.Messagef("Sheet %s has the same columns. Is it part of this register?", q.Value)
	case q.Yes == SetMaxNobodys:
		return unidentifiedQuestion(q)
	case q.Yes == SetNoValue:
		return exchange.Messagef(`Does %s in column %s stand for "no value"? (rows: %d)`, q.Value, column, q.Rows)
	}
	c := ColumnReading{Name: q.Column, Label: column}
	columns := cmp.Or(p.Reading, &Reading{}).Columns
	if at := slices.IndexFunc(columns, func(c ColumnReading) bool { return c.Name == q.Column }); at >= 0 {
		c = columns[at]
	}
	v := ValueReading{Value: q.Value, Rows: q.Rows, Line: q.Line}
	if q.Yes == SetHouseholdInForce {
		return c.HouseholdQuestion(v)
	}
	return c.Question(v)
}

// Question asks whether the rows with a value count.
func (c ColumnReading) Question(v ValueReading) *exchange.Message {
	if v.Value == reading.Passed {
		return exchange.Messagef("Does a row still count after the date in column %s? (rows: %d)", c.Label, v.Rows)
	}
	when := condition(c.Label, v.Value, v.Line)
	return c.WithNote(exchange.Messagef("Does a row count if %v? (rows: %d)", when, v.Rows))
}

// HouseholdQuestion asks about one of c.Households.
func (c ColumnReading) HouseholdQuestion(v ValueReading) *exchange.Message {
	return exchange.Messagef("In one row of a household, %v. Do the other rows of that household count? (rows: %d)",
		condition(c.Label, v.Value, v.Line), v.Rows)
}

// condition words that a row has a value in the column with this label.
func condition(column, value string, line int) *exchange.Message {
	switch {
	case column == reading.MarkColumn:
		return exchange.Messagef("its mark is: %v", markText(value))
	case column == reading.SheetColumn:
		return exchange.Messagef("it is on sheet %s", value)
	case column == reading.HeadingColumn && value == "":
		return exchange.Messagef("it is below no heading")
	case column == reading.HeadingColumn:
		return exchange.Messagef("it is below the heading %s", value)
	case value == "":
		return exchange.Messagef("column %s is blank", column)
	case value == reading.Passed:
		return exchange.Messagef("the date in column %s has passed", column)
	case value == reading.Any:
		return exchange.Messagef("column %s is filled in", column)
	case reading.WordOf(value) != "":
		return exchange.Messagef("the text in column %s contains %s", column, reading.WordOf(value))
	case reading.IsDigest(value) && line > 0:
		return exchange.Messagef("column %s says the same as on line %d", column, line)
	case reading.IsDigest(value):
		return exchange.Messagef("column %s has the rare value %s", column, value)
	}
	return exchange.Messagef("column %s says %s", column, value)
}

func markText(mark string) *exchange.Message {
	switch mark {
	case "":
		return exchange.Messagef("no mark")
	case reading.NamedMark:
		return exchange.Messagef("named in a note of the table, or on a sheet of those who have left")
	case reading.UnseenMark:
		return exchange.Messagef("unknown, because the file has lost the colours that its note explains")
	}
	return table.DescribeMark(mark)
}

// OpenQuestions words all that the owner has yet to settle: Questions, then Doubts. p may be nil.
func (p *Profile) OpenQuestions() (texts []*exchange.Message) {
	if p == nil {
		return nil
	}
	for _, q := range p.Questions() {
		texts = append(texts, p.Question(q))
	}
	return append(texts, p.Doubts...)
}

// QuestionsWithRemedies is OpenQuestions for an operator, who writes the answers into the contract. p may be nil.
func (p *Profile) QuestionsWithRemedies() []*exchange.Message {
	texts := p.OpenQuestions()
	for i, q := range p.Questions() {
		if q.Yes == SetMaxNobodys {
			texts[i] = exchange.Messagef("%v Beside the item's fields, set %s for yes, or %s for no, to %s.",
				texts[i], string(q.Yes), string(q.No), q.Value)
			continue
		}
		if q.Column == "" {
			texts[i] = exchange.Messagef("%v In the item's contract, list it under %s for yes, or under %s for no.",
				texts[i], string(q.Yes), string(q.No))
			continue
		}
		texts[i] = exchange.Messagef(`%v In the item's contract, list "%s" under %s for yes, or under %s for no, `+
			`and set "confirmed: true" for %s.`, texts[i], q.Value, string(q.Yes), string(q.No), q.Column)
	}
	return texts
}

func unidentifiedQuestion(q Proposal) *exchange.Message {
	otherwise := exchange.Messagef(`If no, the item gives no "no record" until their numbers are filled in.`)
	if q.ByName {
		otherwise = exchange.Messagef(`If no, a request gets "no record" only if it states a name that is on none ` +
			`of them.`)
	}
	return exchange.Messagef("Some rows have no usable number (rows: %d, on lines %s). Can they be ignored, because "+
		"they are test data or about people who have no such number? %v "+
		"Your answer also covers later loads with up to %s%% of such rows.", q.Rows, q.Lines, otherwise, q.Value)
}
