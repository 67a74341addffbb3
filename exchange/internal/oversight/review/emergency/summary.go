package emergency

import (
	"context"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// maxReads limits the accesses in a summary.
const maxReads = 200

type request struct {
	Emergency string `cbor:"1,keyasint"`
}

// A summary is what a party tells a reviewer. It has neither the subject, nor the case number, nor any value.
type summary struct {
	Declared *Declaration `cbor:"1,keyasint,omitempty"`
	Reads    []Read       `cbor:"2,keyasint,omitempty"` // newest first
}

// A Declaration is the part of an emergency's legal basis that a reviewer sees.
type Declaration struct {
	Incident exchange.Case       `cbor:"1,keyasint"`
	Reason   exchange.Purpose    `cbor:"2,keyasint"`
	Officer  exchange.Operator   `cbor:"3,keyasint"`
	Second   exchange.Operator   `cbor:"4,keyasint"`
	Matter   exchange.Matter     `cbor:"5,keyasint"`
	Purposes []exchange.Purpose  `cbor:"6,keyasint"`
	Views    []exchange.ItemView `cbor:"7,keyasint"`
}

// A Read is one request under an emergency.
type Read struct {
	Index    uint64            `cbor:"1,keyasint"`
	Item     exchange.Item     `cbor:"2,keyasint"`
	Views    []exchange.View   `cbor:"3,keyasint"`
	Purpose  exchange.Purpose  `cbor:"4,keyasint"`
	Operator exchange.Operator `cbor:"5,keyasint"`
}

// Emergency answers another member's request for a summary, and audits the read under that member's name.
func (d *Desk) Emergency(ctx context.Context, from exchange.Dept, raw []byte) ([]byte, error) {
	const op = "describe an emergency"
	var q request
	if err := canon.Unmarshal(raw, &q); err != nil {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op,
			Msg: "cannot decode the request for an emergency's summary", Err: err}
	}
	if err := d.member.Sync(ctx); err != nil {
		return nil, err
	}
	s, err := d.status(ctx, q.Emergency)
	// NotFound would tell the caller that this node is too old for the route.
	if exchange.Is(err, exchange.NotFound) || err == nil && s.Provider != d.member.Self && s.Grantee != d.member.Self {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op,
			Msg: "this department is not a party to such an emergency", Hint: "retry if it was just declared"}
	} else if err != nil {
		return nil, err
	}
	found, err := d.summarise(ctx, exchange.BySystem, "department:"+string(from), s.Emergency)
	if err != nil {
		return nil, err
	}
	return canon.Marshal(found)
}

// summarise describes an emergency to which this department is a party. Its search audits the read.
func (d *Desk) summarise(ctx context.Context, sight exchange.Sight, by string, e authority.Emergency) (summary, error) {
	var s summary
	rows, _, err := d.cfg.Search(ctx, sight, by, exchange.LedgerQuery{Authority: e.ID, Kind: ledger.KindAccess.String(),
		Holder: e.Provider, Requester: e.Grantee, Page: exchange.Page{Limit: maxReads}})
	if err != nil {
		return s, err
	}
	basis, _, err := d.cfg.Consents.Record(ctx, e.ID) // only the grantee has it
	if err != nil {
		return s, err
	}
	for _, row := range rows {
		if row.Emergency != e.ID || row.Result != ledger.Committed.String() {
			continue
		}
		s.Reads = append(s.Reads, Read{row.Index, row.Item, row.Views, row.Purpose, row.Operator})
		if basis.Incident == nil && row.Outcome != exchange.Refused { // the holder has checked its commitment
			if basis, err = d.basisOf(row); err != nil {
				return s, err
			}
		}
	}
	if i := basis.Incident; i != nil {
		s.Declared = &Declaration{Incident: i.Number, Reason: i.Reason, Officer: i.Officer.Operator,
			Second: i.Second.Operator, Matter: basis.Matter, Purposes: basis.Purposes, Views: basis.Views}
	}
	return s, nil
}

// basisOf returns the legal basis in the signed request of an access, or the zero record if the request is gone.
func (d *Desk) basisOf(row exchange.LedgerRow) (none authority.Record, err error) {
	_, entry, err := d.member.EntryAt(row.Index)
	if err != nil {
		return none, err
	}
	body, gap, err := d.member.BodyOf(entry)
	if err != nil || gap != "" || len(body.Request) == 0 {
		return none, err
	}
	q, err := local.ReadUnverified(body.Request)
	if err != nil || q.Authority == nil {
		return none, err
	}
	return authority.Decode(q.Authority.Record)
}
