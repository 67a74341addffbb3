package ledger

import (
	"sync"
	"time"
)

// crowd decides how long the next frame waits for more writers. The writers of one frame finish together and return
// one by one. If the first were sent alone, single-entry frames would alternate with full ones. A frame therefore waits
// for as many writers as were active at once during the previous frame. That is one for a lone writer, however soon it
// returns. Only the append loop uses a crowd.
type crowd struct {
	writers  int
	deadline time.Time // counts from the end of the previous frame, so that nobody waits after a pause
	missed   int       // consecutive frames whose writers did not all come

	peak    float64 // the largest recent number of writers; it decays with each frame
	backlog int     // rises with each frame that left writers waiting
}

const (
	maxPatience = 4 * time.Millisecond
	maxMissed   = 4

	// From this backlog on, the load counts as sustained. A single burst, such as the requests of a case, stays below.
	sustainedBacklog     = 6
	maxSustainedPatience = 80 * time.Millisecond
	peakDecay            = 0.99
	sustainedRounds      = 8 // the patience under sustained load, in durations of the previous frame
	// From this peak on, a frame with one writer is chance, and does not end sustained load.
	busyPeak = 4
	// A frame of this size already shares its costs well, and waiting would leave the CPU idle.
	largeFrame = 16
)

// update plans the next frame after one that took round and carried some of the active writers. Under sustained load
// the next frame waits longer: the CPU is then the limit, and fewer frames lower the latency.
func (c *crowd) update(carried, active int, round time.Duration) {
	if time.Since(c.deadline) > round+maxSustainedPatience { // there was a pause, so the load has ended
		*c = crowd{missed: c.missed}
	}
	c.peak = max(c.peak*peakDecay, float64(active))
	switch {
	case active <= 1 && c.peak < busyPeak:
		c.backlog = 0
	case active > carried:
		c.backlog = min(c.backlog+1, sustainedBacklog)
	case c.backlog < sustainedBacklog:
		c.backlog = max(c.backlog-1, 0)
	}
	writers, patience := active, min(round/4, maxPatience)>>c.missed
	if c.backlog == sustainedBacklog && active > 1 && active < largeFrame {
		writers, patience = min(int(c.peak), largeFrame), min(sustainedRounds*round, maxSustainedPatience)
	}
	c.writers, c.deadline = writers, time.Now().Add(patience)
}

// writerGauge counts the calls that are waiting for their entries. It is safe for concurrent use.
type writerGauge struct {
	mu           sync.Mutex
	active, peak int
}

func (g *writerGauge) add(n int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.active += n
	g.peak = max(g.peak, g.active)
}

// reset returns the highest count since the previous reset.
func (g *writerGauge) reset() (peak int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	peak, g.peak = g.peak, g.active
	return peak
}

// gather returns the entries for the next frame, and the number of their writers.
func (l *Ledger) gather(first *appending, c *crowd) (batch []*appending, writers int) {
	size := 0
	for a := first; a != nil; a = l.nextWriter(writers, c) {
		l.pending.Add(-int64(a.size()))
		batch, size, writers = append(append(batch, a), a.with...), size+a.size(), writers+1
		if len(batch) > MaxFrameEntries-maxTogether || size >= MaxFrame/2 {
			break
		}
	}
	if writers < c.writers {
		c.missed = min(c.missed+1, maxMissed)
	} else if writers > 1 {
		c.missed = 0
	}
	return batch, writers
}

// nextWriter returns a queued or expected writer's entry, or nil if the frame should leave.
func (l *Ledger) nextWriter(gathered int, c *crowd) *appending {
	if len(l.queue) > 0 {
		return <-l.queue
	}
	if gathered < c.writers {
		select {
		case a := <-l.queue:
			return a
		case <-time.After(time.Until(c.deadline)):
		case <-l.stop:
		}
	}
	return nil
}
