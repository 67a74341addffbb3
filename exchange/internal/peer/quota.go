package peer

import (
	"sync"
	"time"

	"golang.org/x/time/rate"

	"xinqiao/exchange"
)

// quota keeps one department from taking what all need: places for calls that
// run at once, by route, and a rate of frames. Departments are admitted members,
// so their number bounds the maps.
type quota struct {
	places int
	rate   rate.Limit // frames a second, and the burst
	clock  func() time.Time

	mu      sync.Mutex
	running map[place]int
	buckets map[exchange.Dept]*rate.Limiter
}

type place struct {
	dept  exchange.Dept
	route string
}

func newQuota(places int, perSecond float64, clock func() time.Time) *quota {
	return &quota{places: places, rate: rate.Limit(perSecond), clock: clock,
		running: map[place]int{}, buckets: map[exchange.Dept]*rate.Limiter{}}
}

// enter takes a place for a call; release gives it back.
func (q *quota) enter(dept exchange.Dept, route string) (release func(), ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	p := place{dept, route}
	if q.running[p] >= q.places {
		return nil, false
	}
	q.running[p]++
	return func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.running[p]--
	}, true
}

// spend takes one frame from the department's rate.
func (q *quota) spend(dept exchange.Dept) bool {
	now := q.clock()
	q.mu.Lock()
	defer q.mu.Unlock()
	limiter := q.buckets[dept]
	if limiter == nil {
		limiter = rate.NewLimiter(q.rate, int(q.rate))
		q.buckets[dept] = limiter
	}
	limiter.SetLimitAt(now, q.rate) // lets an empty bucket refill after the clock is set back
	return limiter.AllowN(now, 1)
}
