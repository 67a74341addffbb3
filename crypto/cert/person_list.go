package cert

import (
	"bytes"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	tx509 "github.com/tjfoc/gmsm/x509"

	"xinqiao/crypto/gm"
)

// Errors of PersonLists.Check.
var (
	// ErrNoList reports that nobody can tell whether a certificate was revoked.
	ErrNoList = errors.New("there is no current revocation list of the CA")
	// ErrRevoked reports a certificate that its CA has revoked.
	ErrRevoked = errors.New("the certificate was revoked")
)

// PersonLists are the revocation lists of licensed CAs. Their form is the CAs' own, so it is
// the standard library that reads them. It is safe for concurrent use.
type PersonLists struct{ lists []*personList }

type personList struct {
	issuer   []byte // its name, DER
	key      []byte // its key identifier; may be missing
	from, to time.Time
	signed   []byte
	sig      []byte
	revoked  map[string]x509.RevocationListEntry // by serial number
	part     listPart

	mu sync.Mutex
	by map[gm.PublicKey]bool // whether the list is signed by the key; mu protects it
}

// ReadPersonLists reads the revocation lists of a file (see ToPEM). Whose they are shows when a
// certificate is held against them. Errors are ErrList or ErrFile.
func ReadPersonLists(file []byte) (*PersonLists, error) {
	blocks, err := decodeFile(file, maxLists, pemCRL)
	if err != nil {
		return nil, err
	}
	all := &PersonLists{}
	for i, b := range blocks {
		r, err := x509.ParseRevocationList(b.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%w: list %d: %w", ErrList, i+1, err)
		}
		l := &personList{issuer: r.RawIssuer, key: r.AuthorityKeyId, from: r.ThisUpdate, to: r.NextUpdate, signed: r.RawTBSRevocationList, sig: r.Signature,
			revoked: make(map[string]x509.RevocationListEntry, len(r.RevokedCertificateEntries)), by: map[gm.PublicKey]bool{}}
		if l.part, err = partOf(r); err != nil {
			return nil, fmt.Errorf("%w: list %d: %w", ErrList, i+1, err)
		}
		for _, e := range r.RevokedCertificateEntries {
			l.revoked[e.SerialNumber.String()] = e
		}
		all.lists = append(all.lists, l)
	}
	return all, nil
}

// Check returns nil if each certificate of a chain that VerifyPerson has accepted is on no list
// of its issuer, current at now, as revoked by the time at which it was relied on. What was
// revoked later still stands, but for a key that others may have: nobody knows since when.
func (p *PersonLists) Check(chain []byte, relied, now time.Time) error {
	ders, err := personLinks(chain)
	if err != nil {
		return err
	}
	child, _, err := parseExternal(ders[0])
	for i := 1; i < len(ders) && err == nil; i++ {
		var ca *tx509.Certificate
		var key gm.PublicKey
		if ca, key, err = parseExternal(ders[i]); err == nil {
			err = p.check(child, ca, key, relied, now)
		}
		child = ca
	}
	return err
}

// Current returns ErrListExpired when the successor of a list is due.
func (p *PersonLists) Current(now time.Time) error {
	if ends := p.Ends(); !ends.IsZero() && !now.Before(ends) {
		return fmt.Errorf("%w: the next was due on %s", ErrListExpired, ends.UTC().Format(time.RFC3339))
	}
	return nil
}

func (p *PersonLists) check(child, ca *tx509.Certificate, key gm.PublicKey, relied, now time.Time) error {
	known := false
	for _, l := range p.lists {
		if !bytes.Equal(l.issuer, ca.RawSubject) || len(l.key) > 0 && !bytes.Equal(l.key, ca.SubjectKeyId) || !l.signedBy(key) {
			continue
		}
		if e, listed := l.revoked[child.SerialNumber.String()]; listed {
			stolen := slices.Contains([]int{1, 2}, e.ReasonCode) // of a key, or of the CA's
			if stolen || !e.RevocationTime.After(relied) {
				return fmt.Errorf("%w on %s", ErrRevoked, e.RevocationTime.UTC().Format(time.RFC3339))
			}
		}
		known = known || l.part.has(child) && !now.Before(l.from) && now.Before(l.to)
	}
	if !known {
		return fmt.Errorf("%w: %q", ErrNoList, printable(ca.Subject.CommonName))
	}
	return nil
}

// signedBy reports whether both engines accept the key's signature of the list. A list may
// have many thousand entries, so it is looked at once.
func (l *personList) signedBy(key gm.PublicKey) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	holds, known := l.by[key]
	if !known {
		holds = bothAccept(key, l.signed, l.sig)
		l.by[key] = holds // of CAs alone that a known root has certified
	}
	return holds
}

// Ends returns when the first of the lists ends; the zero time without any.
func (p *PersonLists) Ends() (first time.Time) {
	for _, l := range p.lists {
		if first.IsZero() || l.to.Before(first) {
			first = l.to
		}
	}
	return first
}
