package approval

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
)

// CheckApplication returns an error if Apply would refuse a new share request.
func (s *Service) CheckApplication(ctx context.Context, a Answer) error {
	list, snapshot, err := s.shares(ctx)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(list, func(i governance.ShareInfo) bool {
		return i.State == authority.ShareAsked && i.Provider == a.Wanted.Provider && i.Items[0].Item == a.Wanted.Item &&
			slices.Equal(i.Items[0].Purposes, a.Wanted.Purposes)
	}) {
		return ErrDuplicate
	}
	return s.CheckAnswer(Share{snapshot: snapshot}, a)
}

// Apply puts a new share request on the ledger, keeps the officer's signature, and returns the request's ID.
func (s *Service) Apply(ctx context.Context, a Answer, signed signing.Signed) (string, error) {
	s.sharing.Lock()
	defer s.sharing.Unlock()
	if err := s.CheckApplication(ctx, a); err != nil {
		return "", err
	}
	return s.record(ctx, "", a, signed)
}

// A Demand is what one published matter has this department request of an item.
type Demand struct {
	Matter  matter.Text
	Purpose exchange.Purpose
	Views   []exchange.View
}

// Demands lists what the published matters need of an item.
func (s *Service) Demands(ctx context.Context, holder exchange.Dept, item exchange.Item) (list []Demand, err error) {
	matters, err := s.cfg.Matters(ctx)
	for _, d := range matters {
		for _, n := range d.Needs {
			if by, purpose := d.Obtainer(n); by == s.cfg.Self && n.Item == item && slices.Contains(n.Holders, holder) {
				list = append(list, Demand{d.Title, purpose, n.Views})
			}
		}
	}
	return list, err
}

// Permitted returns the views that the holder's current rules let the requester have, for the grant's purposes.
func (s *Service) Permitted(ctx context.Context, g governance.ShareInfo) (map[exchange.Item][]exchange.View, error) {
	rules, err := s.cfg.Publisher.RulesOf(ctx, g.Provider)
	permitted := map[exchange.Item][]exchange.View{}
	for _, item := range g.Items {
		for _, r := range rules {
			if r.Item == item.Item && s.cfg.Clock().Before(r.NotAfter) &&
				slices.ContainsFunc(r.To, func(to policy.Recipient) bool { return to.Dept == g.Requester }) &&
				slices.ContainsFunc(r.Purposes,
					func(p exchange.Purpose) bool { return slices.Contains(item.Purposes, p) }) {
				for _, views := range r.Fields {
					permitted[r.Item] = append(permitted[r.Item], views...)
				}
			}
		}
	}
	return permitted, err
}
