package rostertable

import (
	"errors"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/table"
)

const usualStatusTitles = "状态,人员状态,在职状态,在岗状态,员工状态,在职情况,是否在职,status"

// markLeavers returns the rows that are no headings, with those marked who have left. It fails while it is open whether
// somebody's row counts, because to enrol them would give them access. at has the positions of the columns in use.
func markLeavers(r *table.Reader, c Columns, at [cellsPerRow]int, all []row) (rows []row, err error) {
	today := time.Now().In(exchange.Zone()).Format(time.DateOnly)
	answers, err := c.answers(r, all, today)
	if err != nil {
		return nil, err
	}
	t := reading.NewTable(r.Columns(), answers, today, at[nameCell], at[:]...)
	judge := func() (rows []row) {
		for _, row := range all {
			if !t.TakeHeading(row.all) {
				row.left = row.err == nil && t.Evaluate(row.all, row.mark, row.line) == reading.Ended
				rows = append(rows, row)
			}
		}
		return rows
	}
	rows = judge()
	if t.LookBack(r.Layout().Notes) {
		rows = judge()
	}
	return rows, refuseOpen(t.Questions())
}

// answers returns what the flags say about each column.
func (c Columns) answers(r *table.Reader, rows []row, today string) ([]reading.Answers, error) {
	answers, bad := reading.ParseAnswers(r.Columns(), c.InForce, c.NotInForce)
	if bad != "" {
		return nil, exchange.Errorf(
			"the answer %q must be COLUMN:VALUES, with a column of the table, and contradict no other", bad)
	}
	for _, name := range c.Unrelated {
		at, err := r.Index(name)
		if err != nil {
			return nil, err
		}
		answers[at].Counts = []string{reading.Any}
	}
	names := []string{c.Status}
	if !slices.Contains(r.Columns(), c.Status) {
		names = strings.Split(c.Status, ",")
	}
	for _, name := range names {
		status := column{"--status-column", name, usualStatusTitles}
		if name == Ignored {
			status.chosen = ""
		}
		switch at, err := status.find(r); {
		case err != nil:
			return nil, err
		case at < 0:
		case name == Ignored:
			answers[at].Counts = []string{reading.Any}
		default:
			answerAsStatus(&answers[at], r.Columns()[at], cellsOf(rows, at), today)
		}
	}
	return answers, nil
}

// cellsOf returns the different cells of a column.
func cellsOf(rows []row, at int) (cells []string) {
	for _, r := range rows {
		if r.err == nil {
			cells = append(cells, r.all[at])
		}
	}
	slices.Sort(cells)
	return slices.Compact(cells)
}

// answerAsStatus adds what it means that a column says who has left: its usual words and its dates say what they seem
// to say. A blank counts only if the column has no word for those who serve. All other values stay open.
func answerAsStatus(a *reading.Answers, title string, cells []string, today string) {
	rule := reading.NewRule(title, *a, normalize.Format{}).As(reading.Status)
	deadline := reading.NewDeadline(title, normalize.Format{})
	for _, cell := range cells {
		isWord := reading.IsUsualWord(title, cell) || len(cell) <= len("否") || strings.EqualFold(cell, "false")
		switch force := rule.Evaluate(cell, today).Force; {
		case force == reading.Ended, slices.Contains(a.Ordinary, cell):
		case force == reading.InForce:
			a.Counts = append(a.Counts, cell)
		case isWord && reading.ForceOf(title, cell) == reading.Ended:
			a.Ends = append(a.Ends, cell)
		case deadline.Force(cell, today) == reading.Ended:
			a.Ends = append(a.Ends, reading.Passed)
		}
	}
	if len(a.Counts) == 0 && !slices.Contains(a.Ends, "") {
		a.Counts = []string{""}
	}
}

func refuseOpen(questions []*reading.Question) error {
	if len(questions) == 0 {
		return nil
	}
	var lines []error
	for _, q := range questions[:min(len(questions), maxErrors)] {
		term := q.Term
		if strings.ContainsAny(term, ",'\n") { // a flag could not name it
			term = reading.Digest(term)
		}
		lines = append(lines, exchange.Errorf("line %d: column %s has %q (rows: %d); add --in-force or --not-in-force '%s'",
			q.Line, cli.Visible(q.Column), q.Term, q.Rows, cli.Visible(q.Column+":"+term)))
	}
	return cli.Hint(exchange.Errorf("nothing was changed: say whether these rows count; open questions: %d\n%w",
		len(questions), errors.Join(lines...)),
		"--in-force enrols those people, and --not-in-force leaves them out. If a column never says who has left, "+
			"name it with --ignore-column")
}
