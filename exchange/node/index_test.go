package node_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/demo"
	"xinqiao/exchange/node"
	"xinqiao/exchange/nodetest/wait"
)

// watchReplay returns a function that fails if a stopped node has discarded its search index since.
func (n *network) watchReplay(t *testing.T, dept exchange.Dept) (check func()) {
	t.Helper()
	dir := filepath.Join(n.Config(t, dept).Data, "index")
	if _, err := os.Stat(filepath.Join(dir, "manifest")); err != nil {
		t.Fatal(err)
	}
	marker := filepath.Join(dir, "marker") // a rebuild deletes the directory
	if err := os.WriteFile(marker, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	return func() {
		if err := os.Remove(marker); err != nil {
			t.Errorf("%s has rebuilt its index: %v", dept, err)
		}
	}
}

// rebuildsIndex: a running node that finds a file of its index missing refuses the search, and builds the index anew.
func (n *network) rebuildsIndex(t *testing.T, answer exchange.Answer) {
	t.Helper()
	n.Log.Expect("rebuilding the damaged search index")
	client, x := n.Clients[demo.Minzheng], node.SearchIndex(n.Nodes[demo.Minzheng])
	before, err := client.Row(soon(t), answer.Receipt.Index)
	if err != nil || !before.Open {
		t.Fatalf("open=%t, %v", before.Open, err)
	}
	addAccesses(x, 2*4096) // so that the first segment leaves the memory
	if err := x.Flush(); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(n.Config(t, demo.Minzheng).Data, "index", "000000", "000.seg")); err != nil {
		t.Fatal(err)
	}
	if _, _, err := x.Search(exchange.LedgerQuery{Case: before.Case}); !exchange.Is(err, exchange.Unavailable) {
		t.Errorf("a search without the file: %v", err)
	}
	wait.Until(t, "the index has the entry again", func() bool {
		after, err := client.Row(soon(t), answer.Receipt.Index)
		return err == nil && cmp.Equal(before, after)
	})
	if x.Size() >= 4096 {
		t.Errorf("the index has %d rows, more than the ledger", x.Size())
	}
}
