package cert_test

import (
	"crypto/rand"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	"slices"
	"testing"
	"time"

	tx509 "github.com/tjfoc/gmsm/x509"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
)

const citizen = "990101199003070011"

// holderOf writes whose certificate it is, as the standard does for a citizen: a text in a
// choice of documents.
func holderOf(id string, last int, wraps ...byte) pkix.Extension {
	value := append([]byte{0x13, byte(len(id))}, id...)
	for _, tag := range wraps {
		value = append([]byte{tag, byte(len(value))}, value...)
	}
	return extension(false, value, 1, 2, 156, 10260, 4, 1, last)
}

func personLeaf(serial int64, holder ...pkix.Extension) *tx509.Certificate {
	c := licensedLeaf(tx509.KeyUsageDigitalSignature | tx509.KeyUsageContentCommitment)
	c.SerialNumber, c.ExtraExtensions = big.NewInt(serial), holder
	return c
}

func TestPerson(t *testing.T) {
	t.Parallel()
	root := newLicensedCA(t, nil, "citizens' root", nil)
	ca := newLicensedCA(t, &root, "citizens' CA", nil)
	key := newKey(t)
	chain := func(holder ...pkix.Extension) []byte {
		return slices.Concat(ca.certify(t, key.Public(), personLeaf(7, holder...)), ca.der, root.der)
	}
	want := cert.Person{ID: citizen, Key: key.Public(), Root: gm.Emmansun().Sum(root.der)}
	for name, holder := range map[string]pkix.Extension{
		"a text": holderOf(citizen, 1), "in a choice": holderOf(citizen, 1, 0xa0), "in a set": holderOf(citizen, 1, 0xa0, 0x31)} {
		if got, err := cert.VerifyPerson(chain(holder), epoch); err != nil || got != want {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
	const firm = "91990100MA0000001X"
	if got, err := cert.VerifyPerson(chain(holderOf(firm, 4)), epoch); err != nil || !got.Organisation || got.ID != firm {
		t.Errorf("an organisation: %+v, %v", got, err)
	}
	good := chain(holderOf(citizen, 1))
	if got, err := cert.PersonKey(good); err != nil || got != key.Public() {
		t.Errorf("its key: %v", err)
	}
	leaf := ca.certify(t, key.Public(), personLeaf(7, holderOf(citizen, 1)))
	for name, bad := range map[string][]byte{
		"nobody's":            chain(),
		"two people's":        chain(holderOf(citizen, 1), holderOf(firm, 4)),
		"a number in pieces":  chain(extension(false, []byte{0x30, 6, 0x13, 1, '9', 0x13, 1, '9'}, 1, 2, 156, 10260, 4, 1, 1)),
		"an empty number":     chain(holderOf("", 1)),
		"without its CAs":     leaf,
		"without the root":    slices.Concat(leaf, ca.der),
		"without what issued": slices.Concat(leaf, root.der),
		"with something more": slices.Concat(good, root.der, root.der),
		"nothing":             nil,
	} {
		if got, err := cert.VerifyPerson(bad, epoch); !errors.Is(err, cert.ErrLicensed) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
	if _, err := cert.VerifyPerson(good, epoch.Add(year+time.Second)); !errors.Is(err, cert.ErrExpired) {
		t.Errorf("after its end: %v", err)
	}
}

// lists writes revocation lists into one file, each CA's of these serial numbers.
func lists(t *testing.T, from time.Time, reason byte, revoked map[int64]time.Time, cas ...licensedCA) []byte {
	t.Helper()
	var file []byte
	for _, ca := range cas {
		var all []pkix.RevokedCertificate
		for serial, at := range revoked {
			r := pkix.RevokedCertificate{SerialNumber: big.NewInt(serial), RevocationTime: at}
			if reason != 0 {
				r.Extensions = []pkix.Extension{extension(false, []byte{0x0a, 1, reason}, 2, 5, 29, 21)}
			}
			all = append(all, r)
		}
		der, err := ca.parsed.CreateCRL(rand.Reader, signerOf(ca.key), all, from, from.Add(24*time.Hour))
		if err != nil {
			t.Fatal(err)
		}
		file = append(file, pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: der})...)
	}
	return file
}

// TestPersonLists: a revoked certificate counts for nothing from then on, a stolen key never
// did, and without a list of the CA nobody can tell.
func TestPersonLists(t *testing.T) {
	t.Parallel()
	root := newLicensedCA(t, nil, "citizens' root", nil)
	ca := newLicensedCA(t, &root, "citizens' CA", func(c *tx509.Certificate) { c.SerialNumber = big.NewInt(4) })
	twin := newLicensedCA(t, nil, "citizens' CA", nil)
	leaf := ca.certify(t, newKey(t).Public(), personLeaf(7, holderOf(citizen, 1)))
	chain := slices.Concat(leaf, ca.der, root.der)
	relied, now := epoch.Add(time.Hour), epoch.Add(2*time.Hour)
	at := func(serial int64, d time.Duration) map[int64]time.Time {
		return map[int64]time.Time{serial: epoch.Add(d)}
	}
	for name, test := range map[string]struct {
		file []byte
		want error
	}{
		"on no list":             {lists(t, epoch, 0, at(8, 0), ca, root), nil},
		"revoked before":         {lists(t, epoch, 0, at(7, time.Minute), ca, root), cert.ErrRevoked},
		"revoked at that moment": {lists(t, epoch, 0, at(7, time.Hour), ca, root), cert.ErrRevoked},
		"revoked later":          {lists(t, epoch, 4, at(7, 90*time.Minute), ca, root), nil},
		"stolen, found out then": {lists(t, epoch, 1, at(7, 90*time.Minute), ca, root), cert.ErrRevoked},
		"its CA revoked":         {lists(t, epoch, 0, at(4, 0), root, ca), cert.ErrRevoked},
		"no list of the root":    {lists(t, epoch, 0, nil, ca), cert.ErrNoList},
		"no list of the CA":      {lists(t, epoch, 0, nil, root), cert.ErrNoList},
		"a namesake's list":      {lists(t, epoch, 0, nil, twin, root), cert.ErrNoList},
		"lists of yesterday":     {lists(t, now.Add(-24*time.Hour), 0, nil, ca, root), cert.ErrNoList},
		"lists of tomorrow":      {lists(t, now.Add(time.Hour), 0, nil, ca, root), cert.ErrNoList},
		"revoked, on an old one": {lists(t, now.Add(-25*time.Hour), 0, at(7, 0), ca, root), cert.ErrRevoked},
	} {
		all, err := cert.ReadPersonLists(test.file)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if err := all.Check(chain, relied, now); !errors.Is(err, test.want) || (err == nil) != (test.want == nil) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := cert.ReadPersonLists(cert.EncodePEM(leaf)); !errors.Is(err, cert.ErrFile) {
		t.Errorf("a certificate for a list: %v", err)
	}
	if err := (&cert.PersonLists{}).Check(chain, relied, now); !errors.Is(err, cert.ErrNoList) {
		t.Errorf("no lists: %v", err)
	}
}

// TestIssuePerson: a trial's CA issues and revokes what is read like a licensed one's.
func TestIssuePerson(t *testing.T) {
	t.Parallel()
	ca, _ := newCA(t)
	want := cert.Person{ID: citizen, Key: newKey(t).Public(), Root: gm.Emmansun().Sum(ca.Root().DER())}
	chain, err := ca.IssuePerson(want, epoch, year)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := cert.VerifyPerson(chain, epoch); err != nil || got != want {
		t.Errorf("%+v, %v", got, err)
	}
	if id, err := cert.Verify(ca.Root().DER(), cert.Leaf(chain), epoch); err == nil {
		t.Errorf("a person passes for the department %q", id.Dept)
	}
	list, err := ca.IssueRevocations(nil, 1, epoch, epoch.Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	all, err := cert.ReadPersonLists(cert.EncodeRevocations(list))
	if err != nil || all.Check(chain, epoch, epoch) != nil {
		t.Errorf("%v, %v", err, all.Check(chain, epoch, epoch))
	}
	if _, err := ca.IssuePerson(cert.Person{Key: want.Key}, epoch, year); !errors.Is(err, cert.ErrRequest) {
		t.Errorf("nobody's: %v", err)
	}
}
