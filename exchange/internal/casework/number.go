package casework

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/policy/misuse"
)

// A calling system can cite any case number in a request of its own. This file relates such requests to the cases.

// Unknown reports whether no case with the number can be found.
func (s *Service) Unknown(number exchange.Case) bool {
	ids, err := s.store.CitedIDs(number)
	if err != nil {
		s.member.Log.Warn("failed to look up a case number; counting it as unknown", "err", err)
	}
	return len(ids) == 0
}

// Role returns what a subject is to the cases with a number, open or closed.
func (s *Service) Role(number exchange.Case, who exchange.Subject) (misuse.CaseRole, error) {
	switch list, err := s.store.Cited(number); {
	case err != nil:
		return 0, err
	case len(list) == 0:
		return misuse.NoCase, nil
	case slices.ContainsFunc(list, func(r *casefile.Record) bool { return r.PersonOf(who) != nil }):
		return misuse.Party, nil
	}
	return misuse.Stranger, nil
}

// Admit reports whether a request may rest on a case fact, which it may not if its number is that of a closed case. A
// fact that an open case did not register itself is noted, so that closing the case withdraws it too.
func (s *Service) Admit(number exchange.Case, holder exchange.Dept, who exchange.Subject, fact string) (bool, error) {
	list, err := s.store.Cited(number)
	if len(list) == 0 {
		return err == nil, err
	}
	list = slices.DeleteFunc(list, func(r *casefile.Record) bool { return r.State != cases.Open })
	if len(list) == 0 {
		return false, nil
	}
	for _, r := range list {
		if p := r.PersonOf(who); p != nil && r.Number == number && slices.ContainsFunc(r.OwnBases(),
			func(b *casefile.Basis) bool { return b.Party == p.Party && b.Provider == holder }) {
			return true, nil
		}
	}
	id := list[0].ID
	if err := s.store.NoteFact(id, fact, holder); err != nil {
		return false, err
	}
	r, err := s.store.Load(id) // it may have been closed before the fact was noted
	return err == nil && r.State == cases.Open, err
}

// releaseNoted withdraws the facts that Admit has noted for a closed case.
func (s *Service) releaseNoted(ctx context.Context, r *casefile.Record) error {
	facts, err := s.store.NotedFacts(r.ID)
	for fact, holder := range facts {
		if err := s.cfg.Consents.WithdrawCase(ctx, fact, holder); err != nil {
			return err
		}
		if err := s.store.ForgetFact(r.ID, fact); err != nil {
			return err
		}
	}
	return err
}
