//go:build e2e

package cert_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
)

// tool finds openssl, or skips the test.
func tool(t *testing.T) func(args ...string) (string, error) {
	t.Helper()
	openssl, err := exec.LookPath("openssl")
	if err != nil {
		t.Skip("openssl is missing")
	}
	return func(args ...string) (string, error) {
		out, err := exec.CommandContext(t.Context(), openssl, args...).CombinedOutput()
		return string(out), err
	}
}

const distid = "distid:" + gm.DefaultUID

// TestCSRWithOpenSSL has openssl verify our request, and makes us read openssl's.
func TestCSRWithOpenSSL(t *testing.T) {
	t.Parallel()
	openssl := tool(t)
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	der, err := cert.NewCSR("minzheng", cert.Signing, []string{"10.0.0.1"}, signerOf(newKey(t)))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path("our.csr"), cert.EncodeCSR(der), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := openssl("req", "-verify", "-in", path("our.csr"), "-noout", "-text", "-vfyopt", distid); err != nil ||
		!strings.Contains(out, "verify OK") || !strings.Contains(out, "DNS:minzheng.xinqiao, IP Address:10.0.0.1") {
		t.Errorf("openssl req -verify: %v\n%s", err, out)
	}
	if out, err := openssl("req", "-verify", "-in", path("our.csr"), "-noout", "-vfyopt", "distid:another"); err == nil && strings.Contains(out, "verify OK") {
		t.Errorf("openssl verifies under another id:\n%s", out)
	}
	if out, err := openssl("genpkey", "-algorithm", "SM2", "-out", path("their.key")); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	theirs := func(id string, more ...string) (cert.CSR, error) {
		t.Helper()
		args := []string{"req", "-new", "-key", path("their.key"), "-sm3", "-sigopt", id, "-subj", "/CN=minzheng", "-out", path("their.csr")}
		if out, err := openssl(append(args, more...)...); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		file, err := os.ReadFile(path("their.csr"))
		if err != nil {
			t.Fatal(err)
		}
		der, err := cert.DecodeCSR(file)
		if err != nil {
			t.Fatal(err)
		}
		return cert.ParseCSR(der)
	}
	csr, err := theirs(distid, "-addext", "subjectAltName=DNS:minzheng.xinqiao,DNS:node.example,IP:10.0.0.9")
	if err != nil || !slices.Equal(csr.Hosts, []string{"node.example", "10.0.0.9"}) {
		t.Errorf("openssl's request: %+v, %v", csr, err)
	}
	csr, err = theirs(distid, "-addext", "keyUsage=critical,keyEncipherment,dataEncipherment")
	if err != nil || csr.Usage != cert.Encryption {
		t.Errorf("openssl's request for an encryption key: %+v, %v", csr, err)
	}
	if csr, err := theirs(distid); err != nil || csr.Hosts != nil || csr.Usage != cert.NoUsage {
		t.Errorf("openssl's request without names: %+v, %v", csr, err)
	}
	ca, root := newCA(t)
	leaf := issue(t, ca, cert.Request{Dept: csr.Dept, Usage: cert.Signing, Key: csr.Key, Hosts: csr.Hosts, Lifetime: year})
	if id, err := cert.Verify(root, leaf, epoch); err != nil || id.Key != csr.Key {
		t.Errorf("granted: %+v, %v", id, err)
	}
	if _, err := theirs("distid:another"); !errors.Is(err, cert.ErrCSR) {
		t.Errorf("openssl's request under another id: %v", err)
	}
	if _, err := theirs(distid, "-addext", "basicConstraints=CA:TRUE"); !errors.Is(err, cert.ErrCSR) {
		t.Errorf("openssl's request to be a CA: %v", err)
	}
}
