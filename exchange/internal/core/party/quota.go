package party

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
func (q *DailyQuota) Take(caller string, now time.Time) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if day := now.Unix() / (24 * 60 * 60); q.count == nil || q.day != day {
		q.day, q.count = day, map[string]int{}
	}
	if q.count[caller] >= q.Limit {
		return false
	}
	q.count[caller]++
	return true
}
