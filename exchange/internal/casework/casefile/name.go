package casefile

import (
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/policy/authority"
)

// A NameCheck is what this department knows about one party's name.
type NameCheck struct {
	Party string   `cbor:"1,keyasint"`
	Needs []string `cbor:"2,keyasint,omitempty"` // whose items can compare a name
	// Early is one of them that is requested before its step starts, because no earlier need can compare the name.
	Early string `cbor:"3,keyasint,omitempty"`

	Result    NameResult `cbor:"4,keyasint,omitzero"`
	DecidedBy string     `cbor:"5,keyasint,omitempty"` // the need whose response gave the result
	// Lead is the lead's result in a joint case, as it was last sent or received.
	Lead NameResult `cbor:"6,keyasint,omitzero"`
	// Statements are the signed confirmations of two clerks at the counter.
	Statements [][]byte `cbor:"7,keyasint,omitempty"`
	Reported   bool     `cbor:"8,keyasint,omitempty"` // a mismatch was sent to the lead

	Marked cases.NameState `cbor:"9,keyasint,omitempty"` // the rejection that the ledger has a mark of
}

// A NameResult is a holder's verdict on a name, or the confirmation by which two officers overrule one. With the state
// NameUnchecked and a reason, it vouches for a name that holders may still compare.
type NameResult struct {
	State    cases.NameState    `cbor:"1,keyasint"`
	Holder   exchange.Dept      `cbor:"2,keyasint,omitempty"`
	Reason   cases.NameReason   `cbor:"3,keyasint,omitempty"`
	Officers []authority.Ticket `cbor:"4,keyasint,omitempty"`
	At       int64              `cbor:"5,keyasint,omitempty"`
}

// Failed reports whether a holder has been asked, and has not accepted the name.
func (n NameResult) Failed() bool {
	return n.State == cases.NameDiffers || n.State == cases.NameIncomparable || n.State == cases.NameRefused
}

// Decided reports whether a holder has compared the name, or officers have overruled it.
func (n NameResult) Decided() bool { return n.State.Cleared() || n.Failed() }

// Vouched reports whether two officers or the party have shown whose number it is, and no holder has compared the name.
func (n NameResult) Vouched() bool { return n.State == cases.NameUnchecked && n.Reason != "" }

// Proven reports whether the party has vouched, by a login or with their own key.
func (n NameResult) Proven() bool {
	return n.Vouched() && (n.Reason == cases.ByLogin || n.Reason == cases.ByOwnKey)
}

// StartsAtOnce reports whether a need waits for no step.
func (r *Record) StartsAtOnce(id string) bool {
	step := r.Spec(id).Step
	return step == "" || len(r.StepSpec(step).After) == 0
}

// OwnNeedsOf returns the needs about a party that this department can request.
func (r *Record) OwnNeedsOf(party string) (list []*Need) {
	for i := range r.Needs {
		if n := &r.Needs[i]; n.Party == party && r.Basis(n.Basis) != nil && r.Obtainer(n.ID) == r.Self {
			list = append(list, n)
		}
	}
	return list
}

// NameCheck returns a party's check, or an empty one if none is planned.
func (r *Record) NameCheck(party string) *NameCheck {
	if c := Find(r.Names, func(c *NameCheck) bool { return c.Party == party }); c != nil {
		return c
	}
	return &NameCheck{}
}

// CarriesName reports whether the request for a need states the party's name.
func (r *Record) CarriesName(n *Need) bool {
	c := r.NameCheck(n.Party)
	return slices.Contains(c.Needs, n.ID) && c.Result.State != cases.NameConfirmed
}

// HeldByLead reports whether this department waits for the lead of a joint case to clear a name. If the lead cannot
// compare it, this department checks it itself.
func (r *Record) HeldByLead(party string) bool {
	lead := r.NameCheck(party).Lead
	return !r.Leads() && (lead.Failed() || lead.State == cases.NamePending)
}

// NameOf returns the state of a party's name.
func (r *Record) NameOf(party string) NameResult {
	c := r.NameCheck(party)
	switch {
	case r.HeldByLead(party):
		return c.Lead
	case c.Result.Decided():
		return c.Result
	case !r.Leads() && c.Lead.State == cases.NameMatched:
		return c.Lead
	case !c.Result.Proven() && r.State != cases.Closed && slices.ContainsFunc(r.OwnNeedsOf(party), r.canStillCompare):
		return NameResult{State: cases.NamePending}
	case c.Result.Vouched():
		confirmed := c.Result
		confirmed.State = cases.NameConfirmed
		return confirmed
	}
	return NameResult{State: cases.NameUnchecked}
}

// canStillCompare reports whether a party's other needs have to wait for this one. A need that was denied counts
// until it is retried, withdrawn or replaced by paper: otherwise any denial would turn the check off.
func (r *Record) canStillCompare(n *Need) bool {
	if !r.CarriesName(n) || r.StepEnded(n) {
		return false
	}
	if n.Requested() {
		return r.State == cases.Draft || r.StaffFor(n).Operator != ""
	}
	return r.Retriable(n) && (strings.HasPrefix(string(n.Cause), "XQ-") || n.Cause == NotProvided)
}

// DeniedForName reports whether a need may succeed if it is requested without the name.
func (r *Record) DeniedForName(n *Need) bool {
	codes := []exchange.Code{exchange.DenyIdentity, exchange.DenyIncomparable, exchange.DenyProbes}
	return r.CarriesName(n) && r.Retriable(n) && slices.Contains(codes, exchange.Code(n.Cause))
}

// Vouch keeps a result that vouches for a name, unless the name has a stronger one.
func (c *NameCheck) Vouch(result NameResult) {
	if result.Vouched() && !c.Result.Decided() && !c.Result.Proven() {
		c.Result = result
	}
}

// DoubtedParty returns a party whose name keeps this department from deciding, or nil.
func (r *Record) DoubtedParty() *Person {
	return Find(r.People, func(p *Person) bool { return !r.NameOf(p.Party).State.Cleared() })
}

// HeldBack reports whether a need's response may be about a stranger: it came before the name failed, or it is the
// "no record" that left the name unchecked.
func (r *Record) HeldBack(n *Need) bool {
	name := r.NameOf(n.Party)
	absent := n.Status == cases.NoRecord || n.Cause == RecordMissing || n.Cause == TooOld
	return n.HasResponse() && name.Failed() || absent && !name.State.Cleared() && r.CarriesName(n)
}

// keepDoubts notes, when a case is closed, the names that nobody has cleared.
func (r *Record) keepDoubts() {
	for i := range r.Names {
		if c := &r.Names[i]; c.Result.State == "" {
			c.Result.State = cases.NameUnchecked
		}
	}
}
