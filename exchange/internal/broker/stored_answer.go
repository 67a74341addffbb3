package broker

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger"
)

// storedAnswer is an answer that this node has verified and opened.
type storedAnswer struct {
	System string        `cbor:"1,keyasint"`
	Author exchange.Dept `cbor:"2,keyasint"`
	Entry  ledger.ID     `cbor:"3,keyasint"`
	Answer answerRecord  `cbor:"4,keyasint"`
	Key    []byte        `cbor:"5,keyasint,omitempty"` // names the idempotency record that led to it
}

// EntryOfExchange returns the ledger index of an exchange that this department has requested, whatever its outcome.
func EntryOfExchange(b *Broker, id string) (index uint64, ok bool, err error) {
	key, err := ledger.ParseID(id)
	if err != nil {
		return 0, false, err
	}
	stored, ok, err := b.tables.answers.Get(key[:])
	if err != nil || !ok {
		return 0, false, err
	}
	return b.member.Ledger.Lookup(stored.Author, stored.Entry)
}

// answerRecord is exchange.Answer in its stored form.
type answerRecord struct {
	Outcome  exchange.Outcome     `cbor:"1,keyasint"`
	Holder   exchange.Dept        `cbor:"2,keyasint"`
	Item     exchange.Item        `cbor:"3,keyasint"`
	AsOf     int64                `cbor:"4,keyasint"`
	IssuedAt int64                `cbor:"5,keyasint,omitempty"`
	Fields   []exchange.Disclosed `cbor:"6,keyasint,omitempty"`
	Reasons  []exchange.Reason    `cbor:"7,keyasint,omitempty"`
	Retain   string               `cbor:"8,keyasint,omitempty"`
	Licence  *licence.Ref         `cbor:"9,keyasint,omitempty"`
	// Annotations are what the holder has signed about the files that Fields name.
	Annotations [][]byte `cbor:"10,keyasint,omitempty"`
	// Listed is set if the rows of a list were requested, even if there are none.
	Listed   bool        `cbor:"11,keyasint,omitempty"`
	Rows     []rowRecord `cbor:"12,keyasint,omitempty"`
	Admitted bool        `cbor:"13,keyasint,omitempty"` // see response
}

// hasData reports whether the answer has anything that the requester must dispose of.
func (a answerRecord) hasData() bool { return a.Outcome == exchange.Allowed && !a.Admitted }

// certifiable reports whether the answer is a material or "no record".
func (a answerRecord) certifiable() bool { return a.hasData() || a.Outcome == exchange.NoRecord }

func (a answerRecord) public(id ledger.ID, r exchange.Receipt) exchange.Answer {
	out := exchange.Answer{ID: id.String(), Outcome: a.Outcome, Holder: a.Holder, Item: a.Item,
		AsOf:   local.FromMillis(a.AsOf),
		Fields: a.Fields, Reasons: a.Reasons, Retain: a.Retain, Receipt: r}
	if a.IssuedAt != 0 {
		out.IssuedAt = time.UnixMilli(a.IssuedAt).UTC()
	}
	out.Licence, out.Rows = validStatus(a.Licence, r.Index), a.publicRows(r.Index)
	out.Manifest = manifestIn(a.Annotations)
	return out
}

// rowRecord is exchange.Row in its stored form.
type rowRecord struct {
	Fields  []exchange.Disclosed `cbor:"1,keyasint"`
	Licence *licence.Ref         `cbor:"2,keyasint,omitempty"`
}

func licenceRef(v material.Verified) *licence.Ref {
	if !v.Licence {
		return nil
	}
	return &licence.Ref{Material: v.MaterialID, ValidFrom: local.ToSeconds(v.ValidFrom),
		ValidTo: local.ToSeconds(v.ValidTo)}
}

// licences returns each licence that the answer shows.
func (a *answerRecord) licences() (all []licence.Ref) {
	if a.Licence != nil {
		all = append(all, *a.Licence)
	}
	for _, row := range a.Rows {
		if row.Licence != nil {
			all = append(all, *row.Licence)
		}
	}
	return all
}

// rowOf returns the number of the row with a licence, from 1, or 0 if no row has it.
func (a *answerRecord) rowOf(material [16]byte) int {
	for i, row := range a.Rows {
		if row.Licence != nil && row.Licence.Material == material {
			return i + 1
		}
	}
	return 0
}

// disclosed returns all that the answer shows, in or outside of rows.
func (a *answerRecord) disclosed() []exchange.Disclosed {
	all := append([]exchange.Disclosed(nil), a.Fields...)
	for _, row := range a.Rows {
		all = append(all, row.Fields...)
	}
	return all
}

// publicRows returns the rows, with their licences valid up to a position of the ledger.
func (a *answerRecord) publicRows(position uint64) []exchange.Row {
	if !a.Listed {
		return nil
	}
	rows := make([]exchange.Row, len(a.Rows))
	for i, row := range a.Rows {
		rows[i] = exchange.Row{Fields: row.Fields, Licence: validStatus(row.Licence, position)}
	}
	return rows
}

func validStatus(l *licence.Ref, position uint64) *exchange.LicenceStanding {
	if l == nil {
		return nil
	}
	return &exchange.LicenceStanding{State: exchange.LicenceValid, Position: position,
		ValidFrom: local.FromSeconds(l.ValidFrom), ValidTo: local.FromSeconds(l.ValidTo)}
}
