package casefile

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
)

// OwnBases returns the legal bases that this department registers.
func (r *Record) OwnBases() (list []*Basis) {
	for i := range r.Bases {
		if b := &r.Bases[i]; b.Grantee == r.Self && (b.Consent != nil || b.Kind == exchange.BasisStatutoryDuty) {
			list = append(list, b)
		}
	}
	return list
}

// WaitsFor reports whether a basis stays off the ledger because it may be about somebody else. A digital signature
// proves whose consent it is, and has to be registered within a day.
func (b *Basis) WaitsFor(name NameResult) bool {
	doubted := name.Failed() || name.State == cases.NameUnchecked
	return doubted && !b.Registered && (b.Consent == nil || b.Consent.Collection.Own == nil)
}

// Live reports whether a basis is on the ledger, or is about to be.
func (b *Basis) Live() bool { return !b.Ended && (b.Registered || b.Consent != nil) }

// PlainViews returns the views of a consent that are not sensitive.
func (b *Basis) PlainViews() []exchange.ItemView { return b.Consent.Sheet.Blocks[1].Block.Terms.Views }

// Narrows reports whether part of a consent outlasts the withdrawal of a line. One that was signed digitally cannot be
// narrowed.
func (b *Basis) Narrows(kind cases.LineKind) bool {
	return kind == cases.SensitiveLine && b.Consent != nil && b.Consent.Collection.Own == nil && len(b.PlainViews()) > 0
}

// WithdrawBasis notes the withdrawal of a line in the sheet and in the needs that depended on it.
func (r *Record) WithdrawBasis(b *Basis, kind cases.LineKind) {
	partly := b.Narrows(kind)
	if sh := r.Person(b.Party).Sheet; sh != nil {
		for i := range sh.Lines {
			if l := &sh.Lines[i]; l.Basis == b.ID && l.State == LineAgreed && (!partly || l.Kind == kind) {
				l.State = LineWithdrawn
			}
		}
	}
	for _, n := range r.NeedsOn(b) {
		spec := r.Spec(n.ID)
		lost := func(v exchange.View) bool {
			return !partly || !slices.Contains(b.PlainViews(), exchange.ItemView{Item: spec.Item, View: v})
		}
		if n.Status != cases.Supplied && n.Status != cases.Declined && slices.ContainsFunc(spec.Views, lost) {
			n.Set(cases.Declined, ConsentWithdrawn)
			r.Emit(exchange.EventCaseChanged)
		}
	}
}

// A Withdrawal is the end of another department's legal basis, which the lead has asked for and has not yet seen on
// the ledger. A delivered message proves nothing: its receiver may have lost the case.
type Withdrawal struct {
	*Basis
	Partly bool // only the sensitive fields are withdrawn
}

// Withdrawals returns the pending withdrawals at a department.
func (r *Record) Withdrawals(dept exchange.Dept) (list []Withdrawal) {
	if !r.Leads() || r.Peer(dept) == nil {
		return nil
	}
	everything := r.State == cases.Closed || r.WithdrewReferral(dept)
	for i := range r.Bases {
		b := &r.Bases[i]
		withdrawn := func(kind cases.LineKind) bool {
			return r.hasWithdrawn(func(l Line) bool { return l.Basis == b.ID && l.Kind == kind })
		}
		switch {
		case b.Grantee != dept || b.Ended || b.Consent == nil && b.Kind != exchange.BasisStatutoryDuty:
		case everything, withdrawn(cases.MainLine):
			list = append(list, Withdrawal{Basis: b})
		case !b.Narrowed && withdrawn(cases.SensitiveLine):
			list = append(list, Withdrawal{Basis: b, Partly: true})
		}
	}
	return list
}

// WithdrewReferral reports whether somebody has withdrawn the referral to a department.
func (r *Record) WithdrewReferral(dept exchange.Dept) bool {
	return r.hasWithdrawn(func(l Line) bool { return l.Kind == cases.ReferralLine && l.Recipient == dept })
}

// hasWithdrawn reports whether somebody has withdrawn a matching line, on any of their sheets.
func (r *Record) hasWithdrawn(matches func(Line) bool) bool {
	on := func(sh Sheet) bool {
		return slices.ContainsFunc(sh.Lines, func(l Line) bool { return l.State == LineWithdrawn && matches(l) })
	}
	return slices.ContainsFunc(r.People, func(p Person) bool {
		return p.Sheet != nil && on(*p.Sheet) || slices.ContainsFunc(p.Earlier, on)
	})
}

// Key returns the id under which a basis is on the ledger. The lead gets none for a duty, which has the planned one.
func (b *Basis) Key() string {
	if b.Authority == "" {
		return b.ID
	}
	return b.Authority
}

// DeclineUncovered marks the needs that no consent covers completely.
func (r *Record) DeclineUncovered() {
	for i := range r.Needs {
		n := &r.Needs[i]
		if !n.Requested() {
			continue
		}
		b, spec := r.Basis(n.Basis), r.Spec(n.ID)
		uncovered := func(v exchange.View) bool {
			return b.Consent == nil || !slices.Contains(b.Consent.Views, exchange.ItemView{Item: spec.Item, View: v})
		}
		if b.Kind == exchange.BasisConsent && slices.ContainsFunc(spec.Views, uncovered) {
			n.Set(cases.Declined, NotAgreed)
		}
	}
}
