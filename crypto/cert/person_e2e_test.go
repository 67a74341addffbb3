//go:build e2e

package cert_test

import (
	"bytes"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/cert"
)

// opensslCA is a CA with one person, whose certificate says where its revocation list is.
type opensslCA struct {
	t     *testing.T
	dir   string
	tool  func(...string) (string, error)
	chain []byte
}

// lists has the CA write a revocation list with the extensions of a section of its configuration.
func (c *opensslCA) lists(kind string) (*cert.PersonLists, error) {
	c.t.Helper()
	c.run("ca", "-config", c.path("config"), "-gencrl", "-crlexts", kind, "-cert", c.path("ca.pem"), "-keyfile", c.path("ca.key"), "-sigopt", distid, "-out", c.path("crl.pem"))
	return cert.ReadPersonLists(c.read("crl.pem"))
}

func (c *opensslCA) path(name string) string { return filepath.Join(c.dir, name) }

func (c *opensslCA) run(args ...string) {
	c.t.Helper()
	if out, err := c.tool(args...); err != nil {
		c.t.Fatalf("openssl %q: %v\n%s", args, err, out)
	}
}

func (c *opensslCA) read(names ...string) (all []byte) {
	c.t.Helper()
	for _, name := range names {
		b, err := os.ReadFile(c.path(name))
		if err != nil {
			c.t.Fatal(err)
		}
		all = append(all, b...)
	}
	return all
}

func newOpenSSLCA(t *testing.T) *opensslCA {
	t.Helper()
	c := &opensslCA{t: t, dir: t.TempDir(), tool: tool(t)}
	config := "[ca]\ndefault_ca=d\n[d]\ndatabase=" + c.path("index") + "\ndefault_md=sm3\ndefault_crl_days=30\ncrlnumber=" + c.path("number") + `
[whole]
authorityKeyIdentifier=keyid
[here]
issuingDistributionPoint=critical,@here-is
[here-is]
fullname=URI:http://ca.example/1.crl
onlyuser=TRUE
[elsewhere]
issuingDistributionPoint=critical,@elsewhere-is
[elsewhere-is]
fullname=URI:http://ca.example/2.crl
[cas]
issuingDistributionPoint=critical,@cas-is
[cas-is]
onlyCA=TRUE
[thefts]
issuingDistributionPoint=critical,@thefts-is
[thefts-is]
onlysomereasons=keyCompromise
[changes]
2.5.29.27=critical,ASN1:INTEGER:1
`
	for name, text := range map[string]string{"index": "", "number": "01\n", "config": config} {
		if err := os.WriteFile(c.path(name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, who := range []string{"ca", "person"} {
		c.run("genpkey", "-algorithm", "SM2", "-out", c.path(who+".key"))
	}
	c.run("req", "-x509", "-sm3", "-sigopt", distid, "-key", c.path("ca.key"), "-subj", "/CN=citizens", "-days", "30", "-out", c.path("ca.pem"),
		"-addext", "keyUsage=critical,keyCertSign,cRLSign")
	c.run("req", "-x509", "-sm3", "-sigopt", distid, "-CA", c.path("ca.pem"), "-CAkey", c.path("ca.key"), "-key", c.path("person.key"), "-subj", "/CN=somebody", "-days", "30",
		"-addext", "basicConstraints=critical,CA:false", "-addext", "keyUsage=critical,digitalSignature,nonRepudiation", "-addext", "crlDistributionPoints=URI:http://ca.example/1.crl",
		"-addext", "1.2.156.10260.4.1.1=ASN1:PRINTABLESTRING:"+citizen, "-out", c.path("person.pem"))
	var err error
	if c.chain, err = cert.DecodePerson(c.read("person.pem", "ca.pem")); err != nil {
		t.Fatal(err)
	}
	return c
}

// TestPersonFromOpenSSL reads what openssl issues and revokes: a CA's own software is likely
// to write much the same.
func TestPersonFromOpenSSL(t *testing.T) {
	t.Parallel()
	c, now := newOpenSSLCA(t), time.Now()
	if p, err := cert.VerifyPerson(c.chain, now); err != nil || p.ID != citizen {
		t.Fatalf("%+v, %v", p, err)
	}
	check := func() error {
		all, err := c.lists("whole")
		if err != nil {
			t.Fatal(err)
		}
		return all.Check(c.chain, now.Add(time.Minute), now.Add(time.Minute))
	}
	if err := check(); err != nil {
		t.Errorf("before: %v", err)
	}
	c.run("ca", "-config", c.path("config"), "-revoke", c.path("person.pem"), "-cert", c.path("ca.pem"), "-keyfile", c.path("ca.key"))
	if err := check(); !errors.Is(err, cert.ErrRevoked) {
		t.Errorf("after: %v", err)
	}
}

// TestPersonListParts: a list of some of a CA's certificates says nothing of the others, and one that
// has not all that was revoked is none.
func TestPersonListParts(t *testing.T) {
	t.Parallel()
	c, at := newOpenSSLCA(t), time.Now().Add(time.Minute)
	for kind, want := range map[string]error{"whole": nil, "here": nil, "elsewhere": cert.ErrNoList, "cas": cert.ErrNoList} {
		all, err := c.lists(kind)
		if err != nil {
			t.Fatalf("%s: %v", kind, err)
		}
		if err := all.Check(c.chain, at, at); !errors.Is(err, want) || (err == nil) != (want == nil) {
			t.Errorf("%s: %v", kind, err)
		}
	}
	for _, kind := range []string{"thefts", "changes"} {
		if _, err := c.lists(kind); !errors.Is(err, cert.ErrList) {
			t.Errorf("%s: %v", kind, err)
		}
	}
}

// TestRenewPersonLists: a fetched list takes the place of the one before it if its CA has signed it,
// and nothing else does: neither another's nor an older one that was kept.
func TestRenewPersonLists(t *testing.T) {
	t.Parallel()
	c, now := newOpenSSLCA(t), time.Now().Add(time.Minute)
	fetched := func(kind string) []byte {
		t.Helper()
		if _, err := c.lists(kind); err != nil {
			t.Fatal(err)
		}
		return c.read("crl.pem")
	}
	ca, first, elsewhere := c.read("ca.pem"), fetched("whole"), fetched("elsewhere")
	renew := func(file, list []byte) []byte {
		t.Helper()
		next, err := cert.RenewPersonLists(file, list, ca, now)
		if err != nil {
			t.Fatal(err)
		}
		return next
	}
	block, _ := pem.Decode(first)
	file := renew(nil, block.Bytes)
	if file = renew(file, elsewhere); strings.Count(string(file), "BEGIN") != 2 || !bytes.Equal(renew(file, first), file) {
		t.Errorf("a list for another part, and one that is there:\n%s", file)
	}
	c.run("ca", "-config", c.path("config"), "-revoke", c.path("person.pem"), "-cert", c.path("ca.pem"), "-keyfile", c.path("ca.key"))
	file = renew(file, fetched("whole"))
	all, err := cert.ReadPersonLists(file)
	if err != nil || strings.Count(string(file), "BEGIN") != 2 || !errors.Is(all.Check(c.chain, now, now), cert.ErrRevoked) {
		t.Errorf("after the next list: %v, %v\n%s", err, all.Check(c.chain, now, now), file)
	}
	other := newOpenSSLCA(t)
	if _, err := other.lists("whole"); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		list []byte
		at   time.Time
		want error
	}{
		"the one before, kept by somebody": {first, now, cert.ErrListOlder},
		"a namesake's":                     {other.read("crl.pem"), now, cert.ErrList},
		"one that has ended":               {first, now.AddDate(0, 2, 0), cert.ErrListExpired},
		"a page of the way to the CA":      {[]byte("<html>"), now, cert.ErrList},
	} {
		if _, err := cert.RenewPersonLists(file, test.list, ca, test.at); !errors.Is(err, test.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
