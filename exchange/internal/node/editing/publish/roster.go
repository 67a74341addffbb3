package publish

import (
	"context"
	"errors"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// openRoster makes those the department's staff who are on its signed roster.
func (p *Publisher) openRoster() error {
	tickets, err := governance.SignedTickets(p.host.ID.Engine, p.host.Config.Rules)
	if err == nil {
		p.staff.Store(&tickets)
	}
	return err
}

// Tickets are of the people who may be named in a question.
func (p *Publisher) Tickets() []authority.Ticket {
	if t := p.staff.Load(); t != nil {
		return *t
	}
	return nil
}

// PublishRoster puts the roster in force that two administrators have signed, while
// exchanges go on. Once it returns, no node answers a question of anybody who is off it, nor
// takes a signature by a key that was replaced; those who stay are not disturbed.
func (p *Publisher) PublishRoster(ctx context.Context) ([]admin.Published, error) {
	if _, err := governance.SignedTickets(p.host.ID.Engine, p.host.Config.Rules); err != nil {
		return nil, err
	}
	if err := p.repeatSuspensions(ctx); err != nil {
		return nil, err
	}
	list, err := p.publishBundles(ctx, rule.KindRoster)
	if err != nil {
		return nil, err
	}
	return list, p.openRoster()
}

// ErrNobody: a suspension concerns nobody.
var ErrNobody = errors.New("no operator on the roster matches, or all are already suspended")

// Suspend takes people off the roster. It needs no signature, since it only narrows, and
// once it returns no node answers a question of theirs. Only a roster that reinstates them brings them back.
func (p *Publisher) Suspend(ctx context.Context, who admin.Suspension) ([]exchange.Operator, error) {
	named := map[exchange.Operator]bool{}
	for _, id := range who.Operators {
		named[id] = true
	}
	return p.strike(ctx, func(t authority.Ticket) bool {
		return named[t.Operator] || len(who.Key) > 0 && slices.Equal(who.Key, t.Key[:]) ||
			who.Unit != "" && who.Unit == t.Unit
	})
}

// repeatSuspensions strikes the new tickets of suspended people from a roster that waits for publication, unless it
// reinstates them. Its signers may not have known of the suspension, and another role or key gives another digest.
func (p *Publisher) repeatSuspensions(ctx context.Context) error {
	if change, _, err := p.signedChange(ctx, rule.KindRoster); change == nil || err != nil {
		return err
	}
	snapshot, err := p.RuleSnapshot(ctx)
	if err != nil {
		return err
	}
	staff, err := governance.ReadStaff(p.host.ID.Engine, p.host.Config.Rules, snapshot)
	if err != nil {
		return err
	}
	_, err = p.strike(ctx, func(t authority.Ticket) bool { return staff.Bars(p.host.ID.Engine, t) })
	if errors.Is(err, ErrNobody) {
		return nil
	}
	return err
}

// strike takes the digests of whoever is meant off the roster, and returns who that was.
func (p *Publisher) strike(ctx context.Context, meant func(authority.Ticket) bool) ([]exchange.Operator, error) {
	all, err := governance.ReadTickets(p.host.Config.Rules)
	if err != nil {
		return nil, err
	}
	all = append(all, p.Tickets()...) // a signer's copy of the file may lack those in force
	all = slices.DeleteFunc(all, func(t authority.Ticket) bool { return !meant(t) })
	var ids []exchange.Operator
	for batch := range slices.Chunk(all, ledger.MaxStruck) {
		struck, err := p.strikeBatch(ctx, batch)
		if err != nil {
			return nil, err
		}
		ids = append(ids, struck...)
	}
	if len(ids) == 0 {
		return nil, ErrNobody
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	p.host.Log.Warn("suspended", "operators", len(ids))
	return ids, nil
}

// strikeBatch strikes the tickets that are not struck yet, also those that wait for their publication.
func (p *Publisher) strikeBatch(ctx context.Context, tickets []authority.Ticket) (ids []exchange.Operator, err error) {
	c := &ledger.FactChange{Type: ledger.FactRoster, Key: string(p.host.Config.Department), Action: ledger.Strike}
	err = p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		ids, c.Content = nil, nil
		f := v.Fact(c.Type, c.Key)
		if f == nil {
			return nil
		}
		c.Replaces = f.Version
		taken := map[gm.Digest]bool{}
		for _, t := range tickets {
			if digest := t.Digest(p.host.ID.Engine); !taken[digest] && v.StruckAt(f, digest) == 0 {
				taken[digest] = true
				ids = append(ids, t.Operator)
				c.Content = append(c.Content, digest[:]...)
			}
		}
		if !v.HasStrikeRoom(f, len(taken)) { // only in upgrade mode
			return exchange.Errorf("until the features are enabled, at most %d roster entries can be suspended",
				ledger.MaxStruck)
		}
		return nil
	})
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	return ids, p.host.AppendFact(ctx, c)
}
