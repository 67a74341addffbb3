package verify

import (
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// DomainCertifiedRecord separates the signatures of certified records.
const DomainCertifiedRecord = "xinqiao/certified-record/v1"

// issuedAhead is how far a verifier's clock may be behind the holder's, as one in the wrong time zone is.
const issuedAhead = 24 * time.Hour

// A CertifiedRecord is what a holder signs for a person's certificate. See FORMAT.md, section 8.7.
type CertifiedRecord struct {
	Origin     string           `json:"origin" cbor:"1,keyasint"`
	Entry      string           `json:"entry" cbor:"2,keyasint"` // ID of the access
	Holder     exchange.Dept    `json:"holder" cbor:"3,keyasint"`
	HolderName ListName         `json:"holderName" cbor:"4,keyasint"`
	Item       exchange.Item    `json:"item" cbor:"5,keyasint"`
	ItemName   ListName         `json:"itemName" cbor:"6,keyasint"`
	Subject    exchange.Subject `json:"subject" cbor:"7,keyasint"`
	// Representative has fetched the record for the subject.
	Representative exchange.Subject `json:"representative,omitzero" cbor:"8,keyasint,omitzero"`
	Period         []CertifiedParam `json:"period,omitempty" cbor:"9,keyasint,omitempty"`
	Fields         []CertifiedField `json:"fields" cbor:"10,keyasint"`
	// Rows has a value for each of Fields. A single record is one row, and an absence has none.
	Rows    [][]string `json:"rows,omitempty" cbor:"11,keyasint,omitempty"`
	AsOf    int64      `json:"asOfUnix" cbor:"12,keyasint"` // the time of the data
	Issued  int64      `json:"issuedUnix" cbor:"13,keyasint"`
	Purpose string     `json:"purpose" cbor:"14,keyasint"`
	Until   int64      `json:"untilUnix" cbor:"15,keyasint"` // the first second in which it is no longer valid
	Chain   []byte     `json:"-" cbor:"16,keyasint"`         // of the holder's signing key, DER
}

// A CertifiedField names a column of a CertifiedRecord. Its title includes the unit.
type CertifiedField struct {
	Name  exchange.Field `json:"name" cbor:"1,keyasint"`
	Title ListName       `json:"title" cbor:"2,keyasint"`
}

// A CertifiedParam is a parameter that has selected the rows, such as a year.
type CertifiedParam struct {
	Name  string   `json:"name" cbor:"1,keyasint"`
	Title ListName `json:"title" cbor:"2,keyasint"`
	Value string   `json:"value" cbor:"3,keyasint"`
}

// certificateProof is a signed CertifiedRecord. The checkpoint and its membership history lead from the trust file to
// the holder's key and name. They prove themselves, so anybody may add them.
type certificateProof struct {
	Body       []byte       `cbor:"1,keyasint"`
	Sig        gm.Signature `cbor:"2,keyasint"`
	Checkpoint []byte       `cbor:"3,keyasint,omitempty"`
	History    []byte       `cbor:"4,keyasint,omitempty"`
}

func decodeCertificate(signed []byte) (p certificateProof, c CertifiedRecord, err error) {
	if err := canon.Unmarshal(signed, &p); err != nil {
		return p, c, err
	}
	if err := canon.Unmarshal(p.Body, &c); err != nil {
		return p, c, err
	}
	if len(c.Rows) > exchange.MaxRows ||
		slices.ContainsFunc(c.Rows, func(row []string) bool { return len(row) != len(c.Fields) }) {
		return p, c, errors.New("the certificate's rows do not fit its fields")
	}
	return p, c, nil
}

// CompleteCertificate adds a checkpoint and its [Membership.FullHistory] to a holder's signed CertifiedRecord.
func CompleteCertificate(signed, checkpoint, history []byte) ([]byte, error) {
	p, _, err := decodeCertificate(signed)
	if err != nil {
		return nil, err
	}
	return canon.Marshal(certificateProof{p.Body, p.Sig, checkpoint, history})
}

// certificateCheck is the verification of one certificate.
type certificateCheck struct {
	*verifier
	proof  certificateProof
	record CertifiedRecord
}

// certificateSteps are those of Check for a certificate. Expiry comes last, so an expired one is known to be genuine.
func (v *verifier) certificateSteps(page []byte) []step {
	v.page = page
	c := &certificateCheck{verifier: v}
	return []step{
		{"trust", v.checkTrust},
		{"certificate", c.read},
		{"issuer", c.checkIssuer},
		{"report", c.checkPage},
		{"validity", c.checkValidity},
	}
}

func (c *certificateCheck) read() (err error) {
	if c.embedded, err = proofIn(c.page, startOf(c.page)); err == nil {
		c.proof, c.record, err = decodeCertificate(c.embedded)
	}
	if err != nil {
		return fail(ReasonAltered, "", "the page's proof is damaged; use the original download")
	}
	if c.record.Origin != c.trust.Origin {
		return fail(ReasonOrigin, "", "the certificate is from ledger %q, but the trust file is for %q",
			c.record.Origin, c.trust.Origin)
	}
	return nil
}

// checkIssuer verifies the signature and the signer's name. Any member could sign under another's name, so only a name
// that the sharing authority has given to the signer counts.
func (c *certificateCheck) checkIssuer() error {
	r := c.record
	if err := c.parseRoot(); err != nil {
		return err
	}
	if err := c.followMembership(c.proof.Checkpoint, c.proof.History); err != nil {
		return err
	}
	key, err := c.identified("", r.Holder, Fingerprint(c.engines[0], r.Chain), r.Chain, time.Unix(r.Issued, 0))
	if err != nil {
		return err
	}
	if err := c.signed(ReasonAltered, "", key, DomainCertifiedRecord, c.proof.Body, c.proof.Sig); err != nil {
		return err
	}
	if !c.members[r.Holder] {
		return fail(ReasonMember, "", "the membership history does not show %s as a member", r.Holder)
	}
	if memberName(c.changes, r.Holder) != r.HolderName {
		return fail(ReasonIssuer, "", "%s has signed under a name that is not its own", r.Holder)
	}
	return nil
}

// memberName returns the last name that the sharing authority has given to a department.
func memberName(changes []change, dept exchange.Dept) ListName {
	for _, c := range slices.Backward(changes) {
		if c.fact.Type == ledger.FactMember && c.fact.Action == ledger.Set && c.dept() == dept {
			m, _ := ledger.DecodeMember(c.fact.Content) // a malformed member has no name
			return ListName{m.Name, m.NameEN}
		}
	}
	return ListName{}
}

func (c *certificateCheck) checkValidity() error {
	now := c.Now
	issued := time.Unix(c.record.Issued, 0)
	until := time.Unix(c.record.Until, 0)
	switch {
	case now.IsZero():
		return fail(ReasonExpired, "", "checking a certificate needs the time in Options.Now")
	case until.Sub(issued) > exchange.MaxCertificateLife:
		return fail(ReasonExpired, "", "the certificate claims a longer validity than any may have")
	case issued.After(now.Add(issuedAhead)):
		return fail(ReasonExpired, "", "it is dated %s, but this computer's time is %s", clock(issued), clock(now))
	case !now.Before(until):
		return fail(ReasonExpired, "", "it expired at %s; this computer's time is %s", clock(until), clock(now))
	}
	c.certifiedRecord = &c.record
	return nil
}
