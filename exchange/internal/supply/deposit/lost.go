package deposit

import (
	"context"
	"hash/crc32"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// Each deposit leaves a mark on the ledger, so a restored keeper knows which ones it has lost. Their owners can no
// longer find them to withdraw them, so the keeper suspends them, and no case that has reused one shows it any more. A
// lost deposit can still be withdrawn by its id. It is valid again if its system repeats the original request.
const (
	keptTopic = "deposit" // the value is that of markValue
	// The value is 1 before the node suspends a lost deposit, and 0 after it has resumed it. A suspension that a person
	// has ordered has no such mark, so the node never ends it.
	suspendedTopic = "lostdep"
)

// lostDeposit is what the marks tell of a deposit. It names no person.
type lostDeposit struct {
	Deposit   deposit `cbor:"1,keyasint"`           // its form has only the item and the provenance
	Suspended bool    `cbor:"2,keyasint,omitempty"` // because it was lost
}

func lostKeyOf(id ledger.ID) []byte { return append([]byte{lostKey}, id[:]...) }

// markValue has the deposit's end in its upper 32 bits, then 31 bits of a hash of its item, and then its provenance.
func markValue(item exchange.Item, provenance exchange.Provenance, until int64) int64 {
	value := until<<32 | int64(crc32.ChecksumIEEE([]byte(item))&^1)
	if provenance == exchange.OriginalSeen {
		value |= 1
	}
	return value
}

// fromMark is the inverse of markValue. The first of the items stands in for one that has left the catalogue.
func fromMark(m lifecycle.Mark, items []exchange.CatalogueItem) deposit {
	d := deposit{At: m.At.Unix(), Until: int64(uint64(m.Value) >> 32)}
	d.Form.Provenance = exchange.Submitted
	if m.Value&1 == 1 {
		d.Form.Provenance = exchange.OriginalSeen
	}
	item := items[max(0, slices.IndexFunc(items, func(c exchange.CatalogueItem) bool {
		return markValue(c.Item, d.Form.Provenance, d.Until) == m.Value
	}))]
	d.Form.Item = item.Item
	d.Licence = licenceID(item, m.ID)
	return d
}

// LostFinder returns a function that gives the licence identifier of a deposit that a mark names and db lacks, and ""
// for any other mark. items is the department's catalogue. It needs no running node.
func LostFinder(db *records.DB, items []exchange.CatalogueItem) func(lifecycle.Mark) (string, error) {
	table := newTable(db)
	return func(m lifecycle.Mark) (string, error) {
		if m.Topic != keptTopic || len(items) == 0 {
			return "", nil
		}
		if _, kept, err := table.Get(keyOf(m.ID)); err != nil || kept {
			return "", err
		}
		return fromMark(m, items).Licence, nil
	}
}

// markKept marks a stored deposit before it is first issued. A backup then either has it, or is older than its mark.
func (k *Keeper) markKept(ctx context.Context, id ledger.ID, d *deposit) error {
	if _, err := k.cfg.Licences.Get(ctx, d.Licence); !exchange.Is(err, exchange.NotFound) {
		return err
	}
	return k.mark(ctx, id, d)
}

func (k *Keeper) mark(ctx context.Context, id ledger.ID, d *deposit) error {
	value := markValue(d.Form.Item, d.Form.Provenance, d.Until)
	return k.cfg.Member.Mark(ctx, lifecycle.Mark{Topic: keptTopic, ID: id, Value: value})
}

// noteLost stores a record for each deposit that is newer than the backup. It is due at once, so Sweep suspends it.
func (k *Keeper) noteLost(ctx context.Context, restore lifecycle.Restore) error {
	var items []exchange.CatalogueItem
	p := k.cfg.Member
	listed, err := p.Listed(ctx)
	for _, l := range listed {
		if l.Holder == p.Self {
			items = append(items, *l.CatalogueItem)
		}
	}
	if err != nil || len(items) == 0 {
		return err
	}
	err = restore.Replay(keptTopic, func(m lifecycle.Mark) error {
		if d, err := k.get(m.ID); err != nil || d != nil {
			return err
		}
		if l, err := k.getLost(m.ID); err != nil || l != nil {
			return err
		}
		return k.putLost(m.ID, &lostDeposit{Deposit: fromMark(m, items)}, p.Clock())
	})
	if err != nil {
		return err
	}
	return restore.Replay(suspendedTopic, func(m lifecycle.Mark) error {
		l, err := k.getLost(m.ID)
		if err != nil || l == nil {
			return err
		}
		l.Suspended = m.Value == 1
		return k.putLost(m.ID, l, p.Clock())
	})
}

func (k *Keeper) getLost(id ledger.ID) (*lostDeposit, error) {
	r, _, err := k.table.Get(lostKeyOf(id))
	return r.Lost, err
}

func (k *Keeper) putLost(id ledger.ID, l *lostDeposit, due time.Time) error {
	change, err := k.table.Set(lostKeyOf(id), due, record{Lost: l})
	if err != nil {
		return err
	}
	return k.cfg.DB.Commit(change)
}

// settleLost has the ledger say that a lost deposit is withdrawn or suspended. The caller holds the deposit's lock.
func (k *Keeper) settleLost(ctx context.Context, id ledger.ID, l *lostDeposit) error {
	d, now := &l.Deposit, k.cfg.Member.Clock()
	if now.Unix() >= d.Until {
		return k.table.Delete(lostKeyOf(id))
	}
	state, err := k.cfg.Licences.LedgerState(ctx, d.Licence)
	switch {
	case err != nil:
	case d.withdrawn():
		err = k.cfg.Licences.ChangeLost(ctx, d.Licence, exchange.LicenceRevoked)
	case state == exchange.LicenceValid:
		err = k.suspendLost(ctx, id, l)
	}
	if err != nil {
		return err
	}
	return k.putLost(id, l, time.Unix(d.Until, 0))
}

func (k *Keeper) suspendLost(ctx context.Context, id ledger.ID, l *lostDeposit) error {
	if err := k.cfg.Member.Mark(ctx, lifecycle.Mark{Topic: suspendedTopic, ID: id, Value: 1}); err != nil {
		return err
	}
	l.Suspended = true
	if err := k.putLost(id, l, k.cfg.Member.Clock()); err != nil {
		return err
	}
	return k.cfg.Licences.ChangeLost(ctx, l.Deposit.Licence, exchange.LicenceSuspended)
}

// resumeLost ends the suspension of a lost deposit that has been issued again. The caller holds its lock.
func (k *Keeper) resumeLost(ctx context.Context, system string, id ledger.ID, l *lostDeposit) error {
	if l.Suspended {
		resume := exchange.LicenceChange{ID: l.Deposit.Licence, State: exchange.LicenceValid, Reason: "deposit-resent"}
		if _, err := k.cfg.Licences.Change(ctx, system, resume); err != nil {
			return err
		}
		if err := k.cfg.Member.Mark(ctx, lifecycle.Mark{Topic: suspendedTopic, ID: id}); err != nil {
			return err
		}
	}
	return k.table.Delete(lostKeyOf(id))
}

// withdrawLost is Withdraw for an id without a record. The caller holds its lock.
func (k *Keeper) withdrawLost(ctx context.Context, id ledger.ID) (exchange.Deposit, error) {
	l, err := k.getLost(id)
	if err != nil {
		return exchange.Deposit{}, err
	}
	if l == nil {
		return exchange.Deposit{}, k.revokeUnmarked(ctx, id)
	}
	d, now := &l.Deposit, k.cfg.Member.Clock()
	if d.Ended == 0 {
		d.Ended = min(now.Unix(), d.Until)
	}
	if err := k.putLost(id, l, now); err != nil { // after a failure, Sweep finishes the withdrawal
		return exchange.Deposit{}, err
	}
	if err := k.settleLost(ctx, id, l); err != nil {
		return exchange.Deposit{}, err
	}
	return d.public(id, now), nil
}
