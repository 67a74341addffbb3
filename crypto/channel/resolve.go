package channel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"
)

const (
	lookupTimeout = 30 * time.Second       // a resolver gives each silent server 5 s, for each search domain
	fallbackDelay = 250 * time.Millisecond // before a dial uses the previous lookup, or the next address
)

// resolver connects to host names. Lookups outlive their dials, and a slow one is bridged with the previous result.
type resolver struct {
	dns *net.Resolver

	mu    sync.Mutex
	hosts map[string]lookup
}

// lookup is what is known of one host name.
type lookup struct {
	ips     []string      // from the last lookup that got an answer
	err     error         // of the last lookup
	running chan struct{} // closed when the lookup in progress ends; nil without one
	started time.Time
}

type lookupTraceKey struct{}

// WithLookupTrace makes Dial report the state of its DNS lookup: a *net.DNSError while it waits or if it has failed,
// and nil after success. It is for callers that may give up before the dial does.
func WithLookupTrace(ctx context.Context, report func(error)) context.Context {
	return context.WithValue(ctx, lookupTraceKey{}, report)
}

func noAnswer(host string, cause error) error {
	return &net.DNSError{Name: host, Err: "no answer from DNS", IsTimeout: true, UnwrapErr: cause}
}

// connect opens a TCP connection.
func (r *resolver) connect(ctx context.Context, addr string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	if _, err := netip.ParseAddr(host); err == nil || host == "" {
		return connectAny(ctx, []string{host}, port)
	}
	report, ok := ctx.Value(lookupTraceKey{}).(func(error))
	if !ok {
		report = func(error) {}
	}
	report(noAnswer(host, nil))
	found := r.resolve(ctx, host)
	report(found.err)
	if len(found.ips) == 0 {
		return nil, found.err
	}
	conn, err := connectAny(ctx, found.ips, port)
	if err != nil && found.err != nil {
		return nil, fmt.Errorf("%w; at the last known address: %w", found.err, err)
	}
	return conn, err
}

// resolve returns addresses, an error, or both if the addresses may be outdated.
func (r *resolver) resolve(ctx context.Context, host string) lookup {
	l := r.start(host)
	var fallback <-chan time.Time
	if len(l.ips) > 0 {
		fallback = time.After(fallbackDelay - time.Since(l.started))
	}
	select {
	case <-l.running:
	case <-fallback:
	case <-ctx.Done():
		return lookup{err: noAnswer(host, context.Cause(ctx))}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.hosts[host]
}

// start begins a lookup unless one is in progress.
func (r *resolver) start(host string) lookup {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := r.hosts[host]
	if l.running == nil {
		l.running = make(chan struct{})
		l.started = time.Now()
		r.hosts[host] = l
		go r.refresh(host, l)
	}
	return l
}

func (r *resolver) refresh(host string, previous lookup) {
	defer close(previous.running)
	ctx, cancel := context.WithTimeout(context.Background(), lookupTimeout)
	defer cancel()
	ips, err := r.dns.LookupHost(ctx, host)
	if len(ips) == 0 {
		ips = previous.ips // safe even if the name is gone: the handshake proves who answers
		if !errors.As(err, new(*net.DNSError)) {
			err = noAnswer(host, err)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hosts[host] = lookup{ips: ips, err: err}
}

// connectAny returns the first connection that succeeds. It tries the next address when one fails or is slow.
func connectAny(ctx context.Context, ips []string, port string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, connectWithin)
	defer cancel()
	conns := make([]net.Conn, len(ips))
	errs := make([]error, len(ips))
	var dials sync.WaitGroup
	for i, ip := range ips {
		turn, next := context.WithTimeout(ctx, fallbackDelay)
		dials.Go(func() {
			defer next()
			conns[i], errs[i] = new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(ip, port))
			if errs[i] == nil {
				cancel()
			}
		})
		<-turn.Done()
	}
	dials.Wait()
	first := cmp.Or(conns...)
	if first == nil {
		return nil, errs[0]
	}
	for _, conn := range conns {
		if conn != nil && conn != first {
			conn.Close()
		}
	}
	return first, nil
}
