package deposit

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Withdraw ends a deposit. When it returns, no node releases it any more, and its fields and files are deleted.
// After an error the node finishes the withdrawal by itself.
func (k *Keeper) Withdraw(ctx context.Context, system, id string) (exchange.Deposit, error) {
	var d *deposit
	parsed, err := ledger.ParseID(id)
	if err == nil {
		defer k.cfg.DB.Lock(string(keyOf(parsed)))()
		if d, err = k.get(parsed); err != nil {
			return exchange.Deposit{}, err
		}
	}
	if d == nil {
		return exchange.Deposit{}, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "deposit",
			Msg: "this department keeps no such deposit", Hint: "find the person's deposits with xinqiao deposit list"}
	}
	if err := k.end(ctx, system, parsed, d); err != nil {
		return exchange.Deposit{}, err
	}
	return d.public(parsed, k.cfg.Party.Clock()), nil
}

// end revokes the deposit unless it has expired, and deletes its content. The caller holds its lock.
func (k *Keeper) end(ctx context.Context, system string, id ledger.ID, d *deposit) error {
	if d.Purged {
		return nil
	}
	if now := k.cfg.Party.Clock(); d.Ended == 0 {
		d.Ended = min(now.Unix(), d.Until)
		if err := k.put(id, d, now); err != nil {
			return err
		}
	}
	if d.withdrawn() {
		revoke := exchange.LicenceChange{ID: d.Licence, State: exchange.LicenceRevoked, Reason: "deposit-withdrawn"}
		if _, err := k.cfg.Licences.Change(ctx, system, revoke); err != nil && !exchange.Is(err, exchange.NotFound) {
			return err
		}
		if err := k.cfg.Scans.WithdrawScans(ctx, d.Form.Subject, d.Form.Consent.Evidence); err != nil {
			return err
		}
	}
	if err := k.cfg.Licences.Purge(ctx, d.Licence); err != nil {
		return err
	}
	law, err := k.cfg.Party.Law(ctx)
	if err != nil {
		return err
	}
	d.Purged, d.Form.Fields = true, nil
	return k.put(id, d, k.cfg.KeptUntil(law, time.Unix(d.Ended, 0)))
}

// Reconcile deletes the content of the deposits that were withdrawn after the backup that was restored.
func (k *Keeper) Reconcile(ctx context.Context) error {
	keys, err := k.table.Keys()
	for i := 0; i < len(keys) && err == nil; i++ {
		if keys[i][0] == depositKey {
			_, _, err = k.current(ctx, ledger.ID(keys[i][1:]))
		}
	}
	return err
}

// Sweep ends the deposits that have expired, finishes interrupted withdrawals, and deletes the records whose
// retention is over.
func (k *Keeper) Sweep(ctx context.Context) error {
	var failed error // one deposit must not hold up the others
	lock := func(key []byte) (string, error) { return string(key), nil }
	err := k.table.Sweep(ctx, k.cfg.Party.Clock(), lock, func(key []byte) error {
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
