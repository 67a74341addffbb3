package node_test

import (
	"bytes"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/verify"
)

// exportsRanges: a department proves all that happened from one entry to another, with the details
// of its own accesses only when it says so.
func exportsRanges(t *testing.T, n *network) {
	consent := n.consent(t, form(demo.Wife(), "ZJ-RANGE", 2))
	a := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-RANGE", consent.ID))
	at := a.Receipt.Index
	export := func(dept exchange.Dept, r verify.Range, details bool) *verify.Stretch {
		t.Helper()
		var b bytes.Buffer
		x, err := n.Nodes[dept].Components().Query.Export(soon(t), admin.Principal{}, r, details, &b)
		if err != nil {
			t.Fatal(err)
		}
		said, err := verify.Check(bytes.NewReader(b.Bytes()), int64(b.Len()), n.trusts(t), verify.Options{Evaluator: rejudge.New()})
		if err != nil {
			t.Fatal(err)
		}
		if said.Range.Range != x.Range || said.Range.Details != x.Details || x.Next <= at {
			t.Errorf("%+v is called %+v", said.Range, x)
		}
		return said.Range
	}
	if s := export(demodata.Minzheng, verify.Range{}, true); s.Details == 0 || s.First != 0 || s.Decisions.Judged == 0 {
		t.Errorf("all with details: %+v", s)
	}
	if s := export(demodata.Zhujian, verify.Range{First: at, Next: at + 1}, true); s.Details != 1 || s.Entries() != 1 || s.Decisions.Judged != 1 {
		t.Errorf("the requester's one: %+v", s)
	}
	if s := export(demodata.Gongan, verify.Range{First: at, Next: at + 1}, true); s.Details != 0 {
		t.Errorf("no party has its details: %+v", s)
	}
	if s := export(demodata.Minzheng, verify.Range{First: at}, false); s.Details != 0 {
		t.Errorf("without details: %+v", s)
	}
	if _, err := n.Nodes[demodata.Minzheng].Components().Query.Export(t.Context(), admin.Principal{}, verify.Range{First: 1 << 40}, false, &bytes.Buffer{}); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("entries that are not there: %v", err)
	}
}
