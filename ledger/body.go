package ledger

import (
	"fmt"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// Body is the detail of an access entry: what it was about. The entry commits
// to its canonical bytes with its salt; the body itself lies sealed at the two
// parties and with the authority, and never enters the ledger. The field numbers
// are what the commitment covers and are never changed.
type Body struct {
	Salt      gm.Digest         `cbor:"1,keyasint"`
	Item      exchange.Item     `cbor:"2,keyasint"`
	Subject   exchange.Subject  `cbor:"3,keyasint"`
	Views     []exchange.View   `cbor:"4,keyasint"`
	Purpose   exchange.Purpose  `cbor:"5,keyasint"`
	Matter    exchange.Matter   `cbor:"6,keyasint"`
	Case      exchange.Case     `cbor:"7,keyasint"`
	Operator  exchange.Operator `cbor:"8,keyasint"`
	Authority string            `cbor:"9,keyasint,omitempty"`
	Rule      string            `cbor:"10,keyasint,omitempty"`
	Reasons   []exchange.Reason `cbor:"11,keyasint,omitempty"`
	Request   []byte            `cbor:"12,keyasint,omitempty"` // the signed request: the holder's proof of being asked
	// Supervisor approved the access in the requester's department.
	Supervisor exchange.Operator `cbor:"13,keyasint,omitempty"`
	// Signed are those of the two with whose signature the request came. One that does not
	// hold is a reason to deny, so in an answered access all of them hold.
	Signed []exchange.Operator `cbor:"14,keyasint,omitempty"`
	// Beside are the versions of facts that the decision rested on and that no slot of the
	// basis names, in order of type: what the ledger does not compare. There is one of a type,
	// but for strikes that took people of the request off their roster.
	Beside []Named `cbor:"15,keyasint,omitempty"`
	// Emergencies are those of the requester, with their reviews, that a decision on an
	// emergency has seen.
	Emergencies Seen `cbor:"16,keyasint,omitzero"`
	// Unit is the part of the requester's department whose operator has asked.
	Unit exchange.Unit `cbor:"17,keyasint,omitempty"`
	// Deferred is when the subject may first see the access, in Unix ms, or 0. Its tags link to no other access.
	Deferred int64 `cbor:"18,keyasint,omitempty"`
	// Load is the index of the entry that recorded the export or the contract from which the holder answered, or 0.
	Load uint64 `cbor:"19,keyasint,omitempty"`
	// Watch means that the request asked to be told of changes in Views, and that no value was released.
	Watch bool `cbor:"30,keyasint,omitempty"`
}

// Seen says how far somebody had read facts that are never replaced, so that none of them can
// be left out, or added, afterwards.
type Seen struct {
	Count  uint64 `cbor:"1,keyasint"`
	Newest uint64 `cbor:"2,keyasint"` // version
}

// Take counts a fact.
func (s *Seen) Take(f *Fact) { s.Count, s.Newest = s.Count+1, max(s.Newest, f.Version) }

// Encode returns the canonical bytes and the commitment to them.
func (b Body) Encode(e gm.Engine) ([]byte, gm.Digest, error) {
	raw, err := canon.Marshal(b)
	return raw, gm.Commit(e, DomainBody, b.Salt[:], raw), err
}

// DecodeBody reads what Encode wrote and returns the commitment to it, for
// comparison with the entry's.
func DecodeBody(e gm.Engine, raw []byte) (Body, gm.Digest, error) {
	b, err := ReadBody(raw)
	if err != nil {
		return b, gm.Digest{}, err
	}
	return b, gm.Commit(e, DomainBody, b.Salt[:], raw), nil
}

// ReadBody is DecodeBody for a body that was compared before.
func ReadBody(raw []byte) (b Body, err error) {
	if err := canon.Unmarshal(raw, &b); err != nil {
		return b, fmt.Errorf("%w: body: %w", ErrFormat, err)
	}
	return b, nil
}

// BodyContext binds a sealed body to its entry.
func BodyContext(entry ID) []byte { return gm.Preimage(DomainBody, entry[:]) }
