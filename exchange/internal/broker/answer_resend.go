package broker

import (
	"context"
	"errors"

	"xinqiao/exchange"
)

// resend repeats steps 7 and 8 if the outbox already has a response to this request. If done is false, the request is
// new or that response is stale, and a decision is needed.
func (x *incoming) resend(ctx context.Context) (reply []byte, done bool, err error) {
	p, found, err := x.outbox(x.outboxKey())
	switch {
	case err != nil:
		return nil, true, err
	case !found:
		return nil, false, nil
	case p.Request != x.digest:
		return nil, true, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeReplay, Op: opAnswer,
			Msg: "the request's id was used for another request", Hint: "choose a new id for each request"}
	}
	if p.Denial == nil { // its entry may be committed already, and then nothing else would reveal a withdrawal
		if err := x.member.CatchUp(ctx); err != nil {
			return nil, true, err
		}
	}
	if reply, err = x.recordAndRelease(ctx, p); errors.Is(err, errStale) {
		return nil, false, nil
	}
	return reply, true, err
}

func (x *incoming) recordAndRelease(ctx context.Context, p prepared) ([]byte, error) {
	if err := x.record(ctx, p); err != nil {
		return nil, err
	}
	return x.release(ctx, p)
}
