package node_test

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// notices follows two answers until the people whom they were about were told, one of
// them later: through the API, on the metrics, and as the administrator sees it.
func notices(t *testing.T, n *network) {
	const boss exchange.Operator = "op-0601" // on every department's roster as supervisor
	asked := map[string]exchange.Answer{}
	for _, number := range []exchange.Case{"ZJ-TOLD", "ZJ-LATER"} {
		a := n.ask(t, demodata.Zhujian, question(demo.Wife(), number, n.consent(t, form(demo.Wife(), number, 1)).ID))
		asked[a.ID] = a
	}
	ours := func() (due []exchange.OwedNotice) { // others ask meanwhile
		t.Helper()
		for cursor, first := "", true; first || cursor != ""; first = false {
			list, next, err := n.Clients[demodata.Zhujian].DueNotices(soon(t), exchange.Page{Cursor: cursor,
				Limit: 200})
			if err != nil {
				t.Fatal(err)
			}
			for _, o := range list {
				if _, ok := asked[o.ID]; ok {
					due = append(due, o)
				}
			}
			cursor = next
		}
		return due
	}
	due := ours()
	if len(due) != 2 {
		t.Fatalf("%d notices are due for two answers", len(due))
	}
	for _, o := range due {
		if o.Subject != demo.Wife() || o.Holder != demodata.Minzheng || o.Receipt != asked[o.ID].Receipt || !strings.Contains(o.Text, string(o.Case)) ||
			strings.Contains(o.Text+o.TextEN, demo.HusbandName) {
			t.Errorf("the notice about entry %d: %s", o.Receipt.Index, o.Text)
		}
	}
	n.listed(t, demodata.Zhujian, "due")
	told, later := due[0], due[1]
	if o, err := n.Clients[demodata.Zhujian].DeliverNotice(soon(t), told.ID, exchange.Delivery{Channel: "sms",
		At: nodetest.Now()}); err != nil || o.State != exchange.NoticeDelivered {
		t.Errorf("%s: %v", o.State, err)
	}
	until := nodetest.Now().Add(3 * time.Second)
	if o, err := n.Clients[demodata.Zhujian].DeferNotice(soon(t), later.ID, exchange.Deferral{Reason: exchange.ObstructsDuty, Until: until, Supervisor: boss}); err != nil || o.Deferred != 1 {
		t.Errorf("%s: %v", o.State, err)
	}
	wait.Until(t, "the deferred notice is due again, and it alone", func() bool {
		due = ours()
		return len(due) == 1 && due[0].ID == later.ID && !nodetest.Now().Before(until)
	})
	var all []byte
	for cursor, first := "", true; first || cursor != ""; first = false {
		page, err := n.Nodes[demodata.Zhujian].Components().Service.Notices(soon(t), cursor)
		if err != nil {
			t.Fatal(err)
		}
		said, err := json.Marshal(page)
		if err != nil {
			t.Fatal(err)
		}
		all, cursor = append(all, said...), page.Next
	}
	if !bytes.Contains(all, []byte(later.ID)) || bytes.Contains(all, []byte(told.ID)) || bytes.Contains(all, []byte(demo.Wife().ID)) || bytes.Contains(all, []byte("ZJ-")) {
		t.Errorf("the administrator reads: %s", all)
	}
	count := regexp.MustCompile(`(?m)^xinqiao_notices_undelivered\{state="due"\} [1-9]`)
	wait.Until(t, "the metrics count what is due", func() bool {
		_, served := n.Call(t, demodata.Zhujian, "GET", "/metrics", "", nil)
		return count.Match(served)
	})
	if _, err := n.Clients[demodata.Minzheng].DeliverNotice(soon(t), later.ID, exchange.Delivery{Channel: "sms",
		At: nodetest.Now()}); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("the holder tells in the requester's place: %v", err)
	}
}
