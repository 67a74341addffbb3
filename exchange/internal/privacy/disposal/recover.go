package disposal

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

const (
	askEvery = 2 * time.Second
	// awaitWithin is how long a read waits for the first attempt, so that it seldom fails for a holder that is running.
	awaitWithin = 3 * time.Second
)

// ErrAwaited is the cause of the error from Disposed while a holder has not returned its notes.
var ErrAwaited = errors.New("the holder has not returned its notes of disposals")

func awaitedKey(holder exchange.Dept) []byte { return []byte("disposals from\x00" + holder) }

// reconcile deletes the responses whose certificates the ledger has, and notes that every holder must be asked.
func (l *Log) reconcile(context.Context, lifecycle.Restore) ([]string, error) {
	var changes []records.Change
	for _, holder := range l.member.Ledger.Members() {
		if holder != l.member.Self {
			changes = append(changes, l.awaited.Set(awaitedKey(holder), l.member.Ledger.Verified()))
		}
	}
	keys, err := l.pendingKeys()
	if err == nil && len(changes) > 0 {
		err = l.member.DB.Commit(changes...)
	}
	return nil, errors.Join(err, l.finishAll(keys))
}

func (l *Log) finishAll(keys [][]byte) error {
	var errs []error
	for _, key := range keys {
		errs = append(errs, l.Finish(key))
	}
	return errors.Join(errs...)
}

// Disposed reports whether a response that is still stored has been disposed of. If the node cannot tell yet, the
// error is ErrAwaited. The caller has caught up with the ledger, which has the access at index.
func (l *Log) Disposed(ctx context.Context, access ledger.Entry, index uint64) (bool, error) {
	unknown, err := l.isAwaited(access.Author, index)
	if unknown {
		select {
		case <-l.asked:
		case <-ctx.Done():
		case <-time.After(awaitWithin):
		}
		unknown, err = l.isAwaited(access.Author, index)
	}
	if err != nil {
		return false, err
	}
	_, pending, err := l.cfg.Pending.Get(local.BodyKey(access.Author, access.ID))
	if err != nil || pending || !unknown {
		return pending, err
	}
	return false, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeRestored, Op: "broker.Answered",
		Msg: fmt.Sprintf("this node was restored, and %s has not yet said whether this response was disposed of",
			access.Author),
		Hint: "retry when that department's node is running", Err: ErrAwaited}
}

func (l *Log) isAwaited(holder exchange.Dept, index uint64) (bool, error) {
	size, awaited, err := l.awaited.Get(awaitedKey(holder))
	return awaited && index < size && err == nil, err
}

// recover asks each awaited holder until it has answered or left, or ctx ends.
func (l *Log) recover(ctx context.Context) {
	var first, all sync.WaitGroup
	for _, holder := range l.awaitedHolders() {
		first.Add(1)
		all.Go(func() {
			keys := l.await(ctx, holder, first.Done)
			// Deleting waits for a retry of the same request, which may itself be waiting for the first attempt.
			// Disposed already hides these responses, and their certificates finish what fails here.
			if err := l.finishAll(keys); err != nil {
				l.member.Log.Warn("failed to delete disposed responses after the restore", "holder", holder, "err", err)
			}
		})
	}
	first.Wait()
	close(l.asked)
	all.Wait()
}

// await returns the keys of the disposals that a holder has noted, or none if ctx ends first. It calls attempted once,
// after its first attempt.
func (l *Log) await(ctx context.Context, holder exchange.Dept, attempted func()) [][]byte {
	keys, err := l.fetch(ctx, holder)
	attempted()
	if err != nil && ctx.Err() == nil {
		l.member.Log.Warn("failed to ask a holder for the disposals since the backup; retrying",
			"holder", holder, "err", err)
	}
	for err != nil {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(askEvery):
			keys, err = l.fetch(ctx, holder)
		}
	}
	return keys
}

func (l *Log) awaitedHolders() (holders []exchange.Dept) {
	prefix := awaitedKey("")
	err := l.notes.EachFrom(prefix, func(key, _ []byte) error { // the same kind, without decoding
		holder, awaited := bytes.CutPrefix(key, prefix)
		if !awaited {
			return records.ErrStop
		}
		holders = append(holders, exchange.Dept(holder))
		return nil
	})
	if err != nil {
		l.member.Log.Error("failed to read which holders are awaited; restart the node", "err", err)
	}
	return holders
}

// fetch makes the disposals of which a holder has notes pending again, and then stops awaiting it.
func (l *Log) fetch(ctx context.Context, holder exchange.Dept) (keys [][]byte, err error) {
	for request := (message{}); ; {
		reply, err := l.send(ctx, holder, request)
		if err != nil && !errors.Is(err, errNotMember) {
			return nil, err
		}
		adopted, err := l.adopt(holder, reply.Notes)
		if err != nil {
			return nil, err
		}
		keys = append(keys, adopted...)
		if len(reply.Notes) < maxNotes || len(adopted) == 0 {
			break
		}
		request.After = reply.Notes[len(reply.Notes)-1].Entry
	}
	return keys, l.member.DB.Commit(l.awaited.Unset(awaitedKey(holder)))
}

// adopt makes the disposals in this department's own notes pending again, and returns their keys.
func (l *Log) adopt(holder exchange.Dept, notes []note) (keys [][]byte, err error) {
	var changes []records.Change
	for _, n := range notes {
		key, how, ok, err := l.open(holder, n)
		if err != nil {
			return nil, err
		}
		if !ok {
			continue
		}
		keys = append(keys, key)
		if _, pending, err := l.cfg.Pending.Get(key); err != nil {
			return nil, err
		} else if !pending {
			changes = append(changes, l.Schedule(key, how))
		}
	}
	if len(changes) == 0 {
		return keys, nil
	}
	return keys, l.member.DB.Commit(changes...)
}
