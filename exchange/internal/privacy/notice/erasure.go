package notice

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// An erasure must not hide an access from the person. So a notice is deleted only when its access is erased and it has
// been delivered, by whichever of the two comes last.

// isOwed reports whether a stored notice is undelivered, both by itself and as part of a combined notice.
func (tr *Tracker) isOwed(n notice) (bool, error) {
	if n.Delivery != nil || n.Within.IsZero() {
		return n.Delivery == nil, nil
	}
	combined, known, err := tr.notices.Get(n.Within[:])
	return known && combined.Delivery == nil, err
}

// isErased reports whether a stored notice has ended with its access's detail, although it may not be deleted yet.
func (tr *Tracker) isErased(n notice) (bool, error) {
	if owed, err := tr.isOwed(n); owed || err != nil {
		return false, err
	}
	_, erased, err := tr.member.Ledger.Erased(n.Author, n.Entry)
	return erased, err
}

// Erase returns the changes that delete the notice of an erased request, and none while it is owed. The caller holds
// Lock until they are committed.
func (tr *Tracker) Erase(id ledger.ID) ([]records.Change, error) {
	n, known, err := tr.notices.Get(id[:])
	if exchange.Is(err, exchange.Internal) { // one that cannot be read cannot be delivered either
		return []records.Change{tr.notices.Unset(id[:]), tr.due.Unset(id[:])}, nil
	} else if err != nil || !known {
		return nil, err
	}
	if !n.Within.IsZero() {
		defer tr.Lock(n.Within)() // a delivery under way may not have seen the erasure
	}
	if owed, err := tr.isOwed(n); owed || err != nil {
		return nil, err
	}
	return append(tr.eraseCombined(id), tr.notices.Unset(id[:]), tr.due.Unset(id[:])), nil
}

// store returns the changes that store a loaded notice, and that delete what had only waited for its delivery.
func (tr *Tracker) store(id ledger.ID, n notice) (changes []records.Change, _ error) {
	parts := n.parts
	if len(parts) == 0 {
		parts = []part{{id, n}}
	}
	for _, p := range parts {
		_, erased, err := tr.member.Ledger.Erased(p.Author, p.Entry)
		if err != nil {
			return nil, err
		}
		if erased && n.Delivery != nil {
			changes = append(changes, tr.notices.Unset(p.id[:]))
		}
	}
	if len(changes) == len(parts) {
		return append(changes, tr.notices.Unset(id[:])), nil
	}
	kept, err := tr.notices.Set(id[:], n.stored())
	return append(changes, kept), err
}
