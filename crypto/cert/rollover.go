package cert

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	tx509 "github.com/tjfoc/gmsm/x509"

	"xinqiao/crypto/gm"
)

// A rollover certificate is a new root's certificate, signed by the root before it. Every chain under the new root ends
// with the rollover certificates back to the first root, so a verifier needs only that one, even after its expiry.
const (
	rolloverUnit = "Xinqiao root rollover" // the subject's organisational unit, so that no other CA is taken for a root
	maxRollovers = 4
)

// Rollover certifies a new root and returns its chain (DER) for OpenIssuingCA. The CA must be a root, which may have
// expired. Errors of the request are ErrRequest.
func (ca *CA) Rollover(name string, key gm.PublicKey, now time.Time, life time.Duration) ([]byte, error) {
	if !ca.IsRoot() {
		return nil, fmt.Errorf("%w: only a root can certify the next root", ErrRequest)
	}
	if earlier, _ := links(ca.issuing); len(earlier) == maxRollovers {
		return nil, fmt.Errorf("%w: a root can be rolled over at most %d times", ErrRequest, maxRollovers)
	}
	return ca.certifyCA(name, key, now, life, func(c *tx509.Certificate) {
		c.Subject.OrganizationalUnit, c.MaxPathLen = []string{rolloverUnit}, 1
		c.NotAfter = now.Add(life).UTC().Truncate(time.Second)
	})
}

// IsRoot reports whether the CA is the first root or a later one, and not an issuing CA.
func (ca *CA) IsRoot() bool { return len(ca.issuing) == len(Rollovers(ca.issuing)) }

// Rollovers returns the rollover certificates at the end of a chain, newest first. They identify the chain's root, and
// are empty under the first one.
func Rollovers(chain []byte) []byte {
	list, _ := links(chain) // a malformed chain has none
	_, rollovers := cutRollovers(list)
	return slices.Concat(rollovers...)
}

func isRollover(der []byte) bool {
	if !bytes.Contains(der, []byte(rolloverUnit)) { // spares parsing every chain twice
		return false
	}
	c, _, err := parse(der)
	return err == nil && c.IsCA && slices.Equal(c.Subject.OrganizationalUnit, []string{rolloverUnit})
}

func cutRollovers(list [][]byte) (own, rollovers [][]byte) {
	n := len(list)
	for n > 0 && isRollover(list[n-1]) {
		n--
	}
	return list[:n], list[n:]
}

// follow verifies rollover certificates, newest first, and returns the root that they lead to.
func (r *Root) follow(rollovers [][]byte) (*Root, error) {
	for _, der := range slices.Backward(rollovers) {
		c, key, err := parse(der)
		if err == nil {
			err = checkCA(c, 1)
		}
		if err != nil {
			return nil, fmt.Errorf("rollover certificate: %w", err)
		}
		if step := string(der) + string(r.cert.Raw); !r.accepted.has(step) {
			if !issuedBy(c, r.cert) || !bothAccept(r.key, c.RawTBSCertificate, c.Signature) {
				return nil, fmt.Errorf("rollover certificate: %w", ErrForeign)
			}
			r.accepted.add(step)
		}
		r = &Root{cert: c, key: key, accepted: r.accepted}
	}
	return r, nil
}
