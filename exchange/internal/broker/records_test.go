package broker

import (
	"context"
	"errors"
	"testing"

	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger/store"
)

func TestErasureFollowsTheDeclaredRules(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.licences()
		w.issueLicence(licenceForm("A1", "married"))
		answer := w.asks(asker, "ZJ-1")
		w.file(answer)
		w.spoken()
		w.deliver(answer.ID)
		entry := entryOf(t, answer)
		w.erase(holder, entry)
		for _, s := range []*site{w.sites[holder], w.sites[asker]} {
			want := map[string]int{}
			for _, d := range s.broker.db.Declarations() {
				if d.Erasure != records.Deleted {
					want[d.Kind] = len(s.store.rows[d.Kind])
				}
			}
			w.ok(s.broker.Forget(holder, entry))
			for kind, rows := range s.store.rows {
				if kind != store.KindTimer && len(rows) != want[kind] { // a timer goes with its record
					t.Errorf("%s has %d %s records after the erasure, want %d", s.dept, len(rows), kind, want[kind])
				}
			}
		}
	})
}

// forget deletes what has expired.
func (b *Broker) forget(ctx context.Context) (err error) {
	for _, o := range b.member.Lifecycle.Owners() {
		if o.Expire != nil {
			err = errors.Join(err, o.Expire(ctx))
		}
	}
	return err
}

// tableAt opens a kind in a node's store, bypassing the package that owns it.
func tableAt[T any](s *site, kind string) records.Table[T] {
	return records.NewTable[T](records.NewDB(s.store, s.keys), kind, records.Indefinite, records.Kept)
}

// storedField returns a field of an encrypted record by its CBOR key, or nil if it is absent.
func (s *site) storedField(kind string, key []byte, field uint64) any {
	s.w.t.Helper()
	fields, _, err := tableAt[map[uint64]any](s, kind).Get(key)
	s.w.ok(err)
	return fields[field]
}
