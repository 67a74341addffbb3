package survey

import (
	"context"
	"sync"
	"time"
)

// computeTimeout bounds one computation of a cached value.
const computeTimeout = time.Minute

// A cache computes a value at most once at a time, so that other members cannot load this node by asking. A
// computation that hangs on a disk holds up no caller beyond its context.
type cache[T any] struct {
	compute func(context.Context) (T, error)
	clock   func() time.Time
	fresh   time.Duration // how long a result is used without computing again
	usable  time.Duration // how long it is used while the next computation is too slow

	mu      sync.Mutex
	value   T
	err     error
	at      time.Time
	running chan struct{} // closed when the computation ends; nil if there is none
}

func (c *cache[T]) get(ctx context.Context) (none T, _ error) {
	if done := c.refresh(ctx); done != nil {
		select {
		case <-done:
		case <-ctx.Done():
			if !c.youngerThan(c.usable) {
				return none, ctx.Err()
			}
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.value, c.err
}

func (c *cache[T]) youngerThan(age time.Duration) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.clock().Sub(c.at).Abs() < age
}

// refresh returns the end of the computation to wait for, or nil if the result is fresh.
func (c *cache[T]) refresh(ctx context.Context) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running != nil || c.clock().Sub(c.at).Abs() < c.fresh {
		return c.running
	}
	done := make(chan struct{})
	c.running = done
	go func() {
		defer close(done)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), computeTimeout)
		defer cancel()
		value, err := c.compute(ctx)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.value = value
		c.err = err
		c.at = c.clock()
		c.running = nil
	}()
	return done
}
