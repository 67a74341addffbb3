package casework

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/casework/joint"
	"xinqiao/exchange/internal/core/audit"
)

// Report records what this department has done in one of its steps. Accepting a step requests its materials, and makes
// a referral the caller's case. Repeating the last report is no error.
func (s *Service) Report(ctx context.Context, by cases.Caller, id string, in cases.Report) (cases.Case, error) {
	n, err := stepReportOf(in)
	if err != nil {
		return cases.Case{}, err
	}
	return s.change(ctx, by, id, func(r *casefile.Record) (cases.Case, error) {
		if err := requireOpen(r); err != nil {
			return cases.Case{}, err
		}
		st := r.Step(n.Step)
		if st == nil || r.StepSpec(st.ID).Department != r.Self {
			return cases.Case{}, casefile.Invalid("/step", "see steps in GET /api/v1/cases/{id}",
				"this department has no such step")
		}
		if st.Shows(n) {
			joint.RepeatReport(r, n)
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
			return cases.Case{}, casefile.Invalid("/signatures", "omit them",
				"only the acceptance of a referred step takes signatures")
		}
		if r.Leads() {
			err = s.joint.ApplyReport(ctx, r, st, n, nil)
		} else {
			st.Apply(n, s.member.Clock())
			r.Emit(exchange.EventCaseProgress)
			r.Send(r.Matter.Lead, casefile.Message{News: &n})
		}
		if err != nil {
			return cases.Case{}, err
		}
		s.member.Log.Info("case step reported", "system", by.System, "id", id, "step", st.ID, "state", string(n.State),
			"operator", string(in.Operator))
		return s.saveAndAdvance(ctx, r, by)
	})
}

// accept gives a referred step to the caller and its staff.
func (s *Service) accept(r *casefile.Record, st *casefile.Step, by cases.Caller, in cases.Report) error {
	b, err := s.batch(r, cases.ForAcceptance, st.ID)
	if err != nil {
		return err
	}
	r.System, st.Staff = by.System, casefile.Staff(in.Staff)
	return s.keepSignatures(r, b, in.Staff, in.Signatures)
}

func stepReportOf(in cases.Report) (casefile.StepReport, error) {
	n := casefile.StepReport{Step: in.Step, State: in.State, Result: in.Result, Reason: in.Reason}
	if cleaned, fault := audit.CleanText(in.Reason, casefile.MaxReason); fault == audit.NoText || cleaned != "" {
		n.Reason = cleaned
	}
	return n, n.Check()
}

func (s *Service) checkReport(ctx context.Context, by cases.Caller, r *casefile.Record, st *casefile.Step,
	n casefile.StepReport, who cases.Staff) error {
	if !st.Allows(n) {
		return casefile.Conflict("a step is referred when the earlier ones are approved, then accepted, then decided",
			"the step is %s, and cannot become %s", st.State, n.State)
	}
	law, err := s.member.Law(ctx)
	if err != nil {
		return err
	}
	if st.State == cases.Referred && n.State == cases.Accepted {
		if err := checkDuties(r, by, st.ID); err != nil {
			return err
		}
		accepted := func(n *casefile.Need) bool { return r.Spec(n.ID).Step == st.ID }
		if err := s.checkCounterDuties(r, by, accepted); err != nil {
			return err
		}
		return s.checkStaff(ctx, r, law, who, st.ID)
	}
	if _, err := s.member.ActiveTicket(ctx, "casework.Report", "/operator", who.Operator, false); err != nil ||
		n.Result != cases.Approved {
		return err
	}
	return s.checkApproval(ctx, r, st.ID)
}
