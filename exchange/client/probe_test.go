package client_test

import (
	"context"
	"io"
	"net/http"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

func withReadiness(status int, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/readyz" {
			w.WriteHeader(status)
			return
		}
		next(w, r)
	}
}

func TestClientLeavesReplacedHost(t *testing.T) {
	t.Parallel()
	hang := func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
	refuse := reply(503, "application/problem+json", `{"status":503,"kind":"unavailable","code":"XQ-NODE-BUSY"}`)
	stream := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		_, _ = io.WriteString(w, "id: "+r.FormValue("cursor")+"+\ndata: {}\n\n")
		_ = http.NewResponseController(w).Flush()
		hang(w, r)
	}
	pair := func(sick, healthy http.HandlerFunc) *client.Client {
		return dialPair(newHost(t, withReadiness(503, sick)), newHost(t, withReadiness(200, healthy)))
	}
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second) // less than the response timeout
	defer cancel()
	for name, sick := range map[string]http.HandlerFunc{"hangs": hang, "refuses": refuse} {
		healthy := handler(t, &broker{answer: allowed}).ServeHTTP
		if _, err := pair(sick, healthy).Ask(ctx, client.NewKey(), question); err != nil {
			t.Errorf("a request to a host that %s: %v", name, err)
		}
		if n, err := pair(sick, healthy).File(ctx, someID, "scan", 0, io.Discard); err != nil || n != 8 {
			t.Errorf("a download from a host that %s: %d bytes, %v", name, n, err)
		}
	}
	events := 0
	cursor, err := pair(stream, stream).Stream(ctx, "c", func(exchange.Event) error {
		events++
		if events == 2 {
			cancel()
		}
		return nil
	})
	if cursor != "c++" {
		t.Errorf("cursor %q: %v", cursor, err)
	}
}

func TestSlowCallStaysUnlessOnlyTheOtherHostIsReady(t *testing.T) {
	t.Parallel()
	for _, status := range []int{200, 404, 503} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			t.Parallel()
			api := handler(t, &broker{})
			probes := make(chan struct{}, 100)
			first := newHost(t, func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/readyz" {
					probes <- struct{}{}
					w.WriteHeader(status)
					return
				}
				for range 2 { // the second probe follows the verdict of the first
					select {
					case <-probes:
					case <-r.Context().Done():
					}
				}
				api.ServeHTTP(w, r)
			})
			second := newHost(t, withReadiness(status, http.NotFound))
			c := client.New(first.server.URL, first.roots(), token).WithStandby(second.server.URL)
			if _, err := c.Checkpoint(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
}
