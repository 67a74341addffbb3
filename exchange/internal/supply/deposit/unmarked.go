package deposit

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// Release 0.5.0 left no mark of its deposits, so the node marks those that it finds. One that was lost before that is
// named neither by the ledger nor by the detail of an access. Package recall ends its reuse, and the node revokes it
// when it is given its id.

// queueMark has Sweep mark a deposit of an earlier release.
func (k *Keeper) queueMark(r record) ([]records.Change, error) {
	if r.Deposit == nil || r.Deposit.Ended != 0 {
		return nil, nil
	}
	id, _ := IDOf(r.Deposit.Licence) // admit has made it
	change, err := k.table.Set(append([]byte{unmarkedKey}, id[:]...), time.Unix(r.Deposit.At, 0), record{})
	return []records.Change{change}, err
}

// markQueued marks a deposit unless it has ended meanwhile. The caller holds its lock.
func (k *Keeper) markQueued(ctx context.Context, key []byte) error {
	id := ledger.ID(key[1:])
	d, err := k.get(id)
	if err == nil && d != nil && d.public(id, k.cfg.Member.Clock()).State == exchange.LicenceValid {
		err = k.mark(ctx, id, d)
	}
	if err != nil {
		return err
	}
	return k.table.Delete(key)
}

// revokeUnmarked is Withdraw for an id of which the node knows nothing. It always fails, because a node that has been
// restored cannot tell a lost deposit without a mark from a mistyped id. Such a node revokes the id all the same.
func (k *Keeper) revokeUnmarked(ctx context.Context, id ledger.ID) error {
	restored, err := k.cfg.Restored()
	if err != nil {
		return err
	}
	items, err := k.items(ctx)
	if err != nil {
		return err
	}
	if !restored || len(items) == 0 {
		return errNoDeposit()
	}
	for _, item := range items {
		if err := k.cfg.Licences.ChangeLost(ctx, licenceID(item, id), exchange.LicenceRevoked); err != nil {
			return err
		}
	}
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeMaybeLost, Op: "deposit",
		Msg:  "this id is now revoked, but the node has been restored and cannot tell whether a deposit had it",
		Hint: "check the id; if it is right, the deposit is withdrawn and nothing more is needed"}
}
