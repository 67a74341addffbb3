package casework

import (
	"cmp"
	"context"
	"slices"

	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/ledger"
)

// The scan of a withdrawn consent supports no new one; package consent enforces that for the consents that this
// department registers. This file adds what only the parties of a joint case know.

// linkReferredScans returns the changes that link a case's scans to the consents which other departments register.
func (s *Service) linkReferredScans(r record) (changes []records.Change, _ error) {
	for _, b := range r.Bases {
		if b.Consent == nil || b.Grantee == r.Self {
			continue
		}
		links, err := s.cfg.Consents.LinkScans(*b.Consent)
		if err != nil {
			return nil, err
		}
		changes = append(changes, links...)
	}
	return changes, nil
}

// storeReferredScans may precede the case itself, because a link to a consent that is never registered has no effect.
func (s *Service) storeReferredScans(r *record) error {
	links, err := s.linkReferredScans(*r)
	if err != nil || len(links) == 0 {
		return err
	}
	return s.cfg.DB.Commit(links...)
}

// markReferredScans lets those links survive a restore, once a message has handed their consents over.
func (j *Joint) markReferredScans(ctx context.Context, sent message) error {
	f := cmp.Or(sent.Refer, sent.Extend)
	if f == nil {
		return nil
	}
	for _, b := range f.Bases {
		if b.Consent == nil {
			continue
		}
		if err := j.cfg.Consents.MarkScans(ctx, *b.Consent); err != nil {
			return err
		}
	}
	return nil
}

// withdrawScans withdraws the scans of the sheets that have a line. The line may be a referral, or its department may
// never register its consent.
func (s *Service) withdrawScans(ctx context.Context, r *record, l line) error {
	isLine := func(other line) bool {
		wasAgreed := other.State == agreed || other.State == withdrawn
		return wasAgreed && other.Carried == "" && other.Basis == l.Basis && other.Recipient == l.Recipient
	}
	for _, p := range r.People {
		if p.Sheet == nil {
			continue
		}
		for _, sh := range append(slices.Clone(p.Earlier), *p.Sheet) {
			if !slices.ContainsFunc(sh.Lines, isLine) {
				continue
			}
			if err := s.cfg.Consents.WithdrawScans(ctx, p.Subject, sh.Evidence); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkReferredScans refuses a referred consent on a scan that was withdrawn here, which the lead may not know. A
// referral that is repeated after a restore has consents that are not new, and one of them may be withdrawn.
func (j *Joint) checkReferredScans(ctx context.Context, r *record, b *basis) error {
	if f, err := j.party.Fact(ctx, ledger.FactAuthority, b.Authority); f != nil || err != nil {
		return err
	}
	var together []ledger.ID
	for _, other := range r.Bases {
		if other.Consent != nil {
			together = append(together, other.Consent.ID)
		}
	}
	return j.cfg.Consents.CheckScans(ctx, b.Consent.Subject, consent.Scans(*b.Consent), together...)
}
