package node_test

import (
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// deniedRetries moves the clock. The holder denies the operator reviewer everything.
func (c endpointCaller) deniedRetries(t *testing.T) {
	permitted := question(demo.Wife(), "ZJ-DENIED-1", "")
	denied := permitted
	denied.Operator = reviewer
	var first endpointResponse
	c.wantAppended(t, "case authority access access access access", func() {
		first = c.call(t, byDuty, "", denied)
		key := client.NewKey()
		for _, key := range []string{"", key, key} {
			if r := c.call(t, byDuty, key, denied); r.outcome != "denied" || r.authority != first.authority {
				t.Errorf("the first call got %+v, and its repetition %+v", first, r)
			}
		}
		if r := c.call(t, byDuty, "", permitted); r.outcome != "allowed" || r.authority != first.authority {
			t.Errorf("the call is not decided again under its duty: %+v", r)
		}
		c.call(t, byDuty, key, denied) // a retry must not offer the used duty again
	})
	if r := c.call(t, byDuty, "", permitted); r.outcome != "allowed" || r.authority == first.authority {
		t.Errorf("after the duty is used: %+v", r)
	}

	c.Skew.Add(int64(fair.DenialWindow - c.Now().Sub(c.Now().Truncate(fair.DenialWindow))))
	c.Ready(t)
	c.readOnDuty(t, demo.Wife(), "ZJ-DENIED-1", handler, "")
	var flood sync.WaitGroup
	for range 5 {
		flood.Go(func() {
			for range fair.DenialShare / 5 {
				if r := c.call(t, byDuty, "", denied); r.outcome != "denied" {
					t.Errorf("within the share: %+v", r)
				}
			}
		})
	}
	flood.Wait()
	c.wantAppended(t, "", func() {
		for range 3 {
			status, code, wait := c.refusal(t, denied)
			rest := c.Now().Truncate(fair.DenialWindow).Add(fair.DenialWindow).Sub(c.Now())
			if status != http.StatusServiceUnavailable || code != exchange.CodeQuota || wait < rest {
				t.Errorf("beyond the share: %d %s, wait %v of %v", status, code, wait, rest)
			}
		}
	})
	c.slowsOnlyItself(t, permitted)
}

// slowsOnlyItself needs a system that has used up its share of denials.
func (c endpointCaller) slowsOnlyItself(t *testing.T, permitted exchange.Question) {
	other := endpointCaller{c.network, "town-0", tokenOf(town)}
	q := question(demo.Wife(), "CG-DENIED", "")
	for operator, want := range map[exchange.Operator]string{townsman: "allowed", villager: "denied"} {
		q.Operator = operator
		if r := other.call(t, byDuty, "", q); r.outcome != want {
			t.Errorf("another system gets %+v, want %s", r, want)
		}
	}
	if r := c.call(t, byConsent, "", c.underConsent(t, permitted)); r.outcome != "allowed" {
		t.Errorf("its own request under a consent: %+v", r)
	}

	q.Operator = reviewer
	status, code, wait := c.refusal(t, q)
	for i := 0; code == exchange.CodeQuota && i < 20; i++ {
		q.Case = exchange.Case("ZJ-DENIED-2-" + strconv.Itoa(i))
		status, code, wait = c.refusal(t, q)
	}
	if status != http.StatusTooManyRequests || code != exchange.CodeDenials || wait > time.Minute {
		t.Fatalf("different denied calls end in %d %s, wait %v", status, code, wait)
	}
	c.Skew.Add(int64(wait))
	q.Operator = handler
	if r := c.call(t, byDuty, "", q); r.authority == "" {
		t.Errorf("no duty after the wait: %+v", r)
	}

	socket := admin.NewClient(filepath.Join(c.NodeDir(demodata.Zhujian), "data"))
	reached := got(admin.Status().Call(soon(t), socket, admin.None{}))(t).Limits
	if !slices.Contains(reached, fair.Reached{Name: c.system, Limit: fair.SystemDenials}) ||
		slices.ContainsFunc(reached, func(r fair.Reached) bool { return r.Name == other.system }) {
		t.Errorf("status has %v", reached)
	}
	const series = `xinqiao_limit_reached{limit="system-denials",name="counter"} 1`
	if _, body := c.Call(t, demodata.Zhujian, http.MethodGet, "/metrics", "", nil); !strings.Contains(string(body), series) {
		t.Errorf("the metrics lack %s", series)
	}
}

// refusal calls the endpoint byDuty without a key, and returns the time in Retry-After.
func (c endpointCaller) refusal(t *testing.T, q exchange.Question) (status int, _ exchange.Code, wait time.Duration) {
	t.Helper()
	resp := got(c.HTTP.Do(c.prepare(t, byDuty, "", q)))(t)
	defer resp.Body.Close()
	seconds, _ := strconv.Atoi(resp.Header.Get("Retry-After"))
	return resp.StatusCode, exchange.Code(resp.Header.Get("Xinqiao-Error-Code")), time.Duration(seconds) * time.Second
}
