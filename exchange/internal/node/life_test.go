package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/verify"
)

// TestLife takes one network through what changes it as a whole: its first
// start, time, a stop of everything, and new rules.
func TestLife(t *testing.T) {
	t.Parallel()
	n := found(t)
	n.Start(t, demodata.Gongan)
	n.healthAlone(t)
	n.Start(t, demodata.Minzheng, demodata.Zhujian, demodata.Renshe, demodata.Shuiwu, demodata.Weijian)
	n.Ready(t)
	for _, dept := range n.All() {
		if status, body := n.Call(t, dept, "GET", "/readyz", "", nil); status != http.StatusOK || bytes.Contains(body, []byte(`"ok":false`)) {
			t.Errorf("%s: status %d %s", dept, status, body)
		}
	}
	answer := n.exchangeAll(t)
	n.timePasses(t)
	n.aWeekendPasses(t)
	n.nothingInTheClear(t)
	n.restart(t, answer)
	n.newRules(t, answer)
	n.disposes(t, answer)
	n.rebuildsIndex(t, answer)
	n.indexesLateDetail(t)
}

type condition struct {
	Name string
	OK   bool
	Why  string
}

// healthAlone: one of three voters lives and is not ready, and says why.
func (n *network) healthAlone(t *testing.T) {
	t.Helper()
	if status, body := n.Call(t, demodata.Gongan, "GET", "/livez", "", nil); status != http.StatusOK {
		t.Errorf("livez: %d %s", status, body)
	}
	status, body := n.Call(t, demodata.Gongan, "GET", "/readyz", "", nil)
	var conditions []condition
	if err := json.Unmarshal(body, &conditions); err != nil {
		t.Fatal(err)
	}
	missing := map[string]bool{}
	for _, c := range conditions {
		if c.OK != (c.Why == "") {
			t.Errorf("%s: ok=%t because %q", c.Name, c.OK, c.Why)
		}
		if !c.OK {
			missing[c.Name] = true
		}
	}
	if status != http.StatusServiceUnavailable || !missing["leader"] || !missing["facts"] || missing["store"] {
		t.Errorf("readyz: %d %s", status, body)
	}
	if status, _ := n.Call(t, demodata.Gongan, "GET", "/api/v1/ledger/checkpoint", "",
		nil); status != http.StatusNotFound {
		t.Errorf("a checkpoint of nothing: %d", status)
	}
}

// exchangeAll conducts one exchange of each outcome and returns the allowed one.
func (n *network) exchangeAll(t *testing.T) exchange.Answer {
	t.Helper()
	c := n.consent(t, form(demo.Wife(), "ZJ-CANARY-1", 9))
	answer := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-CANARY-1", c.ID))
	none := n.consent(t, form(demo.Unmarried(), "ZJ-CANARY-2", 2))
	for want, q := range map[exchange.Outcome]exchange.Question{exchange.NoRecord: question(demo.Unmarried(), "ZJ-CANARY-2", none.ID),
		exchange.Refused: question(demo.Husband(), "ZJ-CANARY-3", "")} {
		if a := n.ask(t, demodata.Zhujian, q); a.Outcome != want {
			t.Errorf("outcome %s, want %s", a.Outcome, want)
		}
	}
	if answer.Outcome != exchange.Allowed {
		t.Fatalf("outcome %s for %v", answer.Outcome, answer.Reasons)
	}
	rows, _, err := n.Clients[demodata.Minzheng].Search(soon(t), exchange.LedgerQuery{Subject: demo.Wife().ID})
	if err != nil || len(rows) == 0 {
		t.Errorf("search by subject: %d rows, %v", len(rows), err)
	}
	wait.Until(t, "others can see that 民政 has looked for a person", func() bool {
		return len(n.rows(t, demodata.Gongan, func(r exchange.LedgerRow) bool { return r.Kind == "view" && r.Author == demodata.Minzheng })) > 0
	})
	return answer
}

// timePasses moves every node's clock: a consent ends at its time.
func (n *network) timePasses(t *testing.T) {
	t.Helper()
	f := form(demo.Elder(), "ZJ-CANARY-4", 5)
	f.NotAfter = nodetest.Now().Add(4 * time.Minute)
	c := n.consent(t, f)
	before := n.ask(t, demodata.Zhujian, question(demo.Elder(), "ZJ-CANARY-4", c.ID))
	if before.Outcome != exchange.Allowed {
		t.Fatalf("before its end: %s for %v", before.Outcome, before.Reasons)
	}
	// A holder stops releasing when a release waits long for its checkpoint, and by
	// its clock this one is about to.
	wait.Until(t, "the answer's entry is cosigned", func() bool {
		row, err := n.Clients[demodata.Minzheng].Row(soon(t), before.Receipt.Index)
		return err == nil && row.Cosigned
	})
	n.Skew.Add(int64(5 * time.Minute))
	after := n.ask(t, demodata.Zhujian, question(demo.Elder(), "ZJ-CANARY-4", c.ID))
	if after.Outcome != exchange.Refused || !has(after.Reasons, exchange.DenyAuthExpired) {
		t.Errorf("after its end: %s for %v", after.Outcome, after.Reasons)
	}
	if a, err := n.Clients[demodata.Zhujian].Answer(soon(t), before.ID); !exchange.Is(err, exchange.Denied) || len(a.Fields) > 0 {
		t.Errorf("the earlier answer, after its end: %s, %v", a.Outcome, err)
	}
	if info, err := n.Clients[demodata.Minzheng].Authority(soon(t), c.ID); err != nil || info.State != "expired" {
		t.Errorf("the consent is %s, %v", info.State, err)
	}
}

// aWeekendPasses without anybody asking: the ledger's clock is far behind the
// nodes', and the first question finds a quorum that brings it forward.
func (n *network) aWeekendPasses(t *testing.T) {
	t.Helper()
	n.Skew.Add(int64(60 * time.Hour))
	if after := n.ask(t, demodata.Zhujian, question(demo.Elder(), "ZJ-CANARY-5",
		"")); after.Outcome != exchange.Refused {
		t.Errorf("after the weekend: %s", after.Outcome)
	}
	for _, dept := range n.All() {
		wait.Until(t, "a quorum's word about the time is on every replica", func() bool {
			return len(n.rows(t, dept, func(r exchange.LedgerRow) bool {
				return r.Kind == "clock" && r.Result == "committed" && r.Time.Sub(nodetest.Now()) > 59*time.Hour
			})) > 0
		})
	}
}

// restart brings everything up from disk: the same ledger, goes on, and says
// nothing twice.
func (n *network) restart(t *testing.T, answer exchange.Answer) {
	t.Helper()
	for _, dept := range n.All() {
		n.free(t, dept)
	}
	checkResumed := n.watchReplay(t, demodata.Minzheng)
	n.Start(t, demodata.Minzheng)
	n.tellsNothingAlone(t, answer)
	checkResumed()
	if err := os.RemoveAll(filepath.Join(n.Config(t, demodata.Zhujian).Data, "index")); err != nil {
		t.Fatal(err)
	}
	goOn := n.holdIndex(demodata.Zhujian)
	defer goOn() // a node does not stop while its index is held
	n.Start(t, demodata.Gongan, demodata.Zhujian, demodata.Renshe, demodata.Shuiwu, demodata.Weijian)
	wait.Until(t, "the node is ready with half an index", n.Nodes[demodata.Zhujian].Ready)
	n.searchesWait(t, demodata.Zhujian, answer.Receipt.Index)
	goOn()
	n.Ready(t)
	for _, dept := range n.All() {
		row, err := n.Clients[dept].Row(soon(t), answer.Receipt.Index)
		if err != nil || row.Leaf != answer.Receipt.LeafHash {
			t.Errorf("%s has another entry %d after the restart: %v", dept, answer.Receipt.Index, err)
		}
		facts := n.ownFacts(t, dept)
		want := map[string]int{"rules": 1, "restrictions": 1, "catalogue": 1, "roster": 1, "status": 1, "systems": 1}
		if diff := cmp.Diff(want, facts); diff != "" {
			t.Errorf("%s has published (-want +got):\n%s", dept, diff)
		}
	}
	again, err := n.Clients[demodata.Zhujian].Answer(soon(t), answer.ID)
	if err != nil || cmp.Diff(answer, again) != "" {
		t.Errorf("the answer after the restart: %v %s", err, cmp.Diff(answer, again))
	}
	n.proves(t, answer)
	if row, err := n.Clients[demodata.Minzheng].Row(soon(t), answer.Receipt.Index); err != nil || !row.Open || row.Case != "ZJ-CANARY-1" {
		t.Errorf("after the restart a party cannot read its own entry: open=%t, %v", row.Open, err)
	}
}

// holdIndex has the search index of a department that starts stop with half of the details, while more
// rows are there.
func (n *network) holdIndex(dept exchange.Dept) (goOn func()) {
	held, half := make(chan struct{}), new(atomic.Bool)
	fn := func(at exchange.Dept, point string) {
		if at != dept {
			return
		}
		if point == "feed-half" {
			half.Store(true)
		}
		if half.Load() && point == "rows-alone" {
			<-held
		}
	}
	n.OnCrashPoint.Store(&fn)
	return sync.OnceFunc(func() { n.OnCrashPoint.Store(nil); close(held) })
}

// searchesWait: while entries are missing from the index a search says so, in place of leaving
// them out. An entry whose detail is missing is not shown without it.
func (n *network) searchesWait(t *testing.T, dept exchange.Dept, late uint64) {
	t.Helper()
	for _, path := range []string{"/api/v1/ledger/entries?limit=1", "/api/v1/ledger/entries?case=ZJ-CANARY-1", "/api/v1/ledger/feed", fmt.Sprint("/api/v1/ledger/entries/", late)} {
		status, b := n.Call(t, dept, "GET", path, "", nil)
		var p struct {
			Code, Detail string
			Retryable    bool
		}
		if err := json.Unmarshal(b, &p); err != nil || status != http.StatusServiceUnavailable || p.Code != string(exchange.CodeIndexing) || !p.Retryable ||
			!regexp.MustCompile(`: [1-9]\d* of [1-9]\d* entries are indexed`).MatchString(p.Detail) {
			t.Errorf("%s with half an index: %d %s", path, status, b)
		}
	}
	if _, page := n.Call(t, dept, "GET", "/metrics", "", nil); !regexp.MustCompile(`(?m)^xinqiao_ledger_index_lag_entries [1-9]`).Match(page) {
		t.Error("the metric does not show that the index lags")
	}
}

// tellsNothingAlone: a node that reaches nobody cannot know whether its disk is an older
// copy, with a detail that was erased since. The entries it shows.
func (n *network) tellsNothingAlone(t *testing.T, answer exchange.Answer) {
	t.Helper()
	at := answer.Receipt.Index
	wait.Until(t, "the index has the entry, its detail, and what came behind", func() bool {
		_, err := n.Clients[demodata.Minzheng].Row(soon(t), at+1)
		return err == nil
	})
	if row, err := n.Clients[demodata.Minzheng].Row(soon(t), at); err != nil || row.Open || row.Case != "" || row.Leaf != answer.Receipt.LeafHash {
		t.Errorf("alone: open=%t, %v", row.Open, err)
	}
	for _, query := range []string{`{"subject":"` + demo.Wife().ID + `"}`, `{"operator":"` + string(handler) + `"}`} {
		if status, b := n.Call(t, demodata.Minzheng, "POST", "/api/v1/ledger/entries/search", "", []byte(query)); status != http.StatusServiceUnavailable {
			t.Errorf("alone, a search by detail: %d %s", status, b)
		}
	}
	if status, b := n.Call(t, demodata.Minzheng, "GET", "/api/v1/exchanges/"+answer.ID, "", nil); status != http.StatusServiceUnavailable {
		t.Errorf("alone, an earlier answer: %d %s", status, b)
	}
}

// proves has the evidence of an answer checked without any node.
func (n *network) proves(t *testing.T, answer exchange.Answer) {
	t.Helper()
	trust := n.trusts(t)
	for _, dept := range []exchange.Dept{demodata.Zhujian, demodata.Weijian} { // a party, and one that reads no body
		n.reaches(t, dept, answer.Receipt.Index)
		file, err := n.Clients[dept].Evidence(soon(t), answer.Receipt.Index)
		if err != nil {
			t.Fatalf("evidence from %s: %v", dept, err)
		}
		if _, err := verify.Run(file, trust, nil); err != nil {
			t.Errorf("evidence from %s: %v", dept, err)
		}
	}
}

// ownFacts counts the facts that a department has put on the ledger about
// itself, by kind.
func (n *network) ownFacts(t *testing.T, dept exchange.Dept) map[string]int {
	t.Helper()
	count := map[string]int{}
	for _, r := range n.rows(t, dept, func(r exchange.LedgerRow) bool { return r.Author == dept && r.Requester == "" }) {
		if !slices.Contains([]string{"view", "ack", "clock"}, r.Kind) {
			count[r.Kind]++
		}
	}
	return count
}

// free checks that nothing listens where the department's node did.
func (n *network) free(t *testing.T, dept exchange.Dept) {
	t.Helper()
	cfg := n.Config(t, dept)
	for _, addr := range []string{cfg.Listen.Raft, cfg.Listen.Peer, cfg.Listen.Web} {
		l, err := net.Listen("tcp", addr)
		if err != nil {
			t.Errorf("%s: after Stop: %v", dept, err)
			continue
		}
		_ = l.Close()
	}
}
