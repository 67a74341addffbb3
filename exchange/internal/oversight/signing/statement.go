// Package signing lets an administrator sign a decision with a key that the node never sees.
package signing

import (
	"context"
	"errors"
	"strconv"
	"strings"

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
	// Split, if set, lets holders verify the decision.
	Split *Split `cbor:"5,keyasint,omitempty"`
}

// Encode returns the statement's canonical bytes.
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
	p := Payload{Domain: Domain, Body: s.Statement}
	if statement := s.Decoded(); statement.Split != nil {
		p = statement.Payload(e)
	}
	return p.verify(e, s.Key, s.Signature)
}

// Decoded returns the statement, which is zero if it was erased or cannot be read.
func (s *Signed) Decoded() (statement Statement) {
	if s == nil || canon.Unmarshal(s.Statement, &statement) != nil {
		return Statement{}
	}
	return statement
}

func (p Payload) verify(e gm.Engine, hexKey string, signature []byte) error {
	key, err := rule.ReadAdminKey(hexKey)
	if err != nil {
		return err
	}
	if len(signature) != gm.SignatureSize || !e.Verify(key, gm.Preimage(p.Domain, p.Body), gm.Signature(signature)) {
		return errors.New("the signature does not match the statement")
	}
	return nil
}

// An Action carries out a statement once its signature is verified. It returns the console address of the result.
type Action func(ctx context.Context, s Signed) (next string, err error)

// Ranges writes ascending numbers as "40-45, 51".
func Ranges(numbers []uint64) string {
	var parts []string
	for i := 0; i < len(numbers); i++ {
		part, first := strconv.FormatUint(numbers[i], 10), i
		for i+1 < len(numbers) && numbers[i+1] == numbers[i]+1 {
			i++
		}
		if i > first {
			part += "-" + strconv.FormatUint(numbers[i], 10)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}
