package local

import (
	"sync"
	"time"
)

// A DailyQuota limits how many ledger entries each caller may cause in a UTC day. Counts restart with the process,
// which those callers cannot bring about. It is safe for concurrent use; the zero value allows nothing.
type DailyQuota struct {
	Limit int

	mu    sync.Mutex
	day   int64 // since 1970
	count map[string]int
}

// Take counts one use, or returns false if the caller has reached the limit.
func (q *DailyQuota) Take(caller string, now time.Time) bool { return q.TakeUpTo(q.Limit, caller, now) }

// TakeUpTo is Take with another limit.
func (q *DailyQuota) TakeUpTo(limit int, caller string, now time.Time) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.turn(now)
	if q.count[caller] >= limit {
		return false
	}
	q.count[caller]++
	return true
}

// Full reports whether the caller has reached the limit.
func (q *DailyQuota) Full(caller string, now time.Time) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.turn(now)
	return q.count[caller] >= q.Limit
}

// Most returns the caller with the most uses today, and their number.
func (q *DailyQuota) Most(now time.Time) (caller string, uses int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.turn(now)
	for c, n := range q.count {
		if n > uses {
			caller, uses = c, n
		}
	}
	return caller, uses
}

// turn resets the counts on a new day. The caller holds mu.
func (q *DailyQuota) turn(now time.Time) {
	if day := now.Unix() / (24 * 60 * 60); q.count == nil || q.day != day {
		q.day = day
		q.count = map[string]int{}
	}
}
