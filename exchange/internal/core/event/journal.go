// Package event keeps a node's event journal, and feeds it to readers and consumers in order.
package event

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"
	"unique"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// Retention is how long the journal keeps an event. It outlasts the longest public holiday.
const Retention = 14 * 24 * time.Hour

// An Audience says which calling systems may read an event.
type Audience struct {
	// Scope is the API scope that a system needs. Without one, only in-process consumers get the event.
	Scope string `cbor:"1,keyasint,omitempty"`
	// System, if set, is the only system that gets the event.
	System string `cbor:"2,keyasint,omitempty"`
	// Unit lets the systems of this unit read an event without System, beside the department's own systems.
	Unit exchange.Unit `cbor:"3,keyasint,omitempty"`
}

// Asker returns the audience of an event about a system's own exchange.
func Asker(system string) Audience { return Audience{Scope: "exchange", System: system} }

// Everyone returns the audience of an event about the node itself.
func Everyone() Audience { return Audience{Scope: "*"} }

// A Draft is an event to be journalled. None of its fields may hold personal data.
type Draft struct {
	Type     exchange.EventType
	Ref      string
	Audience Audience
	// Key is for producers that may derive an event twice. Drafts with the same type, reference and key have the same
	// id, and only the first is journalled. A draft without a key gets a random id.
	Key string
}

// A Committer writes changes and their events in one transaction.
type Committer interface {
	Commit(drafts []Draft, changes ...records.Change) error
}

// Discard is the Committer of a program without a journal.
type Discard struct{ DB *records.DB }

// Commit writes only the changes.
func (d Discard) Commit(_ []Draft, changes ...records.Change) error { return d.DB.Commit(changes...) }

// stored is an event on disk, under its id.
type stored struct {
	Position position           `cbor:"1,keyasint"`
	Type     exchange.EventType `cbor:"2,keyasint"`
	Ref      string             `cbor:"3,keyasint"`
	Audience Audience           `cbor:"4,keyasint"`
}

// entry is an event in the in-memory index, which gives the order and lets a read skip other systems' events.
type entry struct {
	position position
	id       ledger.ID
	audience unique.Handle[Audience]
}

// Config is what a Journal needs.
type Config struct {
	DB     *records.DB
	Engine gm.Engine
	Clock  func() time.Time
	Log    *slog.Logger
	Idle   func() bool // reports whether scans can be rarer; it may be nil
}

// A Journal is a node's ordered list of events. It is safe for concurrent use.
type Journal struct {
	cfg     Config
	events  records.Unencrypted[[]byte]
	cursors records.Unencrypted[position]
	keyed   sync.Mutex // serializes the commits that must look for duplicates

	mu        sync.Mutex // protects the fields below
	index     []entry    // committed events, by position
	writing   []position // the first position of each commit in progress, ascending
	last      position   // the highest position given out
	floor     position   // events up to here are deleted, or precede the journal
	changed   chan struct{}
	consumers map[string]position // running consumers; their unread events do not expire
}

const floorKey = "floor"

// Open declares the journal's tables and loads its index.
func Open(cfg Config) (*Journal, error) {
	j := &Journal{
		cfg: cfg, changed: make(chan struct{}), consumers: map[string]position{},
		events:  records.NewPlain(cfg.DB, "event", records.Bytes[[]byte](), records.UntilExpired, records.Kept),
		cursors: records.NewPlain(cfg.DB, "eventcursor", records.Numbers[position](), records.Indefinite, records.Kept),
	}
	err := j.events.Each(func(key, raw []byte) error {
		var s stored
		if err := canon.Unmarshal(raw, &s); err != nil || len(key) != len(ledger.ID{}) {
			return fmt.Errorf("malformed event record %x", key)
		}
		j.index = append(j.index, entry{s.Position, ledger.ID(key), unique.Make(s.Audience)})
		j.last = max(j.last, s.Position)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("load the event journal: %w", err)
	}
	slices.SortFunc(j.index, func(a, b entry) int { return cmp.Compare(a.position, b.position) })
	floor, found, err := j.cursors.Get([]byte(floorKey))
	if err == nil && !found {
		floor = positionAt(cfg.Clock())
		err = cfg.DB.Commit(j.cursors.Set([]byte(floorKey), floor))
	}
	if err != nil {
		return nil, fmt.Errorf("load the event journal: %w", err)
	}
	j.floor, j.last = floor, max(j.last, floor)
	return j, nil
}

// Commit journals the events in one durable transaction with the changes. Concurrent commits share their writes.
func (j *Journal) Commit(drafts []Draft, changes ...records.Change) error {
	if slices.ContainsFunc(drafts, func(d Draft) bool { return d.Key != "" }) {
		j.keyed.Lock()
		defer j.keyed.Unlock()
	}
	drafts, entries, err := j.fresh(drafts)
	if err != nil {
		return err
	}
	if len(entries) == 0 {
		if len(changes) == 0 {
			return nil
		}
		return j.cfg.DB.Commit(changes...)
	}
	first := j.reserve(len(entries))
	changes = slices.Clip(changes)
	for i, d := range drafts {
		e := &entries[i]
		e.position = first + position(i)
		raw := canon.MustMarshal(stored{e.position, d.Type, d.Ref, d.Audience})
		changes = append(changes, j.events.Set(e.id[:], raw))
	}
	if err = j.cfg.DB.Commit(changes...); err != nil {
		entries = nil
	}
	j.publish(first, entries)
	return err
}

// fresh returns the drafts that are not in the journal yet, each with its index entry.
func (j *Journal) fresh(all []Draft) (drafts []Draft, entries []entry, err error) {
	seen := map[ledger.ID]bool{}
	for _, d := range all {
		id, known, err := j.identify(d)
		if err != nil {
			return nil, nil, err
		}
		if !known && !seen[id] {
			seen[id] = true
			drafts, entries = append(drafts, d), append(entries, entry{id: id, audience: unique.Make(d.Audience)})
		}
	}
	return drafts, entries, nil
}

func (j *Journal) identify(d Draft) (id ledger.ID, journalled bool, err error) {
	if d.Key == "" {
		return ledger.NewID(), false, nil
	}
	sum := j.cfg.Engine.Sum(gm.Preimage("xinqiao/event/v1", canon.MustMarshal([]string{string(d.Type), d.Ref, d.Key})))
	id = ledger.ID(sum[:len(id)])
	_, journalled, err = j.events.Get(id[:])
	return id, journalled, err
}

// reserve gives out n consecutive positions. Readers stop before them until publish.
func (j *Journal) reserve(n int) (first position) {
	j.mu.Lock()
	defer j.mu.Unlock()
	first = max(j.last+1, positionAt(j.cfg.Clock()))
	j.last = first + position(n-1)
	j.writing = append(j.writing, first)
	return first
}

func (j *Journal) publish(first position, entries []entry) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.index = slices.Insert(j.index, j.indexAfter(first), entries...)
	j.writing = slices.DeleteFunc(j.writing, func(p position) bool { return p == first })
	close(j.changed)
	j.changed = make(chan struct{})
}

// indexAfter returns the index of the first event behind p. The caller holds j.mu.
func (j *Journal) indexAfter(p position) int {
	i, _ := slices.BinarySearchFunc(j.index, p+1, func(e entry, p position) int { return cmp.Compare(e.position, p) })
	return i
}

// Horizon returns the time before which a cause is no news: it precedes the journal, or its event has expired. A
// producer that scans stored state skips such causes.
func (j *Journal) Horizon() time.Time {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.floor.time()
}

// Expire deletes the events that are older than Retention and that no running consumer still needs.
func (j *Journal) Expire(ctx context.Context) error { return j.ExpireFor(ctx) }

// ExpireFor is Expire, but deletes nothing while one of the expected consumers is not running.
func (j *Journal) ExpireFor(ctx context.Context, expected ...string) error {
	const perCommit = 1000
	for ctx.Err() == nil {
		j.mu.Lock()
		cutoff := positionAt(j.cfg.Clock().Add(-Retention))
		for _, p := range j.consumers {
			cutoff = min(cutoff, p)
		}
		for _, name := range expected {
			cutoff = min(cutoff, j.consumers[name])
		}
		expired := slices.Clone(j.index[:min(j.indexAfter(cutoff), perCommit)])
		if len(expired) == 0 {
			j.mu.Unlock()
			return nil
		}
		j.index, j.floor = j.index[len(expired):], expired[len(expired)-1].position
		changes := []records.Change{j.cursors.Set([]byte(floorKey), j.floor)}
		j.mu.Unlock()
		for _, e := range expired {
			changes = append(changes, j.events.Unset(e.id[:]))
		}
		if err := j.cfg.DB.Commit(changes...); err != nil {
			return err
		}
	}
	return ctx.Err()
}
