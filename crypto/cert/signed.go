package cert

import (
	"slices"

	"golang.org/x/crypto/cryptobyte"
	cbasn1 "golang.org/x/crypto/cryptobyte/asn1"
)

// signedObject is a certificate, CRL or signing request, split into DER elements.
type signedObject struct {
	tbs                  cryptobyte.String   // the signed part
	version              cryptobyte.String   // of a certificate; empty for version 1
	fields               []cryptobyte.String // the other elements of tbs
	algorithm, signature cryptobyte.String
}

// Positions in signedObject.fields of a certificate (RFC 5280, section 4.1).
const (
	fieldAlgorithm = 1
	fieldIssuer    = 2
	fieldSubject   = 4
	fieldKey       = 5
)

func splitSigned(der cryptobyte.String) (o signedObject, ok bool) {
	var outer cryptobyte.String
	if !der.ReadASN1(&outer, cbasn1.SEQUENCE) || !der.Empty() || !outer.ReadASN1Element(&o.tbs, cbasn1.SEQUENCE) ||
		!outer.ReadASN1Element(&o.algorithm, cbasn1.SEQUENCE) ||
		!outer.ReadASN1Element(&o.signature, cbasn1.BIT_STRING) || !outer.Empty() {
		return o, false
	}
	body, versionTag := o.tbs, cbasn1.Tag(0).ContextSpecific().Constructed()
	if !body.ReadASN1(&body, cbasn1.SEQUENCE) ||
		body.PeekASN1Tag(versionTag) && !body.ReadASN1Element(&o.version, versionTag) {
		return o, false
	}
	const maxFields = 9 // a certificate with both unique identifiers and extensions
	for !body.Empty() {
		var field cryptobyte.String
		if len(o.fields) == maxFields || !body.ReadAnyASN1Element(&field, nil) {
			return o, false
		}
		o.fields = append(o.fields, field)
	}
	return o, true
}

// label returns the PEM label. Only a CRL has a time among its fields, and a request has four fields.
func (o signedObject) label() string {
	isTime := func(field cryptobyte.String) bool {
		return field.PeekASN1Tag(cbasn1.UTCTime) || field.PeekASN1Tag(cbasn1.GeneralizedTime)
	}
	switch {
	case slices.ContainsFunc(o.fields, isTime):
		return pemCRL
	case len(o.fields) <= fieldKey:
		return pemCSR
	}
	return pemCertificate
}

// marshal encodes the object from its fields, ignoring tbs.
func (o signedObject) marshal() []byte {
	var b cryptobyte.Builder
	b.AddASN1(cbasn1.SEQUENCE, func(b *cryptobyte.Builder) {
		b.AddASN1(cbasn1.SEQUENCE, func(b *cryptobyte.Builder) {
			b.AddBytes(o.version)
			b.AddBytes(slices.Concat(o.fields...))
		})
		b.AddBytes(o.algorithm)
		b.AddBytes(o.signature)
	})
	return b.BytesOrPanic()
}

// rawNames returns the DER names of a certificate, or empty strings if it is malformed.
func rawNames(der []byte) (subject, issuer string) {
	o, ok := splitSigned(der)
	if !ok || o.label() != pemCertificate {
		return "", ""
	}
	return string(o.fields[fieldSubject]), string(o.fields[fieldIssuer])
}

func selfIssued(der []byte) bool {
	subject, issuer := rawNames(der)
	return subject != "" && subject == issuer
}
