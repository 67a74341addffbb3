package node_test

import (
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/testkit/wait"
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
	client, x := n.Clients[demodata.Minzheng], node.SearchIndex(n.Nodes[demodata.Minzheng])
	before, err := client.Row(soon(t), answer.Receipt.Index)
	if err != nil || !before.Open {
		t.Fatalf("open=%t, %v", before.Open, err)
	}
	addAccesses(x, 2*4096) // so that the first segment leaves the memory
	if err := x.Flush(); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(n.Config(t, demodata.Minzheng).Data, "index", "000000", "000.seg")); err != nil {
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

// indexesLateDetail: a requester that stops between storing a detail and indexing it does so at the next start.
func (n *network) indexesLateDetail(t *testing.T) {
	t.Helper()
	var once sync.Once
	abandon := func(_ exchange.Dept, point string) {
		if point == "requester-after-store" {
			once.Do(runtime.Goexit)
		}
	}
	n.OnCrashPoint.Store(&abandon)
	defer n.OnCrashPoint.Store(nil)
	requester, byCase := n.Clients[demodata.Zhujian], exchange.LedgerQuery{Case: "ZJ-LATE"}
	_, _ = requester.Ask(soon(t), "late-detail-0001", question(demo.Wife(), byCase.Case, "")) // denied, if it returns at all
	var atHolder []exchange.LedgerRow
	wait.Until(t, "the holder has the access", func() bool {
		atHolder, _, _ = node.SearchIndex(n.Nodes[demodata.Minzheng]).Search(byCase)
		return len(atHolder) > 0
	})
	later := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-LATER", "")).Receipt.Index
	if _, err := requester.Evidence(soon(t), later); err != nil { // waits until the ledger has flushed it
		t.Fatal(err)
	}
	isOpen := func() bool {
		row, _ := node.SearchIndex(n.Nodes[demodata.Zhujian]).Row(atHolder[0].Index)
		return row.Open
	}
	if isOpen() {
		t.Fatal("the detail is indexed already")
	}
	n.Stop(t, demodata.Zhujian)
	checkResumed := n.watchReplay(t, demodata.Zhujian)
	n.Start(t, demodata.Zhujian)
	wait.Until(t, "the detail is indexed", isOpen)
	checkResumed()
}
