package cert_test

import (
	"bytes"
	"crypto/rand"
	"encoding/asn1"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"math/big"
	"slices"
	"testing"
	"time"

	tx509 "github.com/tjfoc/gmsm/x509"
	"golang.org/x/crypto/cryptobyte"
	cbasn1 "golang.org/x/crypto/cryptobyte/asn1"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
)

const (
	sm2WithSM3OID = "\x06\x08\x2a\x81\x1c\xcf\x55\x01\x83\x75"
	withoutNULL   = "\x30\x0a" + sm2WithSM3OID
	withNULL      = "\x30\x0c" + sm2WithSM3OID + "\x05\x00"
)

func tlv(tag cbasn1.Tag, content ...[]byte) []byte {
	var b cryptobyte.Builder
	b.AddASN1(tag, func(b *cryptobyte.Builder) { b.AddBytes(slices.Concat(content...)) })
	return b.BytesOrPanic()
}

// resignWithNULL signs a certificate or CRL again, with NULL parameters inside and the given algorithm outside.
func (ca licensedCA) resignWithNULL(t testing.TB, der []byte, outside string) []byte {
	t.Helper()
	var signed struct{ TBS asn1.RawValue }
	if _, err := asn1.Unmarshal(der, &signed); err != nil {
		t.Fatal(err)
	}
	tbs := tlv(0x30, bytes.Replace(signed.TBS.Bytes, []byte(withoutNULL), []byte(withNULL), 1))
	sig, err := signerOf(ca.key).Sign(rand.Reader, tbs, nil)
	if err != nil {
		t.Fatal(err)
	}
	return tlv(0x30, tbs, []byte(outside), tlv(3, []byte{0}, sig))
}

// nullHierarchy is a person's chain with NULL algorithm parameters.
type nullHierarchy struct {
	root, ca licensedCA
	leaf     []byte
}

func newNullHierarchy(t testing.TB) (h nullHierarchy) {
	t.Helper()
	h.root = newLicensedCA(t, nil, "root", nil)
	h.ca = newLicensedCA(t, &h.root, "provincial CA", func(c *tx509.Certificate) {
		c.KeyUsage |= tx509.KeyUsageDigitalSignature
		c.SerialNumber = new(big.Int).Lsh(big.NewInt(1), 159)
	})
	h.root.der, h.ca.der = h.root.resignWithNULL(t, h.root.der, withNULL), h.root.resignWithNULL(t, h.ca.der, withNULL)
	h.leaf = h.ca.resignWithNULL(t, h.ca.certify(t, newKey(t).Public(), personLeaf(7, holderOf(citizen, 1))), withNULL)
	return h
}

func (h nullHierarchy) chain() []byte { return slices.Concat(h.leaf, h.ca.der, h.root.der) }

// p7b returns the certificates out of order, with the indefinite lengths that BouncyCastle writes.
func (h nullHierarchy) p7b() []byte {
	const pkcs7 = "\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07"
	signedData := tlv(0x30, []byte{2, 1, 1}, tlv(0x31), tlv(0x30, []byte(pkcs7+"\x01")),
		tlv(0xa0, h.root.der, h.leaf, h.ca.der), tlv(0x31))
	return slices.Concat([]byte("\x30\x80"+pkcs7+"\x02\xa0\x80"), signedData, make([]byte, 4))
}

func TestNULLParameters(t *testing.T) {
	t.Parallel()
	h := newNullHierarchy(t)
	if who, err := cert.VerifyPerson(h.chain(), epoch); err != nil || who.ID != citizen ||
		who.Root != gm.Emmansun().Sum(h.root.der) {
		t.Errorf("person: %+v, %v", who, err)
	}
	if _, _, err := cert.VerifyLicensed(h.root.der, h.leaf, h.ca.der, cert.Signing, epoch); err != nil {
		t.Errorf("department: %v", err)
	}
	if d, err := cert.DescribeLicensed(h.ca.der); err != nil || d.Kind != cert.KindLicensedCA ||
		d.Name != "provincial CA" {
		t.Errorf("description: %+v, %v", d, err)
	}
	if _, _, err := cert.InspectLicensed(h.ca.resignWithNULL(t, h.leaf, withoutNULL), cert.Signing); err == nil {
		t.Error("the unsigned algorithm may differ from the signed one")
	}
	if _, err := cert.ParseRoot(h.root.der); !errors.Is(err, cert.ErrProfile) {
		t.Errorf("as the exchange's own root: %v", err)
	}
}

func TestLicensedCRL(t *testing.T) {
	t.Parallel()
	h := newNullHierarchy(t)
	block, _ := pem.Decode(lists(t, epoch, 6, map[int64]time.Time{7: epoch}, h.ca))
	der := h.ca.resignWithNULL(t, block.Bytes, withNULL)
	shown, err := cert.InspectLicensedRevocations(der)
	if err != nil || shown.Issuer != "provincial CA" || len(shown.List) != 1 || shown.List[0].Reason != "certificateHold" {
		t.Errorf("%+v, %v", shown, err)
	}
	for _, file := range [][]byte{der, base64.StdEncoding.AppendEncode(nil, der)} {
		read, err := cert.ReadPersonLists(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := read.Check(h.chain(), epoch, epoch); !errors.Is(err, cert.ErrRevoked) {
			t.Errorf("check: %v", err)
		}
		stored, err := cert.RenewPersonLists(nil, file, h.ca.der, epoch)
		if err != nil || !bytes.Equal(stored, cert.EncodeRevocations(der)) {
			t.Errorf("stored %s, %v", stored, err)
		}
	}
}

func TestLicensedKeyUsages(t *testing.T) {
	t.Parallel()
	ca := newLicensedCA(t, nil, "root", nil)
	for bits, want := range map[tx509.KeyUsage][]cert.Usage{
		tx509.KeyUsageDigitalSignature:                                 {cert.Signing},
		tx509.KeyUsageContentCommitment:                                {cert.Signing},
		tx509.KeyUsageKeyEncipherment:                                  {cert.Encryption},
		tx509.KeyUsageKeyAgreement:                                     {cert.Encryption},
		tx509.KeyUsageDigitalSignature | tx509.KeyUsageKeyEncipherment: {cert.Signing, cert.Encryption},
		tx509.KeyUsageDigitalSignature | tx509.KeyUsageCRLSign:         nil,
	} {
		der := ca.certify(t, newKey(t).Public(), licensedLeaf(bits))
		for _, usage := range []cert.Usage{cert.NoUsage, cert.Signing, cert.Encryption} {
			if _, _, err := cert.InspectLicensed(der, usage); (err == nil) != slices.Contains(want, usage) {
				t.Errorf("bits %b for %s: %v", bits, usage, err)
			}
		}
	}
}

func TestHolderIdentifyCode(t *testing.T) {
	t.Parallel()
	ca, id := newLicensedCA(t, nil, "root", nil), []byte(citizen)
	for name, test := range map[string]struct {
		value []byte
		want  string
	}{
		"implicit tag":      {tlv(0x80, id), citizen},
		"beside a passport": {tlv(0x31, tlv(0x80, id), tlv(0x82, []byte("E1234"))), citizen},
		"lower-case x":      {tlv(0x0c, []byte("99010219940312002x")), "99010219940312002X"},
		"military card":     {tlv(0x31, tlv(0x81, id)), ""},
		"passport":          {tlv(0xa2, tlv(0x13, id)), ""},
		"two numbers":       {tlv(0x31, tlv(0x80, id), tlv(0x80, id)), ""},
	} {
		leaf := ca.certify(t, newKey(t).Public(), personLeaf(7, extension(false, test.value, 1, 2, 156, 10260, 4, 1, 1)))
		if who, err := cert.VerifyPerson(slices.Concat(leaf, ca.der), epoch); who.ID != test.want {
			t.Errorf("%s: %q, %v", name, who.ID, err)
		}
	}
}

func TestCertificateEncodings(t *testing.T) {
	t.Parallel()
	h := newNullHierarchy(t)
	text := slices.Concat(cert.EncodePEM(h.leaf), cert.EncodePEM(h.ca.der), cert.EncodePEM(h.root.der))
	for name, file := range map[string][]byte{
		"DER": h.chain(), "hex": hex.AppendEncode(nil, h.chain()), "p7b": h.p7b(),
		"base64":       base64.StdEncoding.AppendEncode(nil, h.chain()),
		"p7b, base64":  base64.StdEncoding.AppendEncode(nil, h.p7b()),
		"p7b, PEM":     pem.EncodeToMemory(&pem.Block{Type: "PKCS7", Bytes: h.p7b()}),
		"BOM and CRLF": append([]byte("\ufeff"), bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n"))...),
	} {
		if got, err := cert.DecodePerson(file); err != nil || !bytes.Equal(got, h.chain()) {
			t.Errorf("%s: DecodePerson: %v", name, err)
		}
		if got, err := cert.DecodeChain(file); err != nil || !bytes.Equal(got, slices.Concat(h.leaf, h.ca.der)) {
			t.Errorf("%s: DecodeChain: %v", name, err)
		}
	}
}

func FuzzExternal(f *testing.F) {
	h := newNullHierarchy(f)
	for _, seed := range [][]byte{h.leaf, h.chain(), h.p7b(), cert.EncodePEM(h.leaf)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		if _, err := cert.DecodeBundle(file); err != nil && !errors.Is(err, cert.ErrFile) &&
			!errors.Is(err, cert.ErrProfile) {
			t.Error(err)
		}
		if _, err := cert.DescribeLicensed(file); err != nil && !errors.Is(err, cert.ErrProfile) {
			t.Error(err)
		}
		if _, err := cert.InspectLicensedRevocations(file); err != nil && !errors.Is(err, cert.ErrList) {
			t.Error(err)
		}
		// The input as the holder extension of a valid certificate.
		leaf := h.ca.certify(t, newKey(t).Public(), personLeaf(7, extension(false, file, 1, 2, 156, 10260, 4, 1, 1)))
		if who, err := cert.VerifyPerson(slices.Concat(leaf, h.ca.der, h.root.der), epoch); (err == nil) == (who.ID == "") {
			t.Errorf("holder %q, %v", who.ID, err)
		}
	})
}
