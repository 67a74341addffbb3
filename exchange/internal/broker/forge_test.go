package broker

import (
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy/authority"
)

// storedBasis is the stored format of a legal basis. Tests write it directly to play a node that skips all checks.
type storedBasis struct {
	authority.Opening
	Narrower []authority.Opening `cbor:"3,keyasint,omitempty"`
}

// forgeBasis registers r without validating it, and returns its ID.
func (s *site) forgeBasis(r authority.Record) string {
	w, id := s.w, ledger.ID(r.ID).String()
	w.t.Helper()
	o := authority.Opening{Record: must[[]byte](w.t)(r.Encode()), Salt: local.Nonce()}
	w.ok(tableAt[storedBasis](s, store.KindAuthority).Put([]byte(id), storedBasis{Opening: o}))
	w.ok(s.broker.consents.OpenCase(w.t.Context(), r.Case, r.Provider, r.Subject))
	w.publish(s.dept, ledger.FactChange{Type: ledger.FactAuthority, Key: id, Action: ledger.Set, Provider: r.Provider,
		Grantee: s.dept, NotBefore: r.NotBefore, NotAfter: r.NotAfter, MaxReads: r.Use.MaxReads,
		Commitment: o.Commitment(w.engine)})
	return id
}

// forgeNarrowing replaces a legal basis with r, whether or not r is narrower.
func (s *site) forgeNarrowing(id string, r authority.Record) {
	w, table := s.w, tableAt[storedBasis](s, store.KindAuthority)
	w.t.Helper()
	stored, _, err := table.Get([]byte(id))
	w.ok(err)
	o := authority.Opening{Record: must[[]byte](w.t)(r.Encode()), Salt: local.Nonce()}
	stored.Narrower = append(stored.Narrower, o)
	w.ok(table.Put([]byte(id), stored))
	var change ledger.FactChange
	w.ok(s.ledger.Read(w.t.Context(), func(v *ledger.View) error {
		change = v.Fact(ledger.FactAuthority, id).Narrowing(o.Commitment(w.engine))
		return nil
	}))
	change.NotAfter, change.MaxReads = r.NotAfter, r.Use.MaxReads
	w.publish(s.dept, change)
}
