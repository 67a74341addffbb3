package joint

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
)

// ForwardExtension sends a department of a joint case its part of an extension, if it has one.
func ForwardExtension(r *casefile.Record, draft *casefile.Record, to exchange.Dept) {
	f := &casefile.Referral{Matter: r.Matter.Matter, Version: draft.Extends.Version, Number: r.Number,
		Created: draft.Created, NotAfter: draft.NotAfter}
	f.Needs = slices.DeleteFunc(slices.Clone(draft.Needs), func(n casefile.Need) bool { return r.Obtainer(n.ID) != to })
	f.Bases = slices.DeleteFunc(slices.Clone(draft.Bases), func(b casefile.Basis) bool { return b.Grantee != to })
	for _, b := range f.Bases {
		if b.Consent != nil {
			f.Witnesses = casefile.Union(f.Witnesses, draft.Person(b.Party).Sheet.Witnesses...)
		}
	}
	if len(f.Needs) > 0 {
		r.Send(to, casefile.Message{Extend: f})
	}
}

// withdrawReplaced ends the earlier consents of a department that has refused an extension. No line is left by which
// the person could withdraw them.
func withdrawReplaced(r *casefile.Record, dept exchange.Dept) {
	for _, b := range r.Bases {
		if b.Grantee == dept && b.Consent != nil && len(r.NeedsOn(&b)) == 0 {
			r.Send(dept, casefile.Message{Withdraw: &casefile.LineRef{Basis: b.ID, Kind: cases.MainLine}})
		}
	}
}

// receiveExtension checks the lead's extension as it would a referral, and applies it.
func (j *Coordinator) receiveExtension(ctx context.Context, r *casefile.Record, f *casefile.Referral) error {
	if err := j.member.Sync(ctx); err != nil { // a definition that is not found would refuse the message for good
		return err
	}
	def, err := j.cfg.Matters.DefinitionAt(ctx, r.Matter.Matter, r.Matter.Lead, f.Version)
	if err != nil {
		return err
	}
	next := &casefile.Record{ID: r.ID, Self: r.Self, Number: r.Number, Created: f.Created, NotAfter: f.NotAfter}
	next.Inherit(r, def)
	if err := adoptNeeds(next, f); err != nil {
		return err
	}
	unknown := func(n *casefile.Need) bool { return r.Need(n.Ref()) == nil || next.Basis(n.Basis) == nil }
	if casefile.Find(next.Needs, unknown) != nil ||
		casefile.Find(next.Bases, func(b *casefile.Basis) bool { return r.Basis(b.ID) != nil }) != nil {
		return badReferral("the extension has a new need, or no new legal basis")
	}
	if err := j.checkReferredConsents(ctx, next, f.Witnesses); err != nil {
		return err
	}
	next.Needs = slices.DeleteFunc(next.Needs, func(n casefile.Need) bool {
		// Its officers have accepted the step without it.
		spec := r.Spec(n.ID)
		return spec.Basis == exchange.BasisStatutoryDuty && r.Need(n.Ref()).Basis == "" && r.Step(spec.Step).Accepted()
	})
	return j.local.Renew(ctx, r, next)
}
