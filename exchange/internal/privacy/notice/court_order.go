package notice

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// The notice of a read on a court order may be deferred, but is never omitted. Other pending notices end with an
// erasure, and are lost in a restore.

func (n notice) outlivesErasure() bool { return n.Basis == policy.LegalClaim && n.Delivery == nil }

// store returns the change that stores a notice, or deletes it if only its delivery had held up its erasure.
func (tr *Tracker) store(id ledger.ID, n notice) (records.Change, error) {
	if n.Basis == policy.LegalClaim && n.Delivery != nil {
		if _, erased, err := tr.party.Ledger.Erased(n.Author, n.Entry); erased || err != nil {
			return tr.notices.Unset(id[:]), err
		}
	}
	return tr.notices.Set(id[:], n.stored())
}

// Recover owes the notice of a read on a court order again, if a restore has lost it. q is this department's request.
func (tr *Tracker) Recover(ctx context.Context, q grounds.Request, access ledger.Entry) error {
	basis, _ := authority.Decode(q.Authority.Record) // a malformed record was denied
	if basis.Order == nil || access.Access.Outcome == exchange.Refused {
		return nil
	}
	leaf, _, err := tr.party.Access(access.Author, access.ID)
	if err != nil || leaf.Result != ledger.Committed {
		return err
	}
	defer tr.Lock(q.ID)()
	if _, known, err := tr.notices.Get(q.ID[:]); known || err != nil {
		return err
	}
	changes, err := tr.prepareAt(ctx, leaf.At(), q, access, access.Access.Outcome, "")
	if err != nil {
		return err
	}
	return tr.party.DB.Commit(changes...)
}
