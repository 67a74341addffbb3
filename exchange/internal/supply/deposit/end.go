package deposit

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/ledger"
)

// Withdraw ends a deposit. When it returns, no node releases it any more, and its fields and files are deleted.
// After an error the node finishes the withdrawal by itself.
func (k *Keeper) Withdraw(ctx context.Context, system, id string) (exchange.Deposit, error) {
	parsed, err := ledger.ParseID(id)
	if err != nil {
		return exchange.Deposit{}, errNoDeposit()
	}
	defer k.cfg.DB.Lock(string(keyOf(parsed)))()
	d, err := k.get(parsed)
	if err != nil {
		return exchange.Deposit{}, err
	}
	if d == nil {
		return k.withdrawLost(ctx, parsed)
	}
	if err := k.end(ctx, system, parsed, d); err != nil {
		return exchange.Deposit{}, err
	}
	return d.public(parsed, k.cfg.Member.Clock()), nil
}

func errNoDeposit() *exchange.Error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "deposit",
		Msg: "this department keeps no such deposit", Hint: "find the person's deposits with xinqiao deposit list"}
}

// end revokes the deposit unless it has expired, and deletes its content. The caller holds its lock.
func (k *Keeper) end(ctx context.Context, system string, id ledger.ID, d *deposit) error {
	if d.Purged {
		return nil
	}
	if now := k.cfg.Member.Clock(); d.Ended == 0 {
		d.Ended = min(now.Unix(), d.Until)
		if err := k.put(id, d, now); err != nil {
			return err
		}
	}
	if d.withdrawn() {
		revoke := exchange.LicenceChange{ID: d.Licence, State: exchange.LicenceRevoked, Reason: "deposit-withdrawn"}
		_, err := k.cfg.Licences.Change(ctx, system, revoke)
		if exchange.Is(err, exchange.NotFound) { // it may have been issued after the backup that was restored
			err = k.cfg.Licences.ChangeLost(ctx, d.Licence, exchange.LicenceRevoked)
		}
		if err != nil {
			return err
		}
		if err := k.cfg.Scans.WithdrawScans(ctx, d.Form.Subject, d.Form.Consent.Evidence); err != nil {
			return err
		}
	}
	if err := k.cfg.Licences.Purge(ctx, d.Licence); err != nil {
		return err
	}
	law, err := k.cfg.Member.Law(ctx)
	if err != nil {
		return err
	}
	d.Purged, d.Form.Fields = true, nil
	return k.put(id, d, k.cfg.KeptUntil(law, time.Unix(d.Ended, 0)))
}

// reconcile notes the deposits that a restore has lost, and deletes the content of those that were withdrawn after the
// backup.
func (k *Keeper) reconcile(ctx context.Context, restore lifecycle.Restore) ([]string, error) {
	if err := k.noteLost(ctx, restore); err != nil {
		return nil, err
	}
	keys, err := k.table.Keys()
	for i := 0; i < len(keys) && err == nil; i++ {
		if keys[i][0] == depositKey {
			_, _, err = k.current(ctx, ledger.ID(keys[i][1:]))
		}
	}
	return nil, err
}

// Sweep ends the deposits that have expired, finishes interrupted withdrawals, suspends lost deposits, marks those of
// release 0.5.0, and deletes the records whose retention is over.
func (k *Keeper) Sweep(ctx context.Context) error {
	var failed error // one deposit must not hold up the others
	lock := func(key []byte) (string, error) {
		if key[0] == lostKey || key[0] == unmarkedKey {
			key = keyOf(ledger.ID(key[1:]))
		}
		return string(key), nil
	}
	err := k.table.Sweep(ctx, k.cfg.Member.Clock(), lock, func(key []byte) error {
		if err := k.expire(ctx, key); err != nil {
			failed = err
		}
		return nil
	})
	return errors.Join(err, failed)
}

func (k *Keeper) expire(ctx context.Context, key []byte) error {
	r, _, err := k.table.Get(key)
	switch {
	case err != nil:
		return err
	case key[0] == unmarkedKey:
		return k.markQueued(ctx, key)
	case r.Lost != nil:
		return k.settleLost(ctx, ledger.ID(key[1:]), r.Lost)
	case r.Deposit == nil:
		return k.table.Delete(key)
	}
	id := ledger.ID(key[1:])
	if !r.Deposit.Purged {
		return k.end(ctx, "node", id, r.Deposit)
	}
	return k.reindex(r.Deposit.Form.Subject, func(ids []ledger.ID) []ledger.ID {
		return slices.DeleteFunc(ids, func(other ledger.ID) bool { return other == id })
	}, k.table.Unset(key))
}
