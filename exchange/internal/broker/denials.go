package broker

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

const (

	// summariseEvery bounds how long a window that has ended waits for its summary.
	summariseEvery = 5 * time.Second
)

// DenialStats counts what was denied without an entry of its own.
type DenialStats struct {
	Counted    uint64 // since this node started
	Summarised uint64 // of them and of earlier ones, those whose summary is on the ledger
}

// tally is what one requester was denied within one window. It is durable
// before any denial leaves, so a restart neither forgets a denial nor opens the
// quota anew.
type tally struct {
	Recorded uint64    `cbor:"1,keyasint"` // with an entry each
	Counted  uint64    `cbor:"2,keyasint"` // without
	Chain    gm.Digest `cbor:"3,keyasint"` // over the requests counted
	Entry    ledger.ID `cbor:"4,keyasint"` // of the summary, chosen once
	Closed   bool      `cbor:"5,keyasint"` // the summary may be on its way: nothing is added any more
}

// tallyKey names a window by its requester and number.
func tallyKey(requester exchange.Dept, window int64) []byte {
	return binary.BigEndian.AppendUint64([]byte(requester+"\x00"), uint64(window))
}

func readTallyKey(key []byte) (requester exchange.Dept, window int64, ok bool) {
	at := len(key) - 9
	if at < 1 || key[at] != 0 {
		return "", 0, false
	}
	return exchange.Dept(key[:at]), int64(binary.BigEndian.Uint64(key[at+1:])), true
}

func windowOf(t time.Time) int64 { return t.UnixMilli() / fair.DenialWindow.Milliseconds() }

func windowEnd(job jobs.Job[[]byte]) time.Time {
	_, window, _ := readTallyKey(job.Key)
	return local.FromMillis((window + 1) * fair.DenialWindow.Milliseconds())
}

// tallyLock guards the windows of a requester. No department's name begins with
// a zero byte, so no request has the name of a lock like it.
func tallyLock(requester exchange.Dept) string { return "\x00denials\x00" + string(requester) }

// countDenial keeps a flood of denials from filling the ledger. It returns nil if this denial gets its own entry.
// Beyond the quota it returns an error for the requester, and the denial is recorded in a later summary.
func (b *Broker) countDenial(requester exchange.Dept, request gm.Digest, withinShare bool) error {
	quota := uint64(fair.DenialShare)
	if withinShare {
		quota = fair.DenialQuota
	}
	defer b.db.Lock(tallyLock(requester))()
	window := windowOf(b.member.Clock())
	t, _, err := b.tables.tallies.Get(tallyKey(requester, window))
	for err == nil && t.Closed { // the clock has gone back behind a summary
		window++
		t, _, err = b.tables.tallies.Get(tallyKey(requester, window))
	}
	if err != nil {
		return err
	}
	over := t.Recorded >= quota
	if !over {
		t.Recorded++
	} else {
		if t.Counted == 0 {
			t.Entry = ledger.NewID()
		}
		t.Counted++
		t.Chain = ledger.ChainDenial(b.member.Engine, t.Chain, request)
	}
	if err := b.tables.tallies.Put(tallyKey(requester, window), t); err != nil {
		return err
	}
	if !over {
		return nil
	}
	b.addDenialStats(1, 0)
	b.member.Crash("holder-after-count")
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeQuota, Op: "broker.Answer",
		Msg: fmt.Sprintf("more than %d requests of this department were denied within %v; "+
			"this one will be counted on the ledger, as number %d", quota, fair.DenialWindow, t.Counted),
		Hint: "find out why the earlier requests were denied; " +
			"denials are reported individually again after that period"}
}

// SummariseLoop puts on the ledger what was counted, until ctx ends.
func (b *Broker) SummariseLoop(ctx context.Context) {
	b.queues.summaries.Every(ctx, b.member.Log, summariseEvery, "failed to record denial summaries", b.summarise)
}

// summarise appends the summaries of the windows that have ended. One that fails
// does not hold up the others.
func (b *Broker) summarise(ctx context.Context) error {
	return b.queues.summaries.RunOnce(ctx, func(ctx context.Context, job jobs.Job[[]byte]) error {
		requester, window, _ := readTallyKey(job.Key)
		if err := b.sumUp(ctx, requester, window); err != nil {
			return fmt.Errorf("denials to %s: %w", requester, err)
		}
		return nil
	})
}

// sumUp closes a window, appends its summary and forgets it. Whatever fails, the
// same entry is appended again.
func (b *Broker) sumUp(ctx context.Context, requester exchange.Dept, window int64) error {
	key := tallyKey(requester, window)
	t, err := b.closeTally(requester, key)
	if err != nil {
		return err
	}
	if t.Counted > 0 {
		from := window * fair.DenialWindow.Milliseconds()
		to := from + fair.DenialWindow.Milliseconds()
		e := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindDenied, ID: t.Entry, Author: b.member.Self, Origin: to,
			Denied: &ledger.Denials{Requester: requester, From: from, To: to, Count: t.Counted, Chain: t.Chain}}
		b.member.Crash("holder-before-summary")
		// Whatever the ledger made of it, it is a leaf; with other content, from a tally
		// that an older copy of the disk does not have as it was, it stands as well.
		if _, err := b.member.Ledger.Append(ctx, e); err != nil && !errors.Is(err, ledger.ErrConflict) {
			return local.LedgerError("broker.summarise", err)
		}
		b.addDenialStats(0, t.Counted)
		b.member.Crash("holder-after-summary")
	}
	return b.tables.tallies.Delete(key)
}

func (b *Broker) closeTally(requester exchange.Dept, key []byte) (t tally, err error) {
	defer b.db.Lock(tallyLock(requester))()
	t, known, err := b.tables.tallies.Get(key)
	if err != nil || !known || t.Closed {
		return t, err
	}
	t.Closed = true
	return t, b.tables.tallies.Put(key, t)
}

func (b *Broker) addDenialStats(counted, summarised uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.denials.Counted += counted
	b.denials.Summarised += summarised
}

// Denials returns what was denied without an entry of its own.
func (b *Broker) Denials() DenialStats {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.denials
}
