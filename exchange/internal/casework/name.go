package casework

import (
	"context"
	"errors"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/policy/authority"
)

// A nameCheck is what this department knows about one party's name.
type nameCheck struct {
	Party string   `cbor:"1,keyasint"`
	Needs []string `cbor:"2,keyasint,omitempty"` // whose items can compare a name
	// Early is one of them that is requested before its step starts, because no earlier need can compare the name.
	Early string `cbor:"3,keyasint,omitempty"`

	Result    nameResult `cbor:"4,keyasint,omitzero"`
	DecidedBy string     `cbor:"5,keyasint,omitempty"` // the need whose response gave the result
	// Lead is the lead's result in a joint case, as it was last sent or received.
	Lead nameResult `cbor:"6,keyasint,omitzero"`
	// Statements are the signed confirmations of two clerks at the counter.
	Statements [][]byte `cbor:"7,keyasint,omitempty"`
	Reported   bool     `cbor:"8,keyasint,omitempty"` // a mismatch was sent to the lead

	Marked cases.NameState `cbor:"9,keyasint,omitempty"` // the rejection that the ledger has a mark of
}

// A nameResult is a holder's verdict on a name, or the confirmation by which two officers overrule one. With the state
// NameUnchecked and a reason, it vouches for a name that holders may still compare.
type nameResult struct {
	State    cases.NameState    `cbor:"1,keyasint"`
	Holder   exchange.Dept      `cbor:"2,keyasint,omitempty"`
	Reason   cases.NameReason   `cbor:"3,keyasint,omitempty"`
	Officers []authority.Ticket `cbor:"4,keyasint,omitempty"`
	At       int64              `cbor:"5,keyasint,omitempty"`
}

// failed reports whether a holder has been asked, and has not accepted the name.
func (n nameResult) failed() bool {
	return n.State == cases.NameDiffers || n.State == cases.NameIncomparable || n.State == cases.NameRefused
}

// decided reports whether a holder has compared the name, or officers have overruled it.
func (n nameResult) decided() bool { return n.State.Cleared() || n.failed() }

// vouched reports whether two officers or the party have shown whose number it is, and no holder has compared the name.
func (n nameResult) vouched() bool { return n.State == cases.NameUnchecked && n.Reason != "" }

// proven reports whether the party has vouched, by a login or with their own key.
func (n nameResult) proven() bool {
	return n.vouched() && (n.Reason == cases.ByLogin || n.Reason == cases.ByOwnKey)
}

// planNameChecks notes once which needs can compare each party's name. Officers sign the requests, so these must not
// change with the catalogue. A case of an earlier release gets its checks when a caller next uses it.
func (s *Service) planNameChecks(ctx context.Context, r *record) error {
	if r.Names != nil || r.State == cases.Closed {
		return nil
	}
	catalogue, err := s.party.Catalogue(ctx)
	if err != nil {
		return err
	}
	for _, p := range r.People {
		check := nameCheck{Party: p.Party}
		for _, n := range r.ownNeedsOf(p.Party) {
			item := catalogueItem(catalogue, n.Holder, r.spec(n.ID).Item)
			sent := n.requested() && r.staffFor(n).Operator != "" // its idempotency key is bound to a nameless request
			if item != nil && item.NameField != "" && !sent {
				check.Needs = append(check.Needs, n.ID)
			}
		}
		if r.State == cases.Draft && len(check.Needs) > 0 && !slices.ContainsFunc(check.Needs, r.startsAtOnce) {
			check.Early = check.Needs[0]
		}
		r.Names = append(r.Names, check)
	}
	return nil
}

// startsAtOnce reports whether a need waits for no step.
func (r *record) startsAtOnce(id string) bool {
	step := r.spec(id).Step
	return step == "" || len(r.stepSpec(step).After) == 0
}

// ownNeedsOf returns the needs about a party that this department can request.
func (r *record) ownNeedsOf(party string) (list []*need) {
	for i := range r.Needs {
		if n := &r.Needs[i]; n.Party == party && r.basis(n.Basis) != nil && r.obtainer(n.ID) == r.Self {
			list = append(list, n)
		}
	}
	return list
}

// nameCheck returns a party's check, or an empty one if none is planned.
func (r *record) nameCheck(party string) *nameCheck {
	if c := find(r.Names, func(c *nameCheck) bool { return c.Party == party }); c != nil {
		return c
	}
	return &nameCheck{}
}

// carriesName reports whether the request for a need states the party's name.
func (r *record) carriesName(n *need) bool {
	c := r.nameCheck(n.Party)
	return slices.Contains(c.Needs, n.ID) && c.Result.State != cases.NameConfirmed
}

// heldByLead reports whether this department waits for the lead of a joint case to clear a name. If the lead cannot
// compare it, this department checks it itself.
func (r *record) heldByLead(party string) bool {
	lead := r.nameCheck(party).Lead
	return !r.leads() && (lead.failed() || lead.State == cases.NamePending)
}

// nameOf returns the state of a party's name.
func (r *record) nameOf(party string) nameResult {
	c := r.nameCheck(party)
	switch {
	case r.heldByLead(party):
		return c.Lead
	case c.Result.decided():
		return c.Result
	case !r.leads() && c.Lead.State == cases.NameMatched:
		return c.Lead
	case !c.Result.proven() && r.State != cases.Closed && slices.ContainsFunc(r.ownNeedsOf(party), r.canStillCompare):
		return nameResult{State: cases.NamePending}
	case c.Result.vouched():
		confirmed := c.Result
		confirmed.State = cases.NameConfirmed
		return confirmed
	}
	return nameResult{State: cases.NameUnchecked}
}

// canStillCompare reports whether a party's other needs have to wait for this one. A need that was denied counts
// until it is retried, withdrawn or replaced by paper: otherwise any denial would turn the check off.
func (r *record) canStillCompare(n *need) bool {
	if !r.carriesName(n) || r.stepEnded(n) {
		return false
	}
	if n.requested() {
		return r.State == cases.Draft || r.staffFor(n).Operator != ""
	}
	return r.retriable(n) && (strings.HasPrefix(string(n.Cause), "XQ-") || n.Cause == notProvided)
}

// mayRequest is the guard of every request. Until a name is cleared, only a request that compares it goes out. Once a
// holder has rejected it, only that holder is asked again.
func (r *record) mayRequest(n *need) bool {
	name := r.nameOf(n.Party)
	if name.State.Cleared() {
		return true
	}
	return !r.heldByLead(n.Party) && r.carriesName(n) && (!name.failed() || r.nameCheck(n.Party).DecidedBy == n.ID)
}

// checkName sends the requests that compare a party's name, one at a time, until one gives a verdict.
func (s *Service) checkName(ctx context.Context, r *record, party string, got *responses) (tried []*need, err error) {
	ctx, cancel := context.WithTimeout(ctx, roundTimeout)
	defer cancel()
	var first, last []*need
	for _, n := range r.ownNeedsOf(party) {
		if n.Cause == holderUnavailable { // a silent holder must not use up the time of the others again
			last = append(last, n)
		} else {
			first = append(first, n)
		}
	}
	for _, n := range append(first, last...) {
		if r.State != cases.Open || !r.awaitsVerdict(party) || ctx.Err() != nil {
			break
		}
		if !n.requested() || !r.carriesName(n) || !r.mayRequest(n) {
			continue
		}
		tried = append(tried, n)
		err = errors.Join(err, s.registerAndRequest(ctx, r, r.basis(n.Basis), []*need{n}, got))
		if r.nameCheck(party).Result.proven() && r.deniedForName(n) && n.verdict != cases.NameDiffers {
			return nil, errors.Join(err, s.stopComparing(ctx, r, party))
		}
		r.noteName(n)
	}
	return tried, errors.Join(err, ctx.Err())
}

// awaitsVerdict reports whether the requests that compare a party's name go first.
func (r *record) awaitsVerdict(party string) bool {
	return !r.nameOf(party).State.Cleared() || r.nameCheck(party).Result.proven()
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
func (r *record) noteName(n *need) {
	if n.verdict == "" || !r.carriesName(n) {
		return
	}
	c := r.nameCheck(n.Party)
	revised := c.Result.failed() && c.DecidedBy == n.ID &&
		(c.Result.State != cases.NameDiffers || n.verdict == cases.NameMatched)
	first := !c.Result.decided() && (!c.Result.proven() || n.verdict == cases.NameMatched)
	if first || n.verdict == cases.NameDiffers || revised {
		c.Result = nameResult{State: n.verdict, Holder: n.Holder}
		c.DecidedBy = n.ID
	}
	n.verdict = ""
}
