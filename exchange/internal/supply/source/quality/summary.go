package quality

import (
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/reading"
)

// A Topic says what a SummaryLine is about.
type Topic string

// The topics.
const (
	TopicRows       Topic = "rows"
	TopicIdentifier Topic = "identifier"
	TopicName       Topic = "name"
	TopicKey        Topic = "key"
	TopicValues     Topic = "values"
)

// A SummaryLine is one statement of a Reading.
type SummaryLine struct {
	Topic  Topic
	Column string // the Name of the IdentifierReading or ColumnReading, if it is about one
	Text   *exchange.Message
}

// Summary words the reading for a person. r may be nil.
func (r *Reading) Summary() (lines []SummaryLine) {
	if r == nil {
		return nil
	}
	for _, id := range r.Identifiers {
		lines = append(lines, SummaryLine{TopicIdentifier, id.Name, id.whose()})
		if id.Subject {
			lines = append(lines, SummaryLine{TopicName, id.Name, id.name()})
		}
	}
	if !r.Match && len(r.Identifiers) > 0 {
		lines = append(lines, SummaryLine{Topic: TopicKey, Text: r.key()})
	}
	for _, mayEndRows := range []bool{true, false} {
		for _, c := range r.Columns {
			if c.MayEndRows == mayEndRows {
				lines = append(lines, SummaryLine{TopicValues, c.Name, c.summary()})
			}
		}
	}
	return append(lines, SummaryLine{Topic: TopicRows, Text: r.rows()})
}

func (id IdentifierReading) whose() *exchange.Message {
	switch {
	case id.Subject:
		return exchange.Messagef("Column %s identifies whom a row is about.", id.Label)
	case id.Other:
		return exchange.Messagef("Column %s identifies somebody else, such as a relative or an agent. "+
			"A row is never given out as theirs.", id.Label)
	}
	return exchange.Messagef("Column %s has identifiers too, and nobody has said whose. "+
		"Anyone who is only there gets no answer.", id.Label)
}

func (id IdentifierReading) name() *exchange.Message {
	switch {
	case id.NameChecked:
		return exchange.Messagef("Their name is in column %s. A name in a request is checked against it.", id.NameColumn)
	case id.NameColumn != "":
		return exchange.Messagef("Their name is in column %s, but this item does not check names.", id.NameColumn)
	}
	return exchange.Messagef("No column is known to have their name, so names cannot be checked.")
}

func (r *Reading) key() *exchange.Message {
	text := exchange.Messagef("Each subject has one row.")
	if len(r.Key) > 0 {
		text = exchange.Messagef("A subject may have several rows. They differ in %s.", strings.Join(r.Key, " + "))
	}
	if r.Repeats == 0 {
		return text
	}
	return exchange.Messagef("%v %v", text, exchange.Messagef(
		"Some rows do not keep to this, and their subjects get no answer. (rows: %d)", r.Repeats))
}

func (r *Reading) rows() *exchange.Message {
	if r.NotInForce+r.Undecided == 0 {
		return exchange.Messagef("The data has %d rows, and all of them count.", r.Rows)
	}
	return exchange.Messagef("The data has %d rows: %d count, %d do not count, and %d are undecided. "+
		`Anyone who has only rows that do not count gets "no record".`, r.Rows,
		r.Rows-r.NotInForce-r.Undecided, r.NotInForce, r.Undecided)
}

// Title names the column, or what stands in its place outside the cells.
func (c ColumnReading) Title() *exchange.Message { return columnText(c.Label) }

func columnText(label string) *exchange.Message {
	switch label {
	case reading.MarkColumn:
		return exchange.Messagef("the mark on a row")
	case reading.SheetColumn:
		return exchange.Messagef("the sheet that a row is on")
	case reading.HeadingColumn:
		return exchange.Messagef("the heading above a row")
	}
	return exchange.Messagef("column %s", label)
}

// WithNote adds the table's explanation of its marks to a text about them.
func (c ColumnReading) WithNote(text *exchange.Message) *exchange.Message {
	if c.Note == "" {
		return text
	}
	return exchange.Messagef("%v The table says: “%s”", text, c.Note)
}

func (c ColumnReading) summary() *exchange.Message {
	rows := map[Setting]int{}
	for _, v := range c.Households {
		rows[v.Effect] += v.Rows
	}
	if rows[SetNotInForce]+rows[SetUnconfirmed] == 0 {
		return c.effects()
	}
	return exchange.Messagef("%v Of the other rows of those households, %d do not count and %d are undecided.",
		c.effects(), rows[SetNotInForce], rows[SetUnconfirmed])
}

func (c ColumnReading) effects() *exchange.Message {
	if v := c.Values[0]; len(c.Values) == 1 && v.Value == reading.Passed {
		switch {
		case v.Effect == SetInForce && c.Unasked:
			return exchange.Messagef("The node assumes that the dates in column %s end no row.", c.Label)
		case v.Effect == SetInForce:
			return describeDeadline(c.Label, SetInForce)
		case v.Rows == 0 && v.IsOpen():
			return exchange.Messagef("Column %s has dates that may end a row. None of them has passed.", c.Label)
		}
	}
	counting := c.List(SetInForce)
	ending := c.List(SetNotInForce)
	open := c.List(SetUnconfirmed)
	switch {
	case ending != nil || open != nil:
	case c.MayEndRows:
		return exchange.Messagef("Every present value of %v counts: %v.", c.Title(), counting)
	case c.Unasked:
		return exchange.Messagef("The node assumes that %v only describes a row: %v.", c.Title(), counting)
	default:
		return exchange.Messagef("Whether a row counts does not depend on %v: %v.", c.Title(), counting)
	}
	text := exchange.Messagef("Whether a row counts depends on %v.", c.Title())
	if counting != nil {
		text = exchange.Messagef("%v %v", text, exchange.Messagef("Count: %v.", counting))
	}
	if ending != nil {
		text = exchange.Messagef("%v %v", text, exchange.Messagef("Do not count: %v.", ending))
	}
	if open != nil {
		text = exchange.Messagef("%v %v", text, exchange.Messagef("Undecided, so they get no answer: %v.", open))
	}
	return text
}

// List words the commonest values with one of these effects, and sums up the others. It returns nil if there are none.
func (c ColumnReading) List(effects ...Setting) *exchange.Message {
	var texts []*exchange.Message
	var others int
	if slices.Contains(effects, SetUnconfirmed) {
		others = c.OpenRareRows
	}
	for _, v := range c.Values {
		switch {
		case !slices.Contains(effects, v.Effect):
		case reading.IsDigest(v.Value), len(texts) == reading.FewValues:
			others += v.Rows
		default:
			texts = append(texts, c.Text(v))
		}
	}
	if others > 0 {
		texts = append(texts, exchange.Messagef("rare values (%d)", others))
	}
	return joined(texts, func(a, b *exchange.Message) *exchange.Message { return exchange.Messagef("%v, %v", a, b) })
}

// Text words one of the column's values with its number of rows.
func (c ColumnReading) Text(v ValueReading) *exchange.Message {
	text := exchange.Messagef("%s", v.Value)
	switch {
	case c.Name == reading.MarkColumn:
		text = markText(v.Value)
	case v.Value == "" && c.Name == reading.HeadingColumn:
		text = exchange.Messagef("no heading")
	case v.Value == "":
		text = exchange.Messagef("blank")
	case v.Value == reading.Passed:
		text = exchange.Messagef("a date that has passed")
	case v.Value == reading.Any:
		text = exchange.Messagef("filled in")
	case reading.WordOf(v.Value) != "":
		text = exchange.Messagef("a text with %s", reading.WordOf(v.Value))
	case reading.IsDigest(v.Value):
		text = exchange.Messagef("the rare value on line %d", v.Line)
	}
	if v.Rows == 0 {
		return text
	}
	return exchange.Messagef("%v (%d)", text, v.Rows)
}

func joined(items []*exchange.Message, join func(a, b *exchange.Message) *exchange.Message) (list *exchange.Message) {
	for i, item := range items {
		if i > 0 {
			item = join(list, item)
		}
		list = item
	}
	return list
}
