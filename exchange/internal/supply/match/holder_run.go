package match

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/roll"
	"xinqiao/ledger"
)

const (
	// runsAtOnce bounds memory and the load on the sources, while one slow source does not stop the others.
	runsAtOnce = 2
	maxWaiting = 256
	// awaitRun is how long a request for the result waits before the requester has to repeat it.
	awaitRun = 2 * time.Second
	// runLife is how long a finished run stays current if nobody fetches it. The data may change meanwhile.
	runLife = 3 * time.Minute
)

// ErrRunning reports a match that is not finished. The work continues, and a retry gets its result.
var ErrRunning error = &exchange.Error{Kind: exchange.Unavailable, Code: codeRunning,
	Msg: "the holder is matching the roll", Hint: "retry shortly with the same idempotency key"}

// A Source returns a finding for each person from one snapshot of its data, and the time of that data.
type Source func(ctx context.Context, people iter.Seq2[string, string]) ([]exchange.Presence, time.Time, error)

// run is one attempt at matching a roll. Nothing of it has left the node.
type run struct {
	entry     ledger.ID
	admission admission
	source    Source

	done     chan struct{} // closed once the fields below are set
	finished time.Time
	result   Result
	table    []byte
	err      error
}

// Result returns the result of an admission, given the digest of the request that was admitted. The first result is
// stored and stays the only one: otherwise each retry would be another match, against newer data.
func (h *Holder) Result(ctx context.Context, from exchange.Dept, entry ledger.ID, request gm.Digest, source Source) (
	Result, error) {
	defer h.member.DB.Lock(h.folder(entry).lockName())()
	a, err := h.get(from, entry)
	switch {
	case err != nil:
		return Result{}, err
	case a.Request != request || !a.hasRoll():
		return Result{}, ErrNoRoll
	case a.Result != nil:
		return *a.Result, nil
	}
	r := h.start(&run{entry: entry, admission: a, source: source, done: make(chan struct{})})
	ctx, cancel := context.WithTimeout(ctx, awaitRun)
	defer cancel()
	select {
	case <-r.done:
	case <-ctx.Done():
		return Result{}, ErrRunning
	}
	h.dropRun(entry) // after a failure, the next request starts again
	switch {
	case h.member.Clock().Sub(r.finished) > runLife:
		return Result{}, ErrRunning
	case r.err != nil:
		return r.result, r.err
	}
	return r.result, h.fix(r)
}

// start returns the run of an admission, which is next if there is none. If too many wait, a later request starts it.
func (h *Holder) start(next *run) *run {
	h.mu.Lock()
	defer h.mu.Unlock()
	if current := h.runs[next.entry]; current != nil {
		return current
	}
	select {
	case h.waiting <- next:
		h.runs[next.entry] = next
	default:
	}
	return next
}

func (h *Holder) dropRun(entry ledger.ID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.runs, entry)
}

// fix stores a result, and deletes its roll.
func (h *Holder) fix(r *run) error {
	if err := h.files.write(h.folder(r.entry).hits(), r.table); err != nil {
		return err
	}
	deleted, err := h.files.remove(h.folder(r.entry).roll())
	if err != nil {
		return err
	}
	r.admission.Result = &r.result
	return h.admissions.Put(r.entry[:], r.admission, deleted...)
}

// Piece returns a piece of a result's file. The one after the last is the list of the others' hashes.
func (h *Holder) Piece(entry ledger.ID, n int) ([]byte, error) {
	a, _, err := h.admissions.Get(entry[:])
	if err != nil {
		return nil, err
	}
	if a.Result != nil && n == len(a.Result.Hashes)/gm.HashSize {
		return a.Result.Hashes, nil
	}
	return h.files.chunk(h.folder(entry).hits(), n)
}

// Run matches rolls until ctx ends.
func (h *Holder) Run(ctx context.Context) {
	var workers sync.WaitGroup
	for range runsAtOnce {
		workers.Go(func() { h.work(ctx) })
	}
	workers.Wait()
}

func (h *Holder) work(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case r := <-h.waiting:
			var origin lookup.Origin
			r.err = h.match(lookup.WithOrigin(ctx, &origin), r)
			r.result.Load = origin.Load
			r.finished = h.member.Clock()
			close(r.done)
		}
	}
}

func (h *Holder) match(ctx context.Context, r *run) error {
	data, err := h.files.read(h.folder(r.entry).roll(), r.admission.Size)
	if err != nil {
		return err
	}
	started := h.member.Clock()
	people := roll.File(data).People(pauser(ctx, h.cfg.Yield))
	findings, asOf, err := r.source(ctx, people)
	if err != nil {
		return err
	}
	h.member.Crash("holder-during-match")
	if want := r.admission.Roll.RollSize(); len(findings) != want {
		return fmt.Errorf("the source has matched %d people instead of %d", len(findings), want)
	}
	r.result, r.table, err = newResult(h.member.Engine, people, findings)
	r.result.DataTime = cmp.Or(asOf, started).UnixMilli()
	return err
}
