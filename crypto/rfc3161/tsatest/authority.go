// Package tsatest is an RFC 3161 time-stamping authority for tests. It panics if it cannot make a key or sign.
package tsatest

import (
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"time"

	"github.com/emmansun/gmsm/sm2"
	"github.com/emmansun/gmsm/smx509"
)

// An Algorithm is the kind of an authority's keys.
type Algorithm int

// The algorithms. An RSA key takes about 0.1 s to make, the others no time.
const (
	ECDSA Algorithm = iota
	SM2
	RSA
)

// Policy is the policy of a token whose request names none.
const Policy = "1.2.3.4.1"

// Config describes an authority. Only Now is required.
type Config struct {
	Now       func() time.Time
	Algorithm Algorithm
	Name      string        // the signer's common name; "Test TSA" by default
	NotBefore time.Time     // of all its certificates; a day before Now by default
	NotAfter  time.Time     // five years after NotBefore by default
	Accuracy  time.Duration // stated in each token
	// Usage replaces the signer's extended key usage, to make a certificate that is not fit for time-stamping.
	Usage *pkix.Extension
}

// An Authority has a root, an intermediate and a signer. Its tokens carry the last two.
type Authority struct {
	Root, Intermediate, Signer []byte // certificates in PEM

	config Config
	key    crypto.Signer
	chain  []*smx509.Certificate // signer, intermediate
}

// New returns an authority with new keys.
func New(c Config) *Authority {
	c.Name = cmp.Or(c.Name, "Test TSA")
	c.NotBefore = cmp.Or(c.NotBefore, c.Now().AddDate(0, 0, -1))
	c.NotAfter = cmp.Or(c.NotAfter, c.NotBefore.AddDate(5, 0, 0))
	a := &Authority{config: c, key: newKey(c.Algorithm)}
	root := a.certify(caTemplate(c.Name+" Root"), nil)
	intermediate := a.certify(caTemplate(c.Name+" CA"), root)
	timeStamping := must(asn1.Marshal([]asn1.ObjectIdentifier{{1, 3, 6, 1, 5, 5, 7, 3, 8}}))
	usage := &pkix.Extension{Id: asn1.ObjectIdentifier{2, 5, 29, 37}, Critical: true, Value: timeStamping}
	signer := a.certify(&smx509.Certificate{
		Subject:         pkix.Name{CommonName: c.Name},
		KeyUsage:        smx509.KeyUsageDigitalSignature,
		ExtraExtensions: []pkix.Extension{*cmp.Or(c.Usage, usage)},
	}, intermediate)
	a.chain = []*smx509.Certificate{signer, intermediate}
	a.Root = encode(root)
	a.Intermediate = encode(intermediate)
	a.Signer = encode(signer)
	return a
}

func caTemplate(name string) *smx509.Certificate {
	return &smx509.Certificate{Subject: pkix.Name{CommonName: name}, KeyUsage: smx509.KeyUsageCertSign,
		IsCA: true, BasicConstraintsValid: true}
}

// certify uses one key for all three certificates, to save time.
func (a *Authority) certify(template, issuer *smx509.Certificate) *smx509.Certificate {
	template.NotBefore = a.config.NotBefore
	template.NotAfter = a.config.NotAfter
	der := must(smx509.CreateCertificate(rand.Reader, template, cmp.Or(issuer, template), a.key.Public(), a.key))
	return must(smx509.ParseCertificate(der))
}

func newKey(algorithm Algorithm) crypto.Signer {
	switch algorithm {
	case SM2:
		return must(sm2.GenerateKey(rand.Reader))
	case RSA:
		return must(rsa.GenerateKey(rand.Reader, 2048))
	}
	return must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
}

func encode(c *smx509.Certificate) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic("tsatest: " + err.Error())
	}
}
