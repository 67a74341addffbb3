package broker

import (
	"context"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/catalogue"
)

// delivered checks a response that the requester already has. Unlike current, it fails only for a deliberate
// withdrawal, and not because an item, its holder or, in a case, a clerk has gone. It must never decide a release. The
// argument is in exchange/internal/casework/DESIGN.md.
func (r revalidator) delivered(ctx context.Context, a *ledger.Access, q decision.Request, retain string,
	inCase bool) error {
	signing := q.Signing(r.engine)
	var withdrawn string
	if err := r.ledger.Read(ctx, func(v *ledger.View) error {
		if withdrawn = endedFact(v, a); withdrawn != "" {
			return nil
		}
		now, _ := r.reader.Read(v, q) // what cannot be read stays zero, and denies unless it is excused below
		f := uncounted(now.Facts)
		f.Signing = signing
		if inCase {
			excuseStaff(v, q, &f)
		}
		ruled := r.excuseHolder(v, a, q, now.Item, &f)
		withdrawn = deniedBy(f, ruled, retain)
		return nil
	}); err != nil {
		return local.LedgerError("broker.Answered", err)
	}
	if withdrawn != "" {
		return withdrawnError(exchange.DenyWithdrawn, withdrawn)
	}
	return nil
}

// endedFact names a certificate, grant, legal basis or case of an access that has ended or was replaced.
func endedFact(v *ledger.View, a *ledger.Access) string {
	holderLeft := !v.Fact(ledger.FactMember, string(a.Holder)).In(v.Now())
	for _, c := range []struct {
		slot ledger.Slot
		fact ledger.FactType
	}{
		{ledger.SlotHolderCert, ledger.FactCert}, {ledger.SlotRequesterCert, ledger.FactCert},
		{ledger.SlotGrant, ledger.FactGrant}, {ledger.SlotAuthority, ledger.FactAuthority},
		{ledger.SlotCase, ledger.FactCase},
	} {
		ref := a.Basis.At(c.slot)
		f := v.Fact(c.fact, ref.Key)
		mayExpire := c.slot == ledger.SlotHolderCert && holderLeft // nobody renews it any more
		if f == nil || !f.Active || f.Since > ref.Version || !f.In(v.Now()) && !mayExpire {
			return c.slot.String()
		}
	}
	return ""
}

// excuseStaff gives the officers the posts that they had at the delivery. The case checks whoever reads it now.
func excuseStaff(v *ledger.View, q decision.Request, f *policy.Facts) {
	f.Rostered = true
	f.Role = q.Operator.Role
	f.Unit = q.Operator.Unit
	if q.Supervisor != nil {
		f.Supervisor = q.Supervisor.Role
	}
	own := policy.Restrictions{Dept: q.Requester, Rolls: []exchange.Item{q.Item}}
	if f.Restrictions != nil {
		own.Rolls = f.Restrictions.Rolls
		own.Limit = slices.Clone(f.Restrictions.Limit)
	}
	for i := range own.Limit {
		own.Limit[i].Hours = nil // they limit when officers request
	}
	if published := v.Fact(ledger.FactRestrictions, string(q.Requester)); published != nil && published.Active {
		f.Restrictions = &own
	}
}

// excuseHolder removes from f what the holder's reorganisation has changed. item is zero if it is not in force. It
// reports whether the holder must still have a rule for the item.
func (r revalidator) excuseHolder(v *ledger.View, a *ledger.Access, q decision.Request, item exchange.CatalogueItem,
	f *policy.Facts) (ruled bool) {
	provided := item.Item != "" && f.HolderActive
	var listed, renamed []exchange.View
	for _, view := range q.Views {
		if _, ok := item.Field(view.Field); ok {
			listed = append(listed, view)
		} else {
			renamed = append(renamed, view)
		}
	}
	f.HolderActive = true
	f.MaterialsCurrent = true // the caller checks each licence
	f.ItemKnown = !provided || catalogue.Offers(item, q.Subject.Kind, q.Purpose, listed)
	f.Windowed = !provided || catalogue.Windowed(item, listed)
	if !r.hasNewRules(v, a, q.Item) {
		f.Rules = nil
		return false
	}
	f.Rules = slices.Clone(f.Rules)
	for i := range f.Rules { // no rule can open a field that the catalogue lacks
		fields := map[exchange.Field][]exchange.View{}
		maps.Copy(fields, f.Rules[i].Fields)
		for _, view := range renamed {
			fields[view.Field] = append(slices.Clip(fields[view.Field]), view)
		}
		f.Rules[i].Fields = fields
	}
	return provided
}

// hasNewRules reports whether the holder has published or withdrawn rules since an access. Rules that have expired, or
// no longer open, express no decision of the holder.
func (r revalidator) hasNewRules(v *ledger.View, a *ledger.Access, item exchange.Item) bool {
	rules := v.Fact(ledger.FactRules, string(a.Holder))
	if rules.Ref() == *a.Basis.At(ledger.SlotHolderRules) {
		return false
	}
	if rules == nil || !rules.Active {
		return true
	}
	vocabulary, err := r.reader.Vocabulary(v)
	if err == nil {
		_, err = r.reader.RulesOf(v, a.Holder, item, vocabulary)
	}
	return err == nil && rules.In(v.Now())
}

// deniedBy names the first guard that denies a delivered response, or returns "".
func deniedBy(f policy.Facts, ruled bool, retain string) string {
	d := policy.Decide(f)
	for _, reason := range d.Reasons {
		if ruled || reason.Code != exchange.DenyNoRule {
			return string(reason.Code)
		}
	}
	if d.Allow && shortens(f.At, d.Obligations.Retain, retain) {
		return "retention"
	}
	return ""
}
