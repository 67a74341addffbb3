package node

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/broker"
	"xinqiao/exchange/governance"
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
	if _, _, err := governance.ReadRules(n.cfg.Rules); err != nil {
		return nil, err // what two administrators have signed there is published by Publish
	}
	standings, err := broker.NoStandings()
	return []ownFact{{typ: ledger.FactStatus, content: standings, first: true}}, err
}

// publishLoop brings the ledger's copy of this department's own facts in line
// with its files once this node is current, until it has or ctx ends.
func (n *Node) publishLoop(ctx context.Context, own []ownFact, items []exchange.CatalogueItem) {
	n.becomeCurrent(ctx)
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
		n.log.Debug("own facts are not on the ledger yet", "err", err)
		sleep(ctx, 200*time.Millisecond)
	}
}

func (n *Node) publish(ctx context.Context, own []ownFact) error {
	var changes []ledger.FactChange
	err := n.ledger.Read(ctx, func(v *ledger.View) error {
		changes = nil
		if m := v.Fact(ledger.FactMember, string(n.cfg.Department)); !m.In(v.Now()) {
			return errors.New("the ledger does not hold this department's membership yet")
		}
		for _, f := range own {
			c := ledger.FactChange{Type: f.typ, Key: cmp.Or(f.key, string(n.cfg.Department)), Action: ledger.Set, Content: f.content}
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
		c, err := n.renewal(v, false)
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
		go func() { errs <- n.appendFact(ctx, &changes[i]) }()
	}
	for range changes {
		err = errors.Join(err, <-errs)
	}
	return err
}

// appendFact has one change recorded.
func (n *Node) appendFact(ctx context.Context, c *ledger.FactChange) error {
	id, err := ledger.NewID()
	if err != nil {
		return err
	}
	placed, err := n.record(ctx, ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: id, Author: n.cfg.Department, Origin: n.clock().UnixMilli(), Fact: c})
	if err == nil && placed.Result != ledger.Committed {
		err = fmt.Errorf("%s: %s by %s", c.Type, placed.Result, placed.Slot)
	}
	return err
}

// record puts an entry of this department on the ledger and returns once this node has
// verified it. While the outcome is open it appends the same entry again: another
// would be recorded beside the first.
func (n *Node) record(ctx context.Context, e ledger.Entry) (ledger.Placed, error) {
	for ctx.Err() == nil {
		within, cancel := context.WithTimeout(ctx, 5*time.Second)
		placed, err := n.ledger.Append(within, e)
		cancel()
		switch {
		case errors.Is(err, ledger.ErrNotProposed), errors.Is(err, ledger.ErrUndetermined), errors.Is(err, ledger.ErrBusy):
			n.log.Debug("own entry waits", "kind", kindName(e), "err", err)
			sleep(ctx, 200*time.Millisecond)
			continue
		case err != nil:
			return placed, err
		}
		// Decisions, pages and searches read behind the watermark: before it has
		// passed the entry, this node does not yet go by what it has published.
		return placed, n.ledger.AwaitVerified(ctx, placed.Index+1)
	}
	return ledger.Placed{}, ctx.Err()
}

func sleep(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
	case <-t.C:
	}
}
