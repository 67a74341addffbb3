package node_test

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// memberFiles writes the departments' signing certificates as the sharing authority hands them out.
func memberFiles(t *testing.T, n *network) (dir string, keys map[exchange.Dept]gm.PublicKey) {
	t.Helper()
	dir, keys = t.TempDir(), map[exchange.Dept]gm.PublicKey{}
	for _, dept := range n.All() {
		file := mustRead(t, filepath.Join(n.NodeDir(dept), "sign.pem"))
		der, err := cert.DecodePEM(file)
		if err != nil {
			t.Fatal(err)
		}
		identity, err := cert.Inspect(der)
		if err != nil {
			t.Fatal(err)
		}
		keys[dept] = identity.Key
		if err := os.WriteFile(filepath.Join(dir, string(dept)+".pem"), file, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir, keys
}

// provenReceipts: what a node says about a receipt does not count, only what the departments have signed.
func provenReceipts(t *testing.T, n *network) {
	_, members := memberFiles(t, n)
	sdk := n.Clients[demodata.Zhujian]
	c := n.consent(t, form(demo.Wife(), "ZJ-PROVEN", 5))
	first := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-PROVEN", c.ID)).Receipt
	second := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-PROVEN", c.ID)).Receipt
	if err := sdk.Verify(soon(t), first, members); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(r *exchange.Receipt){
		"another ledger": func(r *exchange.Receipt) { r.Origin = "other.example/ledger" },
		"another place":  func(r *exchange.Receipt) { r.Index = second.Index },
		"another entry":  func(r *exchange.Receipt) { r.Index, r.LeafHash = second.Index, second.LeafHash },
		"another author": func(r *exchange.Receipt) { r.Author = demodata.Gongan },
		"another time":   func(r *exchange.Receipt) { r.Time = r.Time.Add(time.Hour) },
	} {
		r := first
		change(&r)
		if err := sdk.Verify(soon(t), r, members); !exchange.Is(err, exchange.Integrity) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, dept := range n.All()[:4] { // two of six have signed
		key, err := gm.GenerateKey(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		members[dept] = key.Public()
	}
	if err := sdk.Verify(soon(t), first, members); !exchange.Is(err, exchange.Integrity) {
		t.Errorf("signed by too few: %v", err)
	}
}
