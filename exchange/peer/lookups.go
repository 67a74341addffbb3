package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http/httptrace"
	"sync"

	"xinqiao/exchange"
)

// lookups notes the dials that DNS holds up. A call that ends before the dial would otherwise see only its deadline.
type lookups struct {
	failures sync.Map // exchange.Dept to error; a department has one dial at a time
}

// trace returns the context for a dial. The caller calls done after the dial.
func (l *lookups) trace(ctx context.Context, dept exchange.Dept) (traced context.Context, done func()) {
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		DNSStart: func(info httptrace.DNSStartInfo) {
			l.failures.Store(dept, &net.DNSError{Name: info.Host, Err: "no answer from DNS", IsTimeout: true})
		},
		DNSDone: func(info httptrace.DNSDoneInfo) { l.failures.Store(dept, info.Err) },
	}), func() { l.failures.Delete(dept) }
}

// explain adds the pending or failed lookup to the error of a call that got no connection.
func (l *lookups) explain(dept exchange.Dept, err error) error {
	noted, _ := l.failures.Load(dept)
	if cause, ok := noted.(error); ok && !errors.As(err, new(*net.DNSError)) {
		return fmt.Errorf("%w: %w", cause, err)
	}
	return err
}
