package health

import (
	"sync/atomic"
	"time"
)

// A Breaker limits calls that a hung disk or device can block for ever. The zero value is ready for use.
type Breaker struct{ overdue atomic.Int32 }

// Within returns the result of call, or false after the timeout. While an abandoned call is still blocked, it fails at
// once, so that repeated checks do not pile up threads.
func Within[T any](b *Breaker, timeout time.Duration, call func() T) (result T, ok bool) {
	if b.overdue.Load() > 0 {
		return result, false
	}
	done := make(chan T, 1)
	go func() { done <- call() }()
	select {
	case result = <-done:
		return result, true
	case <-time.After(timeout):
	}
	b.overdue.Add(1)
	go func() {
		<-done
		b.overdue.Add(-1)
	}()
	return result, false
}
