package jobs

import (
	"context"
	"time"
)

// Tick returns a channel that receives after d, or up to a second sooner: on a whole second, or on a multiple of d if
// that is shorter. All periodic work of a process thus shares one wake-up, which costs more CPU than most of that work.
func Tick(d time.Duration) <-chan time.Time {
	return time.After(d - time.Duration(time.Now().UnixNano())%min(d, time.Second))
}

// idleRest is the longest that Rest adds.
const idleRest = 5 * time.Second

// Rest waits for a Tick of d, and then a few seconds more while idle reports true. idle may be nil.
func Rest(ctx context.Context, d time.Duration, idle func() bool) {
	for added := time.Duration(0); added <= idleRest; added += time.Second {
		select {
		case <-ctx.Done():
			return
		case <-Tick(d):
		}
		if idle == nil || !idle() {
			return
		}
		d = time.Second
	}
}
