package consent

import (
	"context"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/party"
	"xinqiao/ledger"
)

// caseRecord is an open case towards one holder. Cases are per pair, so that
// the ledger does not link what one case asks of several holders.
type caseRecord struct {
	Key   string    `cbor:"1,keyasint"`
	Salt  gm.Digest `cbor:"2,keyasint"`
	Entry []byte    `cbor:"3,keyasint"` // that opens it: trying again appends the same
}

func caseName(keys party.Keys, c exchange.Case, holder exchange.Dept) ([]byte, error) {
	d, err := keys.LocalTag("case", []byte(string(c)+"\x00"+string(holder)))
	return d[:], err
}

// OpenCase opens the case towards holder, once.
func (m *Manager) OpenCase(ctx context.Context, c exchange.Case, holder exchange.Dept) error {
	name, err := caseName(m.party.Keys, c, holder)
	if err != nil {
		return err
	}
	defer m.party.DB.Lock(string(name))()
	rec, known, err := m.cases.Get(name)
	if err != nil {
		return err
	}
	if !known {
		if err := m.mayRecord(ctx, "broker.openCase"); err != nil {
			return err
		}
		id, err := ledger.NewID()
		if err != nil {
			return err
		}
		rec = caseRecord{Key: id.String(), Salt: party.Nonce()}
		rec.Entry, err = m.party.EncodedFactEntry(ledger.FactChange{Type: ledger.FactCase, Key: rec.Key, Action: ledger.Set, Provider: holder,
			Grantee: m.party.Self, Commitment: grounds.CaseCommitment(m.party.Engine, rec.Salt, c, holder)})
		if err != nil {
			return err
		}
		if err := m.cases.Put(name, rec); err != nil {
			return err
		}
	}
	if f, err := m.party.Fact(ctx, ledger.FactCase, rec.Key); err != nil || f != nil {
		return err
	}
	entry, err := ledger.DecodeEntry(rec.Entry)
	if err != nil {
		return err
	}
	return m.party.Append(ctx, "broker.openCase", entry)
}

// AttachCase adds the proof of its case to a request, if the case is open.
func (m *Manager) AttachCase(r *grounds.Request) error {
	name, err := caseName(m.party.Keys, r.Case.Case, r.Holder)
	if err != nil {
		return err
	}
	rec, known, err := m.cases.Get(name)
	if known {
		r.Case.Key, r.Case.Salt = rec.Key, rec.Salt
	}
	return err
}
