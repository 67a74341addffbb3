package command

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
)

// requestWeb writes minzheng's requests and web.pub to the directory m. The HTTPS key is host/web.key.
func requestWeb(t *testing.T, path func(string) string) (notes string) {
	t.Helper()
	_, notes = mustPKI(t, "csr", "--dept", "minzheng", "--keyring", path("host/keys.xq"), "--out", path("m"),
		"--web-key", path("host/web.key"), "--passphrase-file", path("dept.pass"))
	return notes
}

// atCA runs a pki command that reads the directory m and answers in it.
func atCA(t *testing.T, path func(string) string, args ...string) (notes string, err error) {
	t.Helper()
	_, notes, err = runPKI(t, append(args, "--ca", path("ca"), "--out", path("m"),
		"--ca-passphrase-file", path("ca.pass"))...)
	return notes, err
}

// checkWebCertificate checks that m/web.pem is for the host's key and name, and chains to the web CA.
func checkWebCertificate(t *testing.T, path func(string) string, host string) {
	t.Helper()
	pair, err := tls.LoadX509KeyPair(path("m/web.pem"), path("host/web.key"))
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(contentOf(t, path("ca/web-ca.pem")))
	if _, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: host}); err != nil {
		t.Error(err)
	}
}

func contentOf(t testing.TB, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func checkNoPlainKey(t *testing.T, dirs ...string) {
	t.Helper()
	for _, dir := range dirs {
		entries, err := os.ReadDir(dir)
		if err != nil || len(entries) == 0 {
			t.Fatalf("%s has %d files: %v", dir, len(entries), err)
		}
		for _, e := range entries {
			if bytes.Contains(contentOf(t, filepath.Join(dir, e.Name())), []byte("PRIVATE KEY")) {
				t.Errorf("%s in %s is an unencrypted key", e.Name(), dir)
			}
		}
	}
}

func TestPKICertifiesWebKeyOfHost(t *testing.T) {
	t.Parallel()
	path := pkiDir(t)
	_, err := atCA(t, path, "issue", "--web", "--host", "node.example")
	if cli.ExitCode(err) != cli.ExitUsage || !strings.Contains(err.Error(), "web.pub") {
		t.Errorf("without a public key: %v", err)
	}
	if _, err := os.Stat(path("m")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a refused command wrote files: %v", err)
	}

	requested := requestWeb(t, path)
	if _, err := atCA(t, path, "issue", "--web", "--host", "*.example"); cli.ExitCode(err) != cli.ExitUsage {
		t.Errorf("with a wildcard: %v", err)
	}
	issued, err := atCA(t, path, "issue", "--dept", "minzheng", "--csr", path("m"), "--web", "--host", "node.example",
		"--days", "10")
	if err != nil {
		t.Fatal(err)
	}
	checkWebCertificate(t, path, "node.example")
	checkNoPlainKey(t, path("ca"), path("m"))

	out, _ := mustPKI(t, "list", "--ca", path("ca"), "-o", "json")
	var rows []struct {
		Kind, Name, Serial, Key, Status string
		Hosts                           []string
	}
	if err := json.Unmarshal([]byte(out), &rows); err != nil || len(rows) != 3 {
		t.Fatalf("%v\n%s", err, out)
	}
	web := rows[2]
	if web.Kind != "web" || web.Name != "minzheng" || web.Status != "expiring" ||
		!slices.Equal(web.Hosts, []string{"node.example"}) {
		t.Errorf("listed %+v", web)
	}
	if !strings.Contains(requested, web.Key) || !strings.Contains(issued, web.Key) {
		t.Errorf("both sides must see the fingerprint %s:\n%s\n%s", web.Key, requested, issued)
	}
	const due = "the HTTPS certificate of minzheng"
	table, hints := mustPKI(t, "list", "--ca", path("ca"))
	if !strings.Contains(table, "https") || !strings.Contains(hints, due) {
		t.Errorf("list:\n%s%s", table, hints)
	}

	registry := contentOf(t, path("ca/issued"))
	_, _, err = runPKI(t, "revoke", "--ca", path("ca"), "--serial", rows[0].Serial, "--serial", web.Serial,
		"--reason", "keyCompromise", "--passphrase-file", path("ca.pass"))
	if !errors.Is(err, ca.ErrRevokeWeb) || !bytes.Equal(registry, contentOf(t, path("ca/issued"))) {
		t.Errorf("revoking an HTTPS certificate must fail and record nothing: %v", err)
	}

	key := contentOf(t, path("host/web.key"))
	requestWeb(t, path)
	if !bytes.Equal(key, contentOf(t, path("host/web.key"))) {
		t.Error("a second request replaced the key in use")
	}
	if _, err := atCA(t, path, "renew", "--dept", "minzheng", "--csr", path("m"), "--web", "--early"); err != nil {
		t.Fatal(err)
	}
	checkWebCertificate(t, path, "node.example")
	if _, hints := mustPKI(t, "list", "--ca", path("ca")); strings.Contains(hints, due) {
		t.Errorf("a renewed certificate is still due: %s", hints)
	}
}

func TestPKIEncryptsPlainWebCAKey(t *testing.T) {
	t.Parallel()
	path := pkiDir(t)
	ofAnotherCA := contentOf(t, pkiDir(t)("ca/web-ca.key"))
	caCert, plain, err := cert.NewWebCA("0.5.0", time.Now(), 24*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, path("ca/web-ca.pem"), string(caCert))
	writeFile(t, path("ca/web-ca.key"), string(plain))
	requestWeb(t, path)

	_, _, err = runPKI(t, "revoke", "--ca", path("ca"), "--refresh", "--passphrase-file", path("dept.pass"))
	if err == nil || !bytes.Equal(plain, contentOf(t, path("ca/web-ca.key"))) {
		t.Fatalf("a wrong passphrase must fail and change nothing: %v", err)
	}
	for _, first := range []bool{true, false} {
		notes, err := atCA(t, path, "issue", "--web", "--host", "node.example")
		if err != nil || strings.Contains(notes, "now encrypted") != first {
			t.Fatalf("first use %v: %v\n%s", first, err, notes)
		}
		checkWebCertificate(t, path, "node.example")
		checkNoPlainKey(t, path("ca"))
	}

	for name, content := range map[string][]byte{"empty": nil, "another CA's": ofAnotherCA} {
		writeFile(t, path("ca/web-ca.key"), string(content))
		if _, err := atCA(t, path, "issue", "--web", "--host", "node.example"); !errors.Is(err, ca.ErrWebKey) {
			t.Errorf("%s key: %v", name, err)
		}
	}
}
