package casework

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/ledger"
	"xinqiao/policy/profile"
)

// An extension is what a case keeps of an extension's draft, besides its sheets.
type extension struct {
	Plan      ledger.ID `cbor:"1,keyasint"`
	Submitted gm.Digest `cbor:"2,keyasint"`
	Witness   []byte    `cbor:"3,keyasint,omitempty"` // the statement at a counter, sealed under Plan
}

func (r *record) hasSubmission(digest gm.Digest) bool {
	return r.Submitted == digest ||
		slices.ContainsFunc(r.Extensions, func(e extension) bool { return e.Submitted == digest })
}

// extend submits the draft of an extension, which the caller has locked, and returns the extended case.
func (s *Service) extend(ctx context.Context, by cases.Caller, draft *record, a cases.Application) (cases.Case, error) {
	if len(a.Materials)+len(a.Form) > 0 {
		return cases.Case{}, invalid("/plan", "send them to POST /api/v1/cases/{id}/updates",
			"an extension takes no materials or form values")
	}
	return s.change(ctx, by, draft.Extends.ID.String(), func(r *record) (cases.Case, error) {
		if err := s.checkUnchanged(ctx, r, draft); err != nil {
			return cases.Case{}, err
		}
		store := func(profile.Profile) error { return s.storeExtension(ctx, r, draft, a.Staff) }
		if err := s.admit(ctx, by, draft, a, store); err != nil {
			return cases.Case{}, err
		}
		s.party.Log.Info("case extended", "system", by.System, "id", r.ID.String(), "operator", string(a.Operator))
		return s.advanceAndReport(ctx, r, by)
	})
}

// storeExtension moves an accepted draft into its case. A need that the new sheets do not cover stays as it is.
func (s *Service) storeExtension(ctx context.Context, r, draft *record, by cases.Staff) error {
	draft.Needs = slices.DeleteFunc(draft.Needs, func(n need) bool { return !n.requested() })
	for i := range draft.Bases {
		if b := &draft.Bases[i]; len(draft.needsOn(b)) == 0 { // its line is empty, or covers only part of a need
			b.Consent = nil
			b.Authority = ""
		}
	}
	vacant, err := s.vacancies(ctx, r)
	if err != nil {
		return err
	}
	for _, st := range vacant {
		*st = staff(by)
	}
	for _, p := range draft.Posts {
		r.notePost(p)
	}
	if err := s.renew(ctx, r, draft); err != nil {
		return err
	}
	for _, p := range draft.People {
		r.replaceSheet(r.person(p.Party), p.Sheet)
		r.nameCheck(p.Party).vouch(draft.nameCheck(p.Party).Result)
	}
	for _, p := range r.Peers {
		r.forwardExtension(draft, p.Dept)
	}
	witness, _, err := s.store.witness(draft.ID)
	if err != nil {
		return err
	}
	r.Extensions = append(r.Extensions, extension{Plan: draft.ID, Submitted: draft.Submitted, Witness: witness})
	scans, err := s.store.indexScans(*r)
	if err != nil {
		return err
	}
	deleted, err := s.store.deletion(draft)
	if err != nil {
		return err
	}
	job := s.store.due.Enqueue(r.ID[:], s.party.Clock().Add(firstPause))
	return s.store.commit(r, append(slices.Concat(scans, deleted), job)...)
}

// renew puts the needs of an extension on its legal bases, to be requested again: a response cannot outlast the basis
// that it was released on. advance then withdraws the bases that no need is left on.
func (s *Service) renew(ctx context.Context, r, next *record) error {
	for i := range r.Bases {
		r.Bases[i].NotAfter = cmp.Or(r.Bases[i].NotAfter, r.NotAfter)
	}
	r.Bases = append(r.Bases, next.Bases...)
	r.NotAfter = next.NotAfter
	for _, renewed := range next.Needs {
		n := r.need(renewed.ref())
		if err := s.cancelTask(ctx, r, n); err != nil {
			return err
		}
		r.takeSource(next.Matter, n.ID)
		n.Holder = renewed.Holder
		n.Basis = renewed.Basis
		n.Renewed = next.Created
		n.Attempt++
		if n.Status != cases.Supplied { // the lead does not know what another department has on paper
			n.set(renewed.Status, renewed.Cause)
		}
		if n.requested() {
			n.Cause = holderUnavailable
		}
		if signed := next.signedAttempt(&renewed); signed != nil {
			signed.Attempt = n.Attempt
			r.keepAttempt(*signed)
		}
	}
	r.Ready = false
	r.Pause = 0
	r.emit(exchange.EventCaseChanged)
	if err := s.storeScanLinks(r); err != nil {
		return err
	}
	return s.replanNames(ctx, r, next.Needs)
}

// replaceSheet makes next a person's sheet. The earlier lines that are still in force follow its own, so that the
// person can withdraw them as before.
func (r *record) replaceSheet(p *person, next *sheet) {
	old := p.Sheet
	if next == nil {
		return
	}
	p.Sheet = next
	if old == nil {
		return
	}
	p.Earlier = append(p.Earlier, *old)
	for i, l := range old.Lines {
		if b := r.basis(l.Basis); l.State == agreed && (b == nil || len(r.needsOn(b)) > 0) {
			_, l.Carried, _ = strings.Cut(old.lineText(i), ". ")
			if next.Lines[0].Number > 0 { // a stored draft may have been printed with its positions as numbers
				l.Number = old.number(i)
			}
			next.Lines = append(next.Lines, l)
		}
	}
}

// forwardExtension sends a department of a joint case its part of an extension, if it has one.
func (r *record) forwardExtension(draft *record, to exchange.Dept) {
	f := &referral{Matter: r.Matter.Matter, Version: draft.Extends.Version, Number: r.Number,
		Created: draft.Created, NotAfter: draft.NotAfter}
	f.Needs = slices.DeleteFunc(slices.Clone(draft.Needs), func(n need) bool { return r.obtainer(n.ID) != to })
	f.Bases = slices.DeleteFunc(slices.Clone(draft.Bases), func(b basis) bool { return b.Grantee != to })
	for _, b := range f.Bases {
		if b.Consent != nil {
			f.Witnesses = union(f.Witnesses, draft.person(b.Party).Sheet.Witnesses...)
		}
	}
	if len(f.Needs) > 0 {
		r.send(to, message{Extend: f})
	}
}

// withdrawReplaced ends the earlier consents of a department that has refused an extension. No line is left by which
// the person could withdraw them.
func (r *record) withdrawReplaced(dept exchange.Dept) {
	for _, b := range r.Bases {
		if b.Grantee == dept && b.Consent != nil && len(r.needsOn(&b)) == 0 {
			r.send(dept, message{Withdraw: &lineRef{Basis: b.ID, Kind: cases.MainLine}})
		}
	}
}

// receiveExtension checks the lead's extension as it would a referral, and applies it.
func (j *Joint) receiveExtension(ctx context.Context, r *record, f *referral) error {
	if err := j.party.Sync(ctx); err != nil { // a definition that is not found would refuse the message for good
		return err
	}
	def, err := j.cfg.Matters.DefinitionAt(ctx, r.Matter.Matter, r.Matter.Lead, f.Version)
	if err != nil {
		return err
	}
	next := &record{ID: r.ID, Self: r.Self, Number: r.Number, Created: f.Created, NotAfter: f.NotAfter}
	next.inherit(r, def)
	if err := next.adoptNeeds(f); err != nil {
		return err
	}
	if find(next.Needs, func(n *need) bool { return r.need(n.ref()) == nil || next.basis(n.Basis) == nil }) != nil ||
		find(next.Bases, func(b *basis) bool { return r.basis(b.ID) != nil }) != nil {
		return badReferral("the extension has a new need, or no new legal basis")
	}
	if err := j.checkReferredConsents(ctx, next, f.Witnesses); err != nil {
		return err
	}
	next.Needs = slices.DeleteFunc(next.Needs, func(n need) bool { // its officers have accepted the step without it
		spec := r.spec(n.ID)
		return spec.Basis == exchange.BasisStatutoryDuty && r.need(n.ref()).Basis == "" && r.step(spec.Step).accepted()
	})
	return j.local.Renew(ctx, r, next)
}
