package cert

import (
	"crypto/x509"
	"encoding/asn1"
	"errors"
	"slices"

	tx509 "github.com/tjfoc/gmsm/x509"
	"golang.org/x/crypto/cryptobyte"
	cbasn1 "golang.org/x/crypto/cryptobyte/asn1"
)

// listPart says of which certificates a revocation list speaks. Large CAs have several lists, each
// for a part of their certificates (RFC 5280, 5.2.5): to be on none of another part says nothing.
// The zero listPart is all.
type listPart struct {
	points  []string // where the list is published, as its certificates say too
	leaves  bool     // only those that issue nothing
	issuing bool     // only those of CAs
}

// extDistribution is the one critical extension that a list may have: whoever does not understand
// one must not take the list for a whole one.
var extDistribution = asn1.ObjectIdentifier{2, 5, 29, 28}

var errPartial = errors.New("it is a delta or partial CRL: fetch the complete one")

func partOf(r *x509.RevocationList) (p listPart, err error) {
	for _, e := range r.Extensions {
		if e.Id.Equal(extDistribution) {
			if p, err = parsePart(e.Value); err != nil {
				return p, err
			}
		} else if e.Critical {
			return p, errPartial
		}
	}
	for _, entry := range r.RevokedCertificateEntries {
		for _, e := range entry.Extensions {
			if e.Critical {
				return p, errPartial // of another CA's certificate
			}
		}
	}
	return p, nil
}

// parsePart reads an issuingDistributionPoint. One of a few reasons only, of several CAs or of
// attribute certificates says of no certificate that it was not revoked.
func parsePart(value []byte) (p listPart, err error) {
	in := cryptobyte.String(value)
	var all, point, full, names cryptobyte.String
	var named bool
	tag := func(n uint8) cbasn1.Tag { return cbasn1.Tag(n).ContextSpecific() }
	if !in.ReadASN1(&all, cbasn1.SEQUENCE) || !in.Empty() || !all.ReadOptionalASN1(&point, &named, tag(0).Constructed()) {
		return p, errPartial
	}
	if named {
		if !point.ReadASN1(&full, tag(0).Constructed()) {
			return p, errPartial
		}
		for names = full; !names.Empty(); {
			var name cryptobyte.String
			var kind cbasn1.Tag
			if !names.ReadAnyASN1(&name, &kind) {
				return p, errPartial
			}
			if kind == tag(6) { // uniformResourceIdentifier
				p.points = append(p.points, string(name))
			}
		}
		if len(p.points) == 0 {
			return p, errPartial
		}
	}
	for i, only := range []*bool{&p.leaves, &p.issuing} {
		var set cryptobyte.String
		if !all.ReadOptionalASN1(&set, only, tag(uint8(i+1))) || *only && !slices.Equal(set, []byte{0xff}) {
			return p, errPartial
		}
	}
	if !all.Empty() {
		return p, errPartial
	}
	return p, nil
}

// has reports whether the list would have the certificate if it were revoked.
func (p listPart) has(c *tx509.Certificate) bool {
	return !(p.leaves && c.IsCA || p.issuing && !c.IsCA) &&
		(len(p.points) == 0 || slices.ContainsFunc(c.CRLDistributionPoints, func(at string) bool { return slices.Contains(p.points, at) }))
}
