package casework

import (
	"bytes"
	"context"
	"math"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
)

// A calling system can cite any case number in a request of its own. This file relates such requests to the cases.

// citedKey returns the start of the index keys of the cases with a number, however it is spelled.
func (s *Service) citedKey(number exchange.Case) ([]byte, error) {
	tag, err := s.party.Keys.LocalTag("case-cited", []byte(number.Key()))
	return append([]byte(citedPrefix), tag[:]...), err
}

// indexNumber returns the change that makes a submitted or referred case findable by its number.
func (s *Service) indexNumber(r record) ([]records.Change, error) {
	if r.NumberKey == nil && r.leads() {
		return nil, nil
	}
	key, err := s.citedKey(r.Number)
	return []records.Change{s.index.Set(append(key, r.ID[:]...), r.ID[:])}, err
}

// citedIDs returns the cases with a number. Referrals from different leads can share one.
func (s *Service) citedIDs(number exchange.Case) ([]ledger.ID, error) {
	prefix, err := s.citedKey(number)
	if err != nil {
		return nil, err
	}
	return s.scan(prefix, prefix, math.MaxInt)
}

func (s *Service) cited(number exchange.Case) ([]*record, error) {
	ids, err := s.citedIDs(number)
	if err != nil {
		return nil, err
	}
	return s.loadAll(ids)
}

// loadAll leaves out the cases that are gone.
func (s *Service) loadAll(ids []ledger.ID) (list []*record, err error) {
	for _, id := range ids {
		if r, err := s.load(id); err == nil {
			list = append(list, r)
		} else if !exchange.Is(err, exchange.NotFound) {
			return nil, err
		}
	}
	return list, err
}

// Unknown reports whether no case with the number can be found.
func (s *Service) Unknown(number exchange.Case) bool {
	ids, err := s.citedIDs(number)
	if err != nil {
		s.party.Log.Warn("failed to look up a case number; counting it as unknown", "err", err)
	}
	return len(ids) == 0
}

// Role returns what a subject is to the cases with a number, open or closed.
func (s *Service) Role(number exchange.Case, who exchange.Subject) (misuse.CaseRole, error) {
	switch list, err := s.cited(number); {
	case err != nil:
		return 0, err
	case len(list) == 0:
		return misuse.NoCase, nil
	case slices.ContainsFunc(list, func(r *record) bool { return r.personOf(who) != nil }):
		return misuse.Party, nil
	}
	return misuse.Stranger, nil
}

// Admit reports whether a request may rest on a case fact, which it may not if its number is that of a closed case. A
// fact that an open case did not register itself is noted, so that closing the case withdraws it too.
func (s *Service) Admit(number exchange.Case, holder exchange.Dept, who exchange.Subject, fact string) (bool, error) {
	list, err := s.cited(number)
	if len(list) == 0 {
		return err == nil, err
	}
	list = slices.DeleteFunc(list, func(r *record) bool { return r.State != cases.Open })
	if len(list) == 0 {
		return false, nil
	}
	for _, r := range list {
		if p := r.personOf(who); p != nil && r.Number == number && slices.ContainsFunc(r.ownBases(),
			func(b *basis) bool { return b.Party == p.Party && b.Provider == holder }) {
			return true, nil
		}
	}
	id := list[0].ID
	if err := s.cfg.DB.Commit(s.index.Set(factKey(id, fact), []byte(holder))); err != nil {
		return false, err
	}
	r, err := s.load(id) // it may have been closed before the fact was noted
	return err == nil && r.State == cases.Open, err
}

func factKey(id ledger.ID, fact string) []byte { return []byte(factPrefix + string(id[:]) + fact) }

// notedFacts returns the holder of each fact that Admit has noted for a case.
func (s *Service) notedFacts(id ledger.ID) (map[string]exchange.Dept, error) {
	facts, prefix := map[string]exchange.Dept{}, factKey(id, "")
	return facts, s.index.EachFrom(prefix, func(key, holder []byte) error {
		fact, ok := bytes.CutPrefix(key, prefix)
		if !ok {
			return records.ErrStop
		}
		facts[string(fact)] = exchange.Dept(holder)
		return nil
	})
}

// releaseNoted withdraws the facts that Admit has noted for a closed case.
func (s *Service) releaseNoted(ctx context.Context, r *record) error {
	facts, err := s.notedFacts(r.ID)
	for fact, holder := range facts {
		if err := s.cfg.Consents.WithdrawCase(ctx, fact, holder); err != nil {
			return err
		}
		if err := s.cfg.DB.Commit(s.index.Unset(factKey(r.ID, fact))); err != nil {
			return err
		}
	}
	return err
}
