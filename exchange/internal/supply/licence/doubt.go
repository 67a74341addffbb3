package licence

import (
	"bytes"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/licence/refused"
)

// stuckAfter is longer than a change takes that is merely on its way to the vault and the ledger.
const stuckAfter = 5 * time.Second

// DoubtAbout returns what the vault and the ledger may lack about a subject: a row that an import has refused, or a
// change that is stuck in the queue.
func DoubtAbout(r *Registry, item exchange.Item, s exchange.Subject) (d refused.Doubt, _ error) {
	subject, err := r.licenceKey(item, s)
	if err != nil {
		return d, err
	}
	var keys [][]byte
	err = r.queued.EachFrom(subject, func(key []byte, _ struct{}) error {
		if !bytes.HasPrefix(key, subject) {
			return records.ErrStop
		}
		keys = append(keys, bytes.Clone(key))
		return nil
	})
	if err != nil {
		return d, err
	}
	for _, key := range keys {
		l, _, err := r.licences.Get(key)
		if err != nil {
			return d, err
		}
		if (l.Unsaid != nil || l.Unplaced != nil) && r.member.Clock().Sub(local.FromMillis(l.Since)) > stuckAfter {
			return refused.Doubt{Missing: true, Replaced: true}, nil
		}
	}
	return r.refused.About(item, s)
}
