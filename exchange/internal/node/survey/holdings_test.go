package survey

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/core/overview/overviewtest"
)

func TestHoldingsDoNotWaitForFrozenHolder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var frozen atomic.Bool
		s := surveyorOf(overviewtest.New(t, 3), func(_ context.Context, dept exchange.Dept) error {
			if dept == "m01" && frozen.Load() {
				<-t.Context().Done()
			}
			return nil
		})
		check := func(ask func(context.Context, []exchange.Dept) overview.Holdings, wait time.Duration,
			why overview.Reason) {
			t.Helper()
			began := time.Now()
			h := ask(t.Context(), []exchange.Dept{"m01", "m02", "m02", "stranger"})
			if got := h.Data("m01", "aa/bb"); time.Since(began) != wait || got.Reason != why ||
				got.Unknown() != (why != "") {
				t.Errorf("got %+v after %v, want the reason %q after %v", got, time.Since(began), why, wait)
			}
			if h.Data("m02", "aa/bb").State != overview.ItemServed ||
				h.Data("m02", "aa/cc").Reason != overview.Unlisted ||
				h.Data("stranger", "aa/bb").Reason != overview.NotAsked {
				t.Errorf("the others: %+v", h)
			}
		}
		check(s.Holdings, 0, "")
		frozen.Store(true)
		check(s.Holdings, listWait, "") // from its recent report
		check(s.AwaitHoldings, timeout, overview.TimedOut)
		check(s.Holdings, listWait, overview.TimedOut)
		<-time.After(timeout) // the last request ends
	})
}
