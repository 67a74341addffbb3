package accesslist

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// former lists the holders that were withdrawn within a scope, without tags. A department that never had a catalogue
// held nothing, and the holders' tags show its own requests.
func (s *Service) former(ctx context.Context, scope verify.ListScope) (list []verify.StatedFormer, err error) {
	err = s.member.Ledger.Read(ctx, func(v *ledger.View) error {
		list = nil
		for _, m := range v.All(ledger.FactMember) {
			dept := exchange.Dept(m.Key)
			left := !m.Active && m.Version <= scope.Size && !m.Time.Before(scope.Since())
			if left && len(v.Parts(ledger.FactCatalogue, dept)) > 0 {
				list = append(list, verify.StatedFormer{Dept: dept, Successors: v.Successions().Successors(dept)})
			}
		}
		return nil
	})
	return list, err
}

// stateFormer is former with the tags of this member's predecessors, as far as it keeps their keys. Keys that do not
// work leave its own statement valid: the list then says what it cannot prove, and doctor names the cause.
func (s *Service) stateFormer(
	ctx context.Context, scope verify.ListScope, subject exchange.Subject,
) ([]verify.StatedFormer, error) {
	list, err := s.former(ctx, scope)
	for i, f := range list {
		if !slices.Contains(f.Successors, s.member.Self) {
			continue
		}
		keys, err := s.cfg.Predecessor(ctx, f.Dept)
		if keys != nil {
			list[i].Tags, err = holderTags(keys, scope, subject)
		}
		if err != nil {
			s.member.Log.Warn("failed to state a predecessor's tags", "member", string(f.Dept), "err", err)
		}
	}
	return list, err
}

// checkFormer compares what a statement says about withdrawn holders with this node's ledger.
func checkFormer(statement verify.ListStatement, known []verify.StatedFormer) error {
	if !slices.EqualFunc(statement.Former, known, func(stated, want verify.StatedFormer) bool {
		return stated.Dept == want.Dept && slices.Equal(stated.Successors, want.Successors) &&
			(stated.Tags == nil || slices.Contains(want.Successors, statement.Dept))
	}) {
		return errors.New("the statement's former members or their successors differ from the ledger's")
	}
	return nil
}
