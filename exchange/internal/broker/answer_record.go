package broker

import (
	"cmp"
	"context"
	"errors"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// record is step 7. It appends the entry and waits for the commit. Appending the same entry again has no effect.
//
// The ledger orders the access against every withdrawal. If a fact in the entry's basis has changed, or the consent has
// no reads left, the entry stays on the ledger marked as stale, and its response is never released.
//
// The entry does not name its licences, so this node checks them as it appends. Other licences do not matter.
func (x *incoming) record(ctx context.Context, p prepared) error {
	unaffected := x.revalidator.unaffected(x.member.Self, p.Terms)
	placed, err := ledger.AppendAccess(ctx, x.member.Ledger, p.entry, unaffected)
	if errors.Is(err, ledger.ErrStatusChanged) {
		if err := x.member.Sync(ctx); err != nil { // a replica that is behind may lack an earlier attempt's entry
			return err
		}
		placed, err = ledger.AppendAccess(ctx, x.member.Ledger, p.entry, unaffected)
	}
	if errors.Is(err, ledger.ErrStatusChanged) {
		return cmp.Or(x.discard(p), errStale)
	} else if err != nil {
		return local.LedgerError(opAnswer, err)
	}
	x.member.Crash("holder-after-append")
	if err := x.member.RefuseErased(opAnswer, x.member.Self, p.entry.ID); err != nil { // a retry after an erasure
		return err
	}
	if placed.Result != ledger.Committed {
		x.staleEntry = p.entry.ID
		return errStale
	}
	return nil
}

// discard deletes a response and the detail of its entry, which frees its quota. The tombstone has no terms, so the
// entry is never appended, even if its licence becomes valid again.
func (x *incoming) discard(p prepared) error {
	x.staleEntry = p.entry.Access.Corrects
	key := local.BodyKey(x.member.Self, p.entry.ID)
	return x.retention.end([][]byte{key}, x.tables.outbox.Set(x.outboxKey(), p.tombstone()), x.member.Bodies.Unset(key))
}

// errStale means that a decision's inputs changed before its response was released. Steps 6, 7 and 8 can find this.
var errStale = errors.New("the decision is stale")

// maxDecisions bounds the decisions on one request in one call.
const maxDecisions = 4

// retryIfStale repeats attempt, which starts with a new decision, while it returns errStale.
func retryIfStale(attempt func() ([]byte, error)) ([]byte, error) {
	for range maxDecisions {
		if reply, err := attempt(); !errors.Is(err, errStale) {
			return reply, err
		}
	}
	return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStale, Op: opAnswer,
		Msg: "the decision's inputs kept changing", Hint: "retry with the same idempotency key"}
}
