package node_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
)

// TestGenesisIsSigned: the authority's signature in a genesis is over all of it.
// Whoever carries the file can neither take an entry out nor give the frames
// another ledger's name, and a node does not go by such a file for a moment.
func TestGenesisIsSigned(t *testing.T) {
	t.Parallel()
	n := found(t)
	raw, err := os.ReadFile(filepath.Join(n.Dir, "genesis.json"))
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "genesis.json")
	for what, change := range map[string]func(*governance.Genesis, *ledger.Frame){
		"as it is": func(*governance.Genesis, *ledger.Frame) {},
		"a member taken out": func(_ *governance.Genesis,
			f *ledger.Frame) {
			f.Entries = f.Entries[:len(f.Entries)-1]
		},
		"entries exchanged":   func(_ *governance.Genesis, f *ledger.Frame) { f.Entries[2], f.Entries[4] = f.Entries[4], f.Entries[2] },
		"another's signature": func(_ *governance.Genesis, f *ledger.Frame) { f.Sig[3] ^= 1 },
		"another origin":      func(g *governance.Genesis, _ *ledger.Frame) { g.Origin = "evil.example/ledger" },
	} {
		var g governance.Genesis
		var f ledger.Frame
		if err := json.Unmarshal(raw, &g); err != nil {
			t.Fatal(err)
		}
		if err := canon.Unmarshal(g.Frames[0], &f); err != nil {
			t.Fatal(err)
		}
		change(&g, &f)
		g.Frames[0] = canon.MustMarshal(f)
		if err := g.Write(path); err != nil {
			t.Fatal(err)
		}
		if _, err := governance.ReadGenesis(path); (err == nil) != (what == "as it is") {
			t.Errorf("%s: %v", what, err)
		}
	}
}
