package rollback

import (
	"context"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/ledger"
)

const (
	traceType   = "records-changed"
	traceEvery  = time.Second
	traceWithin = 2 * time.Second
)

// A Tracer appends a statement without content after a change that has no entry of its own, so that a Detector
// notices its loss. It is safe for concurrent use.
type Tracer struct {
	Host *host.Host

	due  atomic.Bool // a change awaits its statement
	busy atomic.Bool // there was a change in this interval, so further ones are left to Run
}

// Trace is party.Party.Trace. A single change waits for its statement, and those of an import share one a second.
func (t *Tracer) Trace(ctx context.Context) {
	t.due.Store(true)
	if !t.busy.Swap(true) {
		t.flush(ctx)
	}
}

// Run appends the statements that are due, until ctx ends.
func (t *Tracer) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-jobs.Tick(traceEvery):
			t.busy.Store(t.due.Load())
			t.flush(ctx)
		}
	}
}

// flush leaves the statement due if it fails: the change itself needs no quorum.
func (t *Tracer) flush(ctx context.Context) {
	h := t.Host
	if !t.due.Swap(false) || !h.Ledger.Enabled(ledger.FeatureCases) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, traceWithin)
	defer cancel()
	id, err := ledger.NewID()
	if err == nil {
		_, err = h.Ledger.Append(ctx, ledger.Entry{Suite: gm.Suite, Kind: ledger.KindStatement, ID: id,
			Author: h.Config.Department, Origin: h.Clock().UnixMilli(),
			Statement: &ledger.Statement{Type: traceType, Commitment: h.ID.Engine.Sum(id[:])}})
	}
	if err != nil {
		h.Log.Debug("failed to note a change of records on the ledger; retrying", "err", err)
		t.due.Store(true)
	}
}
