package broker

import (
	"bytes"
	"context"
	"encoding/hex"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger"
)

// held is what leads from a licence to the answer that showed it. It lies in the clear under
// the ids of both, so that to find what has lapsed costs no key.
type held struct {
	Holder  exchange.Dept `cbor:"1,keyasint"`
	ValidTo int64         `cbor:"2,keyasint,omitempty"`
	// Reported is the state that the latest event was about, or empty while the licence is valid.
	Reported exchange.LicenceState `cbor:"3,keyasint,omitempty"`
}

func heldKey(l *licence.Ref, request ledger.ID) []byte {
	return append(append([]byte(nil), l.Material[:]...), request[:]...)
}

// Lapsed returns a page of the answers that showed a system a licence which is not valid any
// more, and the cursor of the next page, empty at the end.
func (b *Broker) Lapsed(ctx context.Context, system string, p exchange.Page) (list []exchange.Lapsed, next string, err error) {
	if p.Limit == 0 {
		p.Limit = 50
	}
	issuers := map[exchange.Dept]decision.StatusList{}
	var now time.Time
	if err := b.member.Ledger.Read(ctx, func(v *ledger.View) error {
		now = v.Now()
		for _, f := range v.All(ledger.FactStatus) {
			// Of a department that does not say, nothing is known to have lapsed.
			if said, err := b.member.Reader.StatusList(v, exchange.Dept(f.Key)); err == nil {
				issuers[exchange.Dept(f.Key)] = said
			}
		}
		return nil
	}); err != nil {
		return nil, "", local.LedgerError("broker.Lapsed", err)
	}
	type found struct {
		key   []byte
		state exchange.LicenceState
	}
	var all []found
	err = b.tables.held.Each(func(key, value []byte) error {
		var h held
		if hex.EncodeToString(key) <= p.Cursor || len(key) != 2*len(ledger.ID{}) || canon.Unmarshal(value, &h) != nil {
			return nil
		}
		shown := licence.Ref{Material: [16]byte(key), ValidTo: h.ValidTo}
		if state := shown.State(issuers[h.Holder], now); state != exchange.LicenceValid {
			all = append(all, found{bytes.Clone(key), state})
		}
		return nil
	})
	for _, f := range all {
		if len(list) == p.Limit {
			return list, next, nil
		}
		id := ledger.ID(f.key[len(ledger.ID{}):])
		a, known, err := b.tables.answers.Get(id[:])
		if err != nil {
			return nil, "", err
		}
		if next = hex.EncodeToString(f.key); !known || a.System != system {
			continue
		}
		_, entry, err := b.member.Access(a.Author, a.Entry)
		if err != nil {
			return nil, "", err
		}
		r, err := sentRequest(b.member, entry)
		if err != nil {
			return nil, "", err
		}
		list = append(list, exchange.Lapsed{Exchange: id.String(), Holder: a.Answer.Holder, Item: a.Answer.Item,
			Case: r.Case.Case, State: f.state,
			Row: a.Answer.rowOf([16]byte(f.key))})
	}
	return list, "", err
}
