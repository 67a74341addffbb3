package ledger

import (
	"context"
	"time"
)

const (
	// roundEvery is the time between two rounds of cosigning while nobody waits for a checkpoint.
	roundEvery = 2 * time.Second
	// publishRest is the longest rest between two rounds of cosigning.
	publishRest = 500 * time.Millisecond
)

// A signal wakes one loop. Signals that are raised before the loop looks count as one.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// onWholeSecond returns a channel that receives after d, or up to a second sooner. A node's periodic work thus shares
// one wake-up, which costs more than most of that work.
func onWholeSecond(d time.Duration) <-chan time.Time {
	return time.After(d - time.Duration(time.Now().Nanosecond()))
}

// ticked reports whether t has ticked since the last call.
func ticked(t *time.Ticker) bool {
	select {
	case <-t.C:
		return true
	default:
		return false
	}
}

// restAfter does a round of cosigning and returns how long the next one waits for its turn. A
// round has every node sign, verify and write. Where nodes are so busy that it takes long, rounds
// at any price would take up most of what is left for the entries that they are about.
func restAfter(round func()) time.Duration {
	began := time.Now() // a duration is measured, not a time told
	round()
	took := time.Since(began)
	return max(publishEvery-took, min(2*took, publishRest))
}

// awaitRound rests, and then waits until a round is due or somebody needs one. It reports false when ctx has ended.
func (l *Ledger) awaitRound(ctx context.Context, rest time.Duration) bool {
	pause(ctx.Done(), rest)
	due := time.NewTimer(roundEvery - rest)
	defer due.Stop()
	for l.wantedSize() == 0 && !l.wantsClock() {
		select {
		case <-ctx.Done():
			return false
		case <-due.C:
			return true
		case <-l.publishNow:
		}
	}
	return ctx.Err() == nil
}

// wantedSize returns the size of the checkpoint that somebody on this node has waited for in vain, or 0.
func (l *Ledger) wantedSize() uint64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.wanted <= l.cosigned.size {
		return 0
	}
	return l.wanted
}

// AwaitCheckpoint blocks until a cosigned checkpoint has size leaves or ctx ends. It has the leader start a round
// at once, instead of when the next one is due.
func (l *Ledger) AwaitCheckpoint(ctx context.Context, size uint64) error {
	if err := l.waitFor(ctx, func() bool { return l.cosigned.size >= size || l.hasVerified(size) }); err != nil {
		return err
	}
	l.mu.Lock()
	if size > max(l.wanted, l.cosigned.size) {
		l.wanted = size
		l.involved.note(size, time.Now(), l.cfg.Self)
		l.publishNow.raise()
		l.requestNow.raise()
	}
	l.mu.Unlock()
	return l.waitFor(ctx, func() bool { return l.cosigned.size >= size })
}

// RequestLoop calls request whenever somebody on this node waits for a checkpoint, until ctx ends. request has the
// leader call Involve and AwaitCheckpoint. If it fails, the checkpoint comes with the next regular round. A bystander
// that only waits for entries requests the size 0.
func (l *Ledger) RequestLoop(ctx context.Context, request func(ctx context.Context, size uint64) error) {
	for {
		var size uint64
		select {
		case <-ctx.Done():
			return
		case <-l.entriesWanted:
		case <-l.requestNow:
			size = l.wantedSize()
			if size == 0 {
				continue
			}
		}
		if err := request(ctx, size); err != nil {
			l.cfg.Log.Debug("failed to request a checkpoint", "size", size, "err", err)
		}
	}
}
