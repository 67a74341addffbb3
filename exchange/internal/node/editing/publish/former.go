package publish

import (
	"bytes"
	"maps"
	"slices"
	"sync"

	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// formerProvisions knows what earlier versions of the department's bundles have said. It is safe for concurrent use.
type formerProvisions struct {
	host  *host.Host
	table records.Table[provisions] // by kind

	mu     sync.Mutex
	cached map[rule.Kind]provisions
}

// provisions are the digests of governance.Provisions, up to a version of a bundle's fact. They are stored because the
// ledger may be pruned, and because only tickets, which are not kept, say who was on a roster.
type provisions struct {
	Version uint64   `cbor:"1,keyasint"`
	Current []string `cbor:"2,keyasint,omitempty"`
	Former  []string `cbor:"3,keyasint,omitempty"` // those that only earlier versions have
}

// of returns governance.HeldBundle.Former for the newest fact of a kind.
func (h *formerProvisions) of(kind rule.Kind, f *ledger.Fact) ([]string, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if known := h.cached[kind]; known.Version >= f.Version {
		return known.Former, nil
	}
	key := []byte("provisions/" + kind)
	known, _, err := h.table.Get(key)
	if err != nil {
		return nil, err
	}
	if known.Version < f.Version {
		if known, err = h.advance(kind, known, f); err != nil {
			return nil, err
		}
		if err := h.table.Put(key, known); err != nil { // the next start reads the ledger again
			h.host.Log.Warn("failed to note a signed bundle in the records", "kind", kind, "err", err)
		}
	}
	h.cached[kind] = known
	return known.Former, nil
}

// advance adds the versions that have followed known.
func (h *formerProvisions) advance(kind rule.Kind, known provisions, newest *ledger.Fact) (provisions, error) {
	var tickets []authority.Ticket
	if kind == rule.KindRoster {
		tickets, _ = governance.ReadTickets(h.host.Config.Rules) // signing fails while the file is damaged
	}
	former := map[string]bool{}
	for _, digest := range slices.Concat(known.Former, known.Current) {
		former[digest] = true
	}
	next := provisions{Version: newest.Version}
	var later map[string][]byte
	// The known version is read again, because its tickets may have been missing.
	err := host.EachVersion(h.host.Ledger, newest, max(known.Version, 1)-1, func(f *ledger.Fact) error {
		bundle, _ := decision.SignedBundle(h.host.Ledger.PartSource(), f) // a malformed one has had no effect
		unread := maps.Clone(bundle.Files)
		maps.DeleteFunc(unread, func(name string, text []byte) bool { return bytes.Equal(text, later[name]) })
		later = bundle.Files
		digests := governance.Provisions(h.host.ID.Engine, kind, unread, tickets)
		if f == newest {
			next.Current = digests
		}
		for _, digest := range digests {
			former[digest] = true
		}
		return nil
	})
	for _, digest := range next.Current {
		delete(former, digest)
	}
	next.Former = slices.Sorted(maps.Keys(former))
	return next, err
}
