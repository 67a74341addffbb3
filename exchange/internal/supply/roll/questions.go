package roll

import (
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/table"
	"xinqiao/exchange/matches"
)

func (s *sheet) newEvaluator(l matches.Layout, now time.Time) (*reading.Table, error) {
	answers, bad := reading.ParseAnswers(s.titles, l.InForce, l.NotInForce)
	if bad != "" {
		return nil, invalid("/layout/inForce",
			"the answer %q must be COLUMN:VALUES, with a column of the table, and contradict no other", bad)
	}
	return reading.NewTable(s.titles, answers, now.In(exchange.Zone()).Format(time.DateOnly), s.name, s.id), nil
}

// whyLeftOut returns "" for a row that counts.
func (r *reader) whyLeftOut(row table.Row) matches.Cause {
	switch r.evaluator.Evaluate(row.Cells, row.Mark, row.Line) {
	case reading.Ended:
		return matches.NotInForce
	case reading.UnknownForce:
		return matches.OpenQuestion
	}
	return ""
}

// describeQuestions returns the first questions of each column. A match's record outlives its roll and names nobody,
// so a value that may be about one person is not quoted.
func describeQuestions(questions []*reading.Question) (list []*exchange.Message) {
	const maxListed = 40
	listed := map[string]int{}
	for _, q := range questions {
		listed[q.Column]++
		switch line, rows := strconv.Itoa(q.Line), strconv.Itoa(q.Rows); {
		case len(list) == maxListed, listed[q.Column] > reading.FewValues:
		case q.Personal:
			list = append(list, exchange.Messagef("does a row count that has in column %s what line %s has? "+
				"Lines not checked until you answer: %s", q.Column, line, rows))
		default:
			list = append(list, exchange.Messagef("does a row count that has '%s', as line %s does? "+
				"Lines not checked until you answer: %s", q.Column+":"+q.Term, line, rows))
		}
	}
	return list
}

// refuseOpen is for a roll on which the questions leave nobody.
func refuseOpen(questions []*exchange.Message) error {
	all := questions[0]
	for _, q := range questions[1:] {
		all = exchange.Messagef("%v\n%v", all, q)
	}
	return invalid("/layout/inForce", "no line is known to count:\n%v", all)
}
