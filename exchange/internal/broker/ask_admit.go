package broker

import (
	"context"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
)

// The requests to one holder. Those that run and those that wait are together fewer than one system's share of the API,
// so a slow holder leaves every system room for its other work.
const (
	holderPlaces      = 64 // as many as a holder accepts from one department
	holderShare       = 56 // of one system
	holderWaiting     = 40
	holderPlaceWithin = 5 * time.Second
)

// holderPools has the places for the requests to each holder. The zero value is ready.
type holderPools struct {
	mu sync.Mutex
	of map[exchange.Dept]*fair.Pool // mu protects it
}

func (h *holderPools) pool(holder exchange.Dept) *fair.Pool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.of == nil {
		h.of = map[exchange.Dept]*fair.Pool{}
	}
	if h.of[holder] == nil {
		h.of[holder] = fair.NewPool(fair.Limits{Places: holderPlaces, Share: holderShare, Waiting: holderWaiting})
	}
	return h.of[holder]
}

// admit takes one of the holder's places. The request is signed by now, so the holder is a member.
func (x *outgoing) admit(ctx context.Context) (fair.Place, error) {
	holder := x.question.Holder
	place, err := x.holders.pool(holder).Acquire(ctx, x.system, holderPlaceWithin)
	if err == nil {
		return place, nil
	}
	if ctx.Err() == nil {
		x.cfg.Limits.Note(string(holder), fair.HolderRequests)
	}
	return place, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: opAsk, Err: err,
		Msg:  "too many requests to " + string(holder) + " are in progress; this one was not sent",
		Hint: "retry shortly with the same idempotency key"}
}

// noteQuota gives the error for a denial beyond the holder's quota the time until denials are recorded again.
func (x *outgoing) noteQuota(err error) {
	e := exchange.AsError(err)
	if e.Code != exchange.CodeQuota {
		return
	}
	wait, beyondShare := x.denialShares.Summarised(x.system, x.question.Holder, x.question.Authority, x.member.Clock())
	e.RetryAfter = wait
	if beyondShare {
		x.cfg.Limits.Note(x.system, fair.SystemDenials)
	}
}
