//go:build e2e

package command

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
)

// TestLedgerRepair changes a name wherever a stopped voter has stored it. The node comes
// back with the others' ledger and what only it had, and votes again.
func TestLedgerRepair(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	h.busy()
	h.refused(cli.ExitFailed, "ledger", "repair", "--config", "gongan/node.yaml") // it runs
	h.kill(demodata.Gongan)
	h.run("ledger", "repair", "--config", "gongan/node.yaml") // nothing is wrong
	if left, err := filepath.Glob(filepath.Join(h.dir, "gongan", "data", "*aside*")); err != nil || len(left) != 0 {
		t.Fatalf("put aside although nothing was wrong: %v, %v", left, err)
	}

	file := filepath.Join(h.dir, "gongan", "data", "ledger.db")
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	bad := bytes.ReplaceAll(raw, []byte("minzheng"), []byte("minzhenh"))
	if err := os.WriteFile(file, bad, 0o600); err != nil {
		t.Fatal(err)
	}
	h.run("ledger", "repair", "--config", "gongan/node.yaml")
	if kept, err := os.ReadFile(filepath.Join(file+".aside-1", "ledger.db")); err != nil || !bytes.Equal(kept, bad) {
		t.Errorf("the damaged file is not kept: %v", err)
	}
	h.votesAgain(demodata.Gongan)
	h.busy()
	h.kill(demodata.Zhujian) // now its vote is needed
	h.busy()
	h.kill(demodata.Gongan)
	h.run("ledger", "scrub", "--config", "gongan/node.yaml")
}
