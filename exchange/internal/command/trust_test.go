//go:build e2e

package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
)

// TestFirstTrustFileLasts replaces members and keys until no cosigner of the founding is left, and verifies each
// node's exports with the trust file of the founding.
func TestFirstTrustFileLasts(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	began, exports := time.Now(), 0
	proven := func(dept exchange.Dept) string {
		t.Helper()
		exports++
		file := filepath.Join(h.dir, string(dept)+strings.Repeat("+", exports)+".zip")
		h.run("ledger", "export", "--config", string(dept)+"/node.yaml", "--from", "3", "--out", file)
		verifier := exec.CommandContext(t.Context(), bin(t, "xqverify"), file,
			"--trust", filepath.Join(h.dir, "trust.json"), "--lang", "en")
		if out, err := verifier.CombinedOutput(); err != nil {
			t.Fatalf("export %d, by %s: %v\n%s", exports, dept, err, out)
		}
		return file
	}
	renew := func(dept exchange.Dept) {
		t.Helper()
		name := string(dept)
		h.run("keyring", "rotate", "--keyring", name+"/keys.xq", "--sign", "--enc")
		h.run("pki", "csr", "--dept", name, "--keyring", name+"/keys.xq", "--out", name, "--host", "127.0.0.1")
		h.run("pki", "renew", "--ca", "issuing", "--dept", name, "--csr", name+"/sign.csr", "--csr", name+"/enc.csr",
			"--out", name, "--early")
		h.run("renew", "--config", name+"/node.yaml")
	}
	h.run("backup", "--config", "zhujian/node.yaml", "--out", "zhujian.xqb")

	raft, peer := h.certify(demodata.Renshe)
	h.order("set", demodata.Renshe, "--name", "人社局", "--name-en", "Human Resources", "--uscc", "11330100MB1234567X",
		"--raft", raft, "--peer", peer, "--vote", "--sign-cert", "renshe/sign.pem", "--enc-cert", "renshe/enc.pem",
		"--administrators", "renshe/administrators.yaml")
	h.join(demodata.Renshe)
	h.serve(demodata.Renshe)
	h.ready(demodata.Renshe)
	proven(demodata.Renshe)
	h.untilVote(demodata.Renshe, governance.Votes)

	renew(demodata.Minzheng)
	proven(demodata.Minzheng)
	h.kill(demodata.Gongan)
	h.order("withdraw", demodata.Gongan)
	proven(demodata.Minzheng)
	h.untilVote(demodata.Gongan, governance.Absent)

	// The backup is older than every change. Afterwards only the ledger has the checkpoint that approved the
	// withdrawal.
	h.kill(demodata.Zhujian)
	if err := os.RemoveAll(filepath.Join(h.dir, "zhujian", "data")); err != nil {
		t.Fatal(err)
	}
	h.run("restore", "--config", "zhujian/node.yaml", "--in", "zhujian.xqb")
	h.serve(demodata.Zhujian)
	h.ready(demodata.Zhujian)
	writeFile(t, filepath.Join(h.dir, "older.xq"),
		string(noErr[[]byte](t)(os.ReadFile(filepath.Join(h.dir, "zhujian", "keys.xq")))))
	renew(demodata.Zhujian)
	h.restoreRotated(demodata.Zhujian)
	proven(demodata.Zhujian)

	h.run("ledger", "archive", "--config", "renshe/node.yaml", "--out", "archive")
	h.run("ledger", "archive", "--verify", "archive", "--trust", "trust.json")
	disclosed := time.Now()
	h.run("ledger", "disclose", "--config", "renshe/node.yaml", "--since", "2020-01-01T00:00:00Z",
		"--out", "renshe.disclosure")
	h.run("ledger", "audit", "--trust", "trust.json", "--keyring", "authority/keys.xq",
		"--enc-cert", "authority/enc.pem",
		"--from", began.Format(time.RFC3339), "--to", disclosed.Format(time.RFC3339), "renshe.disclosure")

	h.run("trust", "add", "--trust", "trust.json", "renshe/sign.pem", "zhujian/sign.pem")
	proven(demodata.Renshe)
}
