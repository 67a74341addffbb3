//go:build e2e

package cert_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	tx509 "github.com/tjfoc/gmsm/x509"

	"xinqiao/crypto/cert"
)

// TestRevocationsWithOthers has tjfoc and openssl read a list. openssl's command
// has no way to name the SM2 id for lists, so it cannot verify any.
func TestRevocationsWithOthers(t *testing.T) {
	t.Parallel()
	h := newHierarchy(t)
	der := revocations(t, h.issuing, 12, cert.Revoked{Serial: "abcdef", At: epoch, Reason: cert.KeyCompromise},
		cert.Revoked{Serial: "f1", At: epoch, Reason: cert.Unspecified})
	list, err := tx509.ParseDERCRL(der[:len(der)-len(h.issuing.Issuing())])
	if err != nil {
		t.Fatal(err)
	}
	ca, err := tx509.ParseCertificate(h.issuing.Issuing())
	if err != nil {
		t.Fatal(err)
	}
	if err := ca.CheckCRLSignature(list); err != nil || len(list.TBSCertList.RevokedCertificates) != 2 {
		t.Errorf("tjfoc: %v", err)
	}
	openssl := tool(t)
	path := filepath.Join(t.TempDir(), "crl.pem")
	if err := os.WriteFile(path, cert.EncodeRevocations(der), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := openssl("crl", "-in", path, "-noout", "-text")
	for _, want := range []string{"Version 2", "SM2-with-SM3", "Xinqiao issuing CA 1", "X509v3 CRL Number", "12", "ABCDEF", "Key Compromise", "Serial Number: F1"} {
		if err != nil || !strings.Contains(out, want) {
			t.Errorf("openssl crl does not say %q: %v\n%s", want, err, out)
		}
	}
}
