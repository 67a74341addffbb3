package itemdraft

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/source"
)

// A FormQuestion is answered in the form's field meaning-Number.
type FormQuestion struct {
	DataQuestion
	Answered bool
}

func meaningField(number int) string { return fmt.Sprint("meaning-", number) }

// IsReadingField reports whether a form's field belongs to the step in which the officer says what the data means.
func IsReadingField(name string) bool { return strings.HasPrefix(name, "meaning-") }

// readAll reads the data with the officer's answers, as far as they go.
func (f *Form) readAll(ctx context.Context, answers url.Values) (source.Report, error) {
	f.Questions = nil
	f.Complete = false
	f.Difference = nil
	ask := func(q DataQuestion) []string { return f.answerTo(q, answers) }
	report, err := f.d.completeContract(ctx, ask)
	if err != nil {
		return report, err
	}
	c := counting{draft: &f.d, ask: ask, standIns: ask}
	report, err = c.rounds(ctx, report, c.askSheets, c.askColumns, func() error { return f.offerChanges(&c) },
		c.askHouseholds)
	if err != nil || c.waiting {
		return report, err
	}
	if report.Scanned && report.Profile != nil {
		f.Difference = checkTotal(report, c.answer(f.d.totalQuestion())[0])
	}
	f.Complete = f.Unanswered() == nil || f.Difference != nil
	return report, nil
}

// answerTo notes a question, and returns the form's answer if it is valid.
func (f *Form) answerTo(q DataQuestion, answers url.Values) []string {
	keys := slices.DeleteFunc(slices.Clone(answers[meaningField(q.Number)]), func(key string) bool { return key == "" })
	if q.Count && len(keys) == 1 {
		keys = q.parse(keys[0])
	}
	if !f.asks(q.Number) {
		f.Questions = append(f.Questions, FormQuestion{q, q.accepts(keys)})
	}
	if !q.accepts(keys) {
		return nil
	}
	return keys
}

func (f *Form) asks(number int) bool {
	return slices.ContainsFunc(f.Questions, func(q FormQuestion) bool { return q.Number == number })
}

// offerChanges lets the officer change the columns that raise no question.
func (f *Form) offerChanges(c *counting) error {
	for _, column := range c.shownColumns() {
		if !slices.Contains(c.listed, column.Name) {
			c.askValues(column, true)
		}
	}
	return nil
}

// Unanswered refuses the first question of the last Check that has no valid answer, or a control total that differs.
func (f *Form) Unanswered() error {
	for _, q := range f.Questions {
		if !q.Answered && !q.Optional {
			return &offer.Refusal{Reason: "meaning", Field: meaningField(q.Number)}
		}
	}
	if f.Difference != nil {
		return &offer.Refusal{Reason: "total", Field: meaningField(f.d.totalQuestion().Number)}
	}
	return nil
}
