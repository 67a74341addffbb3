package peer

import (
	"context"
	"errors"
	"net"
	"testing"

	"xinqiao/crypto/channel"
	"xinqiao/exchange"
)

// checkHungDNS ends calls while the lookup for them hangs. dns is the caller's resolver.
func checkHungDNS(t *testing.T, caller *channel.Endpoint, dns *net.Resolver) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	dns.Dial = func(context.Context, string, string) (net.Conn, error) {
		cancel()
		<-t.Context().Done()
		return nil, net.ErrClosed
	}
	const host = "minzheng.test."
	c := NewClient(ClientConfig{Address: func(exchange.Dept) (string, bool) { return host + ":7444", true },
		Dial: func(ctx context.Context, addr string, d exchange.Dept) (net.Conn, error) {
			return caller.Dial(ctx, addr, string(d))
		}})
	defer c.Close()
	for _, call := range []string{"the call that dials", "a later call"} {
		_, err := c.Status(ctx, "minzheng")
		cause, ok := errors.AsType[*net.DNSError](err)
		if !ok || cause.Name != host || !errors.Is(err, ctx.Err()) || !exchange.Is(err, exchange.Unavailable) {
			t.Errorf("%s: %v", call, err)
		}
	}
}
