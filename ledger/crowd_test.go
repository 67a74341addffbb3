package ledger

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// slowReplicator takes a commit's time before a frame is applied, and as long again until it reports that. A writer
// thus returns with its next entry while its previous frame is still in flight, as it does on a follower.
type slowReplicator struct{ Replicator }

const commitTime = 4 * time.Millisecond

func (r slowReplicator) Propose(ctx context.Context, frame []byte) error {
	time.Sleep(commitTime) // virtual time
	defer time.Sleep(commitTime)
	return r.Replicator.Propose(ctx, frame)
}

func TestLoneWriterNeverWaits(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{slow: true}, func(t *testing.T, w *world) {
		const entries = 2 * sustainedBacklog
		write := func(name string) {
			for i := range entries {
				if _, err := w.node("renshe").ack(fmt.Sprint(name, "/", i)); err != nil {
					t.Error(err)
				}
			}
		}
		alone := func(when string) {
			began := time.Now()
			write(when)
			if got, want := time.Since(began), (2*entries-1)*commitTime; got != want {
				t.Errorf("%s: %d entries took %v, want %v", when, entries, got, want)
			}
			w.settle()
		}
		alone("at first")
		before := w.last("renshe").Seq
		var crowd sync.WaitGroup
		for i := range 8 {
			crowd.Go(func() { write(fmt.Sprint(i)) })
		}
		crowd.Wait()
		if frames := w.last("renshe").Seq - before; frames > entries+1 {
			t.Errorf("eight writers of %d entries each needed %d frames", entries, frames)
		}
		w.settle()
		alone("after a crowd")
	})
}

func TestGather(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l, entry := &Ledger{queue: make(chan *appending, maxPending)}, &appending{raw: []byte("entry")}
		var c crowd
		for i := range 2 * maxMissed { // writers that do not return are waited for less and less
			c.update(5, 5, time.Millisecond)
			began := time.Now()
			batch, _ := l.gather(entry, &c)
			if want := time.Millisecond / 4 >> min(i, maxMissed); len(batch) != 1 || time.Since(began) != want {
				t.Errorf("after %d misses: %d entries in %v, want 1 in %v", i, len(batch), time.Since(began), want)
			}
		}
		c.update(2, 2, time.Millisecond)
		time.AfterFunc(time.Microsecond, func() { l.queue <- entry })
		if batch, _ := l.gather(entry, &c); len(batch) != 2 || c.missed != 0 {
			t.Errorf("%d entries of 2 writers, missed %d", len(batch), c.missed)
		}
		if c.update(5, 5, time.Hour); time.Until(c.deadline) != maxPatience {
			t.Errorf("after a slow frame it waits %v", time.Until(c.deadline))
		}
		for range 2 * MaxFrameEntries {
			l.queue <- entry
		}
		if batch, _ := l.gather(entry, &c); len(batch) != MaxFrameEntries-maxTogether+1 {
			t.Errorf("%d entries in a full frame", len(batch))
		}
	})
}

func TestOnlySustainedLoadWaitsLonger(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const round = 2 * time.Millisecond
		var c crowd
		patience := func() time.Duration { return time.Until(c.deadline) }
		for range 100 { // bursts, each followed by a quiet frame
			if c.update(1, 10, round); patience() > round/4 {
				t.Fatalf("a burst waits %v", patience())
			}
			c.update(9, 9, round)
		}
		for range sustainedBacklog {
			c.update(2, 3, round)
		}
		if patience() <= round || c.writers <= 3 || c.writers > 10 {
			t.Errorf("sustained load waits %v for %d writers", patience(), c.writers)
		}
		if c.update(2, 3, time.Hour); patience() != maxSustainedPatience {
			t.Errorf("after a slow frame it waits %v", patience())
		}
		if c.update(largeFrame, largeFrame+1, round); patience() > round/4 {
			t.Errorf("after a large frame it waits %v", patience())
		}
		if c.update(1, 1, round); c.writers != 1 {
			t.Errorf("a lone writer waits for %d writers", c.writers)
		}
		c.update(2, 3, round)
		if patience() <= round {
			t.Errorf("one lone writer has ended the sustained load: it waits %v", patience())
		}
		<-time.After(time.Second)
		c.update(2, 3, round)
		if patience() > round/4 {
			t.Errorf("after a pause it waits %v", patience())
		}
	})
}
