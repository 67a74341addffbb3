package itemdraft

import (
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/quality"
)

const unknownCount = "unknown"

// totalQuestion asks for the control total. The node's own count must not have been shown.
func (d *draft) totalQuestion() DataQuestion {
	text := exchange.Messagef("As a check: by your office's own figures, how many people should have a record? " +
		"Count each person once, not households or rows, and leave out those who do not count.")
	if d.about() == exchange.Organisation {
		text = exchange.Messagef("As a check: by your office's own figures, how many organisations should have a " +
			"record? Count each once, and leave out those that do not count.")
	}
	return DataQuestion{Number: QuestionNumber("total", ""), Text: text, Count: true, vague: unknownCount,
		Others: []Choice{{Key: unknownCount, Text: exchange.Messagef("I do not know")}}}
}

// checkTotal returns how the node's count was reached, if it cannot be the owner's. answer is that to totalQuestion.
func checkTotal(report quality.Report, answer string) *exchange.Message {
	expected, err := strconv.Atoi(answer)
	if err != nil || !report.Scanned || report.Profile == nil {
		return nil
	}
	r := report.Profile.Reading
	unread := report.Unidentified + report.Quarantined
	if expected >= r.Subjects && expected <= r.Subjects+r.UndecidedSubjects+unread {
		return nil
	}
	return exchange.Messagef("You expect %d, but the node counts %d. Of %d rows, %d do not count, %d are undecided, "+
		"and %d have no usable number. Several rows of one subject count once.",
		expected, r.Subjects, r.Rows, r.NotInForce, r.Undecided, unread)
}

func (d *draft) takeExpectedTotal() {
	if !d.given("expect-subjects") {
		return
	}
	d.ask("expect-subjects", "", func(answer string) error {
		if d.Response != "" {
			return exchange.Errorf("the node cannot count the records of a service")
		}
		if !d.totalQuestion().accepts([]string{answer}) {
			return exchange.Errorf("write a whole number")
		}
		d.expectedTotal = answer
		return nil
	})
}
