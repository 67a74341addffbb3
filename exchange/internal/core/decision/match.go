package decision

import (
	"bytes"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// An Admission is the first access of a match. The request for the result contains it, because an officer's signature
// is valid only once.
type Admission struct {
	Entry   ledger.ID `cbor:"1,keyasint"`
	Request []byte    `cbor:"2,keyasint"` // signed
}

// IsAdmission reports whether the request asks the holder to accept a roll.
func (q *Request) IsAdmission() bool { return q.Subject.Kind == exchange.Roll && q.Admission == nil }

// Signers returns the request that has the officers' signatures: for the result of a match its admission, and
// otherwise q. It also returns q if the admission is too old, or differs in anything that its officers have signed.
func (q *Request) Signers() *Request {
	if q.Admission == nil {
		return q
	}
	var first Request
	if _, err := ReadSigned(q.Admission.Request, &first); err != nil || !first.IsAdmission() {
		return q
	}
	content := func(r *Request) []byte { return r.Question().Statement(r.Origin, r.Requester, "", time.Time{}) }
	sameKey := func(a, b *OperatorProof) bool { return a.Key == b.Key }
	if !bytes.Equal(content(&first), content(q)) || !slices.EqualFunc(first.People(), q.People(), sameKey) ||
		millis(q.Issued).Sub(millis(first.Issued)) > exchange.RollLife {
		return q
	}
	return &first
}

// signingOfResult is Signing for the result of a match. Only the holder knows whether it has admitted the match.
func (q *Request) signingOfResult(e gm.Engine) policy.Signing {
	if first := q.Signers(); first != q {
		return first.Signing(e)
	}
	return policy.Misigned
}
