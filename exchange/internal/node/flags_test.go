package node_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
)

// TestFlagsAtBothParties follows plain and evasive misuse on a new cluster, and then compares endpoints with the API.
func TestFlagsAtBothParties(t *testing.T) {
	t.Parallel()
	n := found(t)
	n.Configure = func(c *host.Config) { // tests run at any speed
		c.Flags = misuse.Thresholds{SubjectsPerTenMinutes: 12}
		giveEndpoints(c)
	}
	n.enrolEndpointOperators(t)
	n.enrolAccomplices(t)
	giveUnits(t, n)
	n.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Renshe, demodata.Zhujian, demodata.Weijian)
	n.Ready(t)
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	strangers, parties := people.Subjects()[100:], []exchange.Dept{demodata.Zhujian, demodata.Minzheng}
	for _, rule := range misuse.Rules() {
		n.awaitOpenFlags(t, demodata.Minzheng, rule, 0)
	}

	var run []uint64
	for _, subject := range strangers[:40] {
		run = append(run, n.readOnDuty(t, subject, "ZJ-SNOOP", handler, "op-0601"))
	}
	for _, dept := range parties {
		f := n.awaitFlag(t, dept, run)
		if f.Rule != string(misuse.BulkReads) || f.Department != demodata.Zhujian || f.Operator != handler ||
			!slices.Equal(f.Batches, []exchange.FlagBatch{{Supervisor: "op-0601", Entries: 40}}) {
			t.Errorf("%s: %+v", dept, f)
		}
		n.awaitOpenFlags(t, dept, misuse.BulkReads, 1)
	}
	n.awaitOpenFlags(t, demodata.Renshe, misuse.BulkReads, 0)

	muted := n.awaitFlag(t, demodata.Zhujian, run)
	err = node.Detector(n.Nodes[demodata.Zhujian]).Mute(t.Context(), "audit", muted.ID, "known",
		nodetest.Now().Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	muted = n.awaitFlag(t, demodata.Zhujian, run)
	n.Stop(t, demodata.Zhujian)
	if _, err := n.Erase(t, demodata.Minzheng, run[0], ledger.EraseCourt); err != nil {
		t.Fatal(err)
	}
	n.Start(t, demodata.Zhujian)
	n.Ready(t)
	n.awaitFlag(t, demodata.Minzheng, run[1:])
	restarted := n.awaitFlag(t, demodata.Zhujian, run[1:])
	if restarted.ID != muted.ID || restarted.State != exchange.FlagMuted || !cmp.Equal(restarted.Mutes, muted.Mutes) {
		t.Errorf("before the restart %+v, after it %+v", muted, restarted)
	}

	urgent := []uint64{n.readInEmergency(t)}
	for _, dept := range []exchange.Dept{demodata.Weijian, demodata.Gongan} {
		if f := n.awaitFlag(t, dept, urgent); f.Rule != string(misuse.Emergency) {
			t.Errorf("%s: %+v", dept, f)
		}
	}
	if _, err := n.Erase(t, demodata.Gongan, urgent[0], ledger.EraseCourt); err != nil {
		t.Fatal(err)
	}
	if f := n.awaitFlag(t, demodata.Weijian, nil); f.Operator != "" || f.State != exchange.FlagClosed {
		t.Errorf("after the erasure: %+v", f)
	}

	n.spreadReads(t, strangers[40:])
	n.readOwnFamily(t, strangers[80], strangers[81])
	n.readDaily(t, strangers[82])
	t.Run("endpoints", func(t *testing.T) { endpoints(t, n, strangers[83:]) })
}

// awaitFlag waits until a node has evaluated its accesses and has exactly one flag, with the given entries.
func (n *network) awaitFlag(t *testing.T, dept exchange.Dept, entries []uint64) (f exchange.Flag) {
	t.Helper()
	d := node.Detector(n.Nodes[dept])
	wait.For(t, string(dept)+" has one flag", func() error {
		list, _, err := d.Flags(t.Context(), exchange.FlagQuery{})
		if err != nil || len(list) != 1 || !slices.Equal(list[0].Entries, entries) {
			return fmt.Errorf("got %+v and error %v, want the entries %v", list, err, entries)
		}
		f = list[0]
		return nil
	})
	return f
}

func (n *network) awaitOpenFlags(t *testing.T, dept exchange.Dept, rule misuse.Rule, want int) {
	t.Helper()
	line := "xinqiao_review_flags_open{rule=" + strconv.Quote(string(rule)) + "} " + strconv.Itoa(want) + "\n"
	wait.For(t, line, func() error {
		if _, page := n.Call(t, dept, http.MethodGet, "/metrics", "", nil); !strings.Contains(string(page), line) {
			return errors.New("the metrics of " + string(dept) + " lack it")
		}
		return nil
	})
}

// readOnDuty registers a statutory duty, reads under it and returns the entry's index.
func (n *network) readOnDuty(t *testing.T, subject exchange.Subject, number exchange.Case,
	operator, supervisor exchange.Operator) uint64 {
	t.Helper()
	covered := form(subject, number, 1).Covered
	covered.NotAfter = n.Now().Add(72 * time.Hour)
	duty, err := n.Clients[demodata.Zhujian].RegisterDuty(soon(t), client.NewKey(), exchange.DutyForm{
		Covered: covered, Statutes: housingStatutes()})
	if err != nil {
		t.Fatal(err)
	}
	q := question(subject, number, duty.ID)
	q.Operator, q.Supervisor = operator, supervisor
	return n.ask(t, demodata.Zhujian, q).Receipt.Index
}

func (n *network) readInEmergency(t *testing.T) uint64 {
	t.Helper()
	covered := exchange.Covered{Provider: demodata.Gongan, Subject: demo.Husband(), Matter: "000723009000",
		Case:     "JJ-1",
		Purposes: []exchange.Purpose{"emergency-care"}, NotAfter: nodetest.Now().Add(time.Hour), MaxReads: 1,
		Views: []exchange.ItemView{{Item: demodata.HouseholdRecord, View: value("name")}}}
	basis, err := n.Clients[demodata.Weijian].Declare(soon(t), client.NewKey(), exchange.EmergencyForm{Covered: covered,
		Incident: "120-1", Reason: "unconscious", Officer: handler, Second: reviewer})
	if err != nil {
		t.Fatal(err)
	}
	return n.ask(t, demodata.Weijian, exchange.Question{Holder: demodata.Gongan, Item: demodata.HouseholdRecord,
		Subject: covered.Subject, Purpose: covered.Purposes[0], Matter: covered.Matter, Case: covered.Case,
		Operator: handler, Authority: basis.ID, Views: []exchange.View{value("name")}}).Receipt.Index
}
