package node_test

import (
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// confirmedByThePerson: a rule of the housing department wants people's own word. Its system
// that writes to them finds the question, and what they say decides, at every node.
func confirmedByThePerson(t *testing.T, n *network) {
	asked := func(number exchange.Case) (exchange.AuthorityInfo, func() exchange.Answer) {
		t.Helper()
		f := form(demo.Wife(), number, 5)
		f.Provider, f.Matter, f.Purposes, f.Views = demodata.Zhujian, "000714003000", []exchange.Purpose{"social-subsidy"}, []exchange.ItemView{{Item: demodata.PropertyRecord, View: value("status")}}
		info, err := n.Clients[demodata.Minzheng].Register(soon(t), client.NewKey(), f)
		if err != nil || info.State != "pending_confirmation" {
			t.Fatalf("%s, %v", info.State, err)
		}
		q := question(demo.Wife(), number, info.ID)
		q.Holder, q.Item, q.Matter, q.Purpose, q.Views = demodata.Zhujian, demodata.PropertyRecord, f.Matter, f.Purposes[0], []exchange.View{value("status")}
		ask := func() exchange.Answer { return n.ask(t, demodata.Minzheng, q) }
		if a := ask(); len(a.Reasons) != 1 || a.Reasons[0].Code != exchange.DenyUnconfirmed {
			t.Fatalf("not confirmed: %s for %v", a.Outcome, a.Reasons)
		}
		return info, ask
	}
	yes, askYes := asked("MZ-YES")
	no, askNo := asked("MZ-NO")
	list, _, err := n.Clients[demodata.Zhujian].Inquiries(soon(t), exchange.Page{Limit: 200})
	for _, info := range []exchange.AuthorityInfo{yes, no} {
		i := slices.IndexFunc(list, func(q exchange.Inquiry) bool { return q.ID == info.ID })
		if err != nil || i < 0 || list[i].Subject != demo.Wife() || list[i].Requester != demodata.Minzheng || !strings.Contains(list[i].Text, "房屋产权") {
			t.Fatalf("%d people to be asked, this one not among them as it should be: %v", len(list), err)
		}
	}
	n.listed(t, demodata.Zhujian, "inquiries")
	if _, err := n.Clients[demodata.Minzheng].Confirm(soon(t), yes.ID, exchange.Reply{Given: true, Channel: "sms"}); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("the requester confirms for itself: %v", err)
	}
	for id, given := range map[string]bool{yes.ID: true, no.ID: false} {
		if _, err := n.Clients[demodata.Zhujian].Confirm(soon(t), id, exchange.Reply{Given: given, Channel: "sms"}); err != nil {
			t.Fatal(err)
		}
	}
	if a := askYes(); a.Outcome == exchange.Refused {
		t.Errorf("confirmed: %v", a.Reasons)
	}
	if a := askNo(); a.Outcome != exchange.Refused {
		t.Errorf("denied by the person: %s", a.Outcome)
	}
	wait.Until(t, "the requester sees what the person said, and so do its officers", func() bool {
		info, err := n.Clients[demodata.Minzheng].Authority(soon(t), no.ID)
		rows, _, rowsErr := n.Clients[demodata.Minzheng].Search(soon(t),
			exchange.LedgerQuery{Kind: "confirmation-denied"})
		return err == nil && rowsErr == nil && info.State == "invalid" && info.Confirmation == exchange.Disowned && len(rows) == 1 && rows[0].Holder == demodata.Zhujian
	})
	wait.Until(t, "it reaches a department without a part in it", func() bool {
		denied, all := governance.Forged(n.standingWith(t, demodata.Gongan, "shares").Answers, demodata.Minzheng)
		return denied > 0 && all > 1
	})
	snapshot := n.standingWith(t, demodata.Gongan, "shares")
	i := slices.IndexFunc(snapshot.Answers, func(a governance.ConsentAnswer) bool { return a.Consent == no.ID })
	if i < 0 || snapshot.Answers[i].Said != exchange.Disowned || snapshot.Answers[i].Grantee != demodata.Minzheng || snapshot.Answers[i].Holder != demodata.Zhujian {
		t.Errorf("the authority sees %+v", snapshot.Answers)
	}
	if denied, all := governance.Forged(snapshot.Answers, demodata.Minzheng); denied != 1 || all < 2 {
		t.Errorf("the authority counts %d of %d", denied, all)
	}
	text, err := n.Clients[demodata.Minzheng].PrintedReceipt(soon(t), no.ID)
	if err != nil || !strings.Contains(text, "当事人否认") || !strings.Contains(text, no.ID) {
		t.Errorf("the receipt, %v:\n%s", err, text)
	}
}

// standingWith is a part of the ledger's snapshot as a node tells its administrator.
func (n *network) standingWith(t *testing.T, dept exchange.Dept, part string) governance.Snapshot {
	t.Helper()
	b := n.administer(t, dept, "/standing?"+part+"=true")
	s, err := governance.ReadSnapshot(b)
	if err != nil {
		t.Fatal(err, string(b))
	}
	return s
}
