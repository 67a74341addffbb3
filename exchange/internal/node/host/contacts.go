package host

import (
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// fullMesh is the largest exchange in which every node routinely contacts every other.
const fullMesh = 10

// Contacts returns the other members that this node asks for checkpoints, members and status without being told to.
func (h *Host) Contacts() []exchange.Dept { return contacts(h.Members(), h.Config.Department) }

// Idle reports whether nothing depends on this node at present, so that its periodic work can slow down.
func (h *Host) Idle() bool { return h.Ledger.Idle(h.Config.Department) }

// contacts returns all other members for a voter or in a small exchange, and otherwise the voters. Connections
// between all pairs would need thousands of handshakes in a city.
func contacts(members map[exchange.Dept]ledger.Member, self exchange.Dept) []exchange.Dept {
	all := len(members) <= fullMesh || members[self].Voter
	return slices.DeleteFunc(slices.Sorted(maps.Keys(members)), func(d exchange.Dept) bool {
		return d == self || !all && !members[d].Voter
	})
}
