package rfc3161

import (
	"bytes"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/emmansun/gmsm/smx509"

	"xinqiao/crypto/cert"
)

// Roots are the certificates that a verifier trusts: roots, intermediates or the signers' own. The zero value trusts
// nobody.
type Roots struct{ certificates []*smx509.Certificate }

// ParseRoots reads files of one or more certificates each, in any encoding that cert.ToPEM reads.
func ParseRoots(files ...[]byte) (Roots, error) {
	var roots Roots
	for _, file := range files {
		text, err := cert.ToPEM(file)
		if err != nil {
			return Roots{}, err
		}
		before := len(roots.certificates)
		for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
			if block.Type != "CERTIFICATE" {
				continue
			}
			c, err := smx509.ParseCertificate(block.Bytes)
			if err != nil {
				return Roots{}, fmt.Errorf("certificate %d: %w", len(roots.certificates)-before+1, err)
			}
			roots.certificates = append(roots.certificates, c)
		}
		if len(roots.certificates) == before {
			return Roots{}, errors.New("the file has no certificate")
		}
	}
	return roots, nil
}

// Expires returns when the last of the roots expires.
func (r Roots) Expires() (end time.Time) {
	for _, c := range r.certificates {
		if c.NotAfter.After(end) {
			end = c.NotAfter
		}
	}
	return end
}

// Verified is what a valid token proves.
type Verified struct {
	NoLaterThan time.Time // the token's time plus its accuracy
	Authority   string    // the subject of the signer's certificate
	Certificate []byte    // the signer's, in DER
	Expires     time.Time // when the first certificate of the chain expires
}

// Verify checks that the token is for data, and that its signer has a chain to roots that is valid at the given time.
// It does not check revocation. Errors are ErrInvalid or ErrUnknown.
func (t *Token) Verify(data []byte, roots Roots, at time.Time) (Verified, error) {
	if t.signed == nil || !t.Hash.Valid() || at.IsZero() {
		return Verified{}, failure(ErrUnknown, "no parsed token, or no time of verification")
	}
	if !bytes.Equal(t.digest, t.Hash.sum(data)) {
		return Verified{}, failure(ErrInvalid, "it is for other data")
	}
	signer, err := t.signer(roots)
	if err != nil {
		return Verified{}, err
	}
	if err := t.checkSignature(signer); err != nil {
		return Verified{}, err
	}
	if !forTimeStamping(signer) {
		return Verified{}, failure(ErrInvalid,
			"the signer's certificate must allow signatures, with timeStamping as its only, critical extended key usage")
	}
	if t.Time.Before(signer.NotBefore) || t.Time.After(signer.NotAfter) {
		return Verified{}, failure(ErrInvalid, "its time is outside the validity of the signer's certificate")
	}
	expires, err := t.chainExpiry(signer, roots, at)
	if err != nil {
		if _, then := t.chainExpiry(signer, roots, t.Time); then == nil {
			return Verified{}, failure(ErrExpired, "the chain of %q is not valid at %s", signer.Subject,
				at.UTC().Format(time.RFC3339))
		}
		return Verified{}, failure(ErrUntrusted, "%q, issued by %q: %v", signer.Subject, signer.Issuer, err)
	}
	return Verified{t.Time.Add(t.Accuracy), signer.Subject.String(), signer.Raw, expires}, nil
}

// forTimeStamping applies RFC 3161, section 2.3.
func forTimeStamping(c *smx509.Certificate) bool {
	critical := false
	for _, extension := range c.Extensions {
		critical = critical || extension.Critical && extension.Id.String() == oidExtKeyUsage
	}
	signs := c.KeyUsage == 0 || c.KeyUsage&(smx509.KeyUsageDigitalSignature|smx509.KeyUsageContentCommitment) != 0
	return critical && signs && len(c.UnknownExtKeyUsage) == 0 &&
		slices.Equal(c.ExtKeyUsage, []smx509.ExtKeyUsage{smx509.ExtKeyUsageTimeStamping})
}

// chainExpiry returns the end of the longest-lived chain that is valid at the given time.
func (t *Token) chainExpiry(signer *smx509.Certificate, roots Roots, at time.Time) (time.Time, error) {
	chains, err := signer.Verify(smx509.VerifyOptions{
		Roots:         pool(roots.certificates), // never nil, which would mean the system's roots
		Intermediates: pool(t.signed.Certificates),
		CurrentTime:   at,
		KeyUsages:     []smx509.ExtKeyUsage{smx509.ExtKeyUsageTimeStamping},
	})
	if err != nil {
		return time.Time{}, err
	}
	var ends []time.Time
	for _, chain := range chains {
		if enginesAgree(chain) {
			first := slices.MinFunc(chain, func(a, b *smx509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
			ends = append(ends, first.NotAfter)
		}
	}
	if len(ends) == 0 {
		return time.Time{}, errors.New("the two SM2 engines disagree about a certificate")
	}
	return slices.MaxFunc(ends, time.Time.Compare), nil
}

func enginesAgree(chain []*smx509.Certificate) bool {
	for i, c := range chain[:len(chain)-1] {
		if c.SignatureAlgorithm == smx509.SM2WithSM3 && !verifySM2(chain[i+1], c.RawTBSCertificate, c.Signature) {
			return false
		}
	}
	return true
}

func pool(certificates []*smx509.Certificate) *smx509.CertPool {
	p := smx509.NewCertPool()
	for _, c := range certificates {
		p.AddCert(c)
	}
	return p
}
