package host

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"xinqiao/ledger"
)

// A Subscriber consumes verified ledger entries in ledger order, including those that were not committed. Calls of
// Entry and Batch never overlap. Verification waits for them, so they must be quick and must not wait for the ledger.
//
// After a start, all subscribers receive the entries that one of them keeps or had pending, and then those since the
// last Progress that was stored. If none is usable, they receive every entry, except those in unreachable archives;
// that can also happen while the node runs. So a subscriber must be idempotent. Every field is optional.
type Subscriber struct {
	Entry func(ledger.VerifiedLeaf)   // called for each entry
	Batch func([]ledger.VerifiedLeaf) // called once all subscribers have seen each entry of a non-empty batch

	// Keep, called after Entry, reports whether the subscriber needs the entry after every start. Few may be kept.
	Keep func(ledger.VerifiedLeaf) bool
	// Pending returns the indices of the entries whose effects are not durable yet.
	Pending func() []uint64
	// Save makes the effects of the entries so far durable. It may return a state, which is stored encrypted under
	// Name. Restore receives that state after a start, before any entry; if it fails, it must have changed nothing.
	Save    func() ([]byte, error)
	Restore func([]byte) error
	Name    string
}

// Progress is what the subscribers need to continue from Next after a restart.
type Progress struct {
	Next   uint64
	Again  []uint64          // kept and pending entries, ascending; the last is Next-1, so that all see where they are
	States map[string][]byte // by Subscriber.Name
}

// Subscribers is a node's ordered list of subscribers.
type Subscribers struct {
	// Resume is ledger.Config.Resume. Set it before the ledger starts.
	Resume func() (again []uint64, next uint64)

	list      []Subscriber
	delivered atomic.Uint64

	mu   sync.Mutex
	kept map[uint64]bool // protected by mu
}

// Subscribe appends to the ordered list of subscribers. Call it before the ledger starts.
func (h *Host) Subscribe(s ...Subscriber) { h.Subscribers.list = append(h.Subscribers.list, s...) }

func (s *Subscribers) resume() (again []uint64, next uint64) {
	if s.Resume == nil {
		return nil, 0
	}
	return s.Resume()
}

func (s *Subscribers) deliver(batch []ledger.VerifiedLeaf) {
	for _, entry := range batch {
		for i := range s.list {
			sub := &s.list[i]
			if sub.Entry != nil {
				sub.Entry(entry)
			}
			if sub.Keep != nil && sub.Keep(entry) {
				s.keep(entry.Index)
			}
		}
	}
	for i := range s.list {
		if sub := &s.list[i]; sub.Batch != nil {
			sub.Batch(batch)
		}
	}
	s.delivered.Store(batch[len(batch)-1].Index + 1)
}

func (s *Subscribers) keep(index uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.kept == nil {
		s.kept = map[uint64]bool{}
	}
	s.kept[index] = true
}

// Delivered returns the index behind the latest entry that all subscribers have seen.
func (s *Subscribers) Delivered() uint64 { return s.delivered.Load() }

// Rewind notes that the entries will come again from the first. No delivery may be under way.
func (s *Subscribers) Rewind() { s.delivered.Store(0) }

// Save returns the progress up to next, which must be from 1 to an earlier result of Delivered.
func (s *Subscribers) Save(next uint64) (Progress, error) {
	s.mu.Lock()
	again := slices.Collect(maps.Keys(s.kept))
	s.mu.Unlock()
	for _, sub := range s.list { // first: an entry that stops being pending is then in the states
		if sub.Pending != nil {
			again = append(again, sub.Pending()...)
		}
	}
	again = append(slices.DeleteFunc(again, func(index uint64) bool { return index >= next }), next-1)
	slices.Sort(again)
	p := Progress{Next: next, Again: slices.Compact(again), States: map[string][]byte{}}
	for _, sub := range s.list {
		if sub.Save == nil {
			continue
		}
		state, err := sub.Save()
		if err != nil {
			return p, fmt.Errorf("save the %s: %w", sub.Name, err)
		}
		p.States[sub.Name] = state
	}
	return p, nil
}

// Restore hands the subscribers their states.
func (s *Subscribers) Restore(p Progress) error {
	for _, sub := range s.list {
		if sub.Restore == nil {
			continue
		}
		if err := sub.Restore(p.States[sub.Name]); err != nil {
			return fmt.Errorf("restore the %s: %w", sub.Name, err)
		}
	}
	return nil
}

// isFact returns a Subscriber.Keep for the entries about one type of fact.
func isFact(t ledger.FactType) func(ledger.VerifiedLeaf) bool {
	return func(verified ledger.VerifiedLeaf) bool {
		return verified.Entry.Fact != nil && verified.Entry.Fact.Type == t
	}
}
