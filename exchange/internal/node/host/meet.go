package host

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
)

// SignedMembers returns the authority's entries about members in force, with their
// proofs.
func (h *Host) SignedMembers(ctx context.Context) ([]ledger.Signed, error) {
	return h.SignedMembersSince(ctx, 0)
}

// SignedMembersSince is like SignedMembers, but leaves out the members that have not changed after the ledger's first
// size entries. When a leader fails, every node asks at once, and the full list of a city would overload the voters.
func (h *Host) SignedMembersSince(ctx context.Context, size uint64) (list []ledger.Signed, err error) {
	var versions []uint64
	err = h.Ledger.Read(ctx, func(v *ledger.View) error {
		versions = nil
		for _, f := range v.All(ledger.FactMember) {
			if !f.Active {
				continue
			}
			if member := signedVersions(f, v.Fact(ledger.FactCert, f.Key)); len(member) > 0 && slices.Max(member) > size {
				versions = append(versions, member...)
			}
		}
		if len(versions) > 0 { // the authority may have signed them with a renewed certificate
			versions = append(signedVersions(v.Fact(ledger.FactCert, string(exchange.Authority))), versions...)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return h.SignedEntries(ctx, versions)
}

// SignedEntries returns the entries that made these versions of facts, each with its author's signature.
func (h *Host) SignedEntries(ctx context.Context, versions []uint64) (list []ledger.Signed, err error) {
	if slices.Max(append(versions, 0)) > h.Ledger.Stats().Flushed {
		err = h.Ledger.AwaitFlushed(ctx, h.Ledger.AppliedIndex()) // frames are read from the disk
	}
	for _, version := range versions {
		b, err := h.Store.Leaf(version - 1)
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

// signedVersions returns the versions of those facts that are in force and that the authority wrote.
func signedVersions(facts ...*ledger.Fact) (versions []uint64) {
	for _, f := range facts {
		if f != nil && f.Active && f.Author == exchange.Authority {
			versions = append(versions, f.Version)
		}
	}
	return versions
}

// DiscoverMembers asks this node's contacts for the signed memberships, admits those that the local ledger lacks,
// and learns the addresses of those that have moved.
func (h *Host) DiscoverMembers(ctx context.Context) {
	asked := h.Contacts()
	all, reached := h.fetchMembers(ctx, asked)
	if !reached { // the voters may have moved or left, so try one of the others
		for dept := range h.Members() {
			if dept != h.Config.Department && !slices.Contains(asked, dept) {
				all, _ = h.fetchMembers(ctx, []exchange.Dept{dept})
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

// fetchMembers returns the verified memberships that the departments' nodes report as newer than this node's ledger or
// genesis, and whether any node responded.
func (h *Host) fetchMembers(ctx context.Context, from []exchange.Dept) (all governance.Membership, reached bool) {
	ctx, cancel := context.WithTimeout(ctx, PeerTimeout)
	defer cancel()
	type response struct {
		list []ledger.Signed
		err  error
	}
	size := cmp.Or(h.Ledger.Size(), h.ID.Anchors.Size)
	responses := make(chan response, len(from))
	for _, dept := range from {
		go func() {
			list, err := h.Peers.MembersSince(ctx, dept, size)
			if err != nil {
				h.Log.Debug("failed to fetch the member list", "dept", string(dept), "err", err)
			}
			responses <- response{list, err}
		}()
	}
	for range from {
		r := <-responses
		reached = reached || r.err == nil
		all.Merge(h.ID.Anchors.VerifyMembers(h.ID.Engine, r.list, h.Clock()))
	}
	return all, reached
}
