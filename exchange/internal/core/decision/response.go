package decision

import (
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/ledger"
)

// DomainResponse separates the signatures of responses.
const DomainResponse = "xinqiao/answer/v1"

// Response is what a holder signs. It encrypts that for the requester, unless it is a denial.
type Response struct {
	Suite        string                 `cbor:"1,keyasint"`
	Request      gm.Digest              `cbor:"2,keyasint"` // digest of the signed request
	Entry        ledger.ID              `cbor:"3,keyasint"`
	Holder       exchange.Dept          `cbor:"4,keyasint"`
	Requester    exchange.Dept          `cbor:"5,keyasint"`
	Outcome      exchange.Outcome       `cbor:"6,keyasint"`
	AsOf         int64                  `cbor:"7,keyasint"` // Unix ms
	Presentation *material.Presentation `cbor:"8,keyasint,omitempty"`
	Reasons      []exchange.Reason      `cbor:"9,keyasint,omitempty"`
	Retain       string                 `cbor:"10,keyasint,omitempty"`
	Annotations  [][]byte               `cbor:"11,keyasint,omitempty"` // of the files that it names, each signed
	// DataTime is when the source's data was exported, in Unix ms, if that was before AsOf.
	DataTime int64 `cbor:"12,keyasint,omitempty"`
	// List takes the place of Presentation if the item is a list.
	List *material.List `cbor:"13,keyasint,omitempty"`
	// Table takes the place of Presentation if the item is a table: its file, as exchange.Part. The one annotation has
	// the manifest.
	Table string `cbor:"14,keyasint,omitempty"`
	// Admitted takes the place of Presentation if the holder accepts a roll or confirms a relationship.
	Admitted bool `cbor:"15,keyasint,omitempty"`
	// Certificate is a signed verify.CertifiedRecord, if a person asks for one.
	Certificate []byte `cbor:"16,keyasint,omitempty"`
}

// HasContentOfOutcome reports whether an allowed response has exactly one kind of content, and any other none.
func (r Response) HasContentOfOutcome() bool {
	kinds := 0
	for _, has := range []bool{r.Presentation != nil, r.List != nil, r.Table != "", r.Admitted} {
		if has {
			kinds++
		}
	}
	return kinds <= 1 && (kinds == 1) == (r.Outcome == exchange.Allowed)
}

// BelongsTo reports whether the response names the request, the entry, the parties and the outcome of an access.
func (r Response) BelongsTo(entry ledger.Entry) bool {
	a := entry.Access
	return r.Suite == gm.Suite && r.Request == a.Request && r.Entry == entry.ID && r.Holder == a.Holder &&
		r.Requester == a.Requester && r.Outcome == a.Outcome
}

// InTime reports whether the response was decided while its request was valid.
func (r Response) InTime(q Request) bool {
	skew := ClockSkew.Milliseconds()
	return q.Issued-skew <= r.AsOf && r.AsOf <= q.Expires+skew
}
