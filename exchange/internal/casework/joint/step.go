package joint

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/lang"
	"xinqiao/policy/calendar"
)

func (j *Coordinator) workdays(ctx context.Context) (calendar.Calendar, error) {
	base, err := j.member.Baseline(ctx)
	if err != nil || base == nil {
		return calendar.Shipped(), err
	}
	return calendar.Shipped().With(base.Calendar...)
}

// ReportSteps returns the steps of a case for the API.
func (j *Coordinator) ReportSteps(ctx context.Context, r *casefile.Record, l lang.Language) (
	list []cases.Step, err error) {
	if len(r.Steps) == 0 {
		return nil, nil
	}
	days, err := j.workdays(ctx)
	for _, st := range r.Steps {
		spec := r.StepSpec(st.ID)
		out := cases.Step{ID: st.ID, Title: casefile.Title(spec.Title, l), Department: spec.Department,
			After: spec.After,
			State: st.State, Result: st.Result, Reason: st.Reason, Changed: time.Unix(st.Changed, 0).UTC(),
			OverdueReason: st.OverdueReason,
			Undelivered: slices.ContainsFunc(r.Outbox,
				func(m casefile.Message) bool { return m.To == spec.Department || !r.Leads() }),
			WithdrawalPending: len(r.Withdrawals(spec.Department)) > 0}
		if st.Due != 0 && st.State != cases.Cancelled {
			at := out.Changed
			if st.Running() {
				at = j.member.Clock()
			}
			out.Due = time.Unix(st.Due, 0).UTC()
			out.Overdue, out.DaysLate = !at.Before(out.Due), days.Late(calendar.Deadline{End: out.Due}, at)
		}
		list = append(list, out)
	}
	return list, err
}

// NoteOverdue records the steps that have passed their due date.
func (j *Coordinator) NoteOverdue(r *casefile.Record) error {
	for i := range r.Steps {
		st := &r.Steps[i]
		if !r.AwaitsDue(st) || j.member.Clock().Unix() < st.Due {
			continue
		}
		if r.Leads() {
			if err := j.appendLink(r, link{Step: st.ID, State: string(cases.Overdue), By: r.Self}); err != nil {
				return err
			}
		}
		st.Overdue = true
		r.Emit(exchange.EventCaseOverdue)
	}
	return nil
}

// ApplyReport records a report at the lead, and starts or cancels the steps that waited for it. signed is the other
// department's message, if there is one.
func (j *Coordinator) ApplyReport(ctx context.Context, r *casefile.Record, st *casefile.Step, n casefile.StepReport,
	signed []byte) error {
	days, err := j.workdays(ctx)
	if err != nil {
		return err
	}
	now, before, dept := j.member.Clock(), slices.Clone(r.Steps), r.StepSpec(st.ID).Department
	paused, due := time.Unix(st.Changed, 0), time.Unix(st.Due, 0)
	if st.State == cases.SupplementNeeded && n.State != cases.SupplementNeeded && n.State != cases.Overdue &&
		paused.Before(due) {
		st.Due = max(st.Due, days.After(now, days.Left(calendar.Deadline{End: due}, paused)).End.Unix())
	}
	st.Apply(n, now)
	st.Begun = st.Begun || n.State != cases.Overdue
	err = j.appendLink(r,
		link{Step: st.ID, State: string(n.State), Result: n.Result, Reason: n.Reason, By: dept, Report: signed})
	if err == nil {
		err = j.settleSteps(r, days)
	}
	notifySteps(r, before)
	return err
}

// settleSteps refers each pending step whose earlier steps are all approved, and cancels one that can never start.
func (j *Coordinator) settleSteps(r *casefile.Record, days calendar.Calendar) error {
	for _, spec := range r.Matter.Steps {
		st := r.Step(spec.ID)
		if st.State != cases.Pending {
			continue
		}
		open := func(id string) bool { return !r.Step(id).State.Ended() }
		failed := func(id string) bool { return !open(id) && r.Step(id).Result != cases.Approved }
		var err error
		if slices.ContainsFunc(spec.After, failed) {
			err = j.setStep(r, st, cases.Cancelled, "")
		} else if !slices.ContainsFunc(spec.After, open) {
			st.Due = days.After(j.member.Clock(), spec.WorkingDays).End.Unix()
			err = j.setStep(r, st, cases.Referred, "")
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// setStep is a change that the lead makes by itself.
func (j *Coordinator) setStep(r *casefile.Record, st *casefile.Step, state cases.StepState, reason string) error {
	st.State, st.Reason, st.Changed = state, reason, j.member.Clock().Unix()
	return j.appendLink(r, link{Step: st.ID, State: string(state), Reason: reason, By: r.Self})
}

// notifySteps sends each department what the lead has changed in its steps: their start, due date or cancellation.
// A department that has only cancelled steps left closes its part.
func notifySteps(r *casefile.Record, before []casefile.Step) {
	for _, p := range r.Peers {
		var m casefile.Message
		m.Close = !slices.ContainsFunc(r.StepsOf(p.Dept),
			func(st *casefile.Step) bool { return st.State != cases.Cancelled })
		for _, st := range r.StepsOf(p.Dept) {
			old := casefile.Find(before, func(old *casefile.Step) bool { return old.ID == st.ID })
			if old.Due != st.Due || old.State != st.State && st.State == cases.Cancelled {
				m.Steps = append(m.Steps, casefile.Step{ID: st.ID, State: st.State, Due: st.Due})
			}
		}
		if len(m.Steps) > 0 {
			r.Send(p.Dept, m)
		}
	}
}

// cancelSteps cancels the unfinished steps of a department, and those that wait for them.
func (j *Coordinator) cancelSteps(r *casefile.Record, dept exchange.Dept, reason string) error {
	before := slices.Clone(r.Steps)
	for _, st := range r.StepsOf(dept) {
		if !st.State.Ended() {
			if err := j.setStep(r, st, cases.Cancelled, reason); err != nil {
				return err
			}
		}
	}
	err := j.settleSteps(r, calendar.Shipped()) // it refers nothing, so it needs no due date
	notifySteps(r, before)
	return err
}

// WithdrawLine notes the withdrawal of a line for another department, and notifies that department.
func (j *Coordinator) WithdrawLine(r *casefile.Record, l casefile.Line) error {
	if l.Kind == cases.ReferralLine {
		return j.recall(r, l.Recipient)
	}
	r.WithdrawBasis(r.Basis(l.Basis), l.Kind)
	r.Send(l.Recipient, casefile.Message{Withdraw: &casefile.LineRef{Basis: l.Basis, Kind: l.Kind}})
	return nil
}

// recall withdraws everything that people have agreed to for another department.
func (j *Coordinator) recall(r *casefile.Record, dept exchange.Dept) error {
	for _, p := range r.People {
		for i := 0; p.Sheet != nil && i < len(p.Sheet.Lines); i++ {
			if l := &p.Sheet.Lines[i]; l.Recipient == dept && l.State == casefile.LineAgreed {
				l.State = casefile.LineWithdrawn
			}
		}
	}
	err := j.cancelSteps(r, dept, "")
	r.Send(dept, casefile.Message{Close: true})
	return err
}

// Close cancels what is unfinished in a joint case. The lead also ends its history.
func (j *Coordinator) Close(r *casefile.Record) error {
	if !r.Leads() || len(r.Steps) == 0 {
		cancelOwnSteps(r, "", j.member.Clock())
		return nil
	}
	for i := range r.Steps {
		if st := &r.Steps[i]; !st.State.Ended() {
			if err := j.setStep(r, st, cases.Cancelled, ""); err != nil {
				return err
			}
		}
	}
	for _, p := range r.Peers {
		r.Send(p.Dept, casefile.Message{Close: true})
	}
	return j.appendLink(r, link{State: string(cases.Closed), By: r.Self})
}
