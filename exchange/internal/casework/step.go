package casework

import (
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/lang"
	"xinqiao/policy/calendar"
	"xinqiao/policy/matter"
)

// A step is the state of one step of a joint case. The lead has all of them, another department only its own.
type step struct {
	ID            string          `cbor:"1,keyasint"`
	State         cases.StepState `cbor:"2,keyasint"`
	Result        string          `cbor:"3,keyasint,omitempty"`
	Reason        string          `cbor:"4,keyasint,omitempty"`
	Changed       int64           `cbor:"5,keyasint"`
	Due           int64           `cbor:"6,keyasint,omitempty"`
	Overdue       bool            `cbor:"7,keyasint,omitempty"` // the event was emitted
	OverdueReason string          `cbor:"8,keyasint,omitempty"`
	Staff         staff           `cbor:"9,keyasint"`            // only at the step's department
	Begun         bool            `cbor:"10,keyasint,omitempty"` // only at the lead: it has been accepted
}

// running reports whether a step's time counts.
func (st *step) running() bool { return st.State == cases.Referred || st.State == cases.Accepted }

// accepted reports whether a step's department is working on it.
func (st *step) accepted() bool {
	return st.State == cases.Accepted || st.State == cases.SupplementNeeded
}

func (r *record) step(id string) *step {
	return find(r.Steps, func(st *step) bool { return st.ID == id })
}

func (r *record) stepSpec(id string) *matter.Step {
	return find(r.Matter.Steps, func(st *matter.Step) bool { return st.ID == id })
}

func (r *record) stepEnded(n *need) bool {
	st := r.step(r.spec(n.ID).Step)
	return st != nil && st.State.Ended()
}

// stepsOf returns the steps of a department that were not left out.
func (r *record) stepsOf(dept exchange.Dept) (list []*step) {
	for i := range r.Steps {
		if st := &r.Steps[i]; st.State != cases.Skipped && r.stepSpec(st.ID).Department == dept {
			list = append(list, st)
		}
	}
	return list
}

// departments lists the lead and then every department that has a step.
func (r *record) departments() []exchange.Dept {
	list := []exchange.Dept{r.Matter.Lead}
	for _, st := range r.Steps {
		if st.State != cases.Skipped {
			list = union(list, r.stepSpec(st.ID).Department)
		}
	}
	return list
}

func (r *record) addSteps(without []string) error {
	for _, spec := range r.Matter.Steps {
		r.Steps = append(r.Steps, step{ID: spec.ID, State: cases.Pending, Changed: r.Created})
	}
	for i, id := range without {
		if spec := r.stepSpec(id); spec == nil || !spec.Optional {
			return invalid(fmt.Sprintf("/without/%d", i), "see steps in the matter's definition",
				"the matter has no such optional step")
		}
		r.skip(id)
	}
	return nil
}

// skip leaves out a step and those that wait for it. A definition lets only optional steps wait for an optional one.
func (r *record) skip(id string) {
	r.step(id).State = cases.Skipped
	for _, spec := range r.Matter.Steps {
		if slices.Contains(spec.After, id) {
			r.skip(spec.ID)
		}
	}
}

// skipDeclinedSteps leaves out the departments whose referral somebody has not agreed to. The other lines for such a
// department count as empty.
func (r *record) skipDeclinedSteps() error {
	lines := func(fn func(p *person, number int, l *line) error) error {
		for i := range r.People {
			for p, j := &r.People[i], 0; p.Sheet != nil && j < len(p.Sheet.Lines); j++ {
				if err := fn(p, p.Sheet.number(j), &p.Sheet.Lines[j]); err != nil {
					return err
				}
			}
		}
		return nil
	}
	err := lines(func(p *person, number int, l *line) error {
		if l.Kind != cases.ReferralLine || l.State == agreed {
			return nil
		}
		for _, st := range r.stepsOf(l.Recipient) {
			if !r.stepSpec(st.ID).Optional {
				return invalid("/sheets",
					"the line must be ticked; otherwise the person applies at each department separately",
					"%s has not agreed to line %d, and the step %s cannot be left out", p.Party, number, st.ID)
			}
			r.skip(st.ID)
		}
		return nil
	})
	if err != nil {
		return err
	}
	remaining := r.departments()
	return lines(func(_ *person, _ int, l *line) error {
		if !slices.Contains(remaining, l.Recipient) {
			l.State = declined
		}
		return nil
	})
}

func (j *Joint) workdays(ctx context.Context) (calendar.Calendar, error) {
	base, err := j.party.Baseline(ctx)
	if err != nil || base == nil {
		return calendar.Shipped(), err
	}
	return calendar.Shipped().With(base.Calendar...)
}

func (j *Joint) reportSteps(ctx context.Context, r *record, l lang.Language) (list []cases.Step, err error) {
	if len(r.Steps) == 0 {
		return nil, nil
	}
	days, err := j.workdays(ctx)
	for _, st := range r.Steps {
		spec := r.stepSpec(st.ID)
		out := cases.Step{ID: st.ID, Title: title(spec.Title, l), Department: spec.Department, After: spec.After,
			State: st.State, Result: st.Result, Reason: st.Reason, Changed: time.Unix(st.Changed, 0).UTC(),
			OverdueReason: st.OverdueReason,
			Undelivered: slices.ContainsFunc(r.Outbox,
				func(m message) bool { return m.To == spec.Department || !r.leads() }),
			WithdrawalPending: len(r.withdrawals(spec.Department)) > 0}
		if st.Due != 0 && st.State != cases.Cancelled {
			at := out.Changed
			if st.running() {
				at = j.party.Clock()
			}
			out.Due = time.Unix(st.Due, 0).UTC()
			out.Overdue, out.DaysLate = !at.Before(out.Due), days.Late(calendar.Deadline{End: out.Due}, at)
		}
		list = append(list, out)
	}
	return list, err
}

// awaitsDue reports whether a step will become overdue at its due date. After a pause that outlasted that date, another
// department has to wait for the lead to set the new one.
func (r *record) awaitsDue(st *step) bool {
	resumed := !r.leads() && st.State == cases.Accepted && st.Changed >= st.Due
	return st.running() && !st.Overdue && !resumed
}

// nextDeadline returns when the next step becomes overdue, or the zero time.
func (r *record) nextDeadline() (next time.Time) {
	for _, st := range r.Steps {
		if due := time.Unix(st.Due, 0); r.awaitsDue(&st) && (next.IsZero() || due.Before(next)) {
			next = due
		}
	}
	return next
}

// noteOverdue records the steps that have passed their due date.
func (j *Joint) noteOverdue(r *record) error {
	for i := range r.Steps {
		st := &r.Steps[i]
		if !r.awaitsDue(st) || j.party.Clock().Unix() < st.Due {
			continue
		}
		if r.leads() {
			if err := j.appendLink(r, link{Step: st.ID, State: string(cases.Overdue), By: r.Self}); err != nil {
				return err
			}
		}
		st.Overdue = true
		r.emit(exchange.EventCaseOverdue)
	}
	return nil
}
