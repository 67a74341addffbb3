package casework

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
)

// planNameChecks notes once which needs can compare each party's name. Officers sign the requests, so these must not
// change with the catalogue. A case of an earlier release gets its checks when a caller next uses it.
func (s *Service) planNameChecks(ctx context.Context, r *casefile.Record) error {
	if r.Names != nil || r.State == cases.Closed {
		return nil
	}
	catalogue, err := s.member.Catalogue(ctx)
	if err != nil {
		return err
	}
	for _, p := range r.People {
		check := casefile.NameCheck{Party: p.Party}
		for _, n := range r.OwnNeedsOf(p.Party) {
			item := catalogueItem(catalogue, n.Holder, r.Spec(n.ID).Item)
			sent := n.Requested() && r.StaffFor(n).Operator != "" // its idempotency key is bound to a nameless request
			if item != nil && item.NameField != "" && !sent {
				check.Needs = append(check.Needs, n.ID)
			}
		}
		if r.State == cases.Draft && len(check.Needs) > 0 && !slices.ContainsFunc(check.Needs, r.StartsAtOnce) {
			check.Early = check.Needs[0]
		}
		r.Names = append(r.Names, check)
	}
	return nil
}

// mayRequest is the guard of every request. Until a name is cleared, only a request that compares it goes out. Once a
// holder has rejected it, only that holder is asked again.
func mayRequest(r *casefile.Record, n *casefile.Need) bool {
	name := r.NameOf(n.Party)
	if name.State.Cleared() {
		return true
	}
	return !r.HeldByLead(n.Party) && r.CarriesName(n) && (!name.Failed() || r.NameCheck(n.Party).DecidedBy == n.ID)
}

// checkName sends the requests that compare a party's name, one at a time, until one gives a verdict.
func (s *Service) checkName(ctx context.Context, r *casefile.Record, party string, got *casefile.Responses) (
	tried []*casefile.Need, err error) {
	ctx, cancel := context.WithTimeout(ctx, roundTimeout)
	defer cancel()
	var first, last []*casefile.Need
	for _, n := range r.OwnNeedsOf(party) {
		if n.Cause == casefile.HolderUnavailable { // a silent holder must not use up the time of the others again
			last = append(last, n)
		} else {
			first = append(first, n)
		}
	}
	for _, n := range append(first, last...) {
		if r.State != cases.Open || !awaitsVerdict(r, party) || ctx.Err() != nil {
			break
		}
		if !n.Requested() || !r.CarriesName(n) || !mayRequest(r, n) {
			continue
		}
		tried = append(tried, n)
		err = errors.Join(err, s.registerAndRequest(ctx, r, r.Basis(n.Basis), []*casefile.Need{n}, got))
		if r.NameCheck(party).Result.Proven() && r.DeniedForName(n) && n.Verdict != cases.NameDiffers {
			return nil, errors.Join(err, s.stopComparing(ctx, r, party))
		}
		noteName(r, n)
	}
	return tried, errors.Join(err, ctx.Err())
}

// awaitsVerdict reports whether the requests that compare a party's name go first.
func awaitsVerdict(r *casefile.Record, party string) bool {
	return !r.NameOf(party).State.Cleared() || r.NameCheck(party).Result.Proven()
}

// verdictOf returns what a response says about the name in its request. "No record" says nothing.
func verdictOf(a exchange.Answer) cases.NameState {
	if a.Outcome == exchange.Allowed {
		return cases.NameMatched
	}
	if len(a.Reasons) != 1 {
		return ""
	}
	switch why := a.Reasons[0]; {
	case why.Code == exchange.DenyIdentity && why.Detail == "name":
		return cases.NameDiffers
	case why.Code == exchange.DenyIncomparable: // a case compares nothing else
		return cases.NameIncomparable
	case why.Code == exchange.DenyProbes:
		return cases.NameRefused
	}
	return ""
}

// noteName applies the verdict that a need has just received. A mismatch overrides another holder's match, and
// only a match at the same holder overrides a mismatch.
func noteName(r *casefile.Record, n *casefile.Need) {
	if n.Verdict == "" || !r.CarriesName(n) {
		return
	}
	c := r.NameCheck(n.Party)
	revised := c.Result.Failed() && c.DecidedBy == n.ID &&
		(c.Result.State != cases.NameDiffers || n.Verdict == cases.NameMatched)
	first := !c.Result.Decided() && (!c.Result.Proven() || n.Verdict == cases.NameMatched)
	if first || n.Verdict == cases.NameDiffers || revised {
		c.Result = casefile.NameResult{State: n.Verdict, Holder: n.Holder}
		c.DecidedBy = n.ID
	}
	n.Verdict = ""
}
