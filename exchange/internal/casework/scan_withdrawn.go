package casework

import (
	"context"
	"slices"

	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/ledger"
)

// The scan of a withdrawn consent supports no new one; package consent enforces that for the consents that this
// department registers. This file adds what only a case knows.

// linkScans returns the links that no registration at this department makes: those of the consents that other
// departments register, and those between one person's sheets after an extension.
//
// The latter need no mark. A restore that loses them also forgets that the extension was no withdrawal.
func (s *Service) linkScans(r casefile.Record) (changes []records.Change, _ error) {
	for _, b := range r.Bases {
		if b.Consent == nil {
			continue
		}
		scans := scansOf(&r, b.Party)
		if own := consent.Scans(*b.Consent); b.Grantee == r.Self {
			scans = slices.DeleteFunc(scans, func(hash string) bool { return slices.Contains(own, hash) })
		}
		links, err := s.cfg.Consents.LinkScans(b.Consent.Subject, scans, b.Consent.ID)
		if err != nil {
			return nil, err
		}
		changes = append(changes, links...)
	}
	return changes, nil
}

// scansOf returns the scans of all consents that a party has given in a case.
func scansOf(r *casefile.Record, party string) (hashes []string) {
	for _, b := range r.Bases {
		if b.Party == party && b.Consent != nil {
			hashes = casefile.Union(hashes, consent.Scans(*b.Consent)...)
		}
	}
	return hashes
}

// storeScanLinks may precede the case itself, because a link to a consent that is never registered has no effect.
func (s *Service) storeScanLinks(r *casefile.Record) error {
	links, err := s.linkScans(*r)
	if err != nil || len(links) == 0 {
		return err
	}
	return s.cfg.DB.Commit(links...)
}

// withdrawScans withdraws the scans of the people who have agreed to a line, on any of their sheets. The line may be a
// referral, or its department may never register its consent.
func (s *Service) withdrawScans(ctx context.Context, r *casefile.Record, l casefile.Line) error {
	isLine := func(other casefile.Line) bool {
		wasAgreed := other.State == casefile.LineAgreed || other.State == casefile.LineWithdrawn
		return wasAgreed && other.Basis == l.Basis && other.Recipient == l.Recipient
	}
	for _, p := range r.People {
		if p.Sheet == nil || !slices.ContainsFunc(p.Sheet.Lines, isLine) {
			continue
		}
		for _, sh := range append(slices.Clone(p.Earlier), *p.Sheet) {
			if err := s.cfg.Consents.WithdrawScans(ctx, p.Subject, sh.Evidence); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkScansAgain refuses a signed consent whose scan has been withdrawn elsewhere: in another case while the consent
// waited for the name check, or at this department without the lead's knowledge. A consent that is on the ledger
// already, as after a crash or a restore, is not new.
func (s *Service) checkScansAgain(ctx context.Context, r *casefile.Record, b *casefile.Basis) error {
	refusal := s.cfg.Consents.CheckScans(ctx, b.Consent.Subject, consent.Scans(*b.Consent), givenWith(r, b)...)
	if !casefile.Final(refusal) {
		return refusal
	}
	if f, err := s.member.Fact(ctx, ledger.FactAuthority, b.Authority); f != nil || err != nil {
		return err
	}
	return refusal
}

// givenWith returns the consents of a case, whose withdrawal leaves the other lines of their sheet in force.
func givenWith(r *casefile.Record, b *casefile.Basis) (consents []ledger.ID) {
	for i := range r.Bases { // without a copy, because the others may be registered meanwhile
		if other := r.Bases[i].Consent; other != nil {
			consents = append(consents, other.ID)
		}
	}
	isWithdrawn := func(l casefile.Line) bool { return l.State == casefile.LineWithdrawn }
	if sh := r.Person(b.Party).Sheet; sh != nil && slices.ContainsFunc(sh.Lines, isWithdrawn) {
		consents = append(consents, ledger.ID{}) // stands for what withdrawScans has recorded
	}
	return consents
}
