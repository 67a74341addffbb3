package node_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/ledger/verify"
)

// erasedForGood has the detail of an access erased by its holder. A third party cannot;
// afterwards neither party's node tells what it was about, the entry proves what it did,
// and an older copy of a store that brings the detail back loses it again before
// anybody reads it. It stops a node, so it comes before what runs all at once.
func erasedForGood(t *testing.T, n *network) {
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	form, q := people.Subsidy(0)
	consent, err := n.Clients[demodata.Renshe].Register(soon(t), client.NewKey(), form)
	if err != nil {
		t.Fatal(err)
	}
	q.Authority = consent.ID
	answer := n.ask(t, demodata.Renshe, q)
	at, parties := answer.Receipt.Index, []exchange.Dept{demodata.Shuiwu, demodata.Renshe}
	tells := func(dept exchange.Dept) bool {
		row, err := n.Clients[dept].Row(soon(t), at)
		found, _, errSearch := n.Clients[dept].Search(soon(t), exchange.LedgerQuery{Subject: q.Subject.ID})
		if err != nil || errSearch != nil || row.Open != (len(found) > 0) {
			t.Fatalf("%s: open=%t, %d found by the subject: %v %v", dept, row.Open, len(found), err, errSearch)
		}
		return row.Open
	}

	n.reaches(t, demodata.Gongan, at)
	refused, err := n.Erase(t, demodata.Gongan, answer.Receipt.Index, ledger.EraseCourt)
	if err != nil || len(refused) != 1 || refused[0].Result != "refused" || refused[0].Slot != "rights" {
		t.Errorf("a third party's erasure: %+v, %v", refused, err)
	}
	if _, err := n.Nodes[demodata.Shuiwu].Components().Query.Erase(t.Context(),
		admin.EraseRequest{Entry: answer.Receipt.Entry, Reason: ledger.EraseRetention}); err == nil {
		t.Error("a detail of today is past its time of retention")
	}
	for _, dept := range parties {
		n.erasesNothingAlone(t, dept, at)
		if !tells(dept) {
			t.Errorf("%s has lost the detail", dept)
		}
	}
	data := n.Config(t, demodata.Renshe).Data
	older := filepath.Join(data, "ledger.db")
	n.Stop(t, demodata.Renshe)
	copied, err := os.ReadFile(older)
	if err != nil {
		t.Fatal(err)
	}
	if !n.keepsDetail(t, demodata.Renshe, answer) {
		t.Error("the requester's store has no detail to erase")
	}
	n.Start(t, demodata.Renshe)
	n.Ready(t)

	done, err := n.Erase(t, demodata.Shuiwu, answer.Receipt.Index, ledger.EraseRequest)
	if err != nil || len(done) != 1 || done[0].Result != "committed" {
		t.Fatalf("%+v, %v", done, err)
	}
	erased := exchange.Erasure{Access: at, Entry: done[0].Index, By: demodata.Shuiwu, Reason: "request"}
	says := func(dept exchange.Dept, index uint64) bool {
		row, err := n.Clients[dept].Row(soon(t), index)
		if err != nil || row.Erasure == nil {
			return false
		}
		got := *row.Erasure
		got.Time = erased.Time
		return got == erased && !row.Open
	}
	for _, dept := range n.All() {
		wait.Until(t, string(dept)+" says that the detail was erased", func() bool { return says(dept, at) && says(dept, erased.Entry) })
	}
	for _, dept := range parties {
		if tells(dept) {
			t.Errorf("%s still tells", dept)
		}
	}
	if a, err := n.Clients[demodata.Renshe].Answer(soon(t), answer.ID); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("the answer comes again with %d fields: %v", len(a.Fields), err)
	}
	n.noCertificate(t, demodata.Renshe, answer)
	n.provesWithoutDetail(t, answer)
	n.erasesStaleDecisions(t, q)

	n.Stop(t, demodata.Renshe)
	if err := os.WriteFile(older, copied, 0o600); err != nil {
		t.Fatal(err)
	}
	n.Start(t, demodata.Renshe)
	wait.Until(t, "the node is ready", func() bool {
		if row, err := n.Clients[demodata.Renshe].Row(soon(t), at); err == nil && row.Open {
			t.Fatal("the older copy's detail is shown")
		}
		if a, err := n.Clients[demodata.Renshe].Answer(soon(t), answer.ID); err == nil {
			t.Fatalf("the older copy's answer is handed out with %d fields", len(a.Fields))
		}
		return n.Nodes[demodata.Renshe].Ready()
	})
	n.readyFromBehind(t)
	wait.Until(t, "the detail is erased again", func() bool {
		return says(demodata.Renshe, at) &&
			!tells(demodata.Renshe)
	})
	again, err := n.Erase(t, demodata.Renshe, answer.Receipt.Index, ledger.EraseRequest)
	if err != nil || len(again) != 1 || again[0].Result != "stale" {
		t.Errorf("erased twice: %+v, %v", again, err)
	}
	n.Stop(t, demodata.Renshe)
	if n.keepsDetail(t, demodata.Renshe, answer) {
		t.Error("the requester's store holds the detail again")
	}
	if _, err := maintain.Scrub(t.Context(), n.Config(t, demodata.Renshe), n.Options(demodata.Renshe),
		readHere); err != nil {
		t.Error(err)
	}
	n.Start(t, demodata.Renshe)
	n.Ready(t)
}

// erasesNothingAlone tries what an operator can get without both administrators' approval of this very erasure.
func (n *network) erasesNothingAlone(t *testing.T, dept exchange.Dept, at uint64) {
	t.Helper()
	form := governance.ErasureForm{Entry: at, Reason: ledger.EraseError}
	approve := func(by exchange.Dept, f governance.ErasureForm, now time.Time) []byte {
		return nodetest.ApproveErasure(t, n.Origin, n.Site(by), f, now).Approval
	}
	half := got(governance.ReadErasure(gm.Emmansun(), approve(dept, form, n.Now())))(t).Bundle
	half.Signatures[1] = half.Signatures[0]
	for name, approval := range map[string][]byte{
		"none":               nil,
		"no approval":        []byte("approved"),
		"one signer twice":   got(half.Encode())(t),
		"another access":     approve(dept, governance.ErasureForm{Entry: at - 1, Reason: form.Reason}, n.Now()),
		"another reason":     approve(dept, governance.ErasureForm{Entry: at, Reason: ledger.EraseCourt}, n.Now()),
		"another department": approve(demodata.Gongan, form, n.Now()),
		"a week old":         approve(dept, form, n.Now().AddDate(0, 0, -7)),
	} {
		request := admin.EraseRequest{Entry: fmt.Sprint(at), Reason: form.Reason, Approval: approval}
		if _, err := admin.Erase().Call(t.Context(), n.Admin(t, dept), request); !exchange.Is(err, exchange.Denied) {
			t.Errorf("%s erases with the approval %q: %v", dept, name, err)
		}
	}
}

// erasesStaleDecisions: a consent that is withdrawn while an answer is recorded makes the
// holder decide anew. Both entries are about the same, and both lose their detail.
func (n *network) erasesStaleDecisions(t *testing.T, q exchange.Question) {
	t.Helper()
	var once sync.Once
	withdraw := func(dept exchange.Dept, point string) {
		if dept == demodata.Shuiwu && point == "holder-after-outbox" {
			once.Do(func() {
				if _, err := n.Clients[demodata.Renshe].Withdraw(soon(t), q.Authority, handler, "withdrawn-by-subject"); err != nil {
					t.Error(err)
				}
			})
		}
	}
	n.OnCrashPoint.Store(&withdraw)
	denied := n.ask(t, demodata.Renshe, q)
	n.OnCrashPoint.Store(nil)
	open := func() []exchange.LedgerRow {
		return n.rows(t, demodata.Shuiwu, func(r exchange.LedgerRow) bool { return r.Open && r.Case == q.Case })
	}
	if rows := open(); denied.Outcome != exchange.Refused || len(rows) != 2 || rows[1].Result != "stale" {
		t.Errorf("%s, with details of %+v", denied.Outcome, rows)
	}
	done, err := n.Erase(t, demodata.Renshe, denied.Receipt.Index, ledger.EraseError)
	if err != nil || len(done) != 2 || done[0].Result != "committed" || done[1].Result != "committed" {
		t.Errorf("%+v, %v", done, err)
	}
	wait.Until(t, "the holder tells of neither decision", func() bool { return len(open()) == 0 })
}

// keepsDetail looks into the store of a stopped party.
func (n *network) keepsDetail(t *testing.T, dept exchange.Dept, a exchange.Answer) (kept bool) {
	t.Helper()
	s, err := store.Open(filepath.Join(n.Config(t, dept).Data, "ledger.db"), store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	id, err := ledger.ParseID(a.Receipt.Entry)
	if err != nil {
		t.Fatal(err)
	}
	err = s.Each(store.KindBody, func(key, value []byte) error {
		kept = kept || bytes.HasPrefix(key, id[:]) && len(value) > 0
		return nil
	})
	request, errID := ledger.ParseID(a.ID)
	for _, kind := range []string{store.KindAnswer, store.KindSigned, store.KindNotice, store.KindDue} {
		_, found, errGet := s.Get(kind, request[:])
		isOwed := kind == store.KindNotice || kind == store.KindDue // nobody delivers it
		if err != nil || errID != nil || errGet != nil || found != (kept || isOwed) {
			t.Fatalf("%s %t, detail %t: %v %v %v", kind, found, kept, err, errID, errGet)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return kept
}

// provesWithoutDetail has the evidence of an erased access checked without any node.
func (n *network) provesWithoutDetail(t *testing.T, answer exchange.Answer) {
	t.Helper()
	trust := n.trusts(t)
	for _, dept := range []exchange.Dept{demodata.Renshe, demodata.Shuiwu, demodata.Weijian} {
		file, err := n.Clients[dept].Evidence(soon(t), answer.Receipt.Index)
		if err != nil {
			t.Fatalf("evidence from %s: %v", dept, err)
		}
		r, err := verify.Run(file, trust, nil)
		if err != nil || len(r.Entries) != 1 || r.Entries[0].LeafHash != answer.Receipt.LeafHash || r.Entries[0].Detail != nil {
			t.Errorf("evidence from %s: %+v, %v", dept, r.Entries, err)
		}
	}
}

// readHere reads a database that is sound, which may be done in this process.
func readHere(_ context.Context, path, bucket string, back bool, w io.Writer) error {
	return maintain.ReadStored(path, bucket, back, w)
}
