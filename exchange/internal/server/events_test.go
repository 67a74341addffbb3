package server_test

import (
	"bufio"
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

// oneEvent is a journal that gets its only event when arrived is closed.
type oneEvent struct {
	server.Events
	arrived chan struct{}
}

func (o oneEvent) Changed() <-chan struct{} { return o.arrived }

func (o oneEvent) OpenStream(ctx context.Context, _ server.System) (context.Context, func(), error) {
	return ctx, func() {}, nil
}

func (o oneEvent) Read(_ server.System, cursor string, _ int) (page exchange.EventPage, err error) {
	page.Next = cursor
	select {
	case <-o.arrived:
		if cursor != "2" {
			page = exchange.EventPage{Events: []exchange.Event{{Ref: someID, Cursor: "2"}}, Next: "2"}
		}
	default:
	}
	return page, nil
}

func TestStreamOutlivesTimeoutsAndLeavesRoom(t *testing.T) {
	t.Parallel()
	for _, http2 := range []bool{false, true} {
		journal := oneEvent{arrived: make(chan struct{})}
		r := newRig(t, func(c *server.Config) { c.MaxInFlight, c.Events = 1, journal })
		timedOut := time.NewTimer(time.Hour)
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
			// These deadlines stand for the server's. Set here, they cannot cut a slow TLS handshake short.
			const timeout = 500 * time.Millisecond
			control := http.NewResponseController(w)
			_ = control.SetReadDeadline(time.Now().Add(timeout))
			_ = control.SetWriteDeadline(time.Now().Add(timeout))
			timedOut.Reset(timeout + timeout/5)
			r.handler.ServeHTTP(w, req)
		}))
		server.EnableHTTP2 = http2
		server.StartTLS()
		t.Cleanup(server.Close)
		req, _ := http.NewRequestWithContext(t.Context(), "GET", server.URL+"/api/v1/events/stream?cursor=0", nil)
		req.Header.Set("Authorization", "Bearer "+token)
		req.Header.Set("Last-Event-ID", "1")
		res, err := server.Client().Do(req)
		if err != nil {
			t.Fatal(err)
		}
		if w := r.call(t, "GET", "/api/v1/catalogue", ""); w.Code != http.StatusOK {
			t.Errorf("a request beside the stream got %d", w.Code)
		}
		<-timedOut.C
		close(journal.arrived)
		var got []string
		for lines := bufio.NewScanner(res.Body); len(got) < 5 && lines.Scan(); {
			got = append(got, lines.Text())
		}
		if text := strings.Join(got, "|"); !strings.HasPrefix(text, ": keep-alive|id: 1||id: 2|data: {") {
			t.Errorf("over %s the stream is %q", res.Proto, text)
		}
		res.Body.Close()
	}
}
