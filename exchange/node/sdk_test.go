package node_test

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/demo"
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

// ownModule follows the README of deploy/examples to a program in Go that asks.
func ownModule(t *testing.T, n *network) {
	for _, tool := range []string{"bash", "go"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip("go is not installed, or else bash")
		}
	}
	root, err := filepath.Abs(filepath.Join("..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(mustRead(t, filepath.Join(root, "deploy", "examples", "README.md"))), "## Go\n")
	_, text, _ = strings.Cut(text, "\n\n    ")
	commands, _, _ := strings.Cut(text, "\n\n")
	dir := t.TempDir()
	build := exec.CommandContext(t.Context(), "bash", "-ec", commands)
	// The proxy stays on: go mod tidy reads go.mod files that building this repository does not download.
	build.Dir, build.Env = dir, append(os.Environ(), "XINQIAO="+root, "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s\n%s", err, commands, out)
	}
	members, _ := memberFiles(t, n)
	ca := filepath.Join(dir, "ca.pem")
	if err := os.WriteFile(ca, n.WebCA, 0o600); err != nil {
		t.Fatal(err)
	}
	c := n.consent(t, form(demo.Wife(), "ZJ-MODULE", 5))
	for name, c := range map[string]struct{ consent, members, says string }{
		"answered":          {c.ID, members, "已婚\n"},
		"denied":            {"", members, string(exchange.DenyNoAuthority)},
		"nobody is trusted": {c.ID, t.TempDir(), "no certificates"},
	} {
		ask := exec.CommandContext(t.Context(), filepath.Join(dir, "ask", "ask"), "--node", n.Site(demo.Zhujian).URL, "--ca", ca, "--system", "counter",
			"--key", filepath.Join(n.NodeDir(demo.Zhujian), "counter.key"), "--members", c.members, "--case", "ZJ-MODULE", "--subject", demo.Wife().ID, "--authority", c.consent)
		out, err := ask.CombinedOutput()
		if (err == nil) != (name == "answered") || !strings.Contains(string(out), c.says) {
			t.Errorf("%s: %v\n%s", name, err, out)
		}
	}
}

// provenReceipts: what a node says about a receipt does not count, only what the departments have signed.
func provenReceipts(t *testing.T, n *network) {
	_, members := memberFiles(t, n)
	sdk := n.Clients[demo.Zhujian]
	c := n.consent(t, form(demo.Wife(), "ZJ-PROVEN", 5))
	first := n.ask(t, demo.Zhujian, question(demo.Wife(), "ZJ-PROVEN", c.ID)).Receipt
	second := n.ask(t, demo.Zhujian, question(demo.Wife(), "ZJ-PROVEN", c.ID)).Receipt
	if err := sdk.Verify(soon(t), first, members); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(r *exchange.Receipt){
		"another ledger": func(r *exchange.Receipt) { r.Origin = "other.example/ledger" },
		"another place":  func(r *exchange.Receipt) { r.Index = second.Index },
		"another entry":  func(r *exchange.Receipt) { r.Index, r.LeafHash = second.Index, second.LeafHash },
		"another author": func(r *exchange.Receipt) { r.Author = demo.Gongan },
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
