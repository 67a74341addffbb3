package cert

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	tx509 "github.com/tjfoc/gmsm/x509"
	"golang.org/x/crypto/cryptobyte"
	cbasn1 "golang.org/x/crypto/cryptobyte/asn1"

	"xinqiao/crypto/gm"
)

// ErrChain reports certificates that are no chain: not a department's certificate
// followed by at most the issuing CA that its names say. It is an ErrProfile.
var ErrChain = fmt.Errorf("%w: not a department's certificate with at most its issuing CA", ErrProfile)

// maxLinks is a leaf and an issuing CA. The root is an anchor and never travels.
// Rollover certificates may follow them.
const maxLinks = 2

// A chain is a department's certificate and the CA between it and the root, if
// there is one.
type chain struct {
	leaf   *tx509.Certificate
	issuer *tx509.Certificate // nil if the root issued the leaf
	key    gm.PublicKey       // of the issuer
	id     Identity

	rollovers [][]byte
}

// Leaf returns the first certificate of a chain: what travels on a TLCP hop,
// which has no place for more. It is nil if chain is none.
func Leaf(chain []byte) []byte {
	list, err := links(chain)
	if err != nil {
		return nil
	}
	return list[0]
}

// Issuer returns the rest of a chain after its leaf: the issuing CA and the rollover certificates, or nil.
func Issuer(chain []byte) []byte {
	list, err := links(chain)
	if err != nil || len(list) < maxLinks {
		return nil
	}
	return chain[len(list[0]):]
}

// links takes a chain apart at its DER lengths, which say where each certificate ends.
func links(der []byte) ([][]byte, error) {
	if len(der) > maxLinks*maxCertificate {
		return nil, fmt.Errorf("%w: %d bytes are too many", ErrProfile, len(der))
	}
	in := cryptobyte.String(der)
	var list [][]byte
	for len(list) == 0 || !in.Empty() {
		var one cryptobyte.String
		if len(list) == maxLinks+maxRollovers || !in.ReadASN1Element(&one, cbasn1.SEQUENCE) ||
			len(list) >= maxLinks && !isRollover(one) {
			return nil, ErrChain
		}
		list = append(list, one)
	}
	return list, nil
}

// parseChain reads a chain and holds it to the profile. Signatures and times are
// for verify.
func parseChain(der []byte) (chain, error) {
	list, err := links(der)
	if err != nil {
		return chain{}, err
	}
	leaf, key, err := parse(list[0])
	if err != nil {
		return chain{}, err
	}
	c := chain{leaf: leaf}
	if c.id, err = identify(leaf, key); err != nil {
		return chain{}, err
	}
	c.id.Chain = string(der)
	if len(list) > 1 {
		c.id.Fingerprint = gm.Emmansun().Sum(der)
	}
	if list, c.rollovers = cutRollovers(list); len(list) == 1 {
		return c, nil
	}
	if c.issuer, c.key, err = parse(list[1]); err != nil {
		return chain{}, fmt.Errorf("issuing CA: %w", err)
	}
	if err := checkIssuing(c.issuer); err != nil {
		return chain{}, fmt.Errorf("issuing CA: %w", err)
	}
	if !issuedBy(leaf, c.issuer) || key == c.key {
		return chain{}, fmt.Errorf("%w: the second did not issue the first", ErrChain)
	}
	return c, nil
}

// verify follows the chain to the root: names, key identifiers, times, and every
// signature by both engines.
func (r *Root) verify(c chain, at time.Time) error {
	r, err := r.follow(c.rollovers)
	if err != nil {
		return err
	}
	above, key := r.cert, r.key
	if c.issuer != nil {
		if err := r.verifyIssuing(c.issuer, c.key); err != nil {
			return err
		}
		above, key = c.issuer, c.key
	}
	if !issuedBy(c.leaf, above) || !signedBy(c.leaf, key) {
		return ErrForeign
	}
	if p := r.period(c); at.Before(p.from) || at.After(p.to) {
		return p
	}
	if r.accepted.has(c.id.Chain) {
		return nil
	}
	if err := r.second(c, at); err != nil {
		return fmt.Errorf("%w: %w", ErrForeign, err)
	}
	r.accepted.add(c.id.Chain)
	return nil
}

// Validity returns the first and the last time at which the certificates of a chain
// and the root are all valid; there is none if the last comes before the first.
// Between them Verify's verdict is the same. Whether it is a good one, Verify says.
func (r *Root) Validity(chain []byte) (from, to time.Time, err error) {
	c, err := parseChain(chain)
	if err != nil {
		return from, to, err
	}
	if r, err = r.follow(c.rollovers); err != nil {
		return from, to, err
	}
	p := r.period(c)
	return p.from, p.to, nil
}

// periodError is ErrExpired with the period in which the chain is valid.
type periodError struct{ from, to time.Time }

func (r *Root) period(c chain) periodError {
	p := periodError{r.cert.NotBefore, r.cert.NotAfter}
	for _, v := range []*tx509.Certificate{c.leaf, c.issuer} {
		if v != nil {
			p = periodError{later(p.from, v.NotBefore), earlier(p.to, v.NotAfter)}
		}
	}
	return p
}

func (p periodError) Error() string {
	return fmt.Sprintf("%v: valid from %s until %s", ErrExpired,
		p.from.UTC().Format(time.RFC3339), p.to.UTC().Format(time.RFC3339))
}

func (periodError) Unwrap() error { return ErrExpired }

// NotAfter returns the last time at which the chain is valid.
func (p periodError) NotAfter() time.Time { return p.to }

// VerifyIssued is Verify, but also accepts a chain that has expired by that time. It is for starting, restoring and
// reading. A new act needs Verify.
func (r *Root) VerifyIssued(chain []byte, at time.Time) (Identity, error) {
	id, err := r.Verify(chain, at)
	if p, ok := errors.AsType[periodError](err); ok && at.After(p.to) {
		return r.Verify(chain, p.to)
	}
	return id, err
}

// parseIssuing reads the chain of an issuing CA or of a later root, and nothing
// else; both engines must accept its signatures.
func (r *Root) parseIssuing(der []byte) (*tx509.Certificate, gm.PublicKey, error) {
	list, err := links(der)
	own, rollovers := cutRollovers(list)
	if err == nil {
		r, err = r.follow(rollovers)
	}
	if err != nil {
		return nil, gm.PublicKey{}, err
	}
	if len(own) == 0 {
		return r.cert, r.key, nil
	}
	c, key, err := parse(slices.Concat(own...))
	if err == nil {
		err = checkIssuing(c)
	}
	if err != nil {
		return nil, key, fmt.Errorf("issuing CA: %w", err)
	}
	if err := r.verifyIssuing(c, key); err != nil {
		return nil, key, err
	}
	if !bothAccept(r.key, c.RawTBSCertificate, c.Signature) {
		return nil, key, fmt.Errorf("issuing CA: %w", ErrForeign)
	}
	return c, key, nil
}

// verifyIssuing holds an issuing CA to the root; tjfoc's verdict on its signature
// comes with second.
func (r *Root) verifyIssuing(c *tx509.Certificate, key gm.PublicKey) error {
	switch {
	case !issuedBy(c, r.cert) || !signedBy(c, r.key):
		return fmt.Errorf("issuing CA: %w", ErrForeign)
	case r.cert.MaxPathLen == 0:
		return fmt.Errorf("issuing CA: %w: the root permits no CA below it", ErrForeign)
	case key == r.key:
		return fmt.Errorf("issuing CA: %w: it is the root under another name", ErrChain)
	case c.NotBefore.Before(r.cert.NotBefore) || c.NotAfter.After(r.cert.NotAfter):
		return fmt.Errorf("issuing CA: %w: it outlives the root", ErrProfile)
	}
	return nil
}

// second is tjfoc's own verification, with its verdict on each signature. It must
// find the one way to the root that verify went.
func (r *Root) second(c chain, at time.Time) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("x509 failed: %v", p)
		}
	}()
	roots, between, want := tx509.NewCertPool(), tx509.NewCertPool(), []*tx509.Certificate{c.leaf, r.cert}
	roots.AddCert(r.cert)
	if c.issuer != nil {
		between.AddCert(c.issuer)
		want = []*tx509.Certificate{c.leaf, c.issuer, r.cert}
	}
	found, err := c.leaf.Verify(tx509.VerifyOptions{
		Roots:         roots,
		Intermediates: between,
		CurrentTime:   at,
		KeyUsages:     []tx509.ExtKeyUsage{tx509.ExtKeyUsageClientAuth, tx509.ExtKeyUsageServerAuth},
	})
	if err != nil {
		return err
	}
	same := func(a, b *tx509.Certificate) bool { return bytes.Equal(a.Raw, b.Raw) }
	if len(found) != 1 || !slices.EqualFunc(found[0], want, same) {
		return fmt.Errorf("x509 found %d other ways to the root", len(found))
	}
	return nil
}

// VerifyLeaf is Verify for a hop on which the leaf alone travels: it is verified
// as the chain that it makes with the one of issuers that its names say, or alone
// if the root issued it. It returns that chain. Issuers are not trusted: each is
// held to the profile and to the root.
func (r *Root) VerifyLeaf(leaf []byte, issuers [][]byte, at time.Time) (Identity, []byte, error) {
	alone, err := parseChain(leaf)
	if err != nil {
		return Identity{}, nil, err
	}
	if Issuer(leaf) != nil || issuedBy(alone.leaf, r.cert) {
		if err := r.verify(alone, at); err != nil {
			return Identity{}, nil, err
		}
		return alone.id, leaf, nil
	}
	err = fmt.Errorf("%w: its issuer %q is unknown here", ErrForeign, printable(alone.leaf.Issuer.CommonName))
	for _, issuer := range issuers {
		der := slices.Concat(leaf, issuer)
		c, reason := parseChain(der)
		if reason != nil || !bytes.Contains(Leaf(issuer), alone.leaf.RawIssuer) {
			continue // of another department's issuer, most likely
		}
		if err = r.verify(c, at); err == nil {
			return c.id, der, nil
		}
	}
	return Identity{}, nil, err
}

// checkIssuing holds an issuing CA to exactly what IssueCA writes.
func checkIssuing(c *tx509.Certificate) error { return checkCA(c, 0) }

// checkCA checks the profile of a CA that may have pathLen CAs below it.
func checkCA(c *tx509.Certificate, pathLen int) error {
	if bytes.Equal(c.RawSubject, c.RawIssuer) {
		return fmt.Errorf("%w: it issued itself", ErrChain)
	}
	want := []int{extSubjectKeyID, extKeyUsage, extBasicConstraints, extAuthorityKeyID}
	var have []int
	for _, e := range c.Extensions {
		n := number(e.Id)
		if critical := n == extKeyUsage || n == extBasicConstraints; e.Critical != critical {
			return fmt.Errorf("%w: extension %v is critical where it should not be, or the reverse", ErrProfile, e.Id)
		}
		have = append(have, n)
	}
	slices.Sort(have)
	switch {
	case !c.BasicConstraintsValid || !c.IsCA:
		return fmt.Errorf("%w: it is not a CA certificate", ErrChain)
	case !slices.Equal(have, want):
		return fmt.Errorf("%w: extensions %v, want exactly %v of 2.5.29", ErrProfile, have, want)
	case c.MaxPathLen != pathLen:
		return fmt.Errorf("%w: it may have CAs below it", ErrProfile)
	case c.KeyUsage != rootUsage:
		return fmt.Errorf("%w: its key is not for certificates and revocation lists, and for nothing else", ErrProfile)
	case len(c.SubjectKeyId) == 0:
		return fmt.Errorf("%w: it has no subject key identifier", ErrProfile)
	case !issuingName(c.Subject.CommonName):
		return fmt.Errorf("%w: %q cannot name an issuing CA", ErrProfile, c.Subject.CommonName)
	}
	return nil
}

// issuingName reports whether a name is fit for an issuing CA: one that cannot be
// taken for a department's.
func issuingName(name string) bool {
	return name != "" && len(name) <= 64 &&
		!strings.HasSuffix(strings.ToLower(strings.TrimRight(name, ". ")), nameSuffix)
}
