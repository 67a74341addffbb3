package publish

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// ErrOlder: the ledger has had this version of the rules, or a newer one.
var ErrOlder = errors.New("the ledger already has this version or a later one: sign again")

// Publish puts the department's signed rules and restrictions on the ledger, as they lie
// in the rules directory now. Exchanges go on meanwhile: a decision that rested on the
// version before is made again. A bundle that everybody would refuse is refused here,
// with an error of package rule, and the one in force stays.
func (p *Publisher) Publish(ctx context.Context) ([]admin.Published, error) {
	return p.publishBundles(ctx, governance.RuleKinds()...)
}

// PublishKind publishes the signed bundle of one kind.
func (p *Publisher) PublishKind(ctx context.Context, kind rule.Kind) (err error) {
	switch kind {
	case rule.KindRoster:
		_, err = p.PublishRoster(ctx)
	case rule.KindMatters:
		_, err = p.PublishMatters(ctx)
	default:
		_, err = p.publishBundles(ctx, kind)
	}
	return err
}

func (p *Publisher) publishBundles(ctx context.Context, kinds ...rule.Kind) ([]admin.Published, error) {
	var list []admin.Published
	for _, kind := range kinds {
		change, version, err := p.signedChange(ctx, kind)
		if err == nil && change != nil {
			err = p.host.AppendFact(ctx, change)
		}
		if err != nil {
			return list, fmt.Errorf("%s: %w", kind, err)
		}
		if version > 0 {
			list = append(list, admin.Published{Kind: kind, Version: version, Changed: change != nil})
			p.host.Log.Info("signed bundle in force", "kind", string(kind), "version", version, "changed", change != nil)
		}
	}
	return list, nil
}

// signedChange returns the change that puts a signed bundle in force, nil when it is, and
// its version, 0 when there is none.
func (p *Publisher) signedChange(ctx context.Context, kind rule.Kind) (change *ledger.FactChange, version uint64, err error) {
	if err := governance.CheckNotReturned(p.host.Config.Rules, kind); err != nil {
		return nil, 0, err
	}
	signed, m, err := governance.ReadSigned(p.host.Config.Rules, kind)
	if err != nil || m.Version == 0 {
		return nil, 0, err
	}
	content, err := signed.Encode()
	if err != nil {
		return nil, 0, err
	}
	words, err := p.broker.Words(ctx)
	if err != nil {
		return nil, 0, err
	}
	var bundle rule.Bundle
	words.Published = true // another's catalogue may not be there yet
	err = p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		c := &ledger.FactChange{Type: factOf(kind), Key: string(p.host.Config.Department), Action: ledger.Set, Serial: m.Version,
			NotBefore: m.NotBefore, NotAfter: m.NotAfter, Content: content}
		old := v.Fact(c.Type, c.Key)
		switch {
		case old.In(v.Now()) && bytes.Equal(old.Content, content):
			return nil
		case old != nil && old.Serial >= m.Version:
			return fmt.Errorf("%w: version %d, and the ledger has %d", ErrOlder, m.Version, old.Serial)
		}
		c.Replaces = old.Ref().Version
		now := v.Now()
		terms, err := grounds.BundleTerms(p.host.Ledger.Origin(), &ledger.Fact{Type: c.Type, Key: c.Key, Serial: c.Serial, NotBefore: c.NotBefore,
			NotAfter: c.NotAfter, Time: now}, v.Fact(ledger.FactMember, c.Key), now)
		if err != nil {
			return err
		}
		change = c
		if kind != rule.KindRoster && kind != rule.KindMatters {
			bundle, err = rule.Open(p.host.ID.Engine, content, terms, words)
			return err
		}
		files, err := rule.OpenFiles(p.host.ID.Engine, content, terms)
		if err == nil && kind == rule.KindRoster {
			_, err = authority.DecodeRoster(files[rule.RosterFile])
		}
		return err
	})
	if err == nil {
		err = p.checkRuleFeatures(bundle)
	}
	return change, m.Version, err
}

func factOf(k rule.Kind) ledger.FactType {
	return map[rule.Kind]ledger.FactType{rule.KindRules: ledger.FactRules,
		rule.KindRestrictions: ledger.FactRestrictions,
		rule.KindRoster:       ledger.FactRoster, rule.KindMatters: ledger.FactMatters}[k]
}

// publishSigned is Publish at a start. What is refused is said and keeps nobody from
// starting: the ledger goes on with what it has, or denies.
func (p *Publisher) publishSigned(ctx context.Context) error {
	for _, publish := range []func(context.Context) ([]admin.Published, error){p.Publish, p.PublishRoster} {
		if _, err := publish(ctx); errors.Is(err, rule.ErrBundle) || errors.Is(err, ErrOlder) || errors.Is(err, governance.ErrTickets) || errors.Is(err, authority.ErrRoster) {
			p.host.Log.Warn("failed to publish the signed rules or roster", "err", err)
		} else if errors.Is(err, profile.ErrUnknown) {
			p.host.Log.Error("this node denies all requests, but still votes and replicates", "err", err)
		} else if err != nil {
			return err
		}
	}
	if different := host.UnsignedKinds(p.host.ID.Engine, p.host.Config); len(different) > 0 {
		p.host.Log.Warn("the rules or operators differ from the signed version, which still applies",
			"kinds", fmt.Sprint(different))
	}
	return nil
}

// RulesEnd returns when the bundles in force end, Unix seconds; nothing of those that are not.
func (p *Publisher) RulesEnd() map[rule.Kind]int64 {
	ends := map[rule.Kind]int64{}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second) // no scrape waits for a ledger that is behind
	defer cancel()
	// A ledger that cannot be read has figures of its own.
	_ = p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		for _, kind := range heldKinds() {
			if f := v.Fact(factOf(kind), string(p.host.Config.Department)); f.In(v.Now()) {
				ends[kind] = f.NotAfter
			}
		}
		return nil
	})
	return ends
}

// digestsOf returns what was struck out of a roster.
func digestsOf(f *ledger.Fact) (list [][]byte) {
	for _, s := range f.Struck {
		list = append(list, s.Digest[:])
	}
	return list
}

// RuleStanding returns what the department's rules go by, and which of them hold.
func (p *Publisher) RuleStanding(ctx context.Context) (governance.Standing, error) {
	s, err := p.cluster.Standing(ctx)
	if err != nil {
		return s, err
	}
	return s, p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		s.Rules = &governance.RuleStanding{Bundles: map[rule.Kind]governance.HeldBundle{}}
		if f := v.Fact(ledger.FactBaseline, string(exchange.Authority)); f != nil {
			s.Rules.Baseline = f.Content
		}
		member := v.Fact(ledger.FactMember, string(p.host.Config.Department))
		for _, kind := range heldKinds() {
			f := v.Fact(factOf(kind), string(p.host.Config.Department))
			if f == nil {
				continue
			}
			held := governance.HeldBundle{Serial: f.Serial, Struck: digestsOf(f)}
			terms, err := grounds.BundleTerms(p.host.Ledger.Origin(), f, member, v.Now())
			if err != nil {
				return err
			}
			if signed, _, err := rule.DecodeSigned(f.Content); f.In(v.Now()) && err == nil && signed.Check(p.host.ID.Engine, terms) == nil {
				held.Content = f.Content
			}
			s.Rules.Bundles[kind] = held
		}
		return nil
	})
}
