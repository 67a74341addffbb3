package casework

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/audit"
)

// A decision is how a case ended. Only the lead's record has it: no message or history link does, and only
// the lead can read its mark on the ledger.
type decision struct {
	Result   string            `cbor:"1,keyasint"`
	Reason   string            `cbor:"2,keyasint,omitempty"`
	At       int64             `cbor:"3,keyasint"`
	Operator exchange.Operator `cbor:"4,keyasint"`
}

// decide notes the decision of a closing, if it has one. A closed case accepts only the decision that it has.
func (s *Service) decide(ctx context.Context, r *record, c cases.Closing) error {
	reason, fault := audit.CleanText(c.Reason, maxReason)
	switch {
	case c.Result == "" && fault == audit.NoText:
		return nil
	case !slices.Contains([]string{cases.Approved, cases.Rejected, cases.Withdrawn}, c.Result):
		return invalid("/result", "use approved, rejected or withdrawn", "result is missing or unknown")
	case fault != "" && fault != audit.NoText:
		return invalid("/reason", "every party reads it: leave out identity numbers and control characters",
			"reason is not plain text of at most %d characters", maxReason)
	case c.Result == cases.Rejected && reason == "":
		return invalid("/reason", "say why, in words for the applicant", "a rejection needs a reason")
	case r.State == cases.Draft:
		return conflict("omit the result to delete the draft", "a draft cannot be decided")
	case !r.leads():
		return conflict("report your decision in your step, and omit the result", "only the lead decides a case")
	case r.Decision != nil && r.Decision.Result == c.Result && r.Decision.Reason == reason:
		return nil
	case r.Decision != nil && r.Decision.Result == c.Result && r.Decision.Operator == "": // from a mark
		r.Decision.Reason = reason
		r.Decision.Operator = c.Operator
		return nil
	case r.State == cases.Closed:
		return conflict("a decision cannot be added or changed later", "the case is already closed")
	}
	if c.Result == cases.Approved {
		if st := find(r.Steps, r.preventsApproval); st != nil {
			return conflict("every step must have ended, and every required one must be approved",
				"the step %s is not approved", st.ID)
		}
		if err := s.checkApproval(ctx, r, ""); err != nil {
			return err
		}
		if err := s.joint.checkMaterials(ctx, r); err != nil {
			return err
		}
	}
	r.Decision = &decision{Result: c.Result, Reason: reason, At: s.party.Clock().Unix(), Operator: c.Operator}
	return nil
}

func (r *record) preventsApproval(st *step) bool {
	return !st.State.Ended() || !r.stepSpec(st.ID).Optional && st.Result != cases.Approved
}

func (d *decision) report() *cases.Decision {
	if d == nil {
		return nil
	}
	return &cases.Decision{Result: d.Result, Reason: d.Reason, At: time.Unix(d.At, 0).UTC()}
}
