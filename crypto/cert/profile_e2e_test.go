//go:build e2e

package cert_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
)

// TestOpenSSL has an independent implementation verify our chain.
func TestOpenSSL(t *testing.T) {
	t.Parallel()
	openssl, err := exec.LookPath("openssl")
	if err != nil {
		t.Skip("openssl is missing")
	}
	dir := t.TempDir()
	now := time.Now()
	ca, root, err := cert.NewCA("openssl root", signerOf(newKey(t)), now, year)
	if err != nil {
		t.Fatal(err)
	}
	_, otherRoot, err := cert.NewCA("openssl root", signerOf(newKey(t)), now, year)
	if err != nil {
		t.Fatal(err)
	}
	path := func(name string, der []byte) string {
		p := filepath.Join(dir, name)
		if err := os.WriteFile(p, cert.EncodePEM(der), 0o600); err != nil {
			t.Fatal(err)
		}
		return p
	}
	rootFile, otherFile := path("root.pem", root), path("other.pem", otherRoot)
	for usage, text := range map[cert.Usage]string{
		cert.Signing: "Digital Signature, Non Repudiation", cert.Encryption: "Key Encipherment, Data Encipherment",
	} {
		r := request(t, "minzheng", usage)
		r.Hosts = []string{"10.0.0.1"}
		der, err := ca.Issue(r, now)
		if err != nil {
			t.Fatal(err)
		}
		leaf := path(usage.String()+".pem", der)
		verify := func(root string) ([]byte, error) {
			return exec.Command(openssl, "verify", "-x509_strict", "-vfyopt", "distid:"+gm.DefaultUID, "-CAfile", root, leaf).CombinedOutput()
		}
		if out, err := verify(rootFile); err != nil {
			t.Errorf("openssl verify: %v\n%s", err, out)
		}
		if out, err := verify(otherFile); err == nil {
			t.Errorf("openssl verifies under another root:\n%s", out)
		}
		out, err := exec.Command(openssl, "x509", "-in", leaf, "-noout", "-text").CombinedOutput()
		for _, want := range []string{text, "DNS:minzheng.xinqiao, IP Address:10.0.0.1", "CA:FALSE", "SM2-with-SM3"} {
			if err != nil || !strings.Contains(string(out), want) {
				t.Errorf("openssl x509 does not say %q: %v\n%s", want, err, out)
			}
		}
	}
}
