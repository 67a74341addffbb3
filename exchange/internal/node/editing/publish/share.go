package publish

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// Shares returns the snapshot of share requests as this node has verified it. What
// the facts hold is taken apart outside the view, which others wait for.
func (p *Publisher) Shares(ctx context.Context) (governance.ShareSnapshot, error) {
	return p.shares(ctx, func(*ledger.Fact) bool { return false })
}

// OwnShares is Shares without most facts of other departments, which are slow to decode in a large exchange.
func (p *Publisher) OwnShares(ctx context.Context) (governance.ShareSnapshot, error) {
	self := p.host.Config.Department
	return p.shares(ctx, func(f *ledger.Fact) bool {
		// A request's content names its parties, whatever the header says.
		return f.Provider != self && f.Grantee != self && !bytes.Contains(f.Content, []byte(self))
	})
}

// WatchedShares is Shares without the grants of other providers that no step is about. Those have no deadline, and
// this department cannot withdraw them. A city has thousands, which are too slow to decode every minute.
func (p *Publisher) WatchedShares(ctx context.Context) (governance.ShareSnapshot, error) {
	self := p.host.Config.Department
	return p.shares(ctx, func(f *ledger.Fact) bool { return f.Type == ledger.FactGrant && f.Provider != self })
}

// RulesOf returns a department's rules in force.
func (p *Publisher) RulesOf(ctx context.Context, dept exchange.Dept) (rules []policy.Rule, err error) {
	reader := p.services.Member.Reader
	err = p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		vocabulary, err := reader.Vocabulary(v)
		bundle, _ := reader.Bundle(v, v.Fact(ledger.FactRules, string(dept)),
			vocabulary) // a broken one permits nothing
		rules = bundle.Rules
		return err
	})
	return rules, err
}

func (p *Publisher) shares(ctx context.Context, skip func(*ledger.Fact) bool) (s governance.ShareSnapshot, err error) {
	items, err := p.services.Member.Catalogue(ctx)
	if err != nil {
		return s, err
	}
	base, err := p.services.Member.Baseline(ctx)
	if err != nil {
		return s, err
	}
	if base != nil {
		s.Profile, s.Calendar = base.Law.Ref, base.Calendar
	}
	s.Codes = map[exchange.Dept]string{}
	for dept, m := range p.host.Members() {
		s.Codes[dept] = m.USCC
	}
	open := map[heldItem]bool{}
	for _, i := range items {
		open[heldItem{i.Holder, i.Item}] = i.Sharing == exchange.Unconditional
	}
	return p.steps.complete(ctx, p.host.Ledger, s, open, skip)
}

// WithdrawEndedGrants withdraws this department's grants whose share request is suspended or has ended.
func (p *Publisher) WithdrawEndedGrants(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, admin.Timeout) // so that nobody waits for longer who takes a step
	defer cancel()
	p.sharing.Lock()
	defer p.sharing.Unlock()
	s, err := p.WatchedShares(ctx)
	if err != nil {
		return err
	}
	return p.tidy(ctx, s)
}

// tidy withdraws the grants of this department whose request has been suspended or ended.
// The step that said so may have come while the grant was being made.
func (p *Publisher) tidy(ctx context.Context, s governance.ShareSnapshot) error {
	changes, err := s.DueWithdrawals(p.host.Config.Department)
	for _, c := range changes {
		if err := p.host.AppendFact(ctx, &c); err != nil {
			return err
		}
		p.host.Log.Info("share grant withdrawn: its request has ended", "grant", c.Key, "requester", c.Grantee)
	}
	return err
}

type heldItem struct {
	holder exchange.Dept
	item   exchange.Item
}

func unconditional(g authority.Grant, open map[heldItem]bool) bool {
	return !slices.ContainsFunc(g.Items, func(i policy.GrantItem) bool { return !open[heldItem{g.Provider, i.Item}] })
}

// Share takes a step of a share request in this department's name and returns how the
// request stands then.
func (p *Publisher) Share(ctx context.Context, a governance.ShareAct) (governance.ShareInfo, error) {
	p.sharing.Lock()
	defer p.sharing.Unlock()
	var id string
	var changes []ledger.FactChange
	err := p.confirmRefusal(ctx, authority.ErrStep, func() (err error) {
		id, changes, err = p.planStep(ctx, a)
		return err
	})
	if err != nil {
		return governance.ShareInfo{}, err
	}
	for i := range changes {
		if err := p.host.AppendFact(ctx, &changes[i]); err != nil {
			return governance.ShareInfo{}, err
		}
	}
	s, err := p.Shares(ctx)
	if err != nil {
		return governance.ShareInfo{}, err
	}
	if err := p.tidy(ctx, s); err != nil {
		return governance.ShareInfo{}, err
	}
	list, err := s.Shares(p.host.Clock())
	if err != nil {
		return governance.ShareInfo{}, err
	}
	i := slices.IndexFunc(list, func(have governance.ShareInfo) bool { return have.ID == id })
	if i < 0 || !slices.ContainsFunc(list[i].Steps, func(t governance.ShareStepInfo) bool {
		return string(t.Kind) == a.Kind && t.By == p.host.Config.Department
	}) {
		return governance.ShareInfo{}, fmt.Errorf("%w: another step was recorded first", authority.ErrStep)
	}
	p.host.Log.Info("share request", "step", a.Kind, "request", id)
	return list[i], nil
}

// planStep returns the ID of the request that a is about, and the changes that take the step.
func (p *Publisher) planStep(ctx context.Context, a governance.ShareAct) (string, []ledger.FactChange, error) {
	s, err := p.Shares(ctx)
	if err != nil {
		return "", nil, err
	}
	if err := p.listed(ctx, a.Wanted); err != nil {
		return "", nil, err
	}
	return s.Act(a, p.host.Config.Department, p.host.Clock())
}

// listed refuses to ask for what the provider's catalogue does not have in force. An item
// that it denies can be asked for: that is how a denial comes before the authority.
func (p *Publisher) listed(ctx context.Context, wanted *governance.CharterGrant) error {
	if wanted == nil {
		return nil
	}
	items, err := p.services.Member.Catalogue(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(items, func(c exchange.CatalogueItem) bool { return c.Holder == wanted.Provider && c.Item == wanted.Item }) {
		s, err := p.cluster.Snapshot(ctx)
		if to := s.Successions.Holder(wanted.Provider, wanted.Item); err == nil && to != wanted.Provider {
			return fmt.Errorf("%w: %s has moved to %s: send the request there", authority.ErrStep, wanted.Item, to)
		}
		return fmt.Errorf("%w: the catalogue of %s has no active item %s: see xinqiao catalogue list",
			authority.ErrStep, wanted.Provider, wanted.Item)
	}
	return nil
}
