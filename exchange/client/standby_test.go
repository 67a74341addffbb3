package client_test

import (
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"io"
	"log"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/server"
)

// A host speaks HTTP/2, as a node does. While it is frozen, it accepts connections and sends nothing.
type host struct {
	net.Listener
	server   *httptest.Server
	frozen   atomic.Bool
	requests atomic.Int32
}

type hostConn struct {
	net.Conn
	host *host
}

func (h *host) Accept() (net.Conn, error) {
	conn, err := h.Listener.Accept()
	return hostConn{conn, h}, err
}

func (c hostConn) Write(b []byte) (int, error) {
	if c.host.frozen.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func newHost(t *testing.T, handler http.HandlerFunc) *host {
	h := &host{}
	h.server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.requests.Add(1)
		handler(w, r)
	}))
	h.Listener, h.server.Listener, h.server.EnableHTTP2 = h.server.Listener, h, true
	h.server.Config.ErrorLog = log.New(io.Discard, "", 0)
	h.server.StartTLS()
	t.Cleanup(func() { h.server.CloseClientConnections(); h.server.Close() })
	return h
}

func (h *host) roots() *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AddCert(h.server.Certificate())
	return pool
}

func dialPair(first, second *host) *client.Client {
	return client.New(first.server.URL, first.roots(), token).WithStandbyWithin(second.server.URL, time.Second)
}

func TestStandbyRefusalMovesTheClient(t *testing.T) {
	t.Parallel()
	refuse := server.Refuse(&exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStandby},
		slog.New(slog.DiscardHandler))
	first := newHost(t, refuse.ServeHTTP)
	second := newHost(t, handler(t, &broker{answer: allowed, errs: []error{busy}}).ServeHTTP)
	c := client.New(first.server.URL, first.roots(), token).WithStandby(second.server.URL)
	c.SetWait(func(context.Context, time.Duration) error { return nil })
	for _, c := range []*client.Client{c, c.In("en"), c.Once()} {
		if _, err := c.Ask(t.Context(), client.NewKey(), question); err != nil {
			t.Fatal(err)
		}
	}
	if n := first.requests.Load(); n != 1 {
		t.Errorf("the standby got %d requests, want 1: copies stay with the active host, even if it is busy", n)
	}
	if _, err := c.WithStandby("http://127.0.0.1").Checkpoint(t.Context()); exchange.KindOf(err) != exchange.Invalid {
		t.Errorf("an address without TLS: %v", err)
	}
}

func TestHostFreezesDuringSignedRequest(t *testing.T) {
	t.Parallel()
	b := &broker{answer: allowed}
	shared := handler(t, b) // it refuses a signature that it has seen
	var first *host
	first = newHost(t, func(w http.ResponseWriter, r *http.Request) {
		shared.ServeHTTP(void{}, r)
		first.frozen.Store(true)
	})
	c := client.NewSigned(first.server.URL, first.roots(), "signer", signer(t)).
		WithStandbyWithin(newHost(t, shared.ServeHTTP).server.URL, time.Second)
	c.SetClock(func() time.Time { return noon })
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second) // less than the response timeout
	defer cancel()
	const key = "key-0000-0001"
	if _, err := c.Ask(ctx, key, question); err != nil || !slices.Equal(b.seen(), []string{key, key}) {
		t.Errorf("keys %q: %v", b.seen(), err)
	}
}

func TestShortDeadlineLeavesFrozenHost(t *testing.T) {
	t.Parallel()
	first := newHost(t, http.NotFound)
	first.frozen.Store(true)
	c := dialPair(first, newHost(t, handler(t, &broker{}).ServeHTTP)).Once()
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := c.Checkpoint(ctx); err == nil {
		t.Fatal("the frozen host responded")
	}
	if _, err := c.Checkpoint(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestFileResumesOnOtherHost(t *testing.T) {
	t.Parallel()
	first, second := newHost(t, handler(t, &broker{}).ServeHTTP), newHost(t, handler(t, &broker{}).ServeHTTP)
	c := dialPair(first, second)
	c.SetWait(func(context.Context, time.Duration) error { first.server.Close(); return nil })
	var got bytes.Buffer
	if _, err := c.File(t.Context(), someID, "scan", 0, &got); err != nil || got.String() != "abcdefgh" {
		t.Errorf("%q: %v", got.String(), err)
	}
}

func TestStreamResumesOnOtherHost(t *testing.T) {
	t.Parallel()
	nextEvent := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		_, _ = io.WriteString(w, "id: "+r.FormValue("cursor")+"+\ndata: {}\n\n")
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}
	first := newHost(t, nextEvent)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second) // less than a stream's own silence limit
	defer cancel()
	cursor, err := dialPair(first, newHost(t, nextEvent)).Stream(ctx, "c", func(exchange.Event) error {
		if first.frozen.Swap(true) {
			cancel()
		}
		return nil
	})
	if cursor != "c++" || !errors.Is(err, context.Canceled) {
		t.Errorf("cursor %q: %v", cursor, err)
	}
}
