package health

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"xinqiao/exchange"
)

const (
	// maxLead is how far this node's clock may be ahead of the others' before it has jumped.
	maxLead = time.Minute
	// clockOpinions bounds the members that are asked for their time.
	clockOpinions = 6
	// recheckAfter is how long a clock that the members have not confirmed stays so without asking them again.
	recheckAfter = time.Second
)

// A ClockCheck finds out whether this node's clock can be trusted with what cannot be undone, such as deleting an
// expired record. It is safe for concurrent use.
type ClockCheck struct {
	Peers Peers
	// Members lists the other members, voters first.
	Members func() []exchange.Dept
	Clock   func() time.Time
	Log     *slog.Logger

	mu sync.Mutex // protects the fields below
	// agreed is the clock's time when the members last confirmed it. agreedAt and failedAt are readings of the
	// monotonic clock, which does not jump.
	agreed             time.Time
	agreedAt, failedAt time.Time
	warned             bool
}

// Agreed reports whether the other members have confirmed the clock since it last jumped ahead, or since the start.
// It asks them only if they have not. Without any response, the clock is not confirmed.
func (c *ClockCheck) Agreed(ctx context.Context) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	now, at := c.Clock().Round(0), time.Now()
	if !c.agreedAt.IsZero() && now.Sub(c.agreed) <= at.Sub(c.agreedAt)+maxLead {
		return true
	}
	if at.Sub(c.failedAt) < recheckAfter {
		return false
	}
	members := c.Members()
	agree, disagree := c.poll(ctx, members[:min(len(members), clockOpinions)], now)
	if agree > disagree || len(members) == 0 {
		c.agreed = now
		c.agreedAt = at
		c.warned = false
		return true
	}
	if ctx.Err() == nil {
		c.failedAt = time.Now()
	}
	if disagree > 0 && !c.warned {
		c.warned = true
		c.Log.Warn("this node's clock is ahead of the other members'; expiry and other background work wait for it")
	}
	return false
}

// poll counts the members whose clocks have reached about now, and those whose clocks have not.
func (c *ClockCheck) poll(ctx context.Context, members []exchange.Dept, now time.Time) (agree, disagree int) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	times := make(chan time.Time)
	for _, dept := range members {
		go func() {
			report, _ := Query(ctx, c.Peers, dept) // a member that does not respond has no opinion
			times <- report.Time
		}()
	}
	for range members {
		switch theirs := <-times; {
		case theirs.IsZero():
		case now.Sub(theirs) <= maxLead:
			agree++
		default:
			disagree++
		}
		if 2*agree > len(members) {
			cancel()
		}
	}
	return agree, disagree
}
