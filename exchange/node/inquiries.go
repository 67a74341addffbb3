package node

import (
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen/accesslist"
	"xinqiao/exchange/internal/citizen/inquiry"
)

// openInquiries assembles logins and the list of a person's accesses.
func (s *citizenServices) openInquiries(n *Node) {
	s.inquiries = inquiry.New(inquiry.Config{Party: n.broker.Party(), Post: n.host.Peers.Citizen,
		Members: func() []exchange.Dept { return slices.Collect(maps.Keys(n.host.Members())) },
		Revoked: n.people.Check, Record: n.broker.View, Sync: n.cluster.SyncWithLeader})
	s.network, s.logins = s.inquiries, s.inquiries
	s.accesses = accesslist.New(accesslist.Config{Party: n.broker.Party(), Network: s.network,
		Index: n.query.Subjects(), Deliveries: n.broker.Deliveries().About, Sync: n.cluster.SyncWithLeader})
}
