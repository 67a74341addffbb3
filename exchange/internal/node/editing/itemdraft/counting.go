package itemdraft

import (
	"context"
	"slices"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/quality"
)

// A counting asks the owner which rows count, in rounds. It reads the data again after a round that has changed the
// contract, and stops at one that is not answered yet.
type counting struct {
	*draft
	ask      owner
	standIns owner // for the questions that are not about rows
	// thorough is set once the count has differed from the owner's. Then nothing is left out as harmless or settled.
	thorough bool

	report  quality.Report
	listed  []string // the columns in the opening question
	waiting bool     // a question has no answer yet
	changed bool
}

// run returns the last report.
func (c *counting) run(ctx context.Context, report quality.Report) (quality.Report, error) {
	return c.rounds(ctx, report, c.askSheets, c.askColumns, c.askHouseholds, c.askUnidentified)
}

func (c *counting) rounds(ctx context.Context, report quality.Report, rounds ...func() error) (
	_ quality.Report, err error) {
	c.report = report
	for _, round := range rounds {
		if c.waiting || c.report.Profile == nil {
			break
		}
		c.changed = false
		if err = round(); err == nil && c.changed {
			c.report, err = c.completeContract(ctx, c.standIns)
		}
		if err != nil {
			break
		}
	}
	return c.report, err
}

// answer returns the owner's keys, or later.
func (c *counting) answer(q DataQuestion) []string {
	keys := c.ask(q)
	if keys == nil {
		c.waiting = c.waiting || !q.Optional
		return []string{later}
	}
	return keys
}

// askSheets asks which of a workbook's other sheets with the same header belong to the register.
func (c *counting) askSheets() error {
	sheets := c.report.Profile.Sheets
	var q DataQuestion
	switch len(sheets) {
	case 0:
		return nil
	case 1:
		q = yesNoQuestion(QuestionNumber("", sheets[0]),
			c.report.Profile.Question(quality.Proposal{Value: sheets[0], Yes: quality.SetSheets}))
	default:
		var choices []Choice
		for _, sheet := range sheets {
			choices = append(choices, Choice{Text: exchange.Messagef("%s", sheet), value: sheet})
		}
		q = choiceQuestion("sheets", exchange.Messagef("Other sheets have the same columns as sheet %s. "+
			"Which of them are part of this register?", c.Sheet), choices,
			Choice{Key: all, Text: exchange.Messagef("all of them")},
			Choice{Key: none, Text: exchange.Messagef("none of them")})
	}
	keys := c.answer(q)
	for i, sheet := range sheets {
		switch {
		case keys[0] == later || q.leavesOpen(keys, i):
			continue
		case keys[0] == yes || q.picks(keys, i):
			c.contract.declare("", quality.SetSheets, sheet)
		default:
			c.contract.declare("", quality.SetIgnoredSheets, sheet)
		}
		c.changed = true
	}
	return c.readSheets()
}

// askUnidentified asks about the rows that count and have no usable number.
func (c *counting) askUnidentified() error {
	for _, p := range c.report.Profile.Questions() {
		if p.Yes != quality.SetMaxNobodys {
			continue
		}
		keys := c.answer(yesNoQuestion(QuestionNumber(string(p.Yes), p.Lines), c.report.Profile.Question(p)))
		if setting := map[string]quality.Setting{yes: p.Yes, no: p.No}[keys[0]]; setting != "" {
			c.contract.declare("", setting, p.Value)
			c.changed = true
		}
	}
	return nil
}

func (q DataQuestion) picks(keys []string, choice int) bool {
	return keys[0] == all || choice < len(q.Choices) && slices.Contains(keys, q.Choices[choice].Key)
}

func (q DataQuestion) leavesOpen(keys []string, choice int) bool {
	return choice < len(q.Choices) && slices.Contains(keys, q.Choices[choice].Key+unsure)
}

// askColumns asks the opening question, and then one about each thing that the owner chooses.
func (c *counting) askColumns() error {
	columns := slices.DeleteFunc(c.shownColumns(), func(r quality.ColumnReading) bool {
		return !r.Unasked && !c.thorough
	})
	sheets := c.report.Profile.UnreadSheets
	if len(columns)+len(sheets) == 0 {
		return nil
	}
	for _, column := range columns {
		c.listed = append(c.listed, column.Name)
	}
	q := c.openingQuestion(columns, sheets)
	keys := c.answer(q)
	if keys[0] == later {
		return nil
	}
	for i, column := range columns {
		switch {
		case q.leavesOpen(keys, i):
			c.leaveOpen(column)
		case q.picks(keys, i), isPartlyShown(column), column.Unasked && slices.ContainsFunc(column.Values, endsRows):
			c.askValues(column, false)
		case column.Unasked && isOpenEnded(column):
			c.settle(column, func(int) quality.Setting { return column.Counts })
		case column.Unasked:
			c.settleNever(column)
		}
	}
	for i, sheet := range sheets {
		if at := len(columns) + i; !q.picks(keys, at) && !q.leavesOpen(keys, at) {
			c.contract.declare("", quality.SetIgnoredSheets, sheet)
			c.changed = true
		}
	}
	return nil
}

func (c *counting) openingQuestion(columns []quality.ColumnReading, sheets []string) DataQuestion {
	var choices []Choice
	for _, column := range columns {
		column.Values = c.withoutCounts(column.Values)
		values := column.List(quality.SetInForce, quality.SetNotInForce, quality.SetUnconfirmed)
		choices = append(choices, Choice{value: column.Label,
			Text: column.WithNote(exchange.Messagef("%v: %v.", column.Title(), values))})
	}
	for _, sheet := range sheets {
		choices = append(choices, Choice{value: sheet, Text: exchange.Messagef("being listed on sheet %s, which has "+
			"other columns. If you choose this, those people get no answer.", sheet)})
	}
	q := choiceQuestion("opening", exchange.Messagef("A row that does not count, such as that of somebody who has "+
		"left or was refused, is never given out. Which of these can mean that a row does not count, "+
		"now or in a later export?"), choices, Choice{Key: none, Text: exchange.Messagef("none of them")},
		Choice{Key: all, Text: exchange.Messagef("ask me about each")})
	postpone := &q.Others[len(q.Others)-1]
	postpone.Text = exchange.Messagef("later; rows that show a sign of ending get no answer until then")
	q.vague = all // "no" may mean that nothing ends a row, or that such rows do not count
	return q
}

// withoutCounts leaves out the numbers of rows from which the node's total could be read. Rare and further values keep
// theirs, because a list shows only their sum.
func (c *counting) withoutCounts(values []quality.ValueReading) []quality.ValueReading {
	values = slices.Clone(values)
	for i, v := range values {
		if !c.thorough && i < reading.FewValues && !reading.IsDigest(v.Value) {
			values[i].Rows = 0
		}
	}
	return values
}

// isOpenEnded reports whether a later export may say anything in a column, so that not choosing it covers only what it
// says now.
func isOpenEnded(column quality.ColumnReading) bool { return column.Remarks || !column.IsColumn() }

// isPartlyShown reports whether the opening question has left out some of such a column's values.
func isPartlyShown(column quality.ColumnReading) bool {
	hidden := slices.ContainsFunc(column.Values, func(v quality.ValueReading) bool { return reading.IsDigest(v.Value) })
	return column.Unasked && isOpenEnded(column) && (hidden || len(column.Values) > reading.FewValues)
}

// askValues asks with which of a column's values a row does not count.
func (c *counting) askValues(column quality.ColumnReading, optional bool) {
	q, only := c.valuesQuestion(column, optional)
	if optional {
		q = q.asOptional()
	}
	keys := c.answer(q)
	switch keys[0] {
	case later:
		if !optional {
			c.leaveOpen(column)
		}
		return
	case never:
		c.settleNever(column)
		return
	}
	c.settle(column, func(i int) quality.Setting {
		switch {
		case q.leavesOpen(keys, i):
			return quality.SetUnconfirmed
		case q.picks(keys, i), keys[0] == no && i == only:
			return quality.SetNotInForce
		}
		return column.Counts
	})
}

// valuesQuestion asks for a yes or a no if the column has only one value beside the blank. only is its position.
func (c *counting) valuesQuestion(column quality.ColumnReading, optional bool) (q DataQuestion, only int) {
	only = slices.IndexFunc(column.Values, func(v quality.ValueReading) bool { return v.Value != "" })
	single := len(column.Values) == 1 ||
		len(column.Values) == 2 && column.Values[1-only].Value == "" && column.Remarks && !c.thorough && !optional
	v := column.Values[max(only, 0)]
	if showsTotal := !c.thorough && v.Rows == c.report.Profile.Reading.Rows; single && !showsTotal {
		q = yesNoQuestion(QuestionNumber(column.Name, v.Value), column.Question(v))
		return q, max(only, 0)
	}
	text := exchange.Messagef("Look at %v. With which of these does a row NOT count? The others count.", column.Title())
	return choiceQuestion(column.Name, column.WithNote(text), valueChoices(column, c.withoutCounts(column.Values)),
		Choice{Key: none, Text: exchange.Messagef("all of these count; ask again about any new value")},
		Choice{Key: never, Text: exchange.Messagef("every value counts, also in later exports")}), only
}

func valueChoices(column quality.ColumnReading, values []quality.ValueReading) (choices []Choice) {
	for _, v := range values {
		text := column.Text(v)
		if endsRows(v) {
			text = exchange.Messagef("%v; so far, it does not count", text)
		}
		choices = append(choices, Choice{Text: text, value: v.Value})
	}
	return choices
}

func endsRows(v quality.ValueReading) bool { return v.Effect == quality.SetNotInForce }

// settle records the owner's answer about each of a column's values.
func (c *counting) settle(column quality.ColumnReading, answer func(value int) quality.Setting) {
	c.contract.remove(column.Name, quality.SetInForce, reading.Any)
	for i, v := range column.Values {
		setting := answer(i)
		if v.Value != "" || column.IsColumn() || !column.Remarks || setting != column.Counts {
			c.contract.answer(column.Name, setting, storedForm(column, v, setting))
		}
	}
	c.changed = true
}

// leaveOpen withholds the rows of a column that the owner suspects, if nothing in it has raised a question.
func (c *counting) leaveOpen(column quality.ColumnReading) {
	if column.MayEndRows || !column.Unasked {
		return
	}
	for _, v := range column.Values {
		if v.Value != "" {
			c.contract.declare(column.Name, quality.SetUnconfirmed, storedForm(column, v, quality.SetUnconfirmed))
			c.changed = true
		}
	}
}

func (c *counting) settleNever(column quality.ColumnReading) {
	c.contract.forgetRows(column.Name)
	c.contract.answer(column.Name, quality.SetInForce, reading.Any)
	c.changed = true
}

// storedForm keeps a rare text that may be about one person out of the contract, which many can read.
func storedForm(column quality.ColumnReading, v quality.ValueReading, setting quality.Setting) string {
	const longestWord = 8
	personal := utf8.RuneCountInString(v.Value) > longestWord || column.Remarks && setting == column.Counts
	if v.Line > 0 && personal && !reading.IsDigest(v.Value) {
		return reading.Digest(v.Value)
	}
	return v.Value
}

// askHouseholds asks what a row's value means for the other rows of its household.
func (c *counting) askHouseholds() error {
	for _, column := range c.shownColumns() {
		values := slices.DeleteFunc(column.Households, func(v quality.ValueReading) bool {
			return !v.IsOpen() && !c.thorough
		})
		if len(values) == 0 {
			continue
		}
		topic := "household " + column.Name
		q := yesNoQuestion(QuestionNumber(topic, values[0].Value), column.HouseholdQuestion(values[0]))
		if len(values) > 1 {
			q = choiceQuestion(topic, exchange.Messagef("Look at %v again. Each of these is on one row of a "+
				"household; the number of its other rows is in brackets. With which do those other rows NOT count?",
				column.Title()), valueChoices(column, values),
				Choice{Key: none, Text: exchange.Messagef("none; each is only about its own row")},
				Choice{Key: all, Text: exchange.Messagef("each is about the whole household")})
		}
		keys := c.answer(q)
		for i, v := range values {
			setting := quality.SetHouseholdInForce
			if keys[0] == no || q.picks(keys, i) {
				setting = quality.SetHouseholdNotInForce
			}
			if keys[0] != later && !q.leavesOpen(keys, i) {
				c.contract.answer(column.Name, setting, storedForm(column, v, setting))
				c.changed = true
			}
		}
	}
	return nil
}

// shownColumns returns the columns of the last reading. An owner who has brought the data sees its rare values too.
func (c *counting) shownColumns() (columns []quality.ColumnReading) {
	for _, column := range c.report.Profile.Reading.Columns {
		column.Values = c.reveal(column.Name, column.Values)
		column.Households = c.reveal(column.Name, column.Households)
		columns = append(columns, column)
	}
	return columns
}

func (d *draft) reveal(name string, values []quality.ValueReading) []quality.ValueReading {
	values = slices.Clone(values)
	data := d.columnNamed(name)
	if data == nil || d.hidesRareValues {
		return values
	}
	texts := map[string]string{}
	for text := range data.values {
		texts[reading.Digest(text)] = text
	}
	for i, v := range values {
		if text, known := texts[v.Value]; known {
			values[i].Value = text
		}
	}
	return values
}
