package survey

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/core/overview/overviewtest"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/ledger"
)

// surveyorOf asks members that report one served item each, unless fault returns an error for them.
func surveyorOf(n *overviewtest.Network, fault func(context.Context, exchange.Dept) error) *Surveyor {
	members := map[exchange.Dept]ledger.Member{}
	for dept := range n.Keys {
		members[dept] = ledger.Member{}
	}
	return New(Config{Engine: n.Check.Engine, Root: n.Check.Root, Origin: n.Check.Origin, Clock: time.Now,
		Members: func() map[exchange.Dept]ledger.Member { return members },
		Ledger:  func(context.Context) map[exchange.Dept]overview.Deadlines { return nil },
		Ask: func(ctx context.Context, dept exchange.Dept, challenge []byte) ([]byte, error) {
			if err := fault(ctx, dept); err != nil {
				return nil, err
			}
			r := n.Report(dept)
			r.Challenge = string(challenge)
			r.At = time.Now()
			r.Items = []overview.Item{{Item: "aa/bb", State: overview.ItemServed}}
			return json.Marshal(n.Sign(r, n.Keys[dept]))
		}})
}

func TestSixtyMembersWithTwoFrozen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := surveyorOf(overviewtest.New(t, 60), func(_ context.Context, dept exchange.Dept) error {
			switch dept {
			case "m07", "m41": // not even the deadline ends these
				<-t.Context().Done()
			case "m08":
				return &exchange.Error{Kind: exchange.NotFound}
			case "m09":
				return &exchange.Error{Kind: exchange.Unavailable, Err: errors.New("connection refused")}
			case "m10":
				return &exchange.Error{Kind: exchange.Unavailable}
			default:
				<-time.After(timeout * 3 / 4)
			}
			return nil
		})
		began := time.Now()
		o := s.Overview(t.Context(), overview.DefaultPeriod)
		if took := time.Since(began); took != timeout || len(o.Members) != 60 {
			t.Errorf("%d members took %v", len(o.Members), took)
		}
		want := map[exchange.Dept]overview.Reason{"m07": overview.TimedOut, "m41": overview.TimedOut,
			"m08": overview.OldRelease, "m09": overview.Unreachable, "m10": overview.Declined}
		for _, m := range o.Members {
			if m.Reason != want[m.Department] || (m.State == overview.StateFine) != (m.Reason == "") {
				t.Errorf("%s is %s, because of %q", m.Department, m.State, m.Reason)
			}
		}
	})
}

// BenchmarkSixtyMembers measures the signing and verification, which the test above does not count.
func BenchmarkSixtyMembers(b *testing.B) {
	s := surveyorOf(overviewtest.New(b, 60), func(context.Context, exchange.Dept) error { return nil })
	for b.Loop() {
		if !s.Overview(b.Context(), overview.DefaultPeriod).Healthy() {
			b.Fatal("the network is not healthy")
		}
	}
}

func TestOnlyARecentSurveyCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var down atomic.Bool
		s := surveyorOf(overviewtest.New(t, 3), func(_ context.Context, dept exchange.Dept) error {
			if down.Load() && dept == "m01" {
				return errors.New("down")
			}
			return nil
		})
		scrape := metrics.New("test", s.Sample).Handler(slog.Default())
		expect := func(when, unknown string, state overview.ItemState) {
			t.Helper()
			page := httptest.NewRecorder()
			scrape.ServeHTTP(page, httptest.NewRequest("GET", "/metrics", nil))
			if !strings.Contains(page.Body.String(), `xinqiao_overview_findings{kind="unknown"} `+unknown+"\n") {
				t.Errorf("%s: want %s unknown members in\n%s", when, unknown, page.Body)
			}
			if got := s.Recent("m01").Item("aa/bb").State; got != state {
				t.Errorf("%s: the item is %q, want %q", when, got, state)
			}
		}
		expect("before the first survey", "3", overview.ItemUnknown)
		ctx, stop := context.WithCancel(t.Context())
		go s.Run(ctx)
		<-time.After(10 * time.Minute)
		expect("while the surveys run", "0", overview.ItemServed)
		down.Store(true)
		if _, why := s.Report(ctx, "m01"); why == "" {
			t.Error("a member that is down has reported")
		}
		<-time.After(2 * time.Minute)
		expect("with a member down", "1", overview.ItemUnknown)
		down.Store(false)
		<-time.After(2 * time.Minute)
		stop()
		<-time.After(3 * time.Minute)
		expect("after the surveys have stopped", "3", overview.ItemUnknown)
	})
}

func TestCacheComputesOnceAndWaitsForNoHungDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var computed atomic.Int32
		c := cache[int32]{clock: time.Now, fresh: time.Second, usable: time.Minute,
			compute: func(context.Context) (int32, error) {
				if computed.Add(1) > 1 {
					<-t.Context().Done()
				}
				return 1, nil
			}}
		get := func() (int32, error) {
			ctx, cancel := context.WithTimeout(t.Context(), partTimeout)
			defer cancel()
			return c.get(ctx)
		}
		for _, pause := range []time.Duration{0, 0, 2 * time.Second, 0} {
			<-time.After(pause)
			if value, err := get(); value != 1 || err != nil {
				t.Errorf("got %d, %v", value, err)
			}
		}
		<-time.After(time.Minute)
		if _, err := get(); err == nil || computed.Load() != 2 {
			t.Errorf("an old value: %v, after %d computations", err, computed.Load())
		}
	})
}
