package jobs

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange/internal/core/agreed"
	"xinqiao/exchange/internal/core/records"
)

// A Job is one record in a Queue.
type Job[T any] struct {
	Key   []byte
	Value T
}

// Options say how a Queue schedules its jobs. By default, each run handles every job, one at a time in key order.
type Options[T any] struct {
	Valid    func(Job[T]) bool      // a job that fails this check is reported and never handled
	Due      func(Job[T]) time.Time // the earliest time to handle a job; a run reads no job that is not due
	Group    func(Job[T]) string    // for PerGroup, Admit and RunBatches
	PerGroup int                    // the most jobs of one group that a run handles
	Shuffle  bool                   // select and handle jobs in an unpredictable order
	Workers  int                    // the most handlers that run at once
	FailFast bool                   // end a run at its first failure
	Quiet    func(error) bool       // failures that a run counts but does not return
}

// Stats is a snapshot of a Queue. Depth and Age describe the jobs that the latest run found when it began.
type Stats struct {
	Name     string        // the record kind
	Depth    int           // includes jobs that are not due yet
	Age      time.Duration // since the oldest job became due or, without Options.Due, since a run first saw it
	Failures uint64        // failed scans and handler calls since the process started
}

// A Queue is a table of pending work. A job is handled in every run from its due time until its handler commits
// Done, so handlers must be idempotent. A Queue is safe for concurrent use, but runs must not overlap.
type Queue[T any] interface {
	// Every calls run like the function Every, and sleeps while the queue is empty.
	Every(ctx context.Context, log *slog.Logger, interval time.Duration, warning string,
		run func(context.Context) error)
	// Len returns the number of jobs, due or not.
	Len() (int, error)
	// Enqueue returns the change that adds or reschedules a job, for the caller's transaction.
	Enqueue(key []byte, v T) records.Change
	// Done returns the change that removes a job, for the caller's transaction.
	Done(key []byte) records.Change
	// Keys returns the keys of all jobs, due or not.
	Keys() ([][]byte, error)
	// Admit counts one more job for a group unless it already has limit jobs. Each run resets the count from the table.
	Admit(group string, limit int) bool
	// Stats returns a snapshot without reading the store.
	Stats() Stats
	// RunOnce calls handle for each due job and returns the failures.
	RunOnce(ctx context.Context, handle func(context.Context, Job[T]) error) error
	// RunBatches is like RunOnce, with one call for each group that has due jobs. Groups come in no fixed order.
	RunBatches(ctx context.Context, handle func(context.Context, []Job[T]) error) error
}

// queue is behind an interface to keep builds short; see records.Source.
type queue[T any] struct {
	table    records.Unencrypted[T]
	each     func(fn func(key []byte, v T) error) error // in the order of Options.Due, if there is one
	clock    func() time.Time
	opts     Options[T]
	failures atomic.Uint64

	mu       sync.Mutex // protects the fields below
	depth    int
	admitted int                  // since the last scan
	groups   map[string]int       // jobs by group, with admissions; nil until Admit needs it
	dueSince map[string]time.Time // by key; replaced by each scan, never modified
}

// NewQueue returns a queue of the records in table.
func NewQueue[T any](table records.Unencrypted[T], clock func() time.Time, opts Options[T]) Queue[T] {
	if opts.Group == nil {
		opts.Group = func(Job[T]) string { return "" }
	}
	q := &queue[T]{table: table, each: table.Each, clock: clock, opts: opts}
	if opts.Due != nil {
		ordered := records.OrderBy(table, func(key []byte, v T) (time.Time, bool) {
			if job := (Job[T]{key, v}); q.valid(job) {
				return opts.Due(job), true
			}
			return time.Time{}, false
		})
		q.each = func(fn func([]byte, T) error) error { return ordered.EachSince(time.Time{}, fn) }
	}
	return q
}

func (q *queue[T]) valid(job Job[T]) bool { return q.opts.Valid == nil || q.opts.Valid(job) }

func (q *queue[T]) Every(ctx context.Context, log *slog.Logger, interval time.Duration, warning string,
	run func(context.Context) error) {
	WhileBusy(ctx, log, interval, warning, q.idle, run)
}

func (q *queue[T]) idle() <-chan struct{} {
	written := q.table.Written()
	if n, err := q.table.Count(); n > 0 || err != nil {
		return nil
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.depth, q.admitted, q.groups, q.dueSince = 0, 0, nil, nil
	return written
}

func (q *queue[T]) Len() (int, error) { return q.table.Count() }

func (q *queue[T]) Enqueue(key []byte, v T) records.Change { return q.table.Set(key, v) }

func (q *queue[T]) Done(key []byte) records.Change { return q.table.Unset(key) }

func (q *queue[T]) Keys() ([][]byte, error) { return q.table.Keys() }

func (q *queue[T]) Admit(group string, limit int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.groups == nil && q.depth+q.admitted < limit { // no group can be full, so none is counted
		q.admitted++
		return true
	}
	if q.groups == nil {
		q.groups = map[string]int{}
		_ = q.table.Each(func(key []byte, v T) error { // the next run reports what cannot be read
			q.groups[q.opts.Group(Job[T]{key, v})]++
			return nil
		})
	}
	if q.groups[group] >= limit {
		return false
	}
	q.groups[group]++
	return true
}

func (q *queue[T]) Stats() Stats {
	now := q.clock()
	q.mu.Lock()
	defer q.mu.Unlock()
	s := Stats{Name: q.table.Kind(), Depth: q.depth, Failures: q.failures.Load()}
	for _, since := range q.dueSince {
		s.Age = max(s.Age, now.Sub(since))
	}
	return s
}

func (q *queue[T]) RunOnce(ctx context.Context, handle func(context.Context, Job[T]) error) error {
	batches, err := q.scan()
	due := slices.Concat(batches...)
	if q.opts.Shuffle {
		shuffle(due)
	}
	return errors.Join(err, q.run(ctx, len(due), func(i int) error { return handle(ctx, due[i]) }))
}

func (q *queue[T]) RunBatches(ctx context.Context, handle func(context.Context, []Job[T]) error) error {
	batches, err := q.scan()
	return errors.Join(err, q.run(ctx, len(batches), func(i int) error { return handle(ctx, batches[i]) }))
}

// scan returns the jobs for one run, by group. With an error, it still returns the jobs that it could read.
func (q *queue[T]) scan() (batches [][]Job[T], err error) {
	q.mu.Lock()
	seen := q.dueSince
	q.mu.Unlock()
	depth, errCount := q.table.Count()
	now, dueSince, due := q.clock(), map[string]time.Time{}, map[string][]Job[T]{}
	var invalid error
	err = q.each(func(key []byte, v T) error {
		job := Job[T]{bytes.Clone(key), v}
		if !q.valid(job) {
			invalid = fmt.Errorf("malformed %s job %x", q.table.Kind(), key)
			return nil
		}
		group, since := q.opts.Group(job), cmp.Or(seen[string(key)], now)
		if q.opts.Due != nil {
			if since = q.opts.Due(job); since.After(now) {
				return records.ErrStop
			}
		}
		dueSince[string(key)], due[group] = since, append(due[group], job)
		return nil
	})
	if err = cmp.Or(err, invalid, errCount); err != nil {
		q.failures.Add(1)
	}
	for _, batch := range due {
		if q.opts.Shuffle {
			shuffle(batch)
		}
		if q.opts.PerGroup > 0 {
			batch = batch[:min(len(batch), q.opts.PerGroup)]
		}
		batches = append(batches, batch)
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.depth, q.admitted, q.groups, q.dueSince = depth, 0, nil, dueSince
	return batches, err
}

// run calls handle with the numbers below n. The calling goroutine is one of the workers.
func (q *queue[T]) run(ctx context.Context, n int, handle func(int) error) error {
	errs := make([]error, n)
	var next atomic.Int64
	work := func() {
		for ctx.Err() == nil && agreed.Clock(ctx) {
			i := int(next.Add(1)) - 1
			if i >= n {
				return
			}
			err := handle(i)
			if err == nil {
				continue
			}
			q.failures.Add(1)
			if q.opts.Quiet == nil || !q.opts.Quiet(err) {
				errs[i] = err
			}
			if q.opts.FailFast {
				next.Store(int64(n))
			}
		}
	}
	var workers sync.WaitGroup
	for range min(q.opts.Workers, n) - 1 {
		workers.Go(work)
	}
	work()
	workers.Wait()
	return cmp.Or(errors.Join(errs...), ctx.Err())
}
