package casework

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/policy/calendar"
)

// maxReason bounds the reason in a report, in characters.
const maxReason = 500

// A stepReport item is a department's report about one of its steps, as it travels to the lead.
type stepReport struct {
	Step   string          `cbor:"1,keyasint"`
	State  cases.StepState `cbor:"2,keyasint"`
	Result string          `cbor:"3,keyasint,omitempty"`
	Reason string          `cbor:"4,keyasint,omitempty"`
}

// Report records what this department has done in one of its steps. Accepting a step requests its materials, and makes
// a referral the caller's case. Repeating the last report is no error.
func (s *Service) Report(ctx context.Context, by cases.Caller, id string, in cases.Report) (cases.Case, error) {
	n, err := stepReportOf(in)
	if err != nil {
		return cases.Case{}, err
	}
	return s.change(ctx, by, id, func(r *record) (cases.Case, error) {
		if err := r.requireOpen(); err != nil {
			return cases.Case{}, err
		}
		st := r.step(n.Step)
		if st == nil || r.stepSpec(st.ID).Department != r.Self {
			return cases.Case{}, invalid("/step", "see steps in GET /api/v1/cases/{id}",
				"this department has no such step")
		}
		if st.shows(n) {
			r.repeatReport(n)
			return s.advanceAndReport(ctx, r, by)
		}
		if err := s.checkReport(ctx, by, r, st, n, in.Staff); err != nil {
			return cases.Case{}, err
		}
		if st.State == cases.Referred && n.State == cases.Accepted {
			if err := s.accept(r, st, by, in); err != nil {
				return cases.Case{}, err
			}
		} else if len(in.Signatures) > 0 {
			return cases.Case{}, invalid("/signatures", "omit them",
				"only the acceptance of a referred step takes signatures")
		}
		if r.leads() {
			err = s.joint.applyReport(ctx, r, st, n, nil)
		} else {
			st.apply(n, s.party.Clock())
			r.emit(exchange.EventCaseProgress)
			r.send(r.Matter.Lead, message{News: &n})
		}
		if err != nil {
			return cases.Case{}, err
		}
		s.party.Log.Info("case step reported", "system", by.System, "id", id, "step", st.ID, "state", string(n.State),
			"operator", string(in.Operator))
		return s.saveAndAdvance(ctx, r, by)
	})
}

// accept gives a referred step to the caller and its staff.
func (s *Service) accept(r *record, st *step, by cases.Caller, in cases.Report) error {
	b, err := s.batch(r, cases.ForAcceptance, st.ID)
	if err != nil {
		return err
	}
	r.System, st.Staff = by.System, staff(in.Staff)
	return s.keepSignatures(r, b, in.Staff, in.Signatures)
}

func stepReportOf(in cases.Report) (stepReport, error) {
	n := stepReport{Step: in.Step, State: in.State, Result: in.Result, Reason: in.Reason}
	if cleaned, fault := audit.CleanText(in.Reason, maxReason); fault == audit.NoText || cleaned != "" {
		n.Reason = cleaned
	}
	return n, n.check()
}

func (n stepReport) check() error {
	cleaned, _ := audit.CleanText(n.Reason, maxReason)
	switch {
	case !slices.Contains([]cases.StepState{cases.Accepted, cases.SupplementNeeded, cases.Decided, cases.Overdue},
		n.State):
		return invalid("/state", "use accepted, supplement_needed, decided or overdue", "state is missing or unknown")
	case n.State == cases.Decided && n.Result != cases.Approved && n.Result != cases.Rejected:
		return invalid("/result", "use approved or rejected", "a decision needs a result")
	case n.State != cases.Decided && n.Result != "":
		return invalid("/result", "omit it", "only a decision has a result")
	case cleaned != n.Reason:
		return invalid("/reason",
			"the lead and the applicant read it: leave out identity numbers and control characters",
			"reason is not plain text of at most %d characters", maxReason)
	case n.Reason == "" && n.State != cases.Accepted && n.Result != cases.Approved:
		return invalid("/reason", "say why, in words for the applicant", "reason is missing")
	}
	return nil
}

// shows reports whether a step already says what n says.
func (st *step) shows(n stepReport) bool {
	if n.State == cases.Overdue {
		return st.OverdueReason == n.Reason
	}
	return st.State == n.State && st.Result == n.Result && st.Reason == n.Reason
}

// allows reports whether n can follow the step's state.
func (st *step) allows(n stepReport) bool {
	if st.State == cases.Referred {
		return n.State == cases.Accepted || n.State == cases.Overdue
	}
	return st.accepted()
}

func (st *step) apply(n stepReport, now time.Time) {
	switch {
	case n.State == cases.Overdue:
		st.OverdueReason = n.Reason
	case n.State == st.State && n.Result == st.Result: // a new reason must not move the start of a pause
		st.Reason = n.Reason
	default:
		st.State, st.Result, st.Reason, st.Changed = n.State, n.Result, n.Reason, now.Unix()
	}
}

func (s *Service) checkReport(ctx context.Context, by cases.Caller, r *record, st *step, n stepReport,
	who cases.Staff) error {
	if !st.allows(n) {
		return conflict("a step is referred when the earlier ones are approved, then accepted, then decided",
			"the step is %s, and cannot become %s", st.State, n.State)
	}
	law, err := s.party.Law(ctx)
	if err != nil {
		return err
	}
	if st.State == cases.Referred && n.State == cases.Accepted {
		if err := r.checkDuties(by, st.ID); err != nil {
			return err
		}
		accepted := func(n *need) bool { return r.spec(n.ID).Step == st.ID }
		if err := s.checkCounterDuties(r, by, accepted); err != nil {
			return err
		}
		return s.checkStaff(ctx, r, law, who, st.ID)
	}
	if _, err := s.party.ActiveTicket(ctx, "casework.Report", "/operator", who.Operator, false); err != nil ||
		n.Result != cases.Approved {
		return err
	}
	return s.checkApproval(ctx, r, st.ID)
}

// applyReport records a report at the lead, and starts or cancels the steps that waited for it. signed is the other
// department's message, if there is one.
func (j *Joint) applyReport(ctx context.Context, r *record, st *step, n stepReport, signed []byte) error {
	days, err := j.workdays(ctx)
	if err != nil {
		return err
	}
	now, before, dept := j.party.Clock(), slices.Clone(r.Steps), r.stepSpec(st.ID).Department
	paused, due := time.Unix(st.Changed, 0), time.Unix(st.Due, 0)
	if st.State == cases.SupplementNeeded && n.State != cases.SupplementNeeded && n.State != cases.Overdue &&
		paused.Before(due) {
		st.Due = max(st.Due, days.After(now, days.Left(calendar.Deadline{End: due}, paused)).End.Unix())
	}
	st.apply(n, now)
	st.Begun = st.Begun || n.State != cases.Overdue
	err = j.appendLink(r,
		link{Step: st.ID, State: string(n.State), Result: n.Result, Reason: n.Reason, By: dept, Report: signed})
	if err == nil {
		err = j.settleSteps(r, days)
	}
	r.notifySteps(before)
	return err
}

// settleSteps refers each pending step whose earlier steps are all approved, and cancels one that can never start.
func (j *Joint) settleSteps(r *record, days calendar.Calendar) error {
	for _, spec := range r.Matter.Steps {
		st := r.step(spec.ID)
		if st.State != cases.Pending {
			continue
		}
		open := func(id string) bool { return !r.step(id).State.Ended() }
		failed := func(id string) bool { return !open(id) && r.step(id).Result != cases.Approved }
		var err error
		if slices.ContainsFunc(spec.After, failed) {
			err = j.setStep(r, st, cases.Cancelled, "")
		} else if !slices.ContainsFunc(spec.After, open) {
			st.Due = days.After(j.party.Clock(), spec.WorkingDays).End.Unix()
			err = j.setStep(r, st, cases.Referred, "")
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// setStep is a change that the lead makes by itself.
func (j *Joint) setStep(r *record, st *step, state cases.StepState, reason string) error {
	st.State, st.Reason, st.Changed = state, reason, j.party.Clock().Unix()
	return j.appendLink(r, link{Step: st.ID, State: string(state), Reason: reason, By: r.Self})
}

// notifySteps tells each department what the lead has changed in its steps: their start, due date or cancellation.
// A department that has only cancelled steps left closes its part.
func (r *record) notifySteps(before []step) {
	for _, p := range r.Peers {
		var m message
		m.Close = !slices.ContainsFunc(r.stepsOf(p.Dept), func(st *step) bool { return st.State != cases.Cancelled })
		for _, st := range r.stepsOf(p.Dept) {
			old := find(before, func(old *step) bool { return old.ID == st.ID })
			if old.Due != st.Due || old.State != st.State && st.State == cases.Cancelled {
				m.Steps = append(m.Steps, step{ID: st.ID, State: st.State, Due: st.Due})
			}
		}
		if len(m.Steps) > 0 {
			r.send(p.Dept, m)
		}
	}
}

// cancelSteps cancels the unfinished steps of a department, and those that wait for them.
func (j *Joint) cancelSteps(r *record, dept exchange.Dept, reason string) error {
	before := slices.Clone(r.Steps)
	for _, st := range r.stepsOf(dept) {
		if !st.State.Ended() {
			if err := j.setStep(r, st, cases.Cancelled, reason); err != nil {
				return err
			}
		}
	}
	err := j.settleSteps(r, calendar.Shipped()) // it refers nothing, so it needs no due date
	r.notifySteps(before)
	return err
}

// withdrawLine notes the withdrawal of a line for another department, and tells that department.
func (j *Joint) withdrawLine(r *record, l line) error {
	if l.Kind == cases.ReferralLine {
		return j.recall(r, l.Recipient)
	}
	r.withdrawBasis(r.basis(l.Basis), l.Kind)
	r.send(l.Recipient, message{Withdraw: &lineRef{Basis: l.Basis, Kind: l.Kind}})
	return nil
}

// recall withdraws everything that people have agreed to for another department.
func (j *Joint) recall(r *record, dept exchange.Dept) error {
	for _, p := range r.People {
		for i := 0; p.Sheet != nil && i < len(p.Sheet.Lines); i++ {
			if l := &p.Sheet.Lines[i]; l.Recipient == dept && l.State == agreed {
				l.State = withdrawn
			}
		}
	}
	err := j.cancelSteps(r, dept, "")
	r.send(dept, message{Close: true})
	return err
}

// close cancels what is unfinished in a joint case. The lead also ends its history.
func (j *Joint) close(r *record) error {
	if !r.leads() || len(r.Steps) == 0 {
		r.cancelOwnSteps("", j.party.Clock())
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
		r.send(p.Dept, message{Close: true})
	}
	return j.appendLink(r, link{State: string(cases.Closed), By: r.Self})
}
