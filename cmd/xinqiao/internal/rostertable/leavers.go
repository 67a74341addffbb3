package rostertable

import (
	"slices"
	"strings"
	"time"

	"xinqiao/cmd/xinqiao/internal/cli"
	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/reading"
	"xinqiao/exchange/table"
)

const usualStatusTitles = "状态,人员状态,在职状态,在岗状态,员工状态,在职情况,是否在职,status"

// statuses has the columns that say who has left, and those that might.
type statuses struct {
	titles           []string
	declared, others []int
}

// findStatuses takes the positions of the columns that are in use for something else.
func findStatuses(r *table.Reader, c Columns, used []int) (s statuses, err error) {
	s.titles = r.Columns()
	if c.Status == Ignored {
		return s, nil
	}
	skipped := slices.Clone(used)
	for _, name := range c.Unrelated {
		at, err := r.Index(name)
		if err != nil {
			return s, err
		}
		skipped = append(skipped, at)
	}
	names := []string{c.Status}
	if !slices.Contains(s.titles, c.Status) {
		names = strings.Split(c.Status, ",")
	}
	for _, name := range names {
		at, err := column{"--status-column", name, usualStatusTitles}.find(r)
		if err != nil {
			return s, err
		}
		if at >= 0 && (name != "" || !slices.Contains(skipped, at)) {
			s.declared = append(s.declared, at)
		}
	}
	for at := range s.titles {
		if !slices.Contains(skipped, at) && !slices.Contains(s.declared, at) {
			s.others = append(s.others, at)
		}
	}
	return s, nil
}

// apply marks the rows of those who have left. It fails if another column raises a question about somebody else,
// because ignoring that column would give them access.
func (s statuses) apply(rows []row) error {
	today := time.Now().In(exchange.Zone()).Format(time.DateOnly)
	for _, at := range s.declared {
		rule := s.ruleOf(at, rows, today)
		for i := range rows {
			r := &rows[i]
			v := rule.Judge(r.all[at], today)
			switch {
			case v.Force == reading.InForce, v.Term == "":
			case v.Term == reading.Passed, reading.ForceOf(s.titles[at], v.Term) == reading.Ended:
				r.left = true
			case r.err == nil:
				r.err = cli.Errorf("line %d: %w", r.line,
					cli.Errorf("the status %q is unknown: write 在职 or 离职 (active or left)", r.all[at]))
			}
		}
	}
	for _, at := range s.others {
		rule := s.ruleOf(at, rows, today)
		for _, r := range rows {
			if !r.left && r.err == nil && rule.Judge(r.all[at], today).Force != reading.InForce {
				return cli.Hint(cli.Errorf("line %d: the column %q may say that somebody has left", r.line, s.titles[at]),
					"add the column to --status-column to leave those people out, or name it with --ignore-column")
			}
		}
	}
	return nil
}

func (s statuses) ruleOf(at int, rows []row, today string) reading.Rule {
	tally := reading.NewTally(reading.NewRule(s.titles[at], reading.Answers{}, normalize.Format{}), today)
	for _, r := range rows {
		tally.Add(r.all[at], r.line)
	}
	kind, _ := tally.KindByValues()
	return tally.Proven(kind)
}
