package casework

import (
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
)

func addSteps(r *casefile.Record, without []string) error {
	for _, spec := range r.Matter.Steps {
		r.Steps = append(r.Steps, casefile.Step{ID: spec.ID, State: cases.Pending, Changed: r.Created})
	}
	for i, id := range without {
		if spec := r.StepSpec(id); spec == nil || !spec.Optional {
			return casefile.Invalid(fmt.Sprintf("/without/%d", i), "see steps in the matter's definition",
				"the matter has no such optional step")
		}
		skipStep(r, id)
	}
	return nil
}

// skipStep leaves out a step and those that wait for it. A definition lets only optional steps wait for an optional
// one.
func skipStep(r *casefile.Record, id string) {
	r.Step(id).State = cases.Skipped
	for _, spec := range r.Matter.Steps {
		if slices.Contains(spec.After, id) {
			skipStep(r, spec.ID)
		}
	}
}

// skipDeclinedSteps leaves out the departments whose referral somebody has not agreed to. The other lines for such a
// department count as empty.
func skipDeclinedSteps(r *casefile.Record) error {
	lines := func(fn func(p *casefile.Person, number int, l *casefile.Line) error) error {
		for i := range r.People {
			for p, j := &r.People[i], 0; p.Sheet != nil && j < len(p.Sheet.Lines); j++ {
				if err := fn(p, p.Sheet.Number(j), &p.Sheet.Lines[j]); err != nil {
					return err
				}
			}
		}
		return nil
	}
	err := lines(func(p *casefile.Person, number int, l *casefile.Line) error {
		if l.Kind != cases.ReferralLine || l.State == casefile.LineAgreed {
			return nil
		}
		for _, st := range r.StepsOf(l.Recipient) {
			if !r.StepSpec(st.ID).Optional {
				return casefile.Invalid("/sheets",
					"the line must be ticked; otherwise the person applies at each department separately",
					"%s has not agreed to line %d, and the step %s cannot be left out", p.Party, number, st.ID)
			}
			skipStep(r, st.ID)
		}
		return nil
	})
	if err != nil {
		return err
	}
	remaining := r.Departments()
	return lines(func(_ *casefile.Person, _ int, l *casefile.Line) error {
		if !slices.Contains(remaining, l.Recipient) {
			l.State = casefile.LineDeclined
		}
		return nil
	})
}

// nextDeadline returns when the next step becomes overdue, or the zero time.
func nextDeadline(r *casefile.Record) (next time.Time) {
	for _, st := range r.Steps {
		if due := time.Unix(st.Due, 0); r.AwaitsDue(&st) && (next.IsZero() || due.Before(next)) {
			next = due
		}
	}
	return next
}
