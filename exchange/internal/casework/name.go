package casework

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/lang"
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
}

// A nameResult is a holder's verdict on a name, or its confirmation by two officers.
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

// heldByLead reports whether this department waits for the lead of a joint case to clear a name.
func (r *record) heldByLead(party string) bool {
	state := r.nameCheck(party).Lead.State
	return !r.leads() && state != "" && !state.Cleared()
}

// nameOf returns the state of a party's name.
func (r *record) nameOf(party string) nameResult {
	switch c := r.nameCheck(party); {
	case r.heldByLead(party):
		return c.Lead
	case c.Result.State != "":
		return c.Result
	case !r.leads() && c.Lead.State == cases.NameMatched:
		return c.Lead
	case r.State != cases.Closed && slices.ContainsFunc(r.ownNeedsOf(party), r.canStillCompare):
		return nameResult{State: cases.NamePending}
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
func (s *Service) checkName(ctx context.Context, r *record, party string, got *answers) (tried []*need, err error) {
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
		if r.State != cases.Open || r.nameOf(party).State.Cleared() || ctx.Err() != nil {
			break
		}
		if !n.requested() || !r.mayRequest(n) {
			continue
		}
		tried = append(tried, n)
		err = errors.Join(err, s.registerAndRequest(ctx, r, r.basis(n.Basis), []*need{n}, got))
		r.noteName(n)
	}
	return tried, errors.Join(err, ctx.Err())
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
	if c.Result.State == "" || n.verdict == cases.NameDiffers || revised {
		c.Result = nameResult{State: n.verdict, Holder: n.Holder}
		c.DecidedBy = n.ID
	}
	n.verdict = ""
}

// doubtedParty returns a party whose name keeps this department from deciding, or nil.
func (r *record) doubtedParty() *person {
	return find(r.People, func(p *person) bool { return !r.nameOf(p.Party).State.Cleared() })
}

// heldBack reports whether a need's response came before the name failed, and so may be about somebody else.
func (r *record) heldBack(n *need) bool { return n.answered() && r.nameOf(n.Party).failed() }

func (r *record) reportName(party string, l lang.Language) *cases.NameCheck {
	name := r.nameOf(party)
	out := &cases.NameCheck{State: name.State, Holder: name.Holder, Reason: name.Reason,
		Confirmable: r.confirmable(party)}
	for _, t := range name.Officers {
		out.Officers = append(out.Officers, t.Operator)
	}
	if name.At != 0 {
		out.At = time.Unix(name.At, 0).UTC()
	}
	switch {
	case r.State == cases.Closed:
	case r.heldByLead(party):
		out.Remedy = lang.Text{ZH: "请等待牵头部门核对姓名。", EN: "Wait for the lead department to check the name."}.In(l)
	default:
		out.Remedy = nameRemedies()[name.State].In(l)
	}
	return out
}

func nameRemedies() map[cases.NameState]lang.Text {
	return map[cases.NameState]lang.Text{
		cases.NameUnchecked: {ZH: "本办件的材料均无法核对姓名，请对照证件核对姓名和号码。",
			EN: "No material of this case could check the name. Compare name and number with the document."},
		cases.NamePending: {ZH: "提供部门核对姓名后，才查询其余材料。",
			EN: "The other materials are requested once a holder has checked the name."},
		cases.NameDiffers: {ZH: "该号码登记的是另一个姓名。如录入有误，请办结后用新的办件编号重新受理；" +
			"如系改名或者生僻字，请两名工作人员对照证件确认。",
			EN: "This number is registered under another name. After a typing error, close the case and start " +
				"again with a new case number. For a changed name or a rare character, " +
				"two officers confirm from the document."},
		cases.NameIncomparable: {ZH: "姓名含生僻字或者登记不全，无法比对。请先核对号码，再由两名工作人员对照证件确认。",
			EN: "A rare character or an incomplete record prevents the comparison. " +
				"Check the number; then two officers confirm from the document."},
		cases.NameRefused: {ZH: "对该号码的比对次数已用完，提供部门不再核对任何姓名。请两名工作人员对照证件确认。",
			EN: "The holder's quota for this number is spent, so it checks no name. " +
				"Two officers confirm from the document."},
	}
}
