package notice

import (
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// The notice of a read on a court order may be deferred, but is never omitted. Other pending notices end with an
// erasure.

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
