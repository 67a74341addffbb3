package host

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
)

// flushWithin is how long signedMembers waits for entries that are new to reach the disk.
const flushWithin = 2 * time.Second

// SignedMembers returns the authority's entries about members in force, with their
// proofs.
func (h *Host) SignedMembers(ctx context.Context) (list []ledger.Signed, err error) {
	var versions []uint64
	err = h.Ledger.Read(ctx, func(v *ledger.View) error {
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
	flushed := h.Clock().Add(flushWithin)
	for _, version := range versions {
		b, err := h.Store.Leaf(version - 1)
		for errors.Is(err, ledger.ErrNotFound) && h.Clock().Before(flushed) && ctx.Err() == nil {
			Sleep(ctx, 10*time.Millisecond)
			b, err = h.Store.Leaf(version - 1)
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
		record, err := h.Store.Frame(leaf.Frame)
		if err != nil {
			return nil, err
		}
		list = append(list, ledger.Signed{Record: record, Pos: leaf.Pos, Entry: leaf.Entry})
	}
	return list, err
}

// DiscoverMembers asks all known members for the signed memberships, admits those that the local ledger lacks,
// and learns the addresses of those that have moved.
func (h *Host) DiscoverMembers(ctx context.Context) {
	asked := h.Contacts()
	all := h.fetchMembers(ctx, asked)
	if len(all.Members) == 0 { // the voters may have moved or left, so try one of the others
		for dept := range h.Members() {
			if dept != h.Config.Department && !slices.Contains(asked, dept) {
				all = h.fetchMembers(ctx, []exchange.Dept{dept})
				break // the order of a map varies, so every member gets a turn
			}
		}
	}
	h.addresses.learn(all)
	// What this node's own ledger knows counts, unless a vote has come since.
	for dept, m := range h.Ledger.AppliedMembers() {
		if next, told := all.Members[dept]; !told || !next.Voter || m.Voter {
			delete(all.Members, dept)
		}
	}
	h.met.Store(&all)
}

// metMember returns a department of which others have told, and which this node's own
// ledger does not know as what it is.
func (h *Host) metMember(dept exchange.Dept) (ledger.Member, ledger.Certs, bool) {
	m := h.met.Load()
	if m == nil {
		return ledger.Member{}, ledger.Certs{}, false
	}
	member, ok := m.Members[dept]
	return member, m.Certs[dept], ok
}

// DiscoveredVoters lists the voters that DiscoverMembers found.
func (h *Host) DiscoveredVoters() (list []replica.Peer) {
	if m := h.met.Load(); m != nil {
		for dept, member := range m.Members {
			if member.Voter {
				list = append(list, replica.Peer{Dept: dept, Addr: member.Raft, Voter: true})
			}
		}
	}
	return list
}

// ForgetDiscovered drops the result of DiscoverMembers.
func (h *Host) ForgetDiscovered() { h.met.Store(nil) }

// fetchMembers returns the verified memberships that the departments' nodes report.
func (h *Host) fetchMembers(ctx context.Context, from []exchange.Dept) (all governance.Membership) {
	ctx, cancel := context.WithTimeout(ctx, PeerTimeout)
	defer cancel()
	answers := make(chan []ledger.Signed, len(from))
	for _, dept := range from {
		go func() {
			list, err := h.Peers.Members(ctx, dept)
			if err != nil {
				h.Log.Debug("failed to fetch the member list", "dept", string(dept), "err", err)
			}
			answers <- list
		}()
	}
	for range from {
		all.Merge(h.ID.Anchors.VerifyMembers(h.ID.Engine, <-answers, h.Clock()))
	}
	return all
}
