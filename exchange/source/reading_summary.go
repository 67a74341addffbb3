package source

import (
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/source/internal/profile"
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
	rows := r.rows()
	if r.Heading != nil {
		rows = exchange.Messagef("%v %v", rows, r.Heading)
	}
	return append(lines, SummaryLine{Topic: TopicRows, Text: rows})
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

func (c ColumnReading) summary() *exchange.Message {
	if c.OtherRemarks == 0 {
		return c.effects()
	}
	remarks := exchange.Messagef("The node does not understand some remarks in column %s, and those rows count. "+
		"Read them in the data: one may say that its row has ended. (rows: %d)", c.Label, c.OtherRemarks)
	if len(c.Values) == 0 && c.OpenRareRows == 0 {
		return remarks
	}
	return exchange.Messagef("%v %v", c.effects(), remarks)
}

func (c ColumnReading) effects() *exchange.Message {
	if len(c.Values) == 1 && c.Values[0].Value == passed && c.OpenRareRows == 0 {
		switch v := c.Values[0]; {
		case v.Effect == SetInForce:
			return describeDeadline(c.Label, SetInForce)
		case v.Rows == 0 && v.Effect != SetNotInForce:
			return exchange.Messagef("Column %s has dates that may end a row. None of them has passed.", c.Label)
		}
	}
	values := map[Setting][]*exchange.Message{}
	for _, v := range c.Values {
		values[v.Effect] = append(values[v.Effect], v.Text())
	}
	for effect, rows := range map[Setting]int{SetUnconfirmed: c.OpenRareRows, SetReaderDecides: c.ReadersRareRows} {
		if rows > 0 {
			values[effect] = append(values[effect], exchange.Messagef("rare values (%d)", rows))
		}
	}
	switch counting := values[SetInForce]; {
	case len(values) > 1 || counting == nil:
	case c.MayEndRows:
		return exchange.Messagef("Column %s could be a status. All of its rows count: %v.", c.Label, commaList(counting))
	default:
		return exchange.Messagef("Column %s only describes a row: %v.", c.Label, commaList(counting))
	}
	text := exchange.Messagef("Column %s decides which rows count.", c.Label)
	add := func(effect Setting, sentence func(list *exchange.Message) *exchange.Message) {
		if values[effect] != nil {
			text = exchange.Messagef("%v %v", text, sentence(commaList(values[effect])))
		}
	}
	add(SetInForce, func(list *exchange.Message) *exchange.Message { return exchange.Messagef("Count: %v.", list) })
	add(SetNotInForce, func(list *exchange.Message) *exchange.Message {
		return exchange.Messagef("Do not count: %v.", list)
	})
	add(SetReaderDecides, func(list *exchange.Message) *exchange.Message {
		return exchange.Messagef("Count, but only in a response that shows this column to its reader: %v.", list)
	})
	add(SetUnconfirmed, func(list *exchange.Message) *exchange.Message {
		return exchange.Messagef("Undecided, so they get no answer: %v.", list)
	})
	return text
}

// Text words the value with its number of rows.
func (v ValueReading) Text() *exchange.Message {
	text := exchange.Messagef("%s", v.Value)
	switch {
	case v.Value == "":
		text = exchange.Messagef("blank")
	case v.Value == passed:
		text = exchange.Messagef("a date that has passed")
	case v.Value == profile.Any:
		text = exchange.Messagef("filled in")
	case strings.HasPrefix(v.Value, profile.Any):
		text = exchange.Messagef("a text with %s", strings.Trim(v.Value, profile.Any))
	}
	if v.Rows == 0 {
		return text
	}
	return exchange.Messagef("%v (%d)", text, v.Rows)
}

func commaList(items []*exchange.Message) *exchange.Message {
	list := items[0]
	for _, item := range items[1:] {
		list = exchange.Messagef("%v, %v", list, item)
	}
	return list
}
