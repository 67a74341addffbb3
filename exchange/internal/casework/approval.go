package casework

import (
	"context"
	"slices"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
)

const takePaper = "retry that need or take paper for it, with POST /api/v1/cases/{id}/updates"

// checkApproval refuses an approval while the case is stopped here, or lacks a required material. step is the step to
// approve, or empty for the whole case.
func (s *Service) checkApproval(ctx context.Context, r *casefile.Record, step string) error {
	if p := r.DoubtedParty(); p != nil {
		return casefile.ErrNameInDoubt(p.Party)
	}
	return s.checkSupport(ctx, r, step)
}

// checkSupport is checkApproval without the names.
func (s *Service) checkSupport(ctx context.Context, r *casefile.Record, step string) error {
	probe := *r
	probe.Needs = slices.Clone(r.Needs) // advance finds the change itself, and emits the event
	if err := s.reread(ctx, &probe, &casefile.Responses{}); err != nil {
		return err
	}
	if err := whyAwaited(&probe); err != nil {
		return err
	}
	if len(probe.LockedNeeds) > 0 {
		return casefile.Conflict("have a colleague take it over: send operator to POST /api/v1/cases/{id}/updates",
			"the case is stopped: its clerk is suspended")
	}
	if bad := casefile.Find(probe.Needs, func(n *casefile.Need) bool { return n.Status == cases.Invalid }); bad != nil {
		return casefile.Conflict(takePaper, "the case is stopped: the material %s/%s is no longer valid", bad.Party,
			bad.ID)
	}
	missing := casefile.Find(probe.Needs, func(n *casefile.Need) bool {
		if step != "" {
			return r.Spec(n.ID).Step == step && r.Lacks(n)
		}
		return r.Lacks(n)
	})
	if missing != nil {
		return casefile.Conflict(takePaper, "the required material %s/%s is missing", missing.Party, missing.ID)
	}
	return nil
}
