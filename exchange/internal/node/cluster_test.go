package node_test

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

// network adds this package's scenario steps to a cluster.
type network struct{ *nodetest.Cluster }

// found makes a network and starts nothing.
func found(t *testing.T) *network {
	t.Helper()
	return &network{nodetest.NewWorkday(t)}
}

// foundGMTLS is found with the default channel, for tests that depend on it.
func foundGMTLS(t *testing.T) *network {
	t.Helper()
	return &network{nodetest.NewWorkdayGMTLS(t)}
}

// foundOnRealClock is found for tests with a program that has its own clock.
func foundOnRealClock(t *testing.T) *network {
	t.Helper()
	return &network{nodetest.NewTLS13(t)}
}

// grow founds a network and starts all of it.
func grow(t *testing.T) *network {
	t.Helper()
	n := found(t)
	n.Start(t, n.All()...)
	n.Ready(t)
	return n
}

func (n *network) ask(t *testing.T, from exchange.Dept, q exchange.Question) exchange.Answer {
	t.Helper()
	a, err := n.Clients[from].Ask(soon(t), client.NewKey(), q)
	if err != nil {
		t.Fatalf("ask: %v", err)
	}
	return a
}

func (n *network) consent(t *testing.T, f exchange.ConsentForm) exchange.AuthorityInfo {
	t.Helper()
	info, err := n.Clients[demodata.Zhujian].Register(soon(t), client.NewKey(), f)
	if err != nil {
		t.Fatalf("register a consent: %v", err)
	}
	// A node decides by what it has applied itself. Until it has seen the consent
	// it says, truly, that it knows of none.
	n.Sync(t, f.Provider)
	return info
}

// rows returns the rows of a department's ledger that keep chooses.
func (n *network) rows(t *testing.T, dept exchange.Dept, keep func(exchange.LedgerRow) bool) (kept []exchange.LedgerRow) {
	t.Helper()
	n.Sync(t, dept)
	query := exchange.LedgerQuery{Page: exchange.Page{Limit: 200}}
	for {
		rows, next, err := n.Clients[dept].Search(soon(t), query)
		if err != nil {
			t.Fatalf("search the ledger of %s: %v", dept, err)
		}
		for _, r := range rows {
			if keep(r) {
				kept = append(kept, r)
			}
		}
		if next == "" {
			return kept
		}
		query.Page.Cursor = next
	}
}

// accesses returns those of a case on which an answer rests, as the holder's ledger has them.
// Where a basis changes while an access is recorded, the holder decides
// anew, and the entry says which one it corrects.
func (n *network) accesses(t *testing.T, holder exchange.Dept, number exchange.Case) []exchange.LedgerRow {
	t.Helper()
	rows := n.rows(t, holder, func(r exchange.LedgerRow) bool { return r.Kind == "access" && r.Case == number })
	corrected := map[string]bool{}
	for _, r := range rows {
		wait.Until(t, "a checkpoint covers the access", func() bool {
			proof, err := n.Clients[holder].Proof(soon(t), r.Index)
			if err != nil {
				return false
			}
			_, e, err := ledger.DecodeLeaf(proof.Leaf)
			if err != nil {
				t.Fatal(err)
			}
			corrected[e.Access.Corrects.String()] = true
			return true
		})
	}
	return slices.DeleteFunc(rows, func(r exchange.LedgerRow) bool { return r.Result != "committed" || corrected[r.Entry] })
}

// soon ends calls that the client would otherwise repeat until the tests' own end,
// against nodes that never serve again.
func soon(t testing.TB) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// reaches waits until a node has an entry: one that is no party to it may be behind.
func (n *network) reaches(t *testing.T, dept exchange.Dept, index uint64) {
	t.Helper()
	wait.Until(t, "the entry reaches "+string(dept), func() bool {
		_, err := n.Clients[dept].Proof(soon(t), index)
		return err == nil
	})
}

func value(f exchange.Field) exchange.View { return exchange.View{Field: f, Mode: exchange.Value} }

const (
	handler  exchange.Operator = "op-0417" // on every department's roster as case handler
	reviewer exchange.Operator = "op-0502"
)

// form is a consent for two fields of the marriage record, given at a window. It ends by the real clock, so that it is
// valid on the workday clock too.
func form(subject exchange.Subject, number exchange.Case, reads uint32) exchange.ConsentForm {
	return exchange.ConsentForm{Covered: exchange.Covered{Provider: demodata.Minzheng, Subject: subject, Matter: demo.StoryMatter, Case: number,
		Purposes: []exchange.Purpose{demodata.StoryPurpose}, NotAfter: time.Now().Add(72 * time.Hour), MaxReads: reads,
		Views: []exchange.ItemView{{Item: demodata.MarriageRecord, View: value("marital_status")}, {Item: demodata.MarriageRecord, View: value("spouse_name")}}},
		Channel:  "window",
		Notice:   demo.ShownNotice(),
		Evidence: demo.NewScan(), Officers: []exchange.Operator{handler, reviewer}}
}

func question(subject exchange.Subject, number exchange.Case, authority string) exchange.Question {
	return exchange.Question{Holder: demodata.Minzheng, Item: demodata.MarriageRecord, Subject: subject, Purpose: demodata.StoryPurpose,
		Matter: demo.StoryMatter, Case: number, Operator: handler, Authority: authority,
		Views: []exchange.View{value("marital_status"), value("spouse_name")}}
}

// inJSON is a question as the API takes it.
func inJSON(t testing.TB, q exchange.Question) []byte {
	t.Helper()
	fields := []map[string]any{}
	for _, v := range q.Views {
		f := map[string]any{"field": v.Field, "mode": v.Mode.String()}
		if v.Predicate != "" {
			f["predicate"] = v.Predicate
		}
		fields = append(fields, f)
	}
	m := map[string]any{"holder": q.Holder, "item": q.Item, "subject": q.Subject, "fields": fields, "purpose": q.Purpose,
		"matter": q.Matter, "case": q.Case, "operator": q.Operator}
	if q.Authority != "" {
		m["authority"] = q.Authority
	}
	b, err := json.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func has(reasons []exchange.Reason, code exchange.Code) bool {
	for _, r := range reasons {
		if r.Code == code {
			return true
		}
	}
	return false
}

// records are what a department holds about a subject, from the demo's own data.
func recordOf(t *testing.T, dept exchange.Dept, item exchange.Item, subject exchange.Subject) demo.Record {
	t.Helper()
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range people.Records(dept) {
		if r.Item == item && r.Subject == subject {
			return r
		}
	}
	t.Fatal(errors.New("the demo has no such record"))
	return demo.Record{}
}

// readyFromBehind is Ready for a cluster with a node on an older copy, which logs that as an error. It may learn
// it from the leader's checkpoint or from any peer's tree heads, also after it is ready.
func (n *network) readyFromBehind(t *testing.T) {
	t.Helper()
	n.Ready(t)
	n.Log.Expect("its data directory is an older copy", "has cosigned a head and had forgotten it")
}
