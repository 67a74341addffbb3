package logs

import (
	"bytes"
	"io"
	"log/slog"
	"sync"
	"time"
)

const (
	// queueBytes bounds the lines that wait for the reader. It is room for about 15,000 API requests.
	queueBytes = 4 << 20
	// stallsAfter is how long Close waits for a reader that takes no line.
	stallsAfter = 2 * time.Second
	// flushWithin bounds Close for a reader that is merely slow. The systemd unit allows 30 seconds for a stop.
	flushWithin = 10 * time.Second
)

// A Queue is a writer that never blocks. It passes each write on in the background, in order. When the queue is full it
// drops the oldest lines of the lowest priority, and counts them.
type Queue struct {
	out      io.Writer
	limit    int
	progress chan struct{} // receives after a line was passed on
	done     chan struct{} // closed when the queue is closed and empty

	mu         sync.Mutex
	changed    sync.Cond
	lines      [priorities][]line
	size       int
	sequence   uint64
	closed     bool
	dropped    [priorities]uint64
	unreported uint64
}

type line struct {
	sequence uint64
	text     []byte
}

// NewQueue starts a queue in front of out.
func NewQueue(out io.Writer) *Queue {
	q := &Queue{out: out, limit: queueBytes, progress: make(chan struct{}, 1), done: make(chan struct{})}
	q.changed.L = &q.mu
	go q.run()
	return q
}

// Write queues one record or message. It never fails.
func (q *Queue) Write(text []byte) (int, error) {
	p := priorityOf(text)
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(text) > q.limit {
		q.drop(p)
		return len(text), nil
	}
	q.sequence++
	q.lines[p] = append(q.lines[p], line{q.sequence, bytes.Clone(text)})
	q.size += len(text)
	for lowest := debug; q.size > q.limit; lowest++ {
		for q.size > q.limit && len(q.lines[lowest]) > 0 {
			q.removeOldest(lowest)
			q.drop(lowest)
		}
	}
	q.changed.Signal()
	return len(text), nil
}

// Dropped returns how many lines were lost since the start, by level.
func (q *Queue) Dropped() map[string]uint64 {
	q.mu.Lock()
	defer q.mu.Unlock()
	counts := map[string]uint64{}
	for p, count := range q.dropped {
		counts[priority(p).String()] = count
	}
	return counts
}

// Close waits until the queued lines are written, unless the reader stalls.
func (q *Queue) Close() {
	q.mu.Lock()
	q.closed = true
	q.changed.Signal()
	q.mu.Unlock()
	deadline := time.After(flushWithin)
	for {
		select {
		case <-q.progress:
			continue
		case <-q.done:
		case <-deadline:
		case <-time.After(stallsAfter):
		}
		return
	}
}

func (q *Queue) run() {
	defer close(q.done)
	direct := slog.New(slog.NewJSONHandler(q.out, nil))
	for {
		text, p, ok := q.next()
		if !ok {
			return
		}
		_, err := q.out.Write(text)
		if lost := q.account(p, err); lost > 0 {
			direct.Warn("log lines were dropped, because the log could not be written", "lines", lost)
		}
		select {
		case q.progress <- struct{}{}:
		default:
		}
	}
}

// next waits for the oldest line. ok is false when the queue is closed and empty.
func (q *Queue) next() (text []byte, p priority, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for q.size == 0 && !q.closed {
		q.changed.Wait()
	}
	for candidate, lines := range q.lines {
		if len(lines) > 0 && (!ok || lines[0].sequence < q.lines[p][0].sequence) {
			p = priority(candidate)
			ok = true
		}
	}
	if !ok {
		return nil, p, false
	}
	return q.removeOldest(p), p, true
}

// account records the result of a write. Once the reader has caught up, it returns the losses to report.
func (q *Queue) account(p priority, err error) (lost uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if err != nil {
		q.drop(p)
	} else if q.size == 0 {
		lost = q.unreported
		q.unreported = 0
	}
	return lost
}

func (q *Queue) removeOldest(p priority) []byte {
	text := q.lines[p][0].text
	q.lines[p][0] = line{}
	q.lines[p] = q.lines[p][1:]
	q.size -= len(text)
	return text
}

func (q *Queue) drop(p priority) {
	q.dropped[p]++
	q.unreported++
}
