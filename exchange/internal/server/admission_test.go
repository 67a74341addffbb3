package server_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/server"
)

// A stall keeps requests from ending until it is closed. It stands for a stalled body or an unread response.
type stall struct {
	reached atomic.Int32
	ended   chan struct{}
}

func (s *stall) wait() {
	s.reached.Add(1)
	<-s.ended
}

func (s *stall) Read([]byte) (int, error) {
	s.wait()
	return 0, io.ErrUnexpectedEOF
}

type unreadResponse struct {
	http.ResponseWriter
	*stall
}

func (w unreadResponse) Write(p []byte) (int, error) {
	w.wait()
	return w.ResponseWriter.Write(p)
}

func TestMisbehavingSystemTakesOnlyItsShare(t *testing.T) {
	t.Parallel()
	request := func(method, path string, body io.Reader, authorization string) *http.Request {
		req := httptest.NewRequest(method, path, body)
		req.Header.Set("Authorization", authorization)
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("Idempotency-Key", "a-stalled-request")
		return req
	}
	stalledBody := func(authorization string) func(http.Handler, *stall) {
		return func(h http.Handler, s *stall) {
			h.ServeHTTP(httptest.NewRecorder(), request("POST", "/api/v1/exchanges", s, authorization))
		}
	}
	unread := func(path string) func(http.Handler, *stall) {
		return func(h http.Handler, s *stall) {
			h.ServeHTTP(unreadResponse{httptest.NewRecorder(), s}, request("GET", path, nil, "Bearer "+token))
		}
	}
	var nonce atomic.Int32
	key := newKey(t, 3)
	stalledSigned := func(h http.Handler, s *stall) {
		req := signedRequest(t, key, by("signer", int(nonce.Add(1))), "POST", "/api/v1/exchanges", question,
			"Idempotency-Key", "a-stalled-request")
		req = req.WithContext(context.Background()) // the test's context is outside the bubble
		req.Body = io.NopCloser(s)
		h.ServeHTTP(httptest.NewRecorder(), req)
	}
	for name, c := range map[string]struct {
		send    func(http.Handler, *stall)
		holds   int32
		culprit string
	}{
		"stalled bodies":    {stalledBody("Bearer " + token), 8, "portal"},
		"a unit's":          {stalledBody(towns), 4, "town"},
		"signed ones":       {stalledSigned, 8, "signer"},
		"slow readers":      {unread("/api/v1/catalogue"), 8, "portal"},
		"anonymous readers": {unread("/api/v1/openapi.yaml"), 8, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			limits := &fair.Monitor{}
			r := newRig(t, withTown, withKeys(t), func(c *server.Config) {
				c.MaxInFlight = 16
				c.Limits = limits
				c.Systems[0].Rate = 8
			})
			s := &stall{ended: make(chan struct{})}
			var all sync.WaitGroup
			var ended atomic.Int32
			for range 20 {
				all.Go(func() {
					c.send(r.handler, s)
					ended.Add(1)
				})
				synctest.Wait()
			}
			if got := s.reached.Load(); got != c.holds {
				t.Errorf("%s: %d requests are being served, want %d", name, got, c.holds)
			}
			start := time.Now()
			other := r.call(t, "GET", "/api/v1/catalogue", "", "Authorization", "Bearer "+narrow)
			own := r.call(t, "POST", "/api/v1/authorities/"+someID+"/withdrawal",
				`{"reason":"subject-request","officer":"zj-1"}`)
			if other.Code != http.StatusOK || own.Code != http.StatusOK || time.Since(start) > 0 {
				t.Errorf("%s: after %v, another system gets %d and a withdrawal %d", name, time.Since(start),
					other.Code, own.Code)
			}
			var want []fair.Reached
			if c.culprit != "" {
				want = []fair.Reached{{Name: c.culprit, Limit: fair.SystemRequests}}
			}
			if got := limits.Recent(); !slices.Equal(got, want) {
				t.Errorf("%s: at their limit are %v", name, got)
			}
			time.Sleep(time.Minute) // of the bubble's clock
			unreadRefusals := s.reached.Load() - c.holds
			if got := ended.Load() + unreadRefusals; got != 20-c.holds {
				t.Errorf("%s: %d requests are refused in the end, want %d", name, got, 20-c.holds)
			}
			close(s.ended)
			all.Wait()
		})
	}
}

func TestRequestBeyondTheShareWaitsAndIsRefused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, func(c *server.Config) { c.MaxInFlight = 2 })
		r.block = make(chan struct{})
		var all sync.WaitGroup
		ask := func() {
			if w := r.call(t, "POST", "/api/v1/exchanges", question); w.Code != http.StatusOK {
				t.Errorf("a request that has a place, or gets one in time, ends with %d", w.Code)
			}
		}
		all.Go(ask)
		synctest.Wait()
		w := r.call(t, "GET", "/api/v1/catalogue", "", "Accept-Language", "en")
		if p := problemOf(t, w); p.Code != exchange.CodeBusy || !strings.Contains(p.Detail, "of this system") {
			t.Errorf("got %+v", p)
		}
		all.Go(ask)
		synctest.Wait()
		close(r.block)
		all.Wait()
	})
}
