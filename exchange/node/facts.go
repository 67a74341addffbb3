package node

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/broker"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/ledger"
)

// ownFact is one fact that this department itself puts on the ledger. Without
// content it has none, and withdraws an earlier one.
type ownFact struct {
	typ     ledger.FactType
	content []byte
	key     string // the department's name when empty
	first   bool   // content is only what there is to begin with: the ledger knows better
}

// readOwnFacts reads what this department's node publishes by itself beside the catalogue: a first
// list of how licences stand.
func (n *Node) readOwnFacts() ([]ownFact, error) {
	if _, _, err := governance.ReadRules(n.host.Config.Rules); err != nil {
		return nil, err // what two administrators have signed there is published by Publish
	}
	standings, err := broker.NoStandings()
	return []ownFact{{typ: ledger.FactStatus, content: standings, first: true}}, err
}

// publishLoop brings the ledger's copy of this department's own facts in line
// with its files once this node is current, until it has or ctx ends.
func (n *Node) publishLoop(ctx context.Context, own []ownFact, items []exchange.CatalogueItem) {
	n.cluster.AwaitCurrent(ctx)
	for ctx.Err() == nil {
		err := n.publish(ctx, own)
		if err == nil {
			err = n.publishAtStart(ctx, items)
		}
		if err == nil {
			err = n.publishSigned(ctx)
		}
		if err == nil {
			n.published.Store(true)
			return
		}
		n.host.Log.Debug("own facts are not on the ledger yet", "err", err)
		host.Sleep(ctx, 200*time.Millisecond)
	}
}

func (n *Node) publish(ctx context.Context, own []ownFact) error {
	var changes []ledger.FactChange
	err := n.host.Ledger.Read(ctx, func(v *ledger.View) error {
		changes = nil
		if m := v.Fact(ledger.FactMember, string(n.host.Config.Department)); !m.In(v.Now()) {
			return errors.New("the ledger does not hold this department's membership yet")
		}
		for _, f := range own {
			c := ledger.FactChange{Type: f.typ, Key: cmp.Or(f.key, string(n.host.Config.Department)), Action: ledger.Set, Content: f.content}
			old := v.Fact(f.typ, c.Key)
			if f.first && old != nil {
				c.Content, f.content = old.Content, old.Content
			}
			switch {
			case f.content == nil && (old == nil || !old.Active), old != nil && old.Active && bytes.Equal(old.Content, f.content):
				continue
			case f.content == nil:
				c.Action = ledger.Withdraw
			case old != nil:
				c.Replaces = old.Version
			}
			changes = append(changes, c)
		}
		c, err := n.host.RenewalChange(v, false)
		if c != nil {
			changes = append(changes, *c)
		}
		return err
	})
	if err != nil {
		return err
	}
	errs := make(chan error, len(changes))
	for i := range changes { // together, so that they share a frame
		go func() { errs <- n.host.AppendFact(ctx, &changes[i]) }()
	}
	for range changes {
		err = errors.Join(err, <-errs)
	}
	return err
}
