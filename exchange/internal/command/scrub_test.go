package command

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/exchange/internal/command/internal/cli"
)

// scrubsLedger scrubs the ledger that a node of a demo has left, as it is and
// with one department's name spelled otherwise wherever it is stored.
func scrubsLedger(t *testing.T, dir string) {
	files, err := filepath.Glob(filepath.Join(dir, "gongan", "*", "ledger.db"))
	if err != nil || len(files) != 1 {
		t.Fatalf("ledgers of the node: %v, %v", files, err)
	}
	config := filepath.Join(dir, "gongan", "node.yaml")
	if code, out := exits(t, "xinqiao", "ledger", "scrub", "--config", config); code != 0 {
		t.Fatalf("scrub exits with %d on a ledger as it was left\n%s", code, out)
	}
	raw, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	bad := bytes.ReplaceAll(raw, []byte("minzheng"), []byte("minzhenh"))
	if err := os.WriteFile(files[0], bad, 0o600); err != nil {
		t.Fatal(err)
	}
	if code, out := exits(t, "xinqiao", "ledger", "scrub", "--config", config); code != cli.ExitUnverified {
		t.Errorf("scrub exits with %d on a changed ledger, want %d\n%s", code, cli.ExitUnverified, out)
	}
}
