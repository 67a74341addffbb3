package node_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// administer reaches a node as its administrator does, on the same machine.
func (n *network) administer(t *testing.T, dept exchange.Dept, path string) []byte {
	t.Helper()
	socket := filepath.Join(n.Config(t, dept).Data, admin.SocketName)
	admin := http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", socket)
	}}}
	resp, err := admin.Post("http://node"+path, "", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("%s: %d, %v: %.200s", path, resp.StatusCode, err, b)
	}
	return b
}

// views lists the viewings at a department, as another or itself sees them.
func (n *network) views(t *testing.T, seenAt, at exchange.Dept, keep func(exchange.Viewing) bool) []exchange.LedgerRow {
	t.Helper()
	return n.rows(t, seenAt, func(r exchange.LedgerRow) bool { return r.Viewing != nil && r.Author == at && keep(*r.Viewing) })
}

// lookedBy lists the viewings at a department, of one system or person, that a search finds by name.
func (n *network) lookedBy(t *testing.T, seenAt, at exchange.Dept, who string) (found []uint64) {
	t.Helper()
	rows, _, err := n.Clients[seenAt].Search(soon(t), exchange.LedgerQuery{Operator: exchange.Operator(who), Kind: "view", Dept: at, Page: exchange.Page{Limit: 200}})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range rows {
		if r.Viewing == nil || !slices.Contains(r.Viewing.Names(), exchange.Operator(who)) {
			t.Errorf("%s finds %+v by %s", seenAt, r, who)
		}
		found = append(found, r.Index)
	}
	return found
}

// listed waits until it is on record that a department's system was given a list of people.
func (n *network) listed(t *testing.T, dept exchange.Dept, which string) {
	t.Helper()
	wait.Until(t, which+" is on record as read", func() bool {
		return len(n.views(t, dept, dept, func(v exchange.Viewing) bool {
			return v.For["notices"] == which && v.By != "" && v.Entries > 0
		})) > 0
	})
}

// whoLooked: that somebody looks is there for all to see, and who and at what for their own
// department alone.
func whoLooked(t *testing.T, n *network) {
	const looked = "ZJ-LOOKED"
	for range 2 {
		if a := n.ask(t, demodata.Zhujian, question(demo.Husband(), looked, "")); a.Outcome != exchange.Refused {
			t.Fatalf("outcome %s", a.Outcome)
		}
	}
	sdk := n.Clients[demodata.Minzheng]
	var found []exchange.LedgerRow
	wait.Until(t, "the case is found, page by page", func() bool {
		found = nil
		for q := (exchange.LedgerQuery{Case: looked, Page: exchange.Page{Limit: 1}}); ; {
			rows, next, err := sdk.Search(soon(t), q)
			if err != nil {
				t.Fatal(err)
			}
			if found = append(found, rows...); next == "" {
				return len(found) == 2
			}
			q.Page.Cursor = next
		}
	})
	given := n.consent(t, form(demo.Husband(), looked+"-2", 1)).ID
	if _, _, err := sdk.Search(soon(t), exchange.LedgerQuery{Authority: given}); err != nil {
		t.Fatal(err)
	}
	at := fmt.Sprint(found[0].Index)
	for range 3 {
		if row, err := sdk.Row(soon(t), found[0].Index); err != nil || row.Case != looked {
			t.Fatalf("%+v, %v", row, err)
		}
	}
	n.administer(t, demodata.Minzheng, "/export?first="+at+"&next="+fmt.Sprint(found[0].Index+1))
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	system := n.Config(t, demodata.Minzheng).Systems[0].Name
	for name, want := range map[string]struct {
		by   string
		mine func(exchange.Viewing) bool
	}{
		"the search": {system, func(v exchange.Viewing) bool {
			return v.For["case"] == looked && v.Action == "search" && v.Sight == exchange.BySystem
		}},
		"the search by a consent": {system, func(v exchange.Viewing) bool { return v.For["authority"] == given }},
		"the detail": {system, func(v exchange.Viewing) bool {
			return v.For["entry"] == at && v.Action == "show" && v.Sight == exchange.BySystem
		}},
		"the export": {me.Username, func(v exchange.Viewing) bool {
			return v.For["entry"] == at && v.Action == "export" && v.Sight == exchange.ByUser
		}},
	} {
		var own []exchange.LedgerRow
		wait.Until(t, name+" is on record", func() bool { own = n.views(t, demodata.Minzheng, demodata.Minzheng, want.mine); return len(own) > 0 })
		if len(own) != 1 || !strings.Contains(own[0].Viewing.By, want.by) {
			t.Errorf("%s has %d entries, by %q, want one by %s", name, len(own), own[0].Viewing.By, want.by)
		}
		if !slices.Contains(n.lookedBy(t, demodata.Minzheng, demodata.Minzheng, want.by), own[0].Index) {
			t.Errorf("%s is not found by %s", name, want.by)
		}
		if found := n.lookedBy(t, demodata.Gongan, demodata.Minzheng, want.by); len(found) > 0 {
			t.Errorf("another department finds who has looked: %v", found)
		}
		var row exchange.LedgerRow
		wait.Until(t, name+" is seen elsewhere", func() bool { row, err = n.Clients[demodata.Gongan].Row(soon(t), own[0].Index); return err == nil })
		if v := row.Viewing; v == nil || v.Action != own[0].Viewing.Action || v.By != "" || v.Sight != "" || len(v.For) > 0 {
			t.Errorf("another department sees %s as %+v", name, v)
		}
	}
}
