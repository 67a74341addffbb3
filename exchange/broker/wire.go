package broker

import (
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/material"
	"xinqiao/ledger"
)

// Domains of what the parties sign to each other.
const (
	domainResponse   = "xinqiao/answer/v1"
	domainAnnotation = "xinqiao/annotation/v1"
	domainPiece      = "xinqiao/piece/v1"
)

// Package grounds declares the request, because the offline verifier reads it too.
type (
	request        = grounds.Request
	caseProof      = grounds.CaseProof
	operatorProof  = grounds.OperatorProof
	authorityProof = grounds.AuthorityProof
	signed         = grounds.Signed
)

// response is what a holder signs and seals to the requester; for a denial it
// is signed alone.
type response struct {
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
	// DataTime is when the source's data was exported, in Unix ms, if that was before AsOf. It is sent only
	// once ledger.FeatureDataTime is enabled.
	DataTime int64 `cbor:"12,keyasint,omitempty"`
	// List takes the place of Presentation if the item is a list, which needs ledger.FeatureLists.
	List *material.List `cbor:"13,keyasint,omitempty"`
	// Table takes the place of Presentation if the item is a table: its file, as exchange.Part. The one annotation has
	// the manifest. It needs ledger.FeatureDeliveries.
	Table string `cbor:"14,keyasint,omitempty"`
	// Admitted takes the place of Presentation if the holder accepts a roll or confirms a relationship.
	Admitted bool `cbor:"15,keyasint,omitempty"`
	// Certificate is a signed verify.CertifiedRecord, if a person asks for one. That needs ledger.FeatureOwnRecords.
	Certificate []byte `cbor:"16,keyasint,omitempty"`
}

// reply is what travels back: exactly one of Sealed and Denial, and the sealed
// body of the entry.
type reply struct {
	Entry  ledger.ID `cbor:"1,keyasint"`
	Sealed []byte    `cbor:"2,keyasint,omitempty"`
	Denial []byte    `cbor:"3,keyasint,omitempty"` // encoded signed response
	Body   []byte    `cbor:"4,keyasint,omitempty"`
}

// sealContext binds a sealed response to its request and entry.
func sealContext(request gm.Digest, entry ledger.ID) []byte {
	return gm.Preimage(domainResponse, append(request[:], entry[:]...))
}

// hasContentOfOutcome reports whether an allowed response has exactly one kind of content, and any other none.
func (r response) hasContentOfOutcome() bool {
	kinds := 0
	for _, has := range []bool{r.Presentation != nil, r.List != nil, r.Table != "", r.Admitted} {
		if has {
			kinds++
		}
	}
	return kinds <= 1 && (kinds == 1) == (r.Outcome == exchange.Allowed)
}

// fitsRequest reports whether exactly a roll or a relationship is admitted, and a match gets its result, unless denied.
func (r response) fitsRequest(q request) bool {
	admits := q.IsAdmission() || q.OwnRequest().AsksRelationship()
	return r.Outcome == exchange.Refused || r.Admitted == admits && (q.Admission == nil || r.Table != "")
}
