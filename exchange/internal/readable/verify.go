package readable

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/core/local"
)

const domain = "xinqiao/readable/v1"

// A statement is what the recipient signs: that it made this document from the copy with this annotation.
type statement struct {
	Annotation string    `json:"annotation"` // SM3 of the bytes that the holder signed
	Name       string    `json:"file"`
	Hash       string    `json:"sm3"`
	Made       time.Time `json:"made"`
}

// code returns the content of the QR code.
func (s statement) code() string { return "xinqiao:copy:" + s.Annotation }

func preimage(body []byte) []byte { return gm.Preimage(domain, body) }

func sum(e gm.Engine, b []byte) string {
	digest := e.Sum(b)
	return hex.EncodeToString(digest[:])
}

// A Claim is what a readable copy contains about its annotated document.
type Claim struct {
	Signed      []byte // the holder's annotation
	Name, Hash  string // of the document as found
	Statement   []byte
	Signature   []byte
	Certificate []byte // PEM
}

func forged(msg string, err error) error {
	return &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeSignature, Op: "readable.Verify", Msg: msg,
		Hint: "do not use the copy; request the data from its holder", Err: err}
}

// Verify checks that the annotation's recipient signed the document for this annotation, and returns the text that
// its QR code should have. The caller verifies the annotation itself.
func Verify(e gm.Engine, c Claim, identify local.Identify) (code string, err error) {
	var a exchange.Annotation
	var s statement
	notes, err := broker.NotesOf(c.Signed)
	body, ok := bytes.CutPrefix(c.Statement, preimage(nil))
	if err != nil || !ok || json.Unmarshal(content(notes, broker.AnnotationText), &a) != nil ||
		json.Unmarshal(body, &s) != nil {
		return "", forged("the readable document has no valid statement", err)
	}
	chain, err := cert.DecodePEM(c.Certificate)
	if err != nil {
		return "", forged("recipient.pem is not a valid signing certificate of the recipient", err)
	}
	dept, key, err := identify(chain, s.Made)
	if exchange.Is(err, exchange.Unavailable) {
		return "", err
	} else if err != nil || dept != string(a.Recipient) {
		return "", forged("recipient.pem is not a valid signing certificate of the recipient", err)
	}
	if sig, err := gm.ParseSignature(c.Signature); err != nil || !e.Verify(key, c.Statement, sig) {
		return "", forged("the readable document is not signed by the recipient", err)
	}
	if s.Name != c.Name || s.Hash != c.Hash || s.Annotation != sum(e, content(notes, broker.AnnotationBytes)) {
		return "", forged("the readable document was changed or belongs to another copy", nil)
	}
	return s.code(), nil
}

// ByRoot identifies the signing certificates under a root certificate, in DER.
func ByRoot(root []byte) local.Identify {
	return func(chain []byte, at time.Time) (string, gm.PublicKey, error) {
		id, err := cert.Verify(root, chain, at)
		if err == nil && id.Usage != cert.Signing {
			err = local.ErrCertificate
		}
		return id.Dept, id.Key, err
	}
}

// ByLedger identifies the signing certificates that the ledger still lists.
func ByLedger(ctx context.Context, p *local.Member) local.Identify {
	return func(chain []byte, at time.Time) (string, gm.PublicKey, error) {
		dept, key, err := p.SigningCert(chain, at)
		if err == nil {
			_, err = listed(ctx, p, exchange.Dept(dept), p.Engine.Sum(chain))
		}
		return dept, key, err
	}
}

// listed returns the department's signing certificate with a fingerprint.
func listed(ctx context.Context, p *local.Member, dept exchange.Dept, fingerprint gm.Digest) ([]byte, error) {
	member, err := p.Member(ctx, dept)
	if err != nil {
		return nil, local.LedgerError(op, err)
	}
	for _, pair := range member.Certs.Pairs() {
		if p.Engine.Sum(pair.Sign) == fingerprint {
			return pair.Sign, nil
		}
	}
	return nil, local.ErrCertificate
}
