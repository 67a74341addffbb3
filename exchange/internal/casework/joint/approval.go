package joint

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
)

// CheckMaterials asks each department that has approved a step whether its materials still support that. One that
// cannot be reached leaves the question open, and the approval has to wait.
func (j *Coordinator) CheckMaterials(ctx context.Context, r *casefile.Record) error {
	errs := make([]error, len(r.Peers))
	var wg sync.WaitGroup
	for i, p := range r.Peers {
		c := call{Kind: callMaterials, Referral: p.Referral, Withdrawn: r.WithdrewReferral(p.Dept)}
		counts := func(st *casefile.Step) bool {
			return st.Result == cases.Approved && !(c.Withdrawn && r.StepSpec(st.ID).Optional)
		}
		if slices.ContainsFunc(r.StepsOf(p.Dept), counts) {
			wg.Go(func() { errs[i] = j.checkMaterialsAt(ctx, p, c) })
		}
	}
	wg.Wait()
	return cmp.Or(errs...)
}

func (j *Coordinator) checkMaterialsAt(ctx context.Context, p casefile.Peer, c call) error {
	if left, err := j.hasLeft(ctx, p.Dept); err != nil || left {
		return err
	}
	err := j.call(ctx, p.Dept, c)
	switch {
	case err == nil:
		return nil
	case isCaseConflict(err):
		return casefile.Conflict(
			"that department has to resolve this in its own case; if it cannot, close the case without "+
				"approving it", "at %s, %s", p.Dept, exchange.AsError(err).Msg)
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Err: err,
		Msg:  string(p.Dept) + " has not confirmed that its materials are still valid",
		Hint: "repeat the request when its node is available"}
}

// checkOwnMaterials is the other side of CheckMaterials. It takes no lock, because the lead holds that of its case.
func (j *Coordinator) checkOwnMaterials(ctx context.Context, lead exchange.Dept, c call) error {
	r, known, err := j.store.Cases.Get(c.Referral[:])
	if err != nil {
		return err
	}
	if !known || r.Leads() || r.Matter.Lead != lead {
		return casefile.Conflict("", "the case was lost in a restore")
	}
	if st := casefile.Find(r.Steps, func(st *casefile.Step) bool { return !st.State.Ended() }); st != nil {
		return casefile.Conflict("", "the step %s has to be decided again after a restore", st.ID)
	}
	if hasUnsent(&r, lead) {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Msg: "a report is still on its way"}
	}
	if c.Withdrawn {
		loseReferral(&r)
	}
	if r.State == cases.Closed {
		if err := j.recheckClosed(ctx, &r); err != nil {
			return err
		}
	}
	// The lead checks the names itself, and tells no department about them whose steps have ended.
	misnamed := func(p *casefile.Person) bool { return r.NameCheck(p.Party).Result.Failed() }
	if p := casefile.Find(r.People, misnamed); p != nil {
		return casefile.ErrNameInDoubt(p.Party)
	}
	return j.local.CheckSupport(ctx, &r, "")
}

// loseReferral leaves the materials that count after the withdrawal of the referral: paper, in required steps. Without
// the lead's statement, a department cannot tell that withdrawal from a closing, after which all of them count.
func loseReferral(r *casefile.Record) {
	r.Needs = slices.DeleteFunc(r.Needs, func(n casefile.Need) bool {
		st := r.StepSpec(r.Spec(n.ID).Step)
		return st != nil && st.Optional
	})
	for i := range r.Needs {
		if n := &r.Needs[i]; n.InUse() {
			n.Set(cases.Declined, casefile.ConsentWithdrawn)
		}
	}
}

// recheckClosed does for a closed part what reread does for an open one, whose responses can still be read.
func (j *Coordinator) recheckClosed(ctx context.Context, r *casefile.Record) error {
	for i := range r.Needs {
		n := &r.Needs[i]
		if !n.InUse() || !r.ApprovedOn(n) {
			continue
		}
		var response *exchange.Answer
		a, refusal := j.cfg.Relied(ctx, n.Exchange)
		if refusal == nil {
			response = &a
		} else if !casefile.Final(refusal) {
			return refusal
		}
		wrong, err := j.local.IsCorrected(ctx, n, response)
		if err != nil && !casefile.Final(err) {
			return err
		}
		if wrong || r.WithdrawnAfterApproval(n, refusal, j.member.Clock()) {
			n.Set(cases.Invalid, casefile.Unavailable)
		}
	}
	return nil
}
