package casework

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/casework/joint"
	"xinqiao/policy/profile"
)

func hasSubmission(r *casefile.Record, digest gm.Digest) bool {
	return r.Submitted == digest ||
		slices.ContainsFunc(r.Extensions, func(e casefile.Extension) bool { return e.Submitted == digest })
}

// extend submits the draft of an extension, which the caller has locked, and returns the extended case.
func (s *Service) extend(ctx context.Context, by cases.Caller, draft *casefile.Record, a cases.Application) (
	cases.Case, error) {
	if len(a.Materials)+len(a.Form) > 0 {
		return cases.Case{}, casefile.Invalid("/plan", "send them to POST /api/v1/cases/{id}/updates",
			"an extension takes no materials or form values")
	}
	return s.change(ctx, by, draft.Extends.ID.String(), func(r *casefile.Record) (cases.Case, error) {
		if err := s.checkUnchanged(ctx, r, draft); err != nil {
			return cases.Case{}, err
		}
		store := func(profile.Profile) error { return s.storeExtension(ctx, r, draft, a.Staff) }
		if err := s.admit(ctx, by, draft, a, store); err != nil {
			return cases.Case{}, err
		}
		s.member.Log.Info("case extended", "system", by.System, "id", r.ID.String(), "operator", string(a.Operator))
		return s.advanceAndReport(ctx, r, by)
	})
}

// storeExtension moves an accepted draft into its case. A need that the new sheets do not cover stays as it is.
func (s *Service) storeExtension(ctx context.Context, r, draft *casefile.Record, by cases.Staff) error {
	draft.Needs = slices.DeleteFunc(draft.Needs, func(n casefile.Need) bool { return !n.Requested() })
	for i := range draft.Bases {
		if b := &draft.Bases[i]; len(draft.NeedsOn(b)) == 0 { // its line is empty, or covers only part of a need
			b.Consent = nil
			b.Authority = ""
		}
	}
	vacant, err := s.vacancies(ctx, r)
	if err != nil {
		return err
	}
	for _, st := range vacant {
		*st = casefile.Staff(by)
	}
	for _, p := range draft.Posts {
		notePost(r, p)
	}
	if err := s.renew(ctx, r, draft); err != nil {
		return err
	}
	for _, p := range draft.People {
		replaceSheet(r, r.Person(p.Party), p.Sheet)
		r.NameCheck(p.Party).Vouch(draft.NameCheck(p.Party).Result)
	}
	for _, p := range r.Peers {
		joint.ForwardExtension(r, draft, p.Dept)
	}
	witness, _, err := s.store.Witness(draft.ID)
	if err != nil {
		return err
	}
	r.Extensions = append(r.Extensions, casefile.Extension{Plan: draft.ID, Submitted: draft.Submitted,
		Witness: witness})
	scans, err := s.store.IndexScans(*r)
	if err != nil {
		return err
	}
	deleted, err := s.store.Deletion(draft)
	if err != nil {
		return err
	}
	job := s.store.Due.Enqueue(r.ID[:], s.member.Clock().Add(firstPause))
	return s.store.Commit(r, append(slices.Concat(scans, deleted), job)...)
}

// renew puts the needs of an extension on its legal bases, to be requested again: a response cannot outlast the basis
// that it was released on. advance then withdraws the bases that no need is left on.
func (s *Service) renew(ctx context.Context, r, next *casefile.Record) error {
	for i := range r.Bases {
		r.Bases[i].NotAfter = cmp.Or(r.Bases[i].NotAfter, r.NotAfter)
	}
	r.Bases = append(r.Bases, next.Bases...)
	r.NotAfter = next.NotAfter
	for _, renewed := range next.Needs {
		n := r.Need(renewed.Ref())
		if err := s.cancelTask(ctx, r, n); err != nil {
			return err
		}
		r.TakeSource(next.Matter, n.ID)
		n.Holder = renewed.Holder
		n.Basis = renewed.Basis
		n.Renewed = next.Created
		n.Attempt++
		if n.Status != cases.Supplied { // the lead does not know what another department has on paper
			n.Set(renewed.Status, renewed.Cause)
		}
		if n.Requested() {
			n.Cause = casefile.HolderUnavailable
		}
		if signed := next.SignedAttempt(&renewed); signed != nil {
			signed.Attempt = n.Attempt
			keepAttempt(r, *signed)
		}
	}
	r.Ready = false
	r.Pause = 0
	r.Emit(exchange.EventCaseChanged)
	if err := s.storeScanLinks(r); err != nil {
		return err
	}
	return s.replanNames(ctx, r, next.Needs)
}

// replaceSheet makes next a person's sheet. The earlier lines that are still in force follow its own, so that the
// person can withdraw them as before.
func replaceSheet(r *casefile.Record, p *casefile.Person, next *casefile.Sheet) {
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
		if b := r.Basis(l.Basis); l.State == casefile.LineAgreed && (b == nil || len(r.NeedsOn(b)) > 0) {
			_, l.Carried, _ = strings.Cut(old.LineText(i), ". ")
			if next.Lines[0].Number > 0 { // a stored draft may have been printed with its positions as numbers
				l.Number = old.Number(i)
			}
			next.Lines = append(next.Lines, l)
		}
	}
}
