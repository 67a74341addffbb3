package itemdraft

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/supply/source/quality"
)

// A FormQuestion is answered in the form's field meaning-Number.
type FormQuestion struct {
	DataQuestion
	Answered bool
	invalid  bool // something is filled in, but it is no answer
}

func meaningField(number int) string { return fmt.Sprint("meaning-", number) }

// IsReadingField reports whether a form's field belongs to the step in which the officer says what the data means.
func IsReadingField(name string) bool { return strings.HasPrefix(name, "meaning-") }

// TermsBesideContract describes the answers that a report's profile lacks: the accepted shares of rows without a
// number, and the declaration about reloads.
func (f *Form) TermsBesideContract() (terms []*exchange.Message) {
	for _, t := range f.d.contract {
		if isShare(t.Setting) && len(t.Values) > 0 {
			terms = append(terms, new(quality.Profile).Describe(t))
		}
	}
	return append(terms, f.d.reloads.describe()...)
}

// readAll reads the data with the officer's answers, as far as they go.
func (f *Form) readAll(ctx context.Context, answers url.Values) (quality.Report, error) {
	f.shown = f.Questions
	f.Questions = nil
	f.Complete = false
	f.Difference = nil
	ask := func(q DataQuestion) []string { return f.answerTo(q, answers) }
	f.d.askReloads(ask)
	report, err := f.d.completeContract(ctx, ask)
	if err != nil {
		return report, err
	}
	c := counting{draft: &f.d, ask: ask, standIns: ask}
	report, err = c.rounds(ctx, report, c.askSheets, c.askColumns, c.offerChanges, c.askHouseholds,
		func() error { return f.proposeList(&c) }, c.askUnidentified)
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
	if !hasQuestion(f.Questions, q.Number) {
		f.Questions = append(f.Questions,
			FormQuestion{DataQuestion: q, Answered: q.accepts(keys), invalid: len(keys) > 0 && !q.accepts(keys)})
	}
	if !q.accepts(keys) {
		return nil
	}
	return keys
}

func hasQuestion(questions []FormQuestion, number int) bool {
	return slices.ContainsFunc(questions, func(q FormQuestion) bool { return q.Number == number })
}

// offerChanges lets the officer change the columns that raise no question.
func (c *counting) offerChanges() error {
	for _, column := range c.shownColumns() {
		if !slices.Contains(c.listed, column.Name) {
			c.askValues(column, true)
		}
	}
	return nil
}

// proposeList makes the item a list if the further sheets repeat its subjects, as those of other months do. The officer
// has chosen the key before those sheets were known.
func (f *Form) proposeList(c *counting) error {
	hasSheets := slices.ContainsFunc(f.d.contract, func(t quality.Term) bool { return t.Setting == quality.SetSheets })
	if hasSheets && f.d.proposeFrom(c.report) {
		f.d.offerName()
		f.fillEntry()
		c.changed = true
	}
	return nil
}

// Unanswered refuses the first question of the last Check that has no valid answer, or a control total that differs.
func (f *Form) Unanswered() error {
	err := refuseUnanswered(f.Questions)
	if err == nil && f.Difference != nil {
		return &offer.Refusal{Reason: "total", Field: meaningField(f.d.totalQuestion().Number)}
	}
	return err
}

// Skipped refuses the first question without a valid answer that the officer had been shown before the last Check.
func (f *Form) Skipped() error {
	return refuseUnanswered(slices.DeleteFunc(slices.Clone(f.Questions), func(q FormQuestion) bool {
		return !hasQuestion(f.shown, q.Number)
	}))
}

func refuseUnanswered(questions []FormQuestion) error {
	for _, q := range questions {
		switch field := meaningField(q.Number); {
		case q.Count && !q.Answered:
			return &offer.Refusal{Reason: "number", Field: field}
		case q.invalid:
			return &offer.Refusal{Reason: "contradiction", Field: field}
		case !q.Answered && !q.Optional:
			return &offer.Refusal{Reason: "meaning", Field: field}
		}
	}
	return nil
}
