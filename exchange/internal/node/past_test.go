package node_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/ledger"
)

// pastDecisions holds drafts of rules against a varied history of
// decisions. The present rules change none of it; a draft that is narrower here and wider
// there changes exactly that.
func pastDecisions(t *testing.T, n *network) {
	replay := func(dept exchange.Dept, dir string) (all admin.Replayed) {
		t.Helper()
		req, err := admin.ReadDraft(dir)
		if err != nil {
			t.Fatal(err)
		}
		for first := true; first || req.Cursor != ""; first = false {
			page, err := n.Nodes[dept].Components().Query.Replay(soon(t), req)
			if err != nil {
				t.Fatalf("%s: %v", dept, err)
			}
			all.Add(page)
			req.Cursor = page.Next
		}
		return all
	}
	for _, history := range []func(*testing.T, *network){
		twoFieldsAndNoMore, noRecordIsAnAnswer, comparedAndNotShown, minors, withdrawnAtEitherSide, readsAreExact,
		readsOfACaseAreExact, signedQuestions, rosters,
	} {
		history(t, n)
	}
	gone := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-GONE",
		n.consent(t, form(demo.Wife(), "ZJ-GONE", 1)).ID))
	if _, err := n.Erase(t, demodata.Minzheng, gone.Receipt.Index, ledger.EraseRequest); err != nil {
		t.Fatal(err)
	}
	c := n.consent(t, form(demo.Wife(), "ZJ-PAST", 5))
	q := question(demo.Wife(), "ZJ-PAST", c.ID)
	allowed := n.ask(t, demodata.Zhujian, q)
	q.Operator, q.Views = reviewer, q.Views[:1]
	denied := n.ask(t, demodata.Zhujian, q)

	n.Sync(t, n.All()...)
	erased := uint64(0)
	for _, dept := range n.All() {
		r := replay(dept, n.Config(t, dept).Rules)
		if len(r.Flips) > 0 || r.Unjudged[local.GapFacts]+r.Unjudged[local.GapAltered] > 0 {
			t.Errorf("%s under its present rules: %+v", dept, r)
		}
		if erased += r.Unjudged[local.GapErased]; (dept == demodata.Minzheng || dept == demodata.Zhujian) &&
			r.Decisions < 20 {
			t.Errorf("%s has judged %d decisions again", dept, r.Decisions)
		}
	}
	if erased == 0 {
		t.Error("what was erased is judged again")
	}

	draft := t.TempDir()
	if err := os.CopyFS(draft, os.DirFS(n.Config(t, demodata.Minzheng).Rules)); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(draft, "civil-marriage-record.yaml")
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text = []byte(strings.NewReplacer("  spouse_name: value\n", "", "marital_status: value, spouse_name: value", "marital_status: value",
		"roles: [case_handler]", "roles: [case_handler, reviewer]", "  - deny: {role: reviewer, views: {marital_status: value}}\n    because: operator\n", "").Replace(string(text)))
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	flips := map[uint64]admin.Flip{}
	for _, f := range replay(demodata.Minzheng, draft).Flips {
		flips[f.Index] = f
		lost := slices.Equal(f.Now, []exchange.Code{exchange.DenyField}) && len(f.Was) == 0
		won := slices.Equal(f.Was, []exchange.Code{exchange.DenyOperator}) && len(f.Now) == 0
		if !lost && !won || f.Holder != demodata.Minzheng || f.Item != demodata.MarriageRecord {
			t.Errorf("changed: %+v", f)
		}
	}
	if len(flips[allowed.Receipt.Index].Now) != 1 || len(flips[denied.Receipt.Index].Was) != 1 {
		t.Errorf("entries %d and %d are not among those changed: %v", allowed.Receipt.Index, denied.Receipt.Index, slices.Sorted(maps.Keys(flips)))
	}

	req, err := admin.ReadDraft(draft)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.Nodes[demodata.Zhujian].Components().Query.Replay(soon(t), req); err == nil {
		t.Error("a department replays another's rules")
	}
	req.From = nodetest.Now().Add(time.Hour)
	if r, err := n.Nodes[demodata.Minzheng].Components().Query.Replay(soon(t), req); err != nil || r.Decisions > 0 {
		t.Errorf("the future: %+v, %v", r, err)
	}
}
