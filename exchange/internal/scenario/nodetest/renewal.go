package nodetest

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/renew"
)

// checked returns a function that returns v, and ends the test after an error.
func checked[T any](v T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// Identity opens dept's keys and certificates as they are in its files, until the test ends.
func (c *Cluster) Identity(t testing.TB, dept exchange.Dept) *host.Identity {
	t.Helper()
	id := checked(host.LoadIdentity(c.Config(t, dept), c.Now(), slog.New(slog.DiscardHandler)))(t)
	t.Cleanup(func() { _ = id.Keys.Close() }) // a file needs no closing
	return id
}

// RequestRenewal does what xinqiao renew --request does, and returns the request's file.
func (c *Cluster) RequestRenewal(t testing.TB, dept exchange.Dept) []byte {
	t.Helper()
	cfg := c.Config(t, dept)
	checked(0, os.WriteFile(host.WebCAFile(cfg), c.WebCA, 0o644))(t)
	return []byte(checked(renew.Request(t.Context(), cfg, c.Identity(t, dept), renew.Wish{}, c.Now()))(t).RequestFile)
}

// ConfirmRenewal does what xinqiao renew --confirm does with a current copy.
func (c *Cluster) ConfirmRenewal(t testing.TB, dept exchange.Dept) {
	t.Helper()
	checked(renew.Confirm(t.Context(), c.Config(t, dept), c.Identity(t, dept).Keys.Keys(), nil))(t)
}

// SignRenewal returns the reply of the network's CA to a request, which it does not verify.
func (c *Cluster) SignRenewal(t testing.TB, request []byte) []byte {
	t.Helper()
	const life = 30 * 24 * time.Hour // shorter than that of the first certificates
	read := func(name string) []byte { return checked(os.ReadFile(filepath.Join(c.Dir, "ca", name)))(t) }
	r := checked(renewal.ReadRequest(request))(t)
	keys := checked(keyring.Decode(read("keys.xq"), read("passphrase"), gm.Emmansun()))(t)
	ca := checked(cert.OpenCA(checked(cert.DecodePEM(read("root.pem")))(t), keys.TLSSigner()))(t)
	issue := func(csr cert.CSR) []byte {
		asked := cert.Request{Dept: csr.Dept, Usage: csr.Usage, Key: csr.Key, Hosts: csr.Hosts, Lifetime: life}
		return checked(ca.Issue(asked, c.Now()))(t)
	}
	web := checked(cert.CertifyWebKey(c.WebCA, read("web-ca.key"), r.WebKey, r.WebHosts, c.Now(), life))(t)
	return checked(r.Reply(issue(r.Sign), issue(r.Enc), web))(t)
}
