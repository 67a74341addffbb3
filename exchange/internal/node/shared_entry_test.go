package node_test

import (
	"os"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/testkit/wait"
)

func (c *centre) sharedEntry(t *testing.T) {
	person := c.subject(11)
	if list := got(c.accesses.List(t.Context(), c.logIn(t, person)))(t); len(list.Inquiries) != 1 || !list.Complete() {
		t.Fatalf("%+v", list)
	}
	c.Stop(t, demodata.Weijian)
	if err := os.RemoveAll(host.IndexDir(c.Config(t, demodata.Weijian))); err != nil {
		t.Fatal(err)
	}
	c.Start(t, demodata.Weijian)
	c.Ready(t)
	var entries []uint64
	for _, dept := range c.All() {
		var rows []exchange.LedgerRow
		wait.For(t, "the search index", func() (err error) {
			rows, _, err = c.Clients[dept].Search(t.Context(),
				exchange.LedgerQuery{Subject: person.ID, Kind: "view"})
			return err
		})
		if len(rows) != 1 || rows[0].Author != demodata.Renshe || rows[0].Viewing.By != "portal:renshe" {
			t.Fatalf("%s finds %+v", dept, rows)
		}
		entries = append(entries, rows[0].Index)
	}
	if len(slices.Compact(entries)) != 1 {
		t.Errorf("the login has the entries %v", entries)
	}
}
