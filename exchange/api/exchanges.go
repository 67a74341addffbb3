package api

import (
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
)

// Wanted is one view that is asked for. Expect is there exactly when Mode is
// "compare".
type Wanted struct {
	exchange.View
	Expect string `json:"expect,omitempty"`
}

// Released is one field as it was released. Value is there exactly when Mode is
// "value" or "mask", Holds exactly when it discloses a truth.
type Released struct {
	exchange.View
	Value *string `json:"value,omitempty"`
	Holds *bool   `json:"holds,omitempty"`
}

// Question is the body of POST /api/v1/exchanges.
type Question struct {
	Holder      exchange.Dept     `json:"holder"`
	Item        exchange.Item     `json:"item"`
	Subject     exchange.Subject  `json:"subject"`
	SubjectName string            `json:"subjectName,omitempty"`
	Fields      []Wanted          `json:"fields"`
	Params      exchange.Params   `json:"params,omitempty"`
	Purpose     exchange.Purpose  `json:"purpose"`
	Matter      exchange.Matter   `json:"matter"`
	Case        exchange.Case     `json:"case"`
	Operator    exchange.Operator `json:"operator"`
	Supervisor  exchange.Operator `json:"supervisor,omitempty"`
	Authority   string            `json:"authority,omitempty"`
	Signatures  []cases.Signature `json:"signatures,omitempty"`

	Deferral *exchange.RequestDeferral `json:"deferral,omitempty"`
}

// Domain returns the exchange.Question that the JSON stands for.
func (q Question) Domain() exchange.Question {
	views := make([]exchange.View, len(q.Fields))
	var expect map[exchange.Field]string
	for i, f := range q.Fields {
		views[i] = f.View
		if f.Expect != "" {
			if expect == nil {
				expect = map[exchange.Field]string{}
			}
			expect[f.View.Field] = f.Expect
		}
	}
	var signatures []exchange.Signature
	for _, s := range q.Signatures {
		s.Value = SignatureDER(s.Value)
		signatures = append(signatures, exchange.Signature(s))
	}
	return exchange.Question{Holder: q.Holder, Item: q.Item, Subject: q.Subject, SubjectName: q.SubjectName, Views: views, Expect: expect, Purpose: q.Purpose,
		Matter: q.Matter, Case: q.Case, Operator: q.Operator, Supervisor: q.Supervisor, Authority: q.Authority,
		Signatures: signatures,
		Params:     q.Params, Deferral: q.Deferral}
}

// Answer is how an exchange ended, when it was not denied; a denial is a
// Problem.
type Answer struct {
	ID       string                    `json:"id"`
	Outcome  string                    `json:"outcome"` // allowed, no_record or undecided
	Holder   exchange.Dept             `json:"holder,omitempty"`
	Item     exchange.Item             `json:"item,omitempty"`
	AsOf     time.Time                 `json:"asOf,omitzero"`
	IssuedAt time.Time                 `json:"issuedAt,omitzero"`
	Fields   []Released                `json:"fields,omitempty"`
	Retain   string                    `json:"retain,omitempty"`
	Licence  *exchange.LicenceStanding `json:"licence,omitempty"`
	Receipt  *Receipt                  `json:"receipt,omitempty"`
	// Rows is present, though perhaps empty, if the rows of a list were requested.
	Rows []ReleasedRow `json:"rows,omitzero"`
	// Manifest is present if the item is a table.
	Manifest *exchange.Manifest `json:"manifest,omitempty"`
}

// ReleasedRow is exchange.Row in JSON.
type ReleasedRow struct {
	Fields  []Released                `json:"fields"`
	Licence *exchange.LicenceStanding `json:"licence,omitempty"`
}

// Cancelled names an exchange whose question is not open any more.
type Cancelled struct {
	ID string `json:"id"`
}

// Receipt is exchange.Receipt in JSON. That type has no JSON tags, because callers store it under its field names.
type Receipt struct {
	Origin   string        `json:"origin"`
	Entry    string        `json:"entry"`
	Author   exchange.Dept `json:"author"`
	Index    uint64        `json:"index"`
	LeafHash string        `json:"leafHash"`
	Time     time.Time     `json:"time"`
}

// SignatureDER converts a raw signature to DER. Malformed input is returned unchanged, for the broker to reject.
func SignatureDER(value []byte) []byte {
	if sig, err := gm.ParseClientSignature(value); err == nil {
		return sig.ASN1()
	}
	return value
}
