package node_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// overview has a node collect the reports, and verifies them.
func (n *network) overview(t *testing.T, at exchange.Dept) (overview.Collected, overview.Overview) {
	t.Helper()
	id := n.Nodes[at].Components().Host.ID
	check := overview.Check{Engine: id.Engine, Root: id.Anchors.ParsedRoot(), Origin: n.Origin,
		Challenge: overview.NewChallenge(), Now: n.Now(), Trusted: n.All()}
	collected := got(admin.Overview().Call(soon(t), n.Admin(t, at), check.Challenge))(t)
	return collected, overview.Verify(collected, check, overview.DefaultPeriod)
}

// showsOverview: in upgrade mode the running members report, and the lost ones are unknown.
func (u upgrading) showsOverview(t *testing.T) {
	wait.For(t, "the overview shows upgrade mode", func() error {
		_, o := u.overview(t, demodata.Minzheng)
		for _, m := range o.Members {
			running := u.Nodes[m.Department] != nil
			if running != (m.Report != nil) || running && !slices.Contains(m.Report.NotReady, "upgrade") {
				return fmt.Errorf("%s: %q, %+v", m.Department, m.Reason, m.Report)
			}
		}
		return nil
	})
}

// overviewOfAll: one node shows that another's database is down and its calls fail, and learns nothing about a person.
// TestOverviewShowsPlantedFaults in package command has the other faults.
func overviewOfAll(t *testing.T, n *network) {
	f := form(demo.Wife(), "ZJ-OVERVIEW", 10)
	f.Provider = demodata.Gongan
	f.Views = f.Views[:1]
	f.Views[0].Item = demodata.HouseholdRecord
	f.Views[0].View = value("name")
	q := question(demo.Wife(), "ZJ-OVERVIEW", n.consent(t, f).ID)
	q.Holder = demodata.Gongan
	q.Item = demodata.HouseholdRecord
	q.Views = append(q.Views[:0], value("name"))
	for range 10 {
		status, body := n.Call(t, demodata.Zhujian, "POST", "/api/v1/exchanges", client.NewKey(), inJSON(t, q))
		if status != 503 {
			t.Fatalf("status %d: %s", status, body)
		}
	}
	n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-OVERVIEW", "")) // a denial
	got(admin.ProbeSources().Call(soon(t), n.Admin(t, demodata.Gongan), admin.None{}))(t)

	wait.For(t, "the overview has the faults", func() error {
		collected, o := n.overview(t, demodata.Weijian)
		for _, g := range collected.Members {
			for _, secret := range []string{demo.Wife().ID, "ZJ-", string(handler), n.Dir, "127.0.0.1"} {
				if g.Report != nil && bytes.Contains(g.Report.Report, []byte(secret)) {
					t.Fatalf("the report of %s has %q: %s", g.Department, secret, g.Report.Report)
				}
			}
		}
		var found []string
		for _, f := range o.Findings {
			if slices.Index(overview.Kinds(), f.Kind) < slices.Index(overview.Kinds(), overview.KindBackup) &&
				f.Detail != "requester" && f.Detail != "calendar" { // these depend on the other scenarios and the date
				found = append(found, fmt.Sprint(f.Member, " ", f.Kind, " ", f.Names))
			}
		}
		want := []string{"gongan calls-failing []", "gongan item-failing [population/household-record]",
			"weijian item-failing [licence/practising-certificate]"} // which has no source in the demo
		if !slices.Equal(found, want) {
			return fmt.Errorf("got %q, want %q", found, want)
		}
		return nil
	})
	if _, err := admin.Overview().Call(soon(t), n.Admin(t, demodata.Weijian), "short"); err == nil {
		t.Error("a malformed challenge was accepted")
	}
}
