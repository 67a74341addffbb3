package inquiry

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"xinqiao/exchange"
)

const (
	// silentAfter is how long a call must have gone without a response to open the breaker.
	silentAfter = 2 * time.Second
	// trialWait is how long a caller waits for a service whose breaker is open.
	trialWait = 400 * time.Millisecond
)

// A breaker keeps services that hang from delaying more than their first callers. It is safe for concurrent use.
type breaker[T any] struct {
	open sync.Map // by service, whether a trial is running
}

// call runs fn with a timeout. While the service is silent, one call at a time is a trial, which continues in the
// background and closes the breaker at any response. The others fail at once.
func (b *breaker[T]) call(ctx context.Context, service string, timeout time.Duration,
	fn func(context.Context) (T, error)) (none T, _ error) {
	var result T
	var err error
	hangs := func(ctx context.Context) bool {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		patience, stop := context.WithTimeout(context.WithoutCancel(ctx), silentAfter)
		defer stop()
		result, err = fn(ctx)
		cause, ok := errors.AsType[net.Error](err)
		return err != nil && patience.Err() != nil && (ctx.Err() != nil || ok && cause.Timeout())
	}
	if _, open := b.open.Load(service); !open {
		if hangs(ctx) {
			b.open.LoadOrStore(service, false)
		}
		return result, err
	}
	if b.open.CompareAndSwap(service, false, true) {
		done := make(chan struct{})
		go func() {
			defer close(done)
			if hangs(context.WithoutCancel(ctx)) {
				b.open.Store(service, false)
			} else {
				b.open.Delete(service)
			}
		}()
		select {
		case <-done:
			return result, err
		case <-time.After(trialWait):
		}
	}
	return none, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Op: "inquiry.Call",
		Msg: service + " does not respond", Hint: "retry later"}
}
