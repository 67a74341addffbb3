package reading

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange/internal/core/normalize"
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
	unasked := func(term string) bool {
		return !IsDigest(term) && WordOf(term) == "" && rule.evaluateUnanswered(rule.Kind, term).Force == InForce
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
	outside   Outside
	open      []Question
	questions map[Question]*Question
	notes     Notes // from LookBack
}

// NewTable takes the result of ParseAnswers, the day as 2006-01-02, and the positions of the names and of the other
// columns that identify people. A missing column is -1.
func NewTable(titles []string, answers []Answers, day string, name int, identifying ...int) *Table {
	t := &Table{questions: map[Question]*Question{}}
	t.outside.FindColumns(titles)
	if name >= 0 {
		t.outside.Names = []int{name}
	}
	for at, title := range withOutside(titles) {
		rule := ruleInTable(strings.Join(strings.Fields(title), " "), answers[at])
		if at == name || slices.Contains(identifying, at) {
			rule = rule.As(Harmless)
		}
		t.columns = append(t.columns, NewTally(rule, day))
	}
	return t
}

// TakeHeading is Outside.TakeHeading.
func (t *Table) TakeHeading(cells []string) bool { return t.outside.TakeHeading(cells) }

// Evaluate says whether a row counts. mark is that of table.Row. A row that has ended raises no question.
func (t *Table) Evaluate(cells []string, mark string, line int) Force {
	force := InForce
	width := len(t.columns) - 2
	outside := [...]string{t.outside.Mark(mark, cells, t.notes), t.outside.Section}
	t.open = t.open[:0]
	for at, column := range t.columns {
		var cell string
		switch {
		case at >= width:
			cell = outside[at-width]
		case column.isPlainlyHarmless() && isFigures(cells[at]): // as most cells of a roll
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
	t.notes = t.outside.ReadNotes(notes)
	again = !t.notes.Equal(Notes{})
	for at, column := range t.columns {
		kind, changed := column.KindByValues()
		again = again || changed
		if changed {
			column.Rule = column.Proven(kind)
		}
		t.columns[at] = NewTally(column.Rule, column.day)
	}
	if again {
		t.outside.Section = ""
		clear(t.questions)
	}
	return again
}
