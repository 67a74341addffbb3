package casework

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
)

const takePaper = "retry that need or take paper for it, with POST /api/v1/cases/{id}/updates"

// checkApproval refuses an approval while the case is stopped here, or lacks a required material. step is the step to
// approve, or empty for the whole case.
func (s *Service) checkApproval(ctx context.Context, r *record, step string) error {
	if p := r.doubtedParty(); p != nil {
		return errNameInDoubt(p.Party)
	}
	return s.checkSupport(ctx, r, step)
}

// checkSupport is checkApproval without the names.
func (s *Service) checkSupport(ctx context.Context, r *record, step string) error {
	probe := *r
	probe.Needs = slices.Clone(r.Needs) // advance finds the change itself, and emits the event
	if err := s.reread(ctx, &probe, &responses{}); err != nil {
		return err
	}
	if err := probe.whyAwaited(); err != nil {
		return err
	}
	if len(probe.locked) > 0 {
		return conflict("have a colleague take it over: send operator to POST /api/v1/cases/{id}/updates",
			"the case is stopped: its clerk is suspended")
	}
	if bad := find(probe.Needs, func(n *need) bool { return n.Status == cases.Invalid }); bad != nil {
		return conflict(takePaper, "the case is stopped: the material %s/%s is no longer valid", bad.Party, bad.ID)
	}
	missing := find(probe.Needs, func(n *need) bool {
		if step != "" {
			return r.spec(n.ID).Step == step && r.lacks(n)
		}
		return r.lacks(n)
	})
	if missing != nil {
		return conflict(takePaper, "the required material %s/%s is missing", missing.Party, missing.ID)
	}
	return nil
}

// approvedOn reports whether the step of a need was approved. Its materials then count until the case is decided.
func (r *record) approvedOn(n *need) bool {
	st := r.step(r.spec(n.ID).Step)
	return st != nil && st.Result == cases.Approved
}

// checkMaterials asks each department that has approved a step whether its materials still support that. One that
// cannot be reached leaves the question open, and the approval has to wait.
func (j *Joint) checkMaterials(ctx context.Context, r *record) error {
	errs := make([]error, len(r.Peers))
	var wg sync.WaitGroup
	for i, p := range r.Peers {
		c := call{Kind: callMaterials, Referral: p.Referral, Withdrawn: r.withdrewReferral(p.Dept)}
		counts := func(st *step) bool {
			return st.Result == cases.Approved && !(c.Withdrawn && r.stepSpec(st.ID).Optional)
		}
		if slices.ContainsFunc(r.stepsOf(p.Dept), counts) {
			wg.Go(func() { errs[i] = j.checkMaterialsAt(ctx, p, c) })
		}
	}
	wg.Wait()
	return cmp.Or(errs...)
}

func (j *Joint) checkMaterialsAt(ctx context.Context, p peer, c call) error {
	if left, err := j.hasLeft(ctx, p.Dept); err != nil || left {
		return err
	}
	err := j.call(ctx, p.Dept, c)
	switch {
	case err == nil:
		return nil
	case isCaseConflict(err):
		return conflict("that department has to resolve this in its own case; if it cannot, close the case without "+
			"approving it", "at %s, %s", p.Dept, exchange.AsError(err).Msg)
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Err: err,
		Msg:  string(p.Dept) + " has not confirmed that its materials are still valid",
		Hint: "repeat the request when its node is available"}
}

// checkOwnMaterials is the other side of checkMaterials. It takes no lock, because the lead holds that of its case.
func (j *Joint) checkOwnMaterials(ctx context.Context, lead exchange.Dept, c call) error {
	r, known, err := j.store.cases.Get(c.Referral[:])
	if err != nil {
		return err
	}
	if !known || r.leads() || r.Matter.Lead != lead {
		return conflict("", "the case was lost in a restore")
	}
	if st := find(r.Steps, func(st *step) bool { return !st.State.Ended() }); st != nil {
		return conflict("", "the step %s has to be decided again after a restore", st.ID)
	}
	if r.hasUnsent(lead) {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Msg: "a report is still on its way"}
	}
	if c.Withdrawn {
		r.loseReferral()
	}
	if r.State == cases.Closed {
		if err := j.recheckClosed(ctx, &r); err != nil {
			return err
		}
	}
	// The lead checks the names itself, and tells no department about them whose steps have ended.
	if p := find(r.People, func(p *person) bool { return r.nameCheck(p.Party).Result.failed() }); p != nil {
		return errNameInDoubt(p.Party)
	}
	return j.local.CheckSupport(ctx, &r, "")
}

// loseReferral leaves the materials that count after the withdrawal of the referral: paper, in required steps. Without
// the lead's word, a department cannot tell that withdrawal from a closing, after which all of them still count.
func (r *record) loseReferral() {
	r.Needs = slices.DeleteFunc(r.Needs, func(n need) bool {
		st := r.stepSpec(r.spec(n.ID).Step)
		return st != nil && st.Optional
	})
	for i := range r.Needs {
		if n := &r.Needs[i]; n.inUse() {
			n.set(cases.Declined, consentWithdrawn)
		}
	}
}

// recheckClosed does for a closed part what reread does for an open one, whose responses can still be read.
func (j *Joint) recheckClosed(ctx context.Context, r *record) error {
	for i := range r.Needs {
		n := &r.Needs[i]
		if !n.inUse() || !r.approvedOn(n) {
			continue
		}
		var response *exchange.Answer
		a, refusal := j.cfg.Relied(ctx, n.Exchange)
		if refusal == nil {
			response = &a
		} else if !final(refusal) {
			return refusal
		}
		wrong, err := j.local.IsCorrected(ctx, n, response)
		if err != nil && !final(err) {
			return err
		}
		if wrong || r.withdrawnAfterApproval(n, refusal, j.party.Clock()) {
			n.set(cases.Invalid, unavailable)
		}
	}
	return nil
}
