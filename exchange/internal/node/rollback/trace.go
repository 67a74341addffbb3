package rollback

import (
	"context"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

const (
	traceType   = "records-changed"
	traceEvery  = time.Second
	traceWithin = 2 * time.Second
	markWithin  = 10 * time.Second
)

// A Tracer appends a statement that only its department can read after a change that has no entry of its own, so
// that a Detector notices its loss. It is safe for concurrent use.
type Tracer struct {
	host  *host.Host
	db    *records.DB
	table records.Unencrypted[struct{}] // has markingKey once every decision that needs a mark gets one

	due  atomic.Bool // a change awaits its statement
	busy atomic.Bool // there was a change in this interval, so further ones are left to Run
}

// NewTracer returns a Tracer and declares its table.
func NewTracer(h *host.Host, db *records.DB) *Tracer {
	return &Tracer{host: h, db: db,
		table: records.NewPlain(db, "restore", records.Empty(), records.Indefinite, records.Kept)}
}

// Trace is local.Member.Trace. A single change waits for its statement, and those of an import share one a second.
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
	if !t.due.Swap(false) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, traceWithin)
	defer cancel()
	if err := t.append(ctx, lifecycle.Mark{}); err != nil {
		t.host.Log.Debug("failed to note a change of records on the ledger; retrying", "err", err)
		t.due.Store(true)
	}
}

func (t *Tracer) append(ctx context.Context, m lifecycle.Mark) error {
	h := t.host
	id := ledger.NewID()
	sealed, err := mask(t.host, id, encodeMark(m))
	if err != nil {
		return err
	}
	_, err = h.Ledger.Append(ctx, ledger.Entry{Suite: gm.Suite, Kind: ledger.KindStatement, ID: id,
		Author: h.Config.Department, Origin: h.Clock().UnixMilli(),
		Statement: &ledger.Statement{Type: traceType, Commitment: sealed}})
	return err
}
