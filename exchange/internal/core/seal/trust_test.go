package seal

import (
	"bytes"
	"crypto/rand"
	"encoding/asn1"
	"slices"
	"testing"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/seal/sealtest"
)

func text(tag int, content string) asn1.RawValue {
	return asn1.RawValue{Tag: tag, Bytes: []byte(content)}
}

func encode(t testing.TB, v any) []byte {
	t.Helper()
	b, err := asn1.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// distinguished returns a name that has the same value as its common name and as its e-mail address.
func distinguished(t testing.TB, value asn1.RawValue) (name []any) {
	for _, id := range []asn1.ObjectIdentifier{{2, 5, 4, 3}, {1, 2, 840, 113549, 1, 9, 1}} {
		name = append(name, asn1.RawValue{Tag: asn1.TagSet, IsCompound: true, Bytes: encode(t, []any{id, value})})
	}
	return name
}

// reissue signs a certificate again after replacing some of its fields.
func reissue(t testing.TB, original []byte, by *gm.PrivateKey, replaced map[int]any) []byte {
	t.Helper()
	var fields []any
	for field := range parseDER(original).at(0).children() {
		fields = append(fields, asn1.RawValue(field))
	}
	for i, field := range replaced {
		fields[i+1] = field // after the version
	}
	sig, err := gm.Emmansun().Sign(by, encode(t, fields))
	if err != nil {
		t.Fatal(err)
	}
	bits := asn1.BitString{Bytes: sig.ASN1(), BitLength: 8 * len(sig.ASN1())}
	return encode(t, []any{fields, asn1.RawValue(parseDER(original).at(1)), bits})
}

// withNames puts maker and signer under a new root, whose certificate it returns. All three have the value in their
// names.
func withNames(t testing.TB, s sealer, value asn1.RawValue) (sealer, []byte) {
	t.Helper()
	rootKey, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	life := s.Until.Sub(s.From)
	ca, root, err := cert.NewCA("root", gm.NewSigner(gm.Emmansun(), rootKey), s.From, life)
	if err != nil {
		t.Fatal(err)
	}
	name := distinguished(t, value)
	issuer := slices.Concat(name, name)
	for _, p := range []*sealtest.Party{&s.Maker, &s.Signer} {
		request := cert.Request{Dept: "leaf", Usage: cert.Signing, Key: p.Key.Public(), Lifetime: life}
		leaf, err := ca.Issue(request, s.From)
		if err != nil {
			t.Fatal(err)
		}
		p.Cert = reissue(t, leaf, rootKey, map[int]any{issuerField: issuer, subjectField: name})
	}
	s.Listed = s.Signer.Cert
	return s, cert.EncodePEM(reissue(t, root, rootKey, map[int]any{issuerField: issuer, subjectField: issuer}))
}

func TestIllTypedNames(t *testing.T) {
	t.Parallel()
	base, otherRoots := newSealer(t)
	for _, c := range []struct {
		tag           int
		content, want string
	}{
		{asn1.TagIA5String, "云南", "云南"}, {asn1.TagIA5String, "\xd4\xc6\xc4\xcf", "云南"},
		{asn1.TagPrintableString, "云南", "云南"}, {asn1.TagPrintableString, "a_b@c", "a_b@c"},
		{asn1.TagUTF8String, "\xd4\xc6\xc4\xcf", "云南"}, {asn1.TagNumericString, "53X", "53X"},
		{asn1.TagBMPString, "odd", "odd"}, {asn1.TagBMPString, "\x4e\x91\x53\x57", "云南"},
	} {
		s, file := withNames(t, base, text(c.tag, c.content))
		roots, err := ParseRoots(file)
		if err != nil {
			t.Fatalf("%+v: %v", c, err)
		}
		doc := s.Seal(sealtest.Document()).Zip()
		r := verify(t, roots, doc)
		expect(t, c.want, r, fault{})
		if f := r.Findings[0]; f.Signer != c.want || f.Maker != c.want {
			t.Errorf("%+v: %s", c, f.EN)
		}
		expect(t, "other roots", verify(t, otherRoots, doc), fault{reason: noChain})

		// The CA's signature covers the name as it was written, also where two names are read alike.
		at := bytes.LastIndex(s.Maker.Cert, encode(t, text(c.tag, c.content)))
		s.Maker.Cert[at+2] ^= 1
		expect(t, "edited name", verify(t, roots, s.Seal(sealtest.Document()).Zip()), fault{reason: noChain})
	}
}

func TestUnusableCertificates(t *testing.T) {
	t.Parallel()
	base, roots := newSealer(t)
	with := func(field int, content any) []byte {
		return reissue(t, base.Maker.Cert, base.Maker.Key, map[int]any{field: content})
	}
	for name, c := range map[string]struct {
		cert              []byte
		asMaker, asSigner fault
	}{
		"subject":  {with(subjectField, []any{1}), fault{reason: badCertificate}, fault{reason: badCertificate}},
		"validity": {with(validityField, []any{1}), fault{reason: badCertificate}, fault{reason: badCertificate}},
		"key":      {with(keyField, []any{1}), fault{reason: badCertificate}, fault{noSignerKey, value}},
		"junk":     {[]byte("junk"), fault{reason: badCertificate}, fault{noSignerKey, value}},
		"a CA": {reissue(t, roots.cas[0].FullBytes, base.Maker.Key,
			map[int]any{keyField: asn1.RawValue(parseCertificate(base.Maker.Cert).field(keyField))}),
			fault{reason: notForSigning}, fault{reason: notForSigning}},
	} {
		s := base
		s.Maker.Cert = c.cert
		expect(t, "maker: "+name, verify(t, roots, s.Seal(sealtest.Document()).Zip()), c.asMaker)
		s.Signer = s.Maker
		s.Listed = c.cert
		s.Maker = base.Maker
		expect(t, "signer: "+name, verify(t, roots, s.Seal(sealtest.Document()).Zip()), c.asSigner)
	}
}
