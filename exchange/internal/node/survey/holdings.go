package survey

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/overview"
)

// listWait is how long a list of items waits for their holders.
const listWait = 300 * time.Millisecond

// Holdings asks some members about their items, and waits only briefly. A slower member is represented by its recent
// report, if there is one. Its response, or the lack of one, still counts for the next call.
func (s *Surveyor) Holdings(ctx context.Context, holders []exchange.Dept) overview.Holdings {
	waiting, cancel := context.WithTimeout(ctx, listWait)
	defer cancel()
	return s.AwaitHoldings(waiting, holders)
}

// AwaitHoldings is Holdings, but waits until each member has responded or timed out, or until ctx ends.
func (s *Surveyor) AwaitHoldings(ctx context.Context, holders []exchange.Dept) overview.Holdings {
	type response struct {
		holder exchange.Dept
		overview.Holding
	}
	holdings := overview.Holdings{}
	responses := make(chan response, len(holders))
	for holder := range s.cfg.Members() {
		if !slices.Contains(holders, holder) {
			continue
		}
		holdings[holder] = overview.Holding{Reason: overview.TimedOut}
		if recent := s.Recent(holder); !recent.At.IsZero() {
			holdings[holder] = overview.Holding{Items: recent.Items}
		}
		go func() {
			report, why := s.Report(context.WithoutCancel(ctx), holder)
			responses <- response{holder, overview.Holding{Items: report.Items, Reason: why}}
		}()
	}
	for range len(holdings) {
		select {
		case r := <-responses:
			holdings[r.holder] = r.Holding
		case <-ctx.Done():
			return holdings
		}
	}
	return holdings
}
