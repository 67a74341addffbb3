package node_test

import (
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// minors asks about a child of whom there is no record, which only a permitted question
// learns: it takes the parent's consent and a supervisor's approval, and the ledger shows
// who approved.
func minors(t *testing.T, n *network) {
	const boss exchange.Operator = "op-0601" // on every department's roster as supervisor
	consent := func(number exchange.Case, guardian *exchange.Deputy) exchange.Question {
		f := form(demo.Child(), number, 5)
		f.Guardian = guardian
		q := question(demo.Child(), number, n.consent(t, f).ID)
		q.Supervisor = boss
		return q
	}
	q := consent("ZJ-CHILD", &exchange.Deputy{Subject: demo.Wife(), Evidence: []string{strings.Repeat("b6", 32)}, MinorsView: "agrees"})
	a := n.ask(t, demodata.Zhujian, q)
	if a.Outcome != exchange.NoRecord {
		t.Fatalf("%s for %v", a.Outcome, a.Reasons)
	}
	if row, err := n.Clients[demodata.Minzheng].Row(soon(t), a.Receipt.Index); err != nil || row.Operator != handler || row.Supervisor != boss {
		t.Errorf("the holder reads that %q asked and %q approved, %v", row.Operator, row.Supervisor, err)
	}
	if rows, _, err := n.Clients[demodata.Zhujian].Search(soon(t), exchange.LedgerQuery{Operator: boss}); err != nil || len(rows) != 1 || rows[0].Index != a.Receipt.Index {
		t.Errorf("what the supervisor approved: %d rows, %v", len(rows), err)
	}
	own := consent("ZJ-CHILD-ALONE", nil)
	unapproved := q
	unapproved.Supervisor = ""
	for code, q := range map[exchange.Code]exchange.Question{exchange.DenySupervisor: unapproved, exchange.DenyGuardian: own} {
		if a := n.ask(t, demodata.Zhujian, q); a.Outcome != exchange.Refused || len(a.Reasons) != 1 || a.Reasons[0].Code != code {
			t.Errorf("%s for %v, want %s", a.Outcome, a.Reasons, code)
		}
	}
	q.Supervisor = q.Operator
	if _, err := n.Clients[demodata.Zhujian].Ask(soon(t), client.NewKey(), q); !exchange.Is(err, exchange.Invalid) || exchange.AsError(err).Pointer != "/supervisor" {
		t.Errorf("approved by whoever asks: %v", err)
	}
}
