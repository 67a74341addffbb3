package host

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
)

// Advertised returns the addresses at which others reach this node. Each defaults to its listen address, and is empty
// if that is a wildcard.
func Advertised(c Config) Listen {
	specific := func(addr string) string {
		if name, _, _ := net.SplitHostPort(addr); name == "" || net.ParseIP(name).IsUnspecified() {
			return ""
		}
		return addr
	}
	return Listen{
		Raft: cmp.Or(c.Advertise.Raft, specific(c.Listen.Raft)),
		Peer: cmp.Or(c.Advertise.Peer, specific(c.Listen.Peer)),
		Web:  cmp.Or(c.Advertise.Web, specific(c.Listen.Web)),

		Portal: cmp.Or(c.Advertise.Portal, specific(c.Listen.Portal)),
	}
}

// CheckAdvertised returns an error if the node advertises other addresses than the authority signed for it.
func CheckAdvertised(c Config, signed ledger.Member) error {
	own, want := Advertised(c), signed.Addresses(Number(c))
	for _, a := range [][3]string{{"raft", own.Raft, want.Raft}, {"peer", own.Peer, want.Peer}} {
		if a[1] != "" && a[1] != a[2] {
			return fmt.Errorf("this node's %s address is %s, but the authority signed %s", a[0], a[1], a[2])
		}
	}
	return nil
}

// membersFile returns the path of an optional governance snapshot. It gives the members' addresses to a node whose
// genesis file and ledger predate their moves.
func membersFile(c Config) string { return filepath.Join(filepath.Dir(c.Genesis), "members.json") }

// ReadMembersFile returns the memberships in membersFile that the authority signed.
func ReadMembersFile(c Config, id *Identity, now time.Time) (governance.Membership, error) {
	b, err := os.ReadFile(membersFile(c))
	if errors.Is(err, fs.ErrNotExist) {
		return governance.Membership{}, nil
	}
	var s governance.Snapshot
	if err == nil {
		s, err = governance.ReadSnapshot(b)
	}
	if err != nil {
		return governance.Membership{}, fmt.Errorf("%s: %w; replace it with the output of "+
			"xinqiao member list -o json, or remove it", membersFile(c), err)
	}
	return id.Anchors.VerifyMembers(id.Engine, s.Signed, now), nil
}

// addressBook holds the newest signed memberships that the node has seen outside its own ledger. It only decides where
// to dial: the channel still authenticates whoever answers.
type addressBook struct {
	mu    sync.Mutex
	known governance.Membership
}

func (b *addressBook) learn(m governance.Membership) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.known.Merge(m)
}

func (b *addressBook) lookup(dept exchange.Dept) (ledger.Member, uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.known.Members[dept], b.known.Serials[dept]
}

// Locate returns the newest signed membership of a department, for its addresses.
func (h *Host) Locate(dept exchange.Dept) (ledger.Member, bool) {
	recorded, serial := h.Ledger.AppliedMember(dept)
	learned, newer := h.addresses.lookup(dept)
	switch {
	case newer > serial:
		return learned, true
	case serial > 0 || recorded.Peer != "":
		return recorded, recorded.Peer != "" // not if it was withdrawn
	case learned.Peer != "":
		return learned, true
	}
	initial, ok := h.ID.Anchors.Members[dept]
	return initial, ok
}
