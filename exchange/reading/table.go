package reading

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"xinqiao/exchange/normalize"
)

// Answers and questions name a row's mark, and the last heading above it, as if they were columns.
const (
	MarkColumn    = "(mark)"
	HeadingColumn = "(heading)"
)

// ParseAnswers reads answers of the form COLUMN:VALUE,VALUE, with a column's title or its position from 1. The result
// is for NewTable. bad is the first answer that has another form, names no column or contradicts another.
func ParseAnswers(titles, inForce, notInForce []string) (answers []Answers, bad string) {
	titles = withOutside(titles)
	answers = make([]Answers, len(titles))
	squeeze := func(name string) string { return strings.Join(strings.Fields(normalize.Fold(name)), "") }
	for i, text := range slices.Concat(notInForce, inForce) {
		name, values, _ := strings.Cut(text, ":")
		if strings.Contains(name, "：") {
			name, values, _ = strings.Cut(text, "：")
		}
		understood := false
		for at, title := range titles {
			if name != text && (strings.EqualFold(squeeze(name), squeeze(title)) || name == strconv.Itoa(at+1)) {
				understood = answers[at].add(values, i >= len(notInForce))
			}
		}
		if !understood {
			return nil, cmp.Or(text, ":")
		}
	}
	return answers, ""
}

// add reports false if a value that is said to count already ends its rows.
func (a *Answers) add(values string, counts bool) bool {
	for value := range strings.SplitSeq(values, ",") {
		switch value = normalize.Trim(value); {
		case !counts:
			a.Ends = append(a.Ends, value)
		case slices.Contains(a.Ends, value):
			return false
		case value == Any:
			a.Counts = []string{Any}
		default:
			a.Ordinary = append(a.Ordinary, value)
		}
	}
	return true
}

func withOutside(titles []string) []string {
	return slices.Concat(titles, []string{MarkColumn, HeadingColumn})
}

func ruleInTable(title string, a Answers) Rule {
	rule := NewRule(title, a, normalize.Format{})
	switch title {
	case MarkColumn:
		rule = rule.As(Remark)
	case HeadingColumn:
		rule = rule.As(Describes)
	}
	unasked := func(term string) bool {
		return !IsDigest(term) && WordOf(term) == "" && rule.judgeUnanswered(rule.Kind, term).Force == InForce
	}
	if !rule.Kind.MayEndRows() && slices.ContainsFunc(a.Ordinary, unasked) {
		return rule.Proven(Remark) // the owner knows that the column matters, so its other values are open
	}
	return rule
}

// A Question is a term that leaves it open whether some rows count.
type Question struct {
	Column, Term string // as ParseAnswers takes them
	Rows, Line   int    // Line is that of the first row
	Personal     bool   // Term may say something about one person
	at           int
}

// A Table judges the rows of a table that is used once, such as a roll or a roster. The caller gives it all rows, and
// then once more if LookBack says so.
type Table struct {
	columns   []*Tally // those of the header, then the mark and the heading
	name      int      // the column with the people's names, or -1
	section   string   // see Heading
	formatted bool     // some row is marked by a colour or a font
	open      []Question
	questions map[Question]*Question

	// From LookBack:
	notes       []string // that may end the rows of the people whom they name
	unseenMarks bool     // a note explains colours that the file does not have
}

// NewTable takes the result of ParseAnswers, the day as 2006-01-02, and the positions of the names and of the other
// columns that identify people. A missing column is -1.
func NewTable(titles []string, answers []Answers, day string, name int, identifying ...int) *Table {
	t := &Table{name: name, questions: map[Question]*Question{}}
	for at, title := range withOutside(titles) {
		rule := ruleInTable(strings.Join(strings.Fields(title), " "), answers[at])
		if at == name || slices.Contains(identifying, at) {
			rule = rule.As(Harmless)
		}
		t.columns = append(t.columns, NewTally(rule, day))
	}
	return t
}

var longNumber = regexp.MustCompile(`\d{7}`)

// TakeHeading reports whether a row is a heading such as 已离职人员, and so nobody's row. A merged heading has its text
// in several cells.
func (t *Table) TakeHeading(cells []string) bool {
	var text string
	for at, cell := range cells {
		switch cell = normalize.Trim(cell); {
		case cell == "":
		case text == "" && at < 2:
			text = cell
		case cell != text:
			return false
		}
	}
	if longNumber.MatchString(text) {
		return false
	}
	section, ok := Heading(text)
	t.section = cmp.Or(strings.Clone(section), t.section)
	return ok
}

// Judge says whether a row counts. mark is that of table.Row. A row that has ended raises no question.
func (t *Table) Judge(cells []string, mark string, line int) Force {
	force := InForce
	width := len(t.columns) - 2
	outside := [...]string{t.markOf(cells, mark), t.section}
	t.open = t.open[:0]
	for at, column := range t.columns {
		var cell string
		switch {
		case at >= width:
			cell = outside[at-width]
		case column.Kind == Harmless && len(column.forces) == 0 && isFigures(cells[at]): // as most cells of a roll
			continue
		default:
			cell = normalize.Text(cells[at])
		}
		switch v := column.Add(cell, line); v.Force {
		case Ended:
			force = Ended
		case UnknownForce:
			t.open = append(t.open, Question{at: at, Term: v.Term, Personal: at != width && v.Term != Passed})
		}
	}
	if force == Ended || len(t.open) == 0 {
		return force
	}
	for _, q := range t.open {
		t.ask(q, line)
	}
	return UnknownForce
}

// isFigures reports whether a cell has only digits and the signs - . /
func isFigures(cell string) bool {
	for i := range len(cell) {
		if cell[i] < '-' || cell[i] > '9' {
			return false
		}
	}
	return true
}

func (t *Table) markOf(cells []string, mark string) string {
	t.formatted = t.formatted || mark != "" && !strings.HasPrefix(mark, "sign ")
	for _, note := range t.notes {
		if name := normalize.Text(cells[t.name]); utf8.RuneCountInString(name) > 1 && strings.Contains(note, name) {
			return "named in a note"
		}
	}
	if t.unseenMarks {
		return cmp.Or(mark, "colours not in the file")
	}
	return mark
}

func (t *Table) ask(key Question, line int) {
	const maxQuestions = 1000
	if known := t.questions[key]; known != nil {
		known.Rows++
		return
	}
	if len(t.questions) == maxQuestions {
		return
	}
	key.Term = strings.Clone(key.Term)
	q := key
	q.Rows = 1
	q.Line = line
	q.Column = t.columns[q.at].title
	word := cmp.Or(WordOf(q.Term), q.Term)
	q.Personal = q.Personal && len(word) > len("01") && !IsUsualWord(q.Column, word) && !isYesOrNo(word)
	if q.Column == "" || strings.ContainsAny(q.Column, ":：") {
		q.Column = strconv.Itoa(q.at + 1)
	}
	t.questions[key] = &q
}

// Questions returns the first 1,000 open questions, by column and line.
func (t *Table) Questions() []*Question {
	return slices.SortedFunc(maps.Values(t.questions), func(a, b *Question) int {
		return cmp.Or(a.at-b.at, a.Line-b.Line)
	})
}

// LookBack takes the table's notes after its last row. It reports whether they, or all values of a column together,
// may change the judgement of some rows. If so, the Table starts again.
func (t *Table) LookBack(notes []string) (again bool) {
	for _, note := range notes {
		_, byFormat := ExplainsMarks(note)
		t.unseenMarks = t.unseenMarks || byFormat && !t.formatted && MentionsEnd(note)
		if t.name >= 0 && MayEndNamedRows(note) {
			t.notes = append(t.notes, note)
		}
	}
	again = t.unseenMarks || t.notes != nil
	for at, column := range t.columns {
		kind, changed := column.KindByValues()
		if column.title == MarkColumn && t.notes == nil && isCommonColour(column) {
			kind = Harmless
			changed = true
		}
		again = again || changed
		if changed {
			column.Rule = column.Proven(kind)
		}
		t.columns[at] = NewTally(column.Rule, column.day)
	}
	if again {
		t.section = ""
		clear(t.questions)
	}
	return again
}

var oneColour = regexp.MustCompile(`^[a-z ]+ (?:fill|text)(?: in [^+]+)?$`)

// isCommonColour reports whether all rows have the same colour, which then sets none of them apart.
func isCommonColour(marks *Tally) bool {
	terms := marks.Terms()
	return marks.Rows > 1 && len(terms) == 1 && oneColour.MatchString(terms[0].Term)
}
