package node

import (
	"context"
	"errors"
	"maps"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
)

// meetEvery is the pause between two attempts of a node that knows no leader to hear
// from the others who may lead.
const meetEvery = 2 * time.Second

// flushWithin is how long signedMembers waits for entries that are new to reach the disk.
const flushWithin = 2 * time.Second

// signedMembers returns the authority's entries about members in force, with their
// proofs.
func (n *Node) signedMembers(ctx context.Context) (list []ledger.Signed, err error) {
	var versions []uint64
	err = n.ledger.Read(ctx, func(v *ledger.View) error {
		versions = nil
		add := func(f *ledger.Fact) {
			if f != nil && f.Active && f.Author == exchange.Authority {
				versions = append(versions, f.Version)
			}
		}
		add(v.Fact(ledger.FactCert, string(exchange.Authority)))
		for _, f := range v.All(ledger.FactMember) {
			if f.Active {
				add(f)
				add(v.Fact(ledger.FactCert, f.Key))
			}
		}
		return nil
	})
	flushed := n.clock().Add(flushWithin)
	for _, version := range versions {
		b, err := n.store.Leaf(version - 1)
		for errors.Is(err, ledger.ErrNotFound) && n.clock().Before(flushed) && ctx.Err() == nil {
			sleep(ctx, 10*time.Millisecond)
			b, err = n.store.Leaf(version - 1)
		}
		if errors.Is(err, ledger.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		leaf, _, err := ledger.DecodeLeaf(b)
		if err != nil {
			return nil, err
		}
		record, err := n.store.Frame(leaf.Frame)
		if err != nil {
			return nil, err
		}
		list = append(list, ledger.Signed{Record: record, Pos: leaf.Pos, Entry: leaf.Entry})
	}
	return list, err
}

// meetLoop asks the others, while this node knows no leader, who belongs to the
// ledger, and forgets it again when its own ledger names the leader.
func (n *Node) meetLoop(ctx context.Context) {
	tick := time.NewTicker(meetEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		leader := n.replica.Leader()
		if leader == "" {
			n.meet(ctx)
		} else if m, ok := n.ledger.AppliedMembers()[leader]; ok && m.Voter && n.met.Load() != nil {
			n.met.Store(nil)
		}
	}
}

// meet asks everybody whom this node knows.
func (n *Node) meet(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, recallWithin)
	defer cancel()
	known := n.members()
	answers := make(chan []ledger.Signed, len(known))
	for dept := range known {
		go func() {
			var list []ledger.Signed
			if dept != n.cfg.Department {
				var err error
				if list, err = n.client.Members(ctx, dept); err != nil {
					n.log.Debug("who belongs to the ledger is not told", "dept", string(dept), "err", err)
				}
			}
			answers <- list
		}()
	}
	all := governance.Membership{Members: map[exchange.Dept]ledger.Member{}, Certs: map[exchange.Dept]ledger.Certs{}}
	for range known {
		told := n.id.anchors.VerifyMembers(n.id.engine, <-answers, n.clock())
		maps.Copy(all.Members, told.Members)
		maps.Copy(all.Certs, told.Certs)
	}
	// What this node's own ledger knows counts, unless a vote has come since.
	for dept, m := range n.ledger.AppliedMembers() {
		if next, told := all.Members[dept]; !told || !next.Voter || m.Voter {
			delete(all.Members, dept)
		}
	}
	n.met.Store(&all)
}

// metMember returns a department of which others have told, and which this node's own
// ledger does not know as what it is.
func (n *Node) metMember(dept exchange.Dept) (ledger.Member, ledger.Certs, bool) {
	m := n.met.Load()
	if m == nil {
		return ledger.Member{}, ledger.Certs{}, false
	}
	member, ok := m.Members[dept]
	return member, m.Certs[dept], ok
}

// metVoters lists those of them that may lead.
func (n *Node) metVoters() (list []replica.Peer) {
	if m := n.met.Load(); m != nil {
		for dept, member := range m.Members {
			if member.Voter {
				list = append(list, replica.Peer{Dept: dept, Addr: member.Raft, Voter: true})
			}
		}
	}
	return list
}
