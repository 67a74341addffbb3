package verify

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// responseStart is the line before the proof of a response certificate. See FORMAT.md, section 8.8.
const responseStart = "<!-- xinqiao-response-certificate/1\n"

const (
	// MaxCertifiedResponses is the most materials in one response certificate.
	MaxCertifiedResponses = 1024
	// StatementKey is where the audited read of a download has the hexadecimal SM3 of its ResponseStatement.
	StatementKey = "certificate"
)

// A Retraction is how a holder has taken back a response. It is empty if the requester has stated none.
type Retraction string

// The retractions.
const (
	Corrected Retraction = "corrected"
	Recalled  Retraction = "recalled"
)

// A ResponseStatement is what a requester commits to when it downloads a response certificate.
type ResponseStatement struct {
	Materials []StatedResponse `cbor:"1,keyasint"`
	Omitted   uint32           `cbor:"2,keyasint,omitempty"` // materials of the case that are left out
}

// A StatedResponse is a holder's signed response, with what only the requester can add.
type StatedResponse struct {
	Index      uint64     `cbor:"1,keyasint"` // of the access
	Response   []byte     `cbor:"2,keyasint"`
	Retraction Retraction `cbor:"3,keyasint,omitempty"`
	Matter     ListName   `cbor:"4,keyasint"`
	Purpose    ListName   `cbor:"5,keyasint"`
}

// A ResponseProof is everything from which a response certificate is written and checked.
type ResponseProof struct {
	// Evidence proves the accesses with their details, their catalogue entries and the download. It has the
	// [Membership.FullHistory].
	Evidence  []byte `cbor:"1,keyasint"`
	Statement []byte `cbor:"2,keyasint"` // an encoded ResponseStatement
	Download  uint64 `cbor:"3,keyasint"` // index of the audited read
	Record    []byte `cbor:"4,keyasint"` // what that read commits to
}

// readRecord is the part of an audited read that is not on the ledger.
type readRecord struct {
	Salt  gm.Digest         `cbor:"1,keyasint"`
	Sight string            `cbor:"2,keyasint"`
	By    string            `cbor:"3,keyasint"`
	For   map[string]string `cbor:"4,keyasint"`
}

// Received is a signed response with the proven access that it claims to belong to.
type Received struct {
	Origin   string // of the ledger
	Leaf     ledger.Leaf
	Entry    ledger.Entry
	Body     ledger.Body
	Signer   gm.Digest // fingerprint of the certificate that signed the entry
	Response []byte
	// Signed checks a department's signature under its certificate with a fingerprint, which was valid at a time.
	Signed func(dept exchange.Dept, cert gm.Digest, at time.Time, domain string, body []byte, sig gm.Signature) error
}

// A ResponseReader checks that a signed response and the signed request belong to an access, and decodes them. Its
// error is a *Failure. This package knows no messages, so the caller brings the reader, as it brings the Judge.
type ResponseReader func(Received) (exchange.Question, exchange.Answer, error)

// A ResponseCertificate is what a requester was told. Its identifiers are not masked.
type ResponseCertificate struct {
	Origin        string              `json:"origin"`
	Recipient     exchange.Dept       `json:"recipient"`
	RecipientName ListName            `json:"recipientName"`
	Download      uint64              `json:"download"` // index of the audited read
	Downloaded    time.Time           `json:"downloaded"`
	Materials     []CertifiedResponse `json:"materials"`
	Omitted       uint32              `json:"omitted,omitempty"` // as the recipient states
}

// A CertifiedResponse is one material of a ResponseCertificate. Retraction, MatterName and PurposeName are only the
// recipient's statement.
type CertifiedResponse struct {
	Exchange    string           `json:"exchange"` // the id in the requester's API
	Index       uint64           `json:"index"`    // of the access
	Entry       string           `json:"entry"`
	Recorded    time.Time        `json:"recorded"`
	Retraction  Retraction       `json:"retraction,omitempty"`
	Holder      exchange.Dept    `json:"holder"`
	HolderName  ListName         `json:"holderName"`
	Item        exchange.Item    `json:"item"`
	ItemName    ListName         `json:"itemName"`
	Subject     exchange.Subject `json:"subject"`
	SubjectName string           `json:"subjectName,omitempty"` // as the request has it
	Period      []CertifiedParam `json:"period,omitempty"`
	Case        exchange.Case    `json:"case"`
	Matter      exchange.Matter  `json:"matter"`
	MatterName  ListName         `json:"matterName"`
	Purpose     exchange.Purpose `json:"purpose"`
	PurposeName ListName         `json:"purposeName"`
	AsOf        time.Time        `json:"asOf"`
	Retain      string           `json:"retain"` // ISO 8601 duration
	// NoRecord means that the holder had no record, or no row of a list.
	NoRecord bool             `json:"noRecord,omitempty"`
	Rows     []CertifiedRow   `json:"rows,omitempty"` // a single record or a table is one row
	Totals   []CertifiedValue `json:"totals,omitempty"`
}

// A CertifiedRow is one record. Only a licence has a validity.
type CertifiedRow struct {
	Fields    []CertifiedValue `json:"fields"`
	ValidFrom time.Time        `json:"validFrom,omitzero"`
	ValidTo   time.Time        `json:"validTo,omitzero"` // exclusive
}

// A CertifiedValue is a field as it was released.
type CertifiedValue struct {
	Field     exchange.Field `json:"field"`
	Title     ListName       `json:"title"`          // with the unit
	Type      string         `json:"type,omitempty"` // as in the catalogue
	Mode      string         `json:"mode"`
	Predicate string         `json:"predicate,omitempty"`
	Expect    string         `json:"expect,omitempty"` // what it was compared with
	Value     *string        `json:"value,omitempty"`  // in the modes value and mask
	Holds     *bool          `json:"holds,omitempty"`  // in the other modes
}

// ErrCertificateSize reports a response certificate that is too large for any verifier.
var ErrCertificateSize = errors.New("the certificate would exceed 256 MiB")

// Page returns the certificate as one HTML file, in Chinese ("zh") or English ("en"). It checks the responses, but
// not the evidence or whether their signers are trusted.
func (p ResponseProof) Page(read ResponseReader, lang string) ([]byte, error) {
	f := responseFile{read: read, signed: signedUnder, proof: p}
	if err := f.open(); err != nil {
		return nil, err
	}
	var m Manifest
	if err := strictJSON(f.files[fileManifest], &m); err != nil {
		return nil, fmt.Errorf("read the evidence: %w", err)
	}
	c, err := f.describe(m)
	if err != nil {
		return nil, err
	}
	page := c.in(lang).page(canon.MustMarshal(p))
	if len(page) > maxArchive {
		return nil, ErrCertificateSize
	}
	return page, nil
}

// signedUnder is Past.Signed without a trust file.
func signedUnder(_ exchange.Dept, der []byte, _ time.Time, domain string, body []byte, sig gm.Signature) error {
	id, err := cert.Inspect(der)
	if err == nil && !gm.Emmansun().Verify(id.Key, gm.Preimage(domain, body), sig) {
		return errors.New("invalid signature")
	}
	return err
}

// isResponseCertificate also recognises a page that an editor has saved as UTF-16, which then fails as altered.
func isResponseCertificate(page []byte) bool {
	return bytes.Contains(withPlainLineEnds(bytes.ReplaceAll(page, []byte{0}, nil)), []byte(responseStart))
}

// decodeLarge is canon.Unmarshal without its size limit. The size of the page bounds b.
func decodeLarge(b []byte, v any) error {
	rest, err := canon.UnmarshalFirst(b, v)
	if err == nil && len(rest) > 0 {
		return canon.ErrMalformed
	}
	return err
}
