package sourcetest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/service"
)

// Certificate writes one of 127.0.0.1, which is its own CA, and its key.
func Certificate(t testing.TB) (cert, key string) {
	t.Helper()
	srv := httptest.NewTLSServer(nil)
	defer srv.Close()
	der, err := x509.MarshalPKCS8PrivateKey(srv.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	dir, err := os.MkdirTemp("", "xqtls") // database servers run as somebody else
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	write := func(name, kind string, der []byte) string {
		name = filepath.Join(dir, name)
		if err := os.WriteFile(name, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o644); err != nil {
			t.Fatal(err)
		}
		return name
	}
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	return write("cert.pem", "CERTIFICATE", srv.Certificate().Raw), write("key.pem", "PRIVATE KEY", der)
}

// Stranger writes the certificate of a CA that has issued nothing.
func Stranger(t *testing.T) string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	self := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: Now().AddDate(90, 0, 0), IsCA: true,
		BasicConstraintsValid: true}
	der, err := x509.CreateCertificate(rand.Reader, self, self, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(name, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// Token is the bearer token that Service sends.
const Token = "a token"

// Service is the configuration that fits a registry.
func Service(t *testing.T, addr string) *service.Config {
	t.Helper()
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(Token+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	ca, _ := Certificate(t)
	return &service.Config{URL: "https://" + addr + "/api/", CA: ca, TokenFile: file,
		None: map[string]string{"/code": "NO_RECORD"}, Found: map[string]string{"/code": "0"},
		Items: map[exchange.Item]service.Item{Marriage: {About: exchange.Person, Path: "/v1/marriages/{subject}",
			Record: "/data", Subject: "/idCard",
			Fields: map[exchange.Field]string{"marital_status": "/status", "registered_on": "/registration/date", "remarks": "/remarks"},
			Ignore: []string{"/registration/office"}}}}
}

// AttachService opens a department whose own system is s.
func AttachService(t *testing.T, s *service.Config) (*department.Sources, error) {
	t.Helper()
	return Attach(t, NewKeys(t), department.Config{Within: Within, Service: s}, &Clock{Now: Now()})
}

// Answering attaches a service that does whatever the handler does.
func Answering(t *testing.T, h http.HandlerFunc, change func(*service.Config)) *department.Sources {
	t.Helper()
	srv := httptest.NewTLSServer(h)
	t.Cleanup(srv.Close)
	s := Service(t, srv.Listener.Addr().String())
	if change != nil {
		change(s)
	}
	d, err := AttachService(t, s)
	if err != nil {
		t.Fatal(err)
	}
	return d
}
