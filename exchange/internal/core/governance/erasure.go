package governance

import (
	"errors"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// An ErasureForm says which access is to lose its details, and why.
type ErasureForm struct {
	Entry  uint64             `json:"entry"` // the access's index
	Reason ledger.EraseReason `json:"reason"`
}

// An Erasure is the document by which a department approves an erasure within the retention period, with the
// signatures that it has so far.
type Erasure struct {
	Form     ErasureForm
	Manifest rule.Manifest
	Bundle   rule.Signed
}

// NewErasure returns an approval without signatures. It is valid for a week.
func NewErasure(e gm.Engine, origin string, dept exchange.Dept, f ErasureForm, now time.Time) (Erasure, error) {
	content, err := newDecision(e, origin, dept, rule.KindErasure, f, now)
	if err != nil {
		return Erasure{}, err
	}
	return ReadErasure(e, content)
}

// ReadErasure decodes an approval. Verify checks the signatures.
func ReadErasure(e gm.Engine, content []byte) (x Erasure, err error) {
	var ok bool
	x.Bundle, x.Manifest, ok = readDecision(e, content, rule.KindErasure, &x.Form)
	if !ok {
		return x, errors.New("the file is not the approval of an erasure, or was changed")
	}
	return x, nil
}

// Sign adds the signature of an owner or a security administrator, unless that role has signed already.
func (x *Erasure) Sign(by rule.Signer, administrators []exchange.Administrator, now time.Time) error {
	return signDecision(&x.Bundle, by, administrators, now)
}

// Verify checks that an owner and a security administrator of a department have signed, and returns their IDs.
func (x Erasure) Verify(e gm.Engine, origin string, dept exchange.Dept, member ledger.Member, now time.Time) (
	signers []string, err error) {
	err = x.Bundle.Check(e, rule.Terms{Origin: origin, Publisher: dept, Kind: rule.KindErasure, Version: 1,
		NotBefore: x.Manifest.NotBefore, NotAfter: x.Manifest.NotAfter, Published: now, Now: now,
		Administrators: member.Administrators})
	if err != nil {
		return nil, err
	}
	for _, a := range member.Administrators {
		if x.Bundle.SignedBy(a.Key) {
			signers = append(signers, a.ID)
		}
	}
	return signers, nil
}
