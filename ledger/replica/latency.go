package replica

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// A leader whose disk is slow slows everybody: it writes each entry before it
// sends it. A follower whose disk is slow slows nobody, so a slow leader hands over.
const (
	slowWrite     = 30 * time.Millisecond // ten times the usual fsync of a busy disk
	latencyWrites = 16                    // that the mean is taken over, before it counts
	// erraticWrite is the mean at which a disk is slow although some of its writes are fast.
	erraticWrite = 500 * time.Millisecond
	// yieldPause is how long a node keeps the leadership that came back to it: when
	// all disks are slow, handing it round helps nobody.
	yieldPause = 5 * time.Minute
)

// writeLatency is how long writes to the raft log take.
type writeLatency struct {
	writing atomic.Bool // a write is in progress

	mu     sync.Mutex
	mean   time.Duration // later writes weigh more
	writes int           // since reset
	streak int           // slow writes in a row
}

func (p *writeLatency) took(d time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.writes++; p.writes == 1 {
		p.mean = d
	}
	p.mean += (d - p.mean) / latencyWrites
	p.streak++
	if d <= slowWrite {
		p.streak = 0
	}
}

// reset begins again, as this node begins to lead.
func (p *writeLatency) reset() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.writes = 0
}

// now returns the mean, and whether it is that of a slow disk. Waiting for a busy CPU raises the mean too, but
// leaves some writes fast.
func (p *writeLatency) now() (mean time.Duration, slow bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.mean, p.writes >= latencyWrites && (p.streak >= latencyWrites || p.mean > erraticWrite)
}

// yield hands leadership over when this node's disk is slow, and not again
// before yieldPause is over.
func (r *Replica) yield() {
	mean, slow := r.latency.now()
	if !slow || !r.yielded.IsZero() && time.Since(r.yielded) < yieldPause {
		return
	}
	r.yielded = time.Now() // a duration is measured, not a time told
	r.cfg.Log.Warn("the disk of this node is slow: it hands leadership over", "mean write", mean)
	if err := r.transfer(); err != nil {
		r.cfg.Log.Warn("leadership was not handed over", "err", err)
		return
	}
	r.count.yielded.Add(1)
}

// timed measures what reaches the disk.
type timed struct {
	raftLog
	latency *writeLatency
	stop    func(point string) // Config.Crash, which may delay
}

// StoreLogs implements raft.LogStore.
func (t timed) StoreLogs(logs []*raft.Log) error {
	t.latency.writing.Store(true)
	defer t.latency.writing.Store(false)
	began := time.Now()
	defer func() { t.latency.took(time.Since(began)) }()
	t.stop("log-before-write")
	if err := t.raftLog.StoreLogs(logs); err != nil {
		return err
	}
	t.stop("log-after-fsync")
	return nil
}
