package publish

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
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
			err = p.record(ctx, change)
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

// A publication is a signed bundle that is not in force yet.
type publication struct {
	fact   ledger.FactChange
	tree   parts.Tree // empty unless it stands in parts
	signed rule.Signed
}

// record puts a bundle in force. Its parts go first, and take effect together with its fact.
func (p *Publisher) record(ctx context.Context, next *publication) error {
	if err := p.host.AppendParts(ctx, next.tree); err != nil {
		return err
	}
	return p.host.AppendFact(ctx, &next.fact)
}

// signedChange returns what puts a signed bundle in force, nil when it is, and
// its version, 0 when there is none.
func (p *Publisher) signedChange(ctx context.Context, kind rule.Kind) (*publication, uint64, error) {
	if err := governance.CheckNotReturned(p.host.Config.Rules, kind); err != nil {
		return nil, 0, err
	}
	signed, m, err := governance.ReadSigned(p.host.Config.Rules, kind)
	if err != nil || m.Version == 0 {
		return nil, 0, err
	}
	content, tree, err := signed.Split(p.host.ID.Engine)
	if err != nil {
		return nil, 0, err
	}
	next := &publication{signed: signed, tree: tree, fact: ledger.FactChange{Type: factOf(kind),
		Key: string(p.host.Config.Department), Action: ledger.Set, Serial: m.Version, NotBefore: m.NotBefore,
		NotAfter: m.NotAfter, Content: content, Commitment: m.Root}}
	terms, inForce, err := p.placeOnLedger(ctx, &next.fact)
	if err != nil || inForce {
		return nil, m.Version, err
	}
	snapshot, err := p.RuleSnapshot(ctx)
	if err != nil {
		return nil, m.Version, err
	}
	if governance.Forked(p.host.Config.Rules, kind, snapshot) {
		return nil, m.Version, governance.ErrForked
	}
	return next, m.Version, p.checkBundle(ctx, signed, terms, snapshot)
}

// placeOnLedger sets the version that a bundle's change replaces, and returns the terms that it must meet now.
func (p *Publisher) placeOnLedger(
	ctx context.Context, c *ledger.FactChange,
) (terms rule.Terms, inForce bool, err error) {
	err = p.host.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		old := v.Fact(c.Type, c.Key)
		inForce = old.In(v.Now()) && bytes.Equal(old.Content, c.Content)
		if !inForce && old != nil && old.Serial >= c.Serial {
			return fmt.Errorf("%w: version %d, and the ledger has %d", ErrOlder, c.Serial, old.Serial)
		}
		c.Replaces = old.Ref().Version
		next := &ledger.Fact{Type: c.Type, Key: c.Key, Serial: c.Serial, NotBefore: c.NotBefore, NotAfter: c.NotAfter,
			Time: v.Now()}
		terms, err = decision.BundleTerms(p.host.Ledger.Origin(), next, v.Fact(ledger.FactMember, c.Key), v.Now())
		return err
	})
	return terms, inForce, err
}

// checkBundle refuses a bundle that is not properly signed, or whose changes do not compile. Matters have a review.
func (p *Publisher) checkBundle(
	ctx context.Context, signed rule.Signed, terms rule.Terms, snapshot governance.Snapshot,
) error {
	vocabulary, err := p.services.Member.RuleVocabulary(ctx)
	if err != nil {
		return err
	}
	vocabulary.Published = true // another's catalogue may not be there yet
	if err := signed.Check(p.host.ID.Engine, terms); err != nil || terms.Kind == rule.KindMatters {
		return err
	}
	if terms.Kind == rule.KindSystems {
		return p.checkSystems(signed)
	}
	if terms.Kind == rule.KindRoster {
		_, err := authority.DecodeRoster(signed.Files[rule.RosterFile])
		return err
	}
	_, err = rule.ParsePublished(terms.Publisher, signed.Files, p.KeptRules(snapshot, signed.Files), vocabulary)
	return err
}

func factOf(k rule.Kind) ledger.FactType {
	return map[rule.Kind]ledger.FactType{rule.KindRules: ledger.FactRules,
		rule.KindRestrictions: ledger.FactRestrictions,
		rule.KindRoster:       ledger.FactRoster, rule.KindMatters: ledger.FactMatters,
		rule.KindSystems: ledger.FactSignedSystems}[k]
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
