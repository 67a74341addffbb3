package broker

import (
	"context"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// release is step 8, the only place where a response leaves the holder. It waits until this node has itself verified
// the entry, so it does not have to trust the leader.
func (x *incoming) release(ctx context.Context, p prepared) (_ []byte, err error) {
	out := reply{Entry: p.entry.ID, Denial: p.Denial, Body: p.body}
	if p.Denial == nil {
		out.Sealed, err = x.releaseData(ctx, p)
	} else {
		_, _, _, err = x.member.Ledger.Await(ctx, x.member.Self, p.entry.ID)
		err = local.LedgerError(opAnswer, err)
	}
	if err != nil {
		return nil, err
	}
	x.member.Crash("holder-before-reply")
	x.released = &p
	return canon.Marshal(out)
}

// releaseData returns the encrypted response if the ledger accepts the entry's receipt for it: the receipt is for these
// exact bytes and has not expired, and nothing that the decision depends on was withdrawn after the commit.
func (x *incoming) releaseData(ctx context.Context, p prepared) ([]byte, error) {
	receipt, err := x.member.Ledger.Receipt(ctx, p.entry.ID) // waits until this node has verified the entry
	if err != nil {
		return nil, local.LedgerError(opAnswer, err)
	}
	if p.Gate == ledger.Cosigned { // sensitive fields also wait until a quorum of departments has signed the ledger
		if err := x.awaitCosigned(ctx, receipt); err != nil {
			return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: opAnswer, Err: err,
				Msg:  "the response's entry is not cosigned by a quorum yet",
				Hint: "retry shortly with the same idempotency key"}
		}
	}
	if len(p.Sealed) == 0 { // the outbox has only a tombstone
		return nil, &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeReleaseLate, Op: opAnswer,
			Msg: "the holder no longer has this response", Hint: "send a new request with a new key"}
	}
	switch err := x.revalidator.release(ctx, receipt, p.Gate, x.member.Engine.Sum(p.Sealed), x.req, p.Terms); {
	case exchange.Is(err, exchange.Denied):
		// The committed entry stays and counts as a read. The next entry refers to it, and shows the final outcome.
		x.staleEntry = p.entry.ID
		return nil, errStale
	case err != nil:
		return nil, err
	}
	return p.Sealed, nil
}

// awaitCosigned gives up once the node is stopping: it gets no more checkpoints, so the wait would only delay its end.
func (x *incoming) awaitCosigned(ctx context.Context, receipt ledger.Receipt) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-x.cfg.Stopping:
			cancel()
		case <-ctx.Done():
		}
	}()
	return x.member.Ledger.AwaitCosigned(ctx, receipt)
}
