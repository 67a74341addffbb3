package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/internal/realtime"
	"xinqiao/exchange/internal/supply/source/quality"
)

const (
	scanInterval = time.Hour
	scanTimeout  = 10 * time.Minute
	// firstScanWait is how long a start waits for a scan, so that it can report a wrong query.
	firstScanWait = 2 * time.Second
	// scanPause is the pause after a scan in multiples of its duration, which bounds the load on the database.
	scanPause = 3
	// A table that has shrunk is scanned again after settleTime, at most settleScans times, until its size is stable.
	settleTime  = time.Second
	settleScans = 10
)

// scanner holds the scans of one item.
type scanner struct {
	reading sync.RWMutex         // shared while the index of scanned is read
	scanned atomic.Pointer[scan] // the last accepted scan or, before there is one, the last

	mu     sync.Mutex
	status scanStatus
}

type scanStatus struct {
	running chan struct{} // closed when the scan in progress ends; nil if there is none
	awaited bool          // a lookup needs that scan
	ended   realtime.Stopwatch
	took    time.Duration
	err     error // of the last scan

	rejected *scan // the last scan, if it is held
	cause    error // of that hold

	held            error              // of the last check in a lookup
	sampled         realtime.Stopwatch // when all of the sample was last looked up
	sampledSubjects int                // how many there was time for
	rows            int                // as the state query counts them, for an item without a scan
}

func (s *scanner) currentStatus() scanStatus {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status
}

func (s *scanner) update(change func(*scanStatus)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.status)
}

// mayPause reports whether the scan in progress is a routine one, without which lookups succeed.
func (s *scanner) mayPause(paused time.Duration) bool {
	status := s.currentStatus()
	return paused < source.MaxScanPause && s.scanned.Load() != nil && !status.awaited &&
		cmp.Or(status.err, status.cause, status.held) == nil
}

// swap puts a scan in force, and closes the previous one.
func (s *scanner) swap(next *scan) {
	s.reading.Lock()
	previous := s.scanned.Swap(next)
	s.reading.Unlock()
	if previous != nil {
		previous.index.Close()
	}
}

// Refresh starts a scan if the last one has expired, failed or is held. Unless wait is set, it waits only for the
// first run of a configured scan query, and briefly. After an error the previous scan stays in force.
func (t *finder) Refresh(ctx context.Context, item exchange.Item, wait bool) error {
	q := t.queries[item]
	last, status := q.scanned.Load(), q.currentStatus()
	if q.Scan == "" || last != nil && t.office.Clock().Sub(last.began) < scanInterval &&
		cmp.Or(status.err, status.cause, status.held) == nil {
		return nil
	}
	if done := t.rescan(q); wait || status.took == 0 && !q.derived {
		var timeout <-chan time.Time
		if !wait {
			timeout = time.After(firstScanWait)
		}
		select {
		case <-done:
		case <-timeout: // lookups are held until the scan ends
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if q.derived {
		return nil // the report has a warning
	}
	return q.currentStatus().err
}

// rescanBriefly starts a scan, and reports whether it has ended within half of the caller's time.
func (t *finder) rescanBriefly(ctx context.Context, q *query) bool {
	q.update(func(s *scanStatus) { s.awaited = true })
	deadline, _ := ctx.Deadline()
	done, patience := t.rescan(q), realtime.Until(deadline)/2
	if q.currentStatus().took > patience {
		return false
	}
	select {
	case <-done:
		return true
	case <-time.After(patience):
		return false
	}
}

// rescan starts a scan unless one is running. The result is closed when it has ended.
func (t *finder) rescan(q *query) <-chan struct{} {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.status.running == nil {
		done, pause := make(chan struct{}), scanPause*q.status.took-q.status.ended.Elapsed()
		q.status.running = done
		t.scans.Go(func() {
			defer close(done)
			next, err := t.stableScan(q, pause)
			if err == nil {
				q.adopt(next)
			} else if errors.Is(err, source.ErrHeld) {
				err = nil // the lookups report it
			}
			q.update(func(s *scanStatus) { s.running, s.awaited, s.ended, s.err = nil, false, realtime.Start(), err })
		})
	}
	return q.status.running
}

// stableScan scans after a pause. A table that has shrunk within the tolerance may be in the last part of a reload
// or the first part of a deletion, so its scan counts only once the next one agrees.
func (t *finder) stableScan(q *query, pause time.Duration) (*scan, error) {
	for n, before := 0, -1; n < settleScans; n, pause = n+1, settleTime {
		select {
		case <-time.After(pause):
		case <-t.ctx.Done():
			return nil, t.ctx.Err()
		}
		start := realtime.Start()
		ctx, paused := t.office.Yielding(t.ctx, q.mayPause)
		next, err := t.scan(ctx, q)
		if q.update(func(s *scanStatus) { s.took = start.Elapsed() - *paused }); err != nil {
			return nil, err
		}
		accepted := q.item.AcceptedRowCount()
		size := next.index.Size
		churn := size.Rows / 10_000 // a large table in use is never quite still
		if size.Rows >= accepted || q.item.Hold(size) != nil || max(size.Rows-before, before-size.Rows) <= churn {
			return next, nil
		}
		before = size.Rows
		next.index.Close()
	}
	return nil, source.Heldf("the number of rows keeps changing")
}

// adopt puts a scan in force, unless it is held and there is an accepted one.
func (q *query) adopt(next *scan) {
	cause, previous := q.item.Admit(next.index.Size), q.scanned.Load()
	if cause == nil {
		q.swap(next)
		q.update(func(s *scanStatus) { s.rejected, s.cause, s.held, s.sampled = nil, nil, nil, realtime.Stopwatch{} })
		return
	}
	keep := previous != nil && q.item.Hold(previous.index.Size) == nil
	if !keep {
		next.gone = nil // their return would prove nothing
	}
	if q.update(func(s *scanStatus) { s.rejected, s.cause, s.held = next, cause, cause }); keep {
		next.index.Close()
	} else {
		q.swap(next)
	}
}

// Report implements source.Reporter.
func (t *finder) Report(item exchange.Item) quality.Report {
	q := t.queries[item]
	q.checkTotals(q.scanned.Load())
	status := q.currentStatus()
	r := quality.Report{Rows: status.rows}
	if s := cmp.Or(status.rejected, q.scanned.Load()); s != nil {
		r = s.index.Report
	} else if q.Scan == "" || q.derived {
		r.Warning = "without a scan query, damaged or unusually spelled identifiers are not found"
	}
	if q.derived && status.err != nil {
		r.Warning = fmt.Sprintf("the scan that is derived from sql fails; set scan or state: %v", status.err)
	}
	r.Checks = q.spellingChecks()
	return source.WithHold(r, status.held)
}
