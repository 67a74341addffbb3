// Package recovery brings back, after a restore, the access details and legal bases that other departments hold, and
// lists what none of them holds.
//
// Both parties of an access keep the same encrypted detail. It contains the signed request, and so the legal basis
// and the case that the request opened. Every detail is checked against the ledger's commitments.
package recovery

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

const (
	retryEvery = 2 * time.Second
	// awaitWithin is how long a caller waits for the first attempt before it is told to retry.
	awaitWithin = 5 * time.Second
	// overlap is how many entries before the end of the backup are looked at too: a requester stores a detail after
	// the entry is committed, so the backup may have the entry alone.
	overlap = 1024
)

// Peers fetches details from other members. *peer.Client implements it.
type Peers interface {
	Details(ctx context.Context, dept exchange.Dept, request []byte) ([]byte, error)
}

// Config connects a Service to the tables that a recovered detail fills.
type Config struct {
	// Adopt restores the local records that can be derived from a detail. It must be idempotent.
	Adopt func(ctx context.Context, access ledger.Entry, body ledger.Body) error
	// Stored is called after a detail has been stored.
	Stored func(holder exchange.Dept, entry ledger.ID)
	Tables Tables
	// Revisit is called with the first ledger index that the backup may lack. It must be idempotent.
	Revisit func(ctx context.Context, first uint64) error
}

// A Service recovers this department's details and serves them to others. It is safe for concurrent use.
type Service struct {
	Record
	// AwaitCheck fails until the node knows whether it has lost records. A node replaces it before it serves requests.
	AwaitCheck func() error

	member    *local.Member
	cfg       Config
	marker    records.Table[uint64]
	attempted chan struct{} // closed once every peer has been asked
	once      sync.Once     // closes attempted

	mu          sync.Mutex
	unreachable map[exchange.Dept]bool
	awaited     map[exchange.Dept]bool // have not returned their part; nil before the scan
}

// newMarker declares the record that holds the first ledger index to recover, until recovery is complete.
func newMarker(db *records.DB) records.Table[uint64] {
	return records.NewTable[uint64](db, "authority", records.UntilDone, records.Kept)
}

const markerKey = "recover from"

// Schedule has the node recover from the end of a backup with size entries when it next starts.
func Schedule(db *records.DB, size uint64) error {
	marker, first := newMarker(db), size-min(size, overlap)
	if earlier, pending, err := marker.Get([]byte(markerKey)); err != nil || pending && earlier <= first {
		return err // the backup was made during another recovery
	}
	return marker.Put([]byte(markerKey), first)
}

// New returns a Service and declares its table.
func New(p *local.Member, cfg Config) *Service {
	return &Service{member: p, cfg: cfg, marker: newMarker(p.DB), attempted: make(chan struct{}),
		unreachable: map[exchange.Dept]bool{}, Record: NewRecord(p.DB), AwaitCheck: func() error { return nil }}
}

// Await returns nil once nothing more is expected from dept soon, and an Unavailable error otherwise. With an empty
// dept it waits only until every peer has been asked once.
func (s *Service) Await(ctx context.Context, dept exchange.Dept) error {
	if _, pending, err := s.marker.Get([]byte(markerKey)); err != nil || !pending {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, awaitWithin)
	defer cancel()
	select {
	case <-s.attempted:
		s.mu.Lock()
		defer s.mu.Unlock()
		if !s.unreachable[dept] {
			return nil
		}
	case <-ctx.Done():
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: "broker.Recover",
		Msg:  "this node was restored from a backup and is still recovering legal bases from their providers",
		Hint: "retry with the same idempotency key; the provider's node must be running"}
}

// Run recovers what Schedule has asked for. It returns when that is done or ctx ends.
func (s *Service) Run(ctx context.Context, peers Peers) {
	r := run{Service: s, peers: peers}
	for warned := false; ; warned = true {
		err := r.attempt(ctx)
		if err == nil || ctx.Err() != nil {
			return
		}
		if !warned {
			s.member.Log.Warn("recovery after the restore is incomplete; retrying", "err", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(retryEvery):
		}
	}
}

// run is the state of one call of Run.
type run struct {
	*Service
	peers   Peers
	missing map[exchange.Dept][]uint64 // accesses without a local detail, by other party; nil before the scan

	recovered, lost int // protected by mu
}

func (r *run) attempt(ctx context.Context) error {
	first, pending, err := r.marker.Get([]byte(markerKey))
	if err != nil || !pending {
		return err
	}
	if r.missing == nil {
		r.member.Crash("recovery-before-scan")
		if r.missing, err = r.scan(ctx, first); err != nil {
			return err
		}
	}
	depts := slices.Collect(maps.Keys(r.missing))
	r.expect(depts)
	left, errs := make([][]uint64, len(depts)), make([]error, len(depts))
	var fetching sync.WaitGroup
	for i, dept := range depts {
		fetching.Go(func() {
			if left[i], errs[i] = r.fetchAll(ctx, dept, r.missing[dept]); errs[i] != nil {
				errs[i] = fmt.Errorf("%s: %w", dept, errs[i])
			}
			r.mu.Lock()
			defer r.mu.Unlock()
			r.unreachable[dept] = errs[i] != nil
			if errs[i] == nil {
				delete(r.awaited, dept)
			}
		})
	}
	fetching.Wait()
	for i, dept := range depts {
		r.missing[dept] = left[i]
	}
	r.once.Do(func() { close(r.attempted) })
	if err := errors.Join(errs...); err != nil {
		return err
	}
	r.member.Log.Info("recovery after the restore is complete", "details", r.recovered, "unavailable", r.lost)
	return r.marker.Delete([]byte(markerKey))
}

// scan lists this department's accesses from an index on whose details are not stored here.
func (r *run) scan(ctx context.Context, first uint64) (map[exchange.Dept][]uint64, error) {
	if err := r.member.CatchUp(ctx); err != nil {
		return nil, err
	}
	if err := r.cfg.Revisit(ctx, first); err != nil {
		return nil, err
	}
	missing := map[exchange.Dept][]uint64{}
	for index, end := first, r.member.Ledger.Verified(); index < end && ctx.Err() == nil; index++ {
		leaf, e, err := r.member.EntryAt(index)
		if errors.Is(err, ledger.ErrArchived) {
			continue
		} else if err != nil {
			return nil, err
		}
		other, ok := otherParty(r.member.Self, e)
		if !ok || leaf.Result != ledger.Committed {
			continue
		}
		if _, erased, err := r.member.Ledger.Erased(e.Author, e.ID); err != nil {
			return nil, err
		} else if erased { // nobody has its detail, so nobody is awaited for it
			continue
		}
		if _, stored, err := r.member.Bodies.Get(local.BodyKey(e.Author, e.ID)); err != nil {
			return nil, err
		} else if !stored || r.isTable(e) { // a requester stores a table's index later than its detail
			missing[other] = append(missing[other], index)
		}
	}
	return missing, ctx.Err()
}

// otherParty returns the other party of an access, if self is one.
func otherParty(self exchange.Dept, e ledger.Entry) (exchange.Dept, bool) {
	switch a := e.Access; {
	case a == nil:
		return "", false
	case a.Holder == self:
		return a.Requester, true
	default:
		return a.Holder, a.Requester == self
	}
}

// fetchAll fetches and stores details from dept. With an error it returns the indices that are left.
func (r *run) fetchAll(ctx context.Context, dept exchange.Dept, indices []uint64) ([]uint64, error) {
	if len(indices) > 0 && !slices.Contains(r.member.Ledger.Members(), dept) {
		if err := r.giveUp(dept); err != nil {
			return indices, err
		}
		r.count(0, len(indices))
		return nil, nil
	}
	for len(indices) > 0 {
		details, err := fetch(ctx, r.peers, dept, indices[:min(len(indices), maxDetails)])
		if err == nil {
			err = r.store(ctx, indices, details)
		}
		if err != nil {
			return indices, err
		}
		indices = indices[len(details):]
	}
	return nil, nil
}

// store keeps the details that match their entries. The records derived from a detail are written before it, so a
// stored detail needs no more work after a crash.
func (r *run) store(ctx context.Context, indices []uint64, details [][]byte) error {
	var entries []ledger.Entry
	var changes []records.Change
	for i, sealed := range details {
		_, e, err := r.member.EntryAt(indices[i])
		if err != nil {
			return err
		}
		body, _, commitment, err := r.member.UnsealBody(e.ID, sealed)
		if exchange.Is(err, exchange.Unavailable) {
			return err // the keys are away
		}
		if err != nil || commitment != e.Access.Body {
			continue
		}
		if err := r.cfg.Adopt(ctx, e, body); err != nil {
			return err
		}
		if err := r.recoverTable(ctx, indices[i], e, body); err != nil {
			return err
		}
		entries, changes = append(entries, e), append(changes,
			r.member.Bodies.Set(local.BodyKey(e.Author, e.ID), sealed))
	}
	if len(changes) > 0 {
		if err := r.member.DB.Commit(changes...); err != nil {
			return err
		}
	}
	for _, e := range entries {
		r.cfg.Stored(e.Author, e.ID)
	}
	r.count(len(entries), len(details)-len(entries))
	return nil
}

func (r *run) count(recovered, lost int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.recovered, r.lost = r.recovered+recovered, r.lost+lost
}
