// Package sealtest makes sealed OFD documents for tests. It panics on an error.
package sealtest

import (
	"archive/zip"
	"bytes"
	"crypto/rand"
	"encoding/asn1"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
)

// The files of a Document with one seal.
const (
	Page        = "Doc_0/Page.xml"
	List        = "Doc_0/Signs/Signatures.xml"
	Description = "Doc_0/Signs/Sign_1/Signature.xml"
	Value       = "Doc_0/Signs/Sign_1/SignedValue.dat"
)

const namespace = ` xmlns="http://www.ofdspec.org/2016">`

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Files are the entries of an OFD file.
type Files map[string]string

// Document returns one page that says 1450, with an empty list of signatures.
func Document() Files {
	return Files{
		"OFD.xml": `<OFD` + namespace + `<DocBody><DocRoot>Doc_0/Document.xml</DocRoot><Signatures>/` + List +
			`</Signatures></DocBody></OFD>`,
		"Doc_0/Document.xml": `<Document` + namespace + `<CommonData/><Pages><Page ID="1" BaseLoc="Page.xml"/>` +
			`</Pages><Annotations>Annots.xml</Annotations></Document>`,
		Page: `<Page` + namespace + `<Content><Layer><TextObject>1450</TextObject></Layer></Content></Page>`,
		List: `<?xml version="1.0"?><Signatures` + namespace + "<MaxSignId>0</MaxSignId>\n</Signatures>",
	}
}

// Replace edits a file.
func (f Files) Replace(name, old, text string) {
	if !strings.Contains(f[name], old) {
		panic(name + " lacks " + old)
	}
	f[name] = strings.Replace(f[name], old, text, 1)
}

// Zip returns the OFD file.
func (f Files) Zip() []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		must(must(z.CreateHeader(&zip.FileHeader{Name: name})).Write([]byte(f[name])))
	}
	must(0, z.Close())
	return b.Bytes()
}

// Hash returns a file's CheckValue.
func (f Files) Hash(name string) string {
	sum := gm.Emmansun().Sum([]byte(f[name]))
	return base64.StdEncoding.EncodeToString(sum[:])
}

// A Party is a key with its certificate.
type Party struct {
	Key  *gm.PrivateKey
	Cert []byte
}

func (p Party) sign(fields []any) asn1.BitString {
	return bits(must(gm.Emmansun().Sign(p.Key, must(asn1.Marshal(fields)))).ASN1())
}

func bits(b []byte) asn1.BitString { return asn1.BitString{Bytes: b, BitLength: 8 * len(b)} }

// A Sealer seals documents with a seal named 测试专用章.
type Sealer struct {
	Roots           []byte // PEM: the root, and the CA between it and the signer
	Maker, Signer   Party
	Listed          any // the entry in the seal's list of signers
	Version         int
	Picture         []byte
	At, From, Until time.Time
	Omit            []string // files to leave uncovered
}

// New returns a sealer whose seal and certificates are valid from a day before now until a day after.
func New(now time.Time) Sealer {
	const life = 48 * time.Hour
	now = now.UTC()
	from := now.Add(-life / 2)
	rootKey := must(gm.GenerateKey(rand.Reader))
	caKey := must(gm.GenerateKey(rand.Reader))
	root, rootCert, err := cert.NewCA("Seal root", gm.NewSigner(gm.Emmansun(), rootKey), from, life)
	caCert := must(must(root, err).IssueCA("Seal CA", caKey.Public(), from, life))
	ca := must(cert.OpenIssuingCA(rootCert, caCert, gm.NewSigner(gm.Emmansun(), caKey)))
	party := func(by *cert.CA, name string) Party {
		key := must(gm.GenerateKey(rand.Reader))
		request := cert.Request{Dept: name, Usage: cert.Signing, Key: key.Public(), Lifetime: life}
		return Party{key, cert.Leaf(must(by.Issue(request, from)))}
	}
	signer := party(ca, "signer")
	return Sealer{Roots: append(cert.EncodePEM(rootCert), cert.EncodePEM(caCert)...), Maker: party(root, "maker"),
		Signer: signer, Listed: signer.Cert, Version: 4, Picture: []byte("\x89PNG picture"), At: now, From: from,
		Until: from.Add(life)}
}

// Seal adds a seal to f, and returns f.
func (s Sealer) Seal(f Files) Files {
	n := strings.Count(f[List], "<Signature ") + 1
	f.Replace(List, fmt.Sprintf(">%d<", n-1), fmt.Sprintf(">%d<", n))
	f.Replace(List, "\n</",
		fmt.Sprintf("\n  <Signature ID='%d' Type='Seal' BaseLoc='Sign_%[1]d/Signature.xml'/>\n</", n))
	text := `<Signature` + namespace + `<SignedInfo><References CheckMethod="1.2.156.10197.1.401">`
	for _, name := range slices.Sorted(maps.Keys(f)) {
		if !slices.Contains(s.Omit, name) {
			text += `<Reference FileRef="/` + name + `"><CheckValue>` + f.Hash(name) + `</CheckValue></Reference>`
		}
	}
	text += `</References><StampAnnot PageRef="1" Boundary="100 50 40 40" Clip="8 0 8 40"/></SignedInfo>` +
		`<SignedValue>SignedValue.dat</SignedValue></Signature>`
	folder := fmt.Sprintf("Doc_0/Signs/Sign_%d/", n)
	f[folder+"Signature.xml"] = text
	f[folder+"SignedValue.dat"] = s.Sign(text)
	return f
}

// Sign returns the SES_Signature of a description.
func (s Sealer) Sign(description string) string {
	algorithm := asn1.ObjectIdentifier{1, 2, 156, 10197, 1, 501}
	hash := gm.Emmansun().Sum([]byte(description))
	property := []any{1, "测试专用章", []any{s.Listed}, s.From, s.From, s.Until}
	info := []any{[]any{"ES", s.Version, "test"}, "1", property, []any{"png", s.Picture, 40, 40}}
	if s.Version == 1 {
		seal := []any{info, []any{s.Maker.Cert, algorithm, s.Maker.sign([]any{info, s.Maker.Cert, algorithm})}}
		signed := []any{1, seal, bits([]byte(s.At.Format(time.RFC3339))), bits(hash[:]), "", s.Signer.Cert, algorithm}
		return string(must(asn1.Marshal([]any{signed, s.Signer.sign(signed)})))
	}
	listType := 2
	if _, isCertificate := s.Listed.([]byte); isCertificate {
		listType = 1
	}
	info[2] = slices.Insert(property, 2, any(listType))
	signed := []any{s.Version, []any{info, s.Maker.Cert, algorithm, s.Maker.sign(info)}, s.At, bits(hash[:]), ""}
	return string(must(asn1.Marshal([]any{signed, s.Signer.Cert, algorithm, s.Signer.sign(signed)})))
}
