package casework

import (
	"context"
	"slices"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/audit"
)

// decide notes the decision of a closing, if it has one. A closed case accepts only the decision that it has.
func (s *Service) decide(ctx context.Context, r *casefile.Record, c cases.Closing) error {
	reason, fault := audit.CleanText(c.Reason, casefile.MaxReason)
	switch {
	case c.Result == "" && fault == audit.NoText:
		return nil
	case !slices.Contains([]string{cases.Approved, cases.Rejected, cases.Withdrawn}, c.Result):
		return casefile.Invalid("/result", "use approved, rejected or withdrawn", "result is missing or unknown")
	case fault != "" && fault != audit.NoText:
		return casefile.Invalid("/reason", "every party reads it: leave out identity numbers and control characters",
			"reason is not plain text of at most %d characters", casefile.MaxReason)
	case c.Result == cases.Rejected && reason == "":
		return casefile.Invalid("/reason", "say why, in words for the applicant", "a rejection needs a reason")
	case r.State == cases.Draft:
		return casefile.Conflict("omit the result to delete the draft", "a draft cannot be decided")
	case !r.Leads():
		return casefile.Conflict("report your decision in your step, and omit the result",
			"only the lead decides a case")
	case r.Decision != nil && r.Decision.Result == c.Result && r.Decision.Reason == reason:
		return nil
	case r.Decision != nil && r.Decision.Result == c.Result && r.Decision.Operator == "": // from a mark
		r.Decision.Reason = reason
		r.Decision.Operator = c.Operator
		return nil
	case r.State == cases.Closed:
		return casefile.Conflict("a decision cannot be added or changed later", "the case is already closed")
	}
	if c.Result == cases.Approved {
		if st := casefile.Find(r.Steps, r.PreventsApproval); st != nil {
			return casefile.Conflict("every step must have ended, and every required one must be approved",
				"the step %s is not approved", st.ID)
		}
		if err := s.checkApproval(ctx, r, ""); err != nil {
			return err
		}
		if err := s.joint.CheckMaterials(ctx, r); err != nil {
			return err
		}
	}
	r.Decision = &casefile.Decision{Result: c.Result, Reason: reason, At: s.member.Clock().Unix(), Operator: c.Operator}
	return nil
}
