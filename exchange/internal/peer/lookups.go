package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"

	"xinqiao/crypto/channel"
	"xinqiao/exchange"
)

// lookups notes the dials that DNS holds up. A call that ends before the dial would otherwise see only its deadline.
type lookups struct {
	mu       sync.Mutex
	failures map[exchange.Dept]error // a department has one dial at a time
}

// trace returns the context for a dial. The caller calls done after the dial.
func (l *lookups) trace(ctx context.Context, dept exchange.Dept) (traced context.Context, done func()) {
	traced = channel.WithLookupTrace(ctx, func(err error) { l.note(dept, err) })
	return traced, func() { l.note(dept, nil) }
}

func (l *lookups) note(dept exchange.Dept, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failures == nil {
		l.failures = map[exchange.Dept]error{}
	}
	l.failures[dept] = err
}

// explain adds the pending or failed lookup to the error of a call that got no connection.
func (l *lookups) explain(dept exchange.Dept, err error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if cause := l.failures[dept]; cause != nil && !errors.As(err, new(*net.DNSError)) {
		return fmt.Errorf("%w: %w", cause, err)
	}
	return err
}
