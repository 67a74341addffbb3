// Package signing lets an administrator sign a decision with a key that the node never sees.
package signing

import (
	"context"
	"errors"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/rule"
)

// Domain separates signatures of statements from all others.
const Domain = "xinqiao/statement/v1"

// A Field is one line of a statement.
type Field struct {
	Name  string `cbor:"1,keyasint"`
	Value string `cbor:"2,keyasint"`
}

// A Statement is a decision in a form that the signer page can show in full.
type Statement struct {
	Kind       string        `cbor:"1,keyasint"` // such as "verdict"
	Origin     string        `cbor:"2,keyasint"` // of the ledger
	Department exchange.Dept `cbor:"3,keyasint"`
	Fields     []Field       `cbor:"4,keyasint"`
}

// Encode returns the bytes that are signed.
func (s Statement) Encode() []byte { return canon.MustMarshal(s) }

// Signed is a statement with one administrator's signature.
type Signed struct {
	Statement []byte             `cbor:"1,keyasint"`
	Signer    string             `cbor:"2,keyasint"` // the administrator's ID
	Role      exchange.AdminRole `cbor:"3,keyasint"`
	Key       string             `cbor:"4,keyasint"` // as in exchange.Administrator
	Signature []byte             `cbor:"5,keyasint"`
}

// Verify checks the signature against Key. The caller checks whose key that is.
func (s Signed) Verify(e gm.Engine) error {
	key, err := rule.ReadAdminKey(s.Key)
	if err != nil {
		return err
	}
	if len(s.Signature) != gm.SignatureSize ||
		!e.Verify(key, gm.Preimage(Domain, s.Statement), gm.Signature(s.Signature)) {
		return errors.New("the signature does not match the statement")
	}
	return nil
}

// An Action carries out a statement once its signature is verified. It returns the console address of the result.
type Action func(ctx context.Context, s Signed) (next string, err error)
