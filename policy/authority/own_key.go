package authority

import (
	"encoding/hex"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
)

// OwnKey is the subject's own signature under a consent, at level C1.
type OwnKey struct {
	Chain     []byte       `cbor:"1,keyasint"` // whose key it is; see exchange.OwnSignature
	Nonce     [16]byte     `cbor:"2,keyasint"`
	Signature gm.Signature `cbor:"3,keyasint"`
}

const (
	domainOwnKey = "xinqiao/own-key/v1"
	maxChain     = 16 << 10
)

// OwnID returns the id of the consent that a key gives with a nonce. The ledger never takes an
// id twice, so what was signed once is registered once, whoever keeps a copy; and whoever shows
// key and nonce shows whose consent it is, to departments that have no record of it.
func OwnID(e gm.Engine, key gm.PublicKey, nonce [16]byte) (id ID) {
	sum := gm.Commit(e, domainOwnKey, nonce[:], key.Bytes())
	copy(id[:], sum[:])
	return id
}

// ownKeyed holds what a consent is that the subject has signed with their own key, if it is one.
// Whether the signature holds takes the ledger to tell.
func (r *Record) ownKeyed() error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	c := &r.Collection
	own, level, channel := c.Own, c.Assurance == policy.C1, c.Channel == "subject_key"
	switch {
	case own == nil && !level && !channel:
		return nil
	case own == nil || !level || !channel:
		return bad("a signature with the subject's own key goes with level C1 and the channel subject_key, and each with it")
	case len(own.Chain) == 0 || len(own.Chain) > maxChain || own.Nonce == [16]byte{}:
		return bad("the subject's own signature lacks its certificate or its nonce, or has too many certificates")
	case len(c.Evidence) > 0 || c.Officer != "" || c.Second != "":
		return bad("what the subject has signed needs no witnesses and no other evidence")
	}
	return nil
}

// SignedBy reports whether the record is a consent that the holder of a key has signed for this
// ledger, and that came onto it in time. Whose key it is, its certificate says.
func (r Record) SignedBy(e gm.Engine, key gm.PublicKey, ledger string, registered time.Time) bool {
	own, begins := r.Collection.Own, time.Unix(r.NotBefore, 0)
	if own == nil || r.ID != OwnID(e, key, own.Nonce) || registered.After(begins.Add(exchange.SignedWithin)) || begins.After(registered.Add(exchange.SignedAhead)) {
		return false
	}
	if r.Sheet != nil {
		statement := r.Sheet.statement(e, ledger, r.Notice.Hash, own.Nonce)
		return statement != nil && e.Verify(key, gm.Preimage(exchange.DomainSheet, statement), own.Signature)
	}
	f := exchange.ConsentForm{Covered: r.covered(), NotBefore: begins, Notice: r.Notice}
	return e.Verify(key, gm.Preimage(exchange.DomainConsent, f.Statement(ledger, r.Grantee, hex.EncodeToString(own.Nonce[:]))), own.Signature)
}

// ownKeyOf reads the signature that comes with a form.
func ownKeyOf(s *exchange.OwnSignature) (*OwnKey, error) {
	if s == nil {
		return nil, nil
	}
	nonce, err := ParseNonce(s.Nonce)
	if err != nil {
		return nil, err
	}
	sig, err := gm.ParseSignature(s.Value)
	if err != nil {
		return nil, fmt.Errorf("%w: the subject's signature is not one of SM2 in DER: %w", ErrRecord, err)
	}
	return &OwnKey{Chain: s.Certificate, Nonce: nonce, Signature: sig}, nil
}

// ParseNonce reads the nonce of a consent that its subject has signed.
func ParseNonce(s string) (nonce [16]byte, err error) {
	if !exchange.ValidID(s) {
		return nonce, fmt.Errorf("%w: the nonce is not 32 hexadecimal digits in lower case", ErrRecord)
	}
	_, err = hex.Decode(nonce[:], []byte(s))
	return nonce, err
}
