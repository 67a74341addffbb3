package deposit

import (
	"context"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// List returns a person's deposits, newest first, with those that have ended and whose proof of consent is still kept.
// It records the read before it returns anything. While an item is on hold it still returns what it has, so that the
// person can withdraw it, but never an empty list.
func (k *Keeper) List(ctx context.Context, system string, q exchange.GivenSearch) ([]exchange.Deposit, error) {
	sought := map[string]string{"deposits": q.Channel, "evidence": strings.Join(q.Evidence, " ")}
	if q.Channel == "window" {
		if err := k.cfg.Member.RequireOfficer(ctx, "deposit", q.Officer); err != nil {
			return nil, err
		}
		sought = map[string]string{"deposits": q.Channel, exchange.LookedBy: string(q.Officer)}
	}
	list, err := k.OfPerson(ctx, q.Subject)
	if err == nil && len(list) == 0 {
		err = k.checkComplete(ctx)
	}
	if err != nil {
		return nil, err
	}
	read := exchange.Viewing{Action: "search", Entries: len(list), Sight: exchange.BySystem, By: system, For: sought}
	if err := k.cfg.Audit(ctx, read, q.Subject.Key()); err != nil {
		return nil, err
	}
	return list, nil
}

// items returns this department's items of deposits.
func (k *Keeper) items(ctx context.Context) (items []exchange.CatalogueItem, err error) {
	listed, err := k.cfg.Member.Listed(ctx)
	isProvenance := func(f exchange.CatalogueField) bool { return f.Name == exchange.DepositProvenance }
	for _, l := range listed {
		if l.Holder == k.cfg.Member.Self && slices.ContainsFunc(l.Fields, isProvenance) {
			items = append(items, *l.CatalogueItem)
		}
	}
	return items, err
}

// OnHold returns the items of which a restore may have lost deposits.
func (k *Keeper) OnHold(ctx context.Context) (held []exchange.Item, err error) {
	items, err := k.items(ctx)
	for _, item := range items {
		if k.cfg.CheckHold(item.Item) != nil {
			held = append(held, item.Item)
		}
	}
	return held, err
}

func (k *Keeper) checkComplete(ctx context.Context) error {
	items, err := k.OnHold(ctx)
	if err != nil || len(items) == 0 {
		return err
	}
	return k.cfg.CheckHold(items[0])
}

// OfPerson is List for a caller that has verified the person, audits the read, and asks OnHold itself.
func (k *Keeper) OfPerson(ctx context.Context, who exchange.Subject) ([]exchange.Deposit, error) {
	key, err := k.taggedKey(subjectKey, local.SubjectKey(who))
	if err != nil {
		return nil, err
	}
	index, _, err := k.table.Get(key)
	if err != nil {
		return nil, err
	}
	list := []exchange.Deposit{}
	for _, id := range slices.Backward(index.IDs) {
		if d, stored, err := k.current(ctx, id); err != nil {
			return nil, err
		} else if stored {
			list = append(list, d)
		}
	}
	return list, nil
}

// current returns a deposit in the state that the ledger has. It reports false if Keep has not finished.
func (k *Keeper) current(ctx context.Context, id ledger.ID) (out exchange.Deposit, stored bool, err error) {
	defer k.cfg.DB.Lock(string(keyOf(id)))()
	d, err := k.get(id)
	if err != nil || d == nil {
		return out, false, err
	}
	out = d.public(id, k.cfg.Member.Clock())
	if out.State == exchange.LicenceValid {
		l, err := k.cfg.Licences.Get(ctx, d.Licence)
		if exchange.Is(err, exchange.NotFound) {
			return out, false, nil
		}
		if err == nil && l.State == exchange.LicenceRevoked { // as a licence, or since the backup that was restored
			if d.Ended == 0 {
				d.Ended = min(l.Since.Unix(), d.Until)
			}
			err = k.end(ctx, "node", id, d)
			out = d.public(id, k.cfg.Member.Clock())
		}
		if err != nil {
			return out, false, err
		}
		if out.State = l.State; out.EndedAt.IsZero() {
			out.Fields = d.Form.Fields
		}
	}
	out.Consent = &d.Form.Consent
	return out, true, nil
}
