package server

import (
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// rateLimiter bounds how fast each system sends requests, so that one that runs wild does not take
// the node from the others. A system may save up one second's worth.
type rateLimiter struct {
	mu  sync.Mutex
	sys map[sender]*rate.Limiter // mu protects it
}

type sender struct {
	system string
	lane   lane
}

func newRateLimiter() *rateLimiter { return &rateLimiter{sys: map[sender]*rate.Limiter{}} }

// takes counts a request, and reports whether the system may still send it.
func (p *rateLimiter) takes(sys System, in lane, now time.Time) bool {
	if sys.Rate <= 0 {
		return true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	limiter := p.sys[sender{sys.Name, in}]
	if limiter == nil {
		limiter = rate.NewLimiter(rate.Limit(sys.Rate), sys.Rate)
		p.sys[sender{sys.Name, in}] = limiter
	}
	// A reload can change the rate. Setting it also moves the limiter to now, without which an empty
	// bucket would not refill after the clock is set back.
	limiter.SetLimitAt(now, rate.Limit(sys.Rate))
	limiter.SetBurstAt(now, sys.Rate)
	return limiter.AllowN(now, 1)
}
