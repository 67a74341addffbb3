package broker

import (
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
)

// Domains of what the parties sign to each other.
const (
	domainAnnotation = "xinqiao/annotation/v1"
	domainPiece      = "xinqiao/piece/v1"
)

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
	return gm.Preimage(decision.DomainResponse, append(request[:], entry[:]...))
}

// fitsRequest reports whether exactly a roll or a relationship is admitted, and a match gets its result, unless denied.
func fitsRequest(r decision.Response, q decision.Request) bool {
	admits := q.IsAdmission() || q.OwnRequest().AsksRelationship()
	return r.Outcome == exchange.Refused || r.Admitted == admits && (q.Admission == nil || r.Table != "")
}
