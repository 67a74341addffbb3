package node_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/ledger/verify"
)

// openRing opens the keyring in a directory of the network, as the command
// `xinqiao keyring` does beside a running node.
func openRing(t *testing.T, dir string) *keyring.Keyring {
	t.Helper()
	passphrase, err := os.ReadFile(filepath.Join(dir, "passphrase"))
	if err != nil {
		t.Fatal(err)
	}
	keys, err := keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, gm.Emmansun())
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

// rotate makes a department new keys of both kinds and has certificates issued
// for them, in the place of its old ones. It returns the new signing certificate.
func (n *network) rotate(t *testing.T, dept exchange.Dept) []byte {
	t.Helper()
	keys := openRing(t, n.NodeDir(dept))
	sign, err := keys.AddSign(nodetest.Now())
	if err != nil {
		t.Fatal(err)
	}
	enc, err := keys.AddEnc(nodetest.Now())
	if err != nil {
		t.Fatal(err)
	}
	ca, err := cert.OpenCA(readPEM(t, filepath.Join(n.Dir, "ca", "root.pem")), openRing(t, filepath.Join(n.Dir, "ca")).TLSSigner())
	if err != nil {
		t.Fatal(err)
	}
	var made []byte
	for name, r := range map[string]cert.Request{"enc.pem": {Usage: cert.Encryption, Key: enc}, "sign.pem": {Usage: cert.Signing, Key: sign}} {
		r.Dept, r.Hosts, r.Lifetime = string(dept), []string{"127.0.0.1"}, 24*time.Hour
		der, err := ca.Issue(r, nodetest.Now())
		if err != nil {
			t.Fatal(err)
		}
		if r.Usage == cert.Signing {
			made = der
		}
		if err := os.WriteFile(filepath.Join(n.NodeDir(dept), name), cert.EncodePEM(der), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return made
}

// renew has the running node take what rotate made.
func (n *network) renew(t *testing.T, dept exchange.Dept, forget bool) admin.Renewed {
	t.Helper()
	got, err := n.Nodes[dept].Components().Host.Renew(t.Context(), forget)
	if err != nil {
		t.Fatalf("%s: %v", dept, err)
	}
	return got
}

// load asks without a pause, from several callers, until stop is set. Every
// question must be answered.
func (n *network) load(t *testing.T, stop *atomic.Bool) (wait func() []exchange.Answer) {
	t.Helper()
	var wg sync.WaitGroup
	var mu sync.Mutex
	var answers []exchange.Answer
	for worker := range 3 {
		wg.Go(func() {
			for i := 0; !stop.Load(); i++ {
				number := exchange.Case(fmt.Sprintf("ZJ-LOAD-%d-%d", worker, i))
				info, err := n.Clients[demodata.Zhujian].Register(soon(t), client.NewKey(), form(demo.Wife(), number,
					5))
				if err != nil {
					t.Errorf("register: %v", err)
					return
				}
				for range 3 {
					a, err := n.Clients[demodata.Zhujian].Ask(soon(t), client.NewKey(), question(demo.Wife(), number, info.ID))
					if err != nil || a.Outcome != exchange.Allowed || len(a.Fields) != 2 {
						t.Errorf("ask: %s for %v, %v", a.Outcome, a.Reasons, err)
						return
					}
					mu.Lock()
					answers = append(answers, a)
					mu.Unlock()
				}
			}
		})
	}
	return func() []exchange.Answer { wg.Wait(); return answers }
}

// trusts is the trust file, with the members' new certificates if there are any.
func (n *network) trusts(t *testing.T, renewed ...[]byte) verify.Trust {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(n.Dir, "trust.json"))
	if err != nil {
		t.Fatal(err)
	}
	trust, err := verify.ParseTrust(raw)
	if err != nil {
		t.Fatal(err)
	}
	for _, der := range renewed {
		if trust, _, err = trust.Renewed(der, nodetest.Now()); err != nil {
			t.Fatal(err)
		}
	}
	return trust
}

// TestRenewRefuses: what a node does not take. It goes on with what it has.
func TestRenewRefuses(t *testing.T) {
	t.Parallel()
	n := grow(t)
	dir := n.NodeDir(demodata.Minzheng)
	in := func(name string) []byte {
		b, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	good := map[string][]byte{"sign.pem": in("sign.pem"), "enc.pem": in("enc.pem")}
	for name, bad := range map[string]map[string][]byte{
		"damaged":                  {"sign.pem": []byte("x")},
		"missing":                  {"sign.pem": nil},
		"the wrong way round":      {"sign.pem": good["enc.pem"], "enc.pem": good["sign.pem"]},
		"another department's":     {"sign.pem": mustRead(t, filepath.Join(n.NodeDir(demodata.Zhujian), "sign.pem"))},
		"of a key not in the ring": {"enc.pem": n.strayCertificate(t)},
	} {
		t.Run(name, func(t *testing.T) {
			for file, content := range bad {
				path := filepath.Join(dir, file)
				if content == nil {
					if err := os.Remove(path); err != nil {
						t.Fatal(err)
					}
				} else if err := os.WriteFile(path, content, 0o644); err != nil {
					t.Fatal(err)
				}
			}
			if got, err := n.Nodes[demodata.Minzheng].Components().Host.Renew(t.Context(), false); err == nil {
				t.Errorf("taken: %+v", got)
			}
			for file, content := range good {
				if err := os.WriteFile(filepath.Join(dir, file), content, 0o644); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
	// An older pair, as from a backup, does not come back into force.
	n.rotate(t, demodata.Minzheng)
	n.renew(t, demodata.Minzheng, false)
	for file, content := range good {
		if err := os.WriteFile(filepath.Join(dir, file), content, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got := n.renew(t, demodata.Minzheng, false); got.Changed {
		t.Error("the certificate from before is in force again")
	}
	c := n.consent(t, form(demo.Wife(), "ZJ-GOES-ON", 5))
	if a := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-GOES-ON", c.ID)); a.Outcome != exchange.Allowed {
		t.Errorf("afterwards: %s for %v", a.Outcome, a.Reasons)
	}
}

func mustRead(t testing.TB, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// strayCertificate is an encryption certificate of 民政 for a key that it does
// not have.
func (n *network) strayCertificate(t *testing.T) []byte {
	t.Helper()
	keys, err := keyring.Generate(gm.Emmansun())
	if err != nil {
		t.Fatal(err)
	}
	ca, err := cert.OpenCA(readPEM(t, filepath.Join(n.Dir, "ca", "root.pem")), openRing(t, filepath.Join(n.Dir, "ca")).TLSSigner())
	if err != nil {
		t.Fatal(err)
	}
	der, err := ca.Issue(cert.Request{Dept: string(demodata.Minzheng), Usage: cert.Encryption, Key: keys.EncPublic(),
		Lifetime: time.Hour}, nodetest.Now())
	if err != nil {
		t.Fatal(err)
	}
	return cert.EncodePEM(der)
}

// TestRenewedWebCertificate replaces the certificate of HTTPS under a client that
// goes on asking: no request fails, and a new connection meets the new one.
func TestRenewedWebCertificate(t *testing.T) {
	t.Parallel()
	n := foundOnRealClock(t)
	n.Start(t, demodata.Gongan)
	dir := n.NodeDir(demodata.Gongan)
	serial := func() string {
		c, err := tls.Dial("tcp", n.Config(t, demodata.Gongan).Listen.Web, &tls.Config{RootCAs: n.HTTP.Transport.(*http.Transport).TLSClientConfig.RootCAs})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		return c.ConnectionState().PeerCertificates[0].SerialNumber.String()
	}
	before := serial()
	webCert, webKey, err := cert.IssueWeb(n.WebCA, mustRead(t, filepath.Join(n.Dir, "ca", "web-ca.key")), []string{"127.0.0.1"}, time.Now(), 5*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	cfg := n.Config(t, demodata.Gongan)
	n.Skew.Store(int64(2 * time.Hour)) // by the node's clock; the client's is right
	ended, endedKey, err := cert.IssueWeb(n.WebCA, mustRead(t, filepath.Join(n.Dir, "ca", "web-ca.key")), []string{"127.0.0.1"}, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	for name, bad := range map[string][2][]byte{"ended": {ended, endedKey}, "of another key": {webCert, endedKey}, "damaged": {webCert[:40], webKey}} {
		if err := errors.Join(os.WriteFile(cfg.Web.Cert, bad[0], 0o644), os.WriteFile(cfg.Web.Key, bad[1], 0o600)); err != nil {
			t.Fatal(err)
		}
		if _, err := n.Nodes[demodata.Gongan].Components().Host.Renew(t.Context(), false); err == nil || errors.Is(err, host.ErrNotInForce) || serial() != before {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := errors.Join(os.WriteFile(cfg.Web.Cert, webCert, 0o644), os.WriteFile(cfg.Web.Key, webKey, 0o600)); err != nil {
		t.Fatal(err)
	}
	var stop atomic.Bool
	var load sync.WaitGroup
	load.Go(func() {
		for !stop.Load() {
			if status, _ := n.Call(t, demodata.Gongan, "GET", "/livez", "", nil); status != http.StatusOK {
				t.Errorf("livez: %d", status)
			}
		}
	})
	// Alone the node has no ledger yet and says so; HTTPS has its new certificate
	// all the same.
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	if _, err := n.Nodes[demodata.Gongan].Components().Host.Renew(ctx, false); !errors.Is(err, host.ErrNotInForce) {
		t.Errorf("without a ledger: %v", err)
	}
	after := serial()
	stop.Store(true)
	load.Wait()
	if after == before {
		t.Errorf("%s shows its old certificate", dir)
	}
}
