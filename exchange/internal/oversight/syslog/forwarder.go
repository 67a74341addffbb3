// Package syslog forwards a node's audit events to a collector, at least once. It has no queue of its own: it follows
// the search index, the log of administrators' acts and the flags, and stores its progress, so nothing waits for it.
package syslog

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"iter"
	"log/slog"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
	"xinqiao/policy/misuse"
)

const (
	minBatch, maxBatch = 128, 16384 // events of each source; few after a failure, so that a slow collector advances
	history            = 10000      // the ledger entries before the first start that are looked at
)

// Config is what a Forwarder needs. Without a Collector it does nothing.
type Config struct {
	Self      exchange.Dept
	Collector *Collector
	DB        *records.DB
	Index     *index.Index
	IndexLag  func() (lag, of uint64)
	Viewed    func(exchange.Dept, ledger.ID, exchange.Viewing) (exchange.Viewing, error)
	Awaited   func(exchange.LedgerRow) bool // whether Viewed may yet learn of a row
	Acts      *adminlog.Log
	Flags     iter.Seq[detect.Summary]
	Restore   func() (recovery.State, error)
	Held      func() error // if set, it returns why nothing may be sent now; the events then wait
	Yield     func(context.Context)
	Clock     func() time.Time
	Log       *slog.Logger
}

const cursorKey = "cursor"

// progress is the cursor under cursorKey, or the delivered rules under a flag's ID.
type progress struct {
	cursor
	Rules []misuse.Rule `cbor:"6,keyasint,omitempty"`
}

// A Forwarder sends audit events while Run runs.
type Forwarder struct {
	cfg             Config
	settle, timeout time.Duration // of a delivery
	table           records.Table[progress]
	cursor          cursor // ahead of the stored one by entries that make no event
	sent            sentFlags
	status          atomic.Pointer[audit.SyslogStatus]
}

// New declares the cursor's table.
func New(cfg Config) *Forwarder {
	f := &Forwarder{cfg: cfg, settle: time.Second, timeout: 20 * time.Second,
		table: records.NewTable[progress](cfg.DB, "syslog", records.Indefinite, records.Kept)}
	if c := cfg.Collector; c != nil {
		f.status.Store(&audit.SyslogStatus{Address: c.Address, TLS: !c.PlainTCP})
	}
	return f
}

// Status returns nil without a Collector. It is safe for concurrent use.
func (f *Forwarder) Status() *audit.SyslogStatus { return f.status.Load() }

// Run forwards events until ctx ends.
func (f *Forwarder) Run(ctx context.Context) {
	for limit, pause := minBatch, time.Duration(0); ctx.Err() == nil && f.cfg.Collector != nil; {
		s, b, began := *f.Status(), batch{Config: f.cfg, limit: limit}, time.Now()
		if err := f.forward(ctx, &b, &s); err != nil && ctx.Err() == nil {
			if s.Error == "" {
				f.cfg.Log.Warn("failed to send audit events to syslog; this will be retried", "err", err)
			}
			s.Error, s.OldestPending = err.Error(), cmp.Or(s.OldestPending, f.cfg.Clock())
			limit, pause = minBatch, jobs.Backoff(pause, f.settle, 10*f.settle)
		} else if s.Error, pause = "", f.settle; b.more {
			paced := int(time.Duration(limit) * f.timeout / 4 / (time.Since(began) + 1)) // well within the timeout
			limit, pause = min(max(paced, minBatch), maxBatch), time.Millisecond
		} else {
			s.OldestPending = time.Time{}
		}
		f.status.Store(&s)
		select {
		case <-ctx.Done():
		case <-jobs.Tick(pause):
		}
	}
}

// forward fills and delivers a batch, and only then moves the cursor. A source that fails holds up no other.
func (f *Forwarder) forward(ctx context.Context, b *batch, s *audit.SyslogStatus) error {
	key, now := []byte(cursorKey), f.cfg.Clock()
	if f.cursor.Drained == 0 { // not loaded yet; after damage, it is zero and everything is sent again
		stored, found, err := f.table.Get(key)
		if _, size := f.cfg.IndexLag(); !found && err == nil {
			stored.cursor = cursor{Next: size - min(size, history), EntryAt: now.UnixMilli(), Drained: now.UnixMilli()}
			err = f.table.Put(key, stored)
		}
		if err != nil && (!found || exchange.Is(err, exchange.Unavailable)) {
			return err
		}
		if err := f.loadFlags(); err != nil {
			return err
		}
		f.cursor = stored.cursor
	}
	if f.cfg.Held != nil {
		if err := f.cfg.Held(); err != nil {
			return err
		}
	}
	b.cursor = f.cursor
	unread := errors.Join(b.addRestore(), b.addActs(now), b.addEntries(ctx, now))
	flags := b.addFlags(f.sent)
	if b.count > 0 || now.Sub(s.LastDelivery) >= time.Hour { // a trailer alone tests the connection
		s.OldestPending = cmp.Or(b.oldest, s.OldestPending)
		f.status.Store(new(*s))
		trailer := event{ID: "batch/" + rand.Text(), Time: now, Type: "batch", Result: "sent", Count: b.count}
		if err := f.deliver(ctx, b.frames, trailer.appendTo(nil, f.cfg.Self, f.cfg.Collector.Framing)); err != nil {
			return err
		} else if err := f.commit(b.cursor, flags); err != nil {
			return err
		}
		s.LastDelivery = now
	}
	f.cursor = b.cursor
	return unread
}
