package scenario_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/rejudge"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

func eventsWatches(w eventsWorld) {
	ctx, counter := w.t.Context(), w.Clients[demodata.Zhujian]
	insurance := func(periodic bool, reads uint32) (exchange.Question, string) {
		return w.consent(counter, demodata.Renshe, demodata.InsuranceRecord, demo.Wife(), "status", periodic, reads)
	}
	once, _ := insurance(false, 5)
	unruled, _ := w.consent(counter, demodata.Minzheng, demodata.MarriageRecord, demo.Wife(), "spouse_name", true, 5)
	for code, q := range map[exchange.Code]exchange.Question{exchange.DenyAuthScope: once,
		exchange.DenyField: unruled} {
		_, err := counter.CreateWatch(ctx, client.NewKey(), q)
		e := exchange.AsError(err)
		if e == nil || len(e.Reasons) != 1 || e.Code != code || e.Reasons[0].Detail != "watch" {
			w.t.Errorf("got %v, want %s", err, code)
		}
	}
	create := func(reads uint32) exchange.Watch {
		q, shown := insurance(true, reads)
		watch, err := counter.CreateWatch(ctx, "watch-"+q.Authority, q)
		w.must(err)
		again, err := counter.CreateWatch(ctx, "watch-"+q.Authority, q)
		if err != nil || again.ID != watch.ID || watch.State != exchange.WatchActive ||
			!strings.Contains(shown, "Ongoing") {
			w.t.Fatalf("created %+v, then %+v, %v, on the text %s", watch, again, err, shown)
		}
		return watch
	}
	report := func(key string, s exchange.Subject, field exchange.Field) error {
		return w.Clients[demodata.Renshe].ReportChange(ctx, key,
			exchange.ChangeReport{Item: demodata.InsuranceRecord, Subject: s, Fields: []exchange.Field{field}})
	}
	lasting, withdrawn, cancelled, single := create(6), create(5), create(5), create(1)
	if err := report("misspelt", demo.Wife(), "statsu"); !exchange.Is(err, exchange.Invalid) {
		w.t.Errorf("a misspelt field: %v", err)
	}
	if _, err := w.system("other").Watch(ctx, lasting.ID); !exchange.Is(err, exchange.NotFound) {
		w.t.Errorf("another system reads a watch: %v", err)
	}
	w.must(report("change-1", demo.Wife(), "status"))
	for _, watch := range []exchange.Watch{lasting, withdrawn, cancelled, single} {
		w.await(counter, 1, exchange.EventWatchChanged, watch.ID)
	}
	w.must(errors.Join(report("change-1", demo.Wife(), "status"), report("other-field", demo.Wife(), "monthly_base"),
		report("other-person", demo.Husband(), "status")))
	_, err := counter.CancelWatch(ctx, cancelled.ID)
	w.must(err)
	_, err = counter.Withdraw(ctx, withdrawn.Authority, "", "moved")
	w.must(err)
	w.must(report("change-2", demo.Wife(), "status"))
	w.await(counter, 2, exchange.EventWatchChanged, lasting.ID)
	for id, want := range map[string]exchange.WatchState{withdrawn.ID: exchange.WatchWithdrawn,
		cancelled.ID: exchange.WatchCancelled, single.ID: exchange.WatchExhausted} {
		w.await(counter, 1, exchange.EventWatchEnded, id)
		if got, err := counter.Watch(ctx, id); err != nil || got.State != want || got.Changes != 1 {
			w.t.Errorf("got %+v, %v, want %s after one change", got, err, want)
		}
	}
	// Five changes were told. Any other entry, even a denial, would disclose a change.
	w.Sync(w.t, demodata.Gongan)
	rows, _, err := w.Clients[demodata.Gongan].Search(ctx, exchange.LedgerQuery{Kind: "access"})
	rows = slices.DeleteFunc(rows, func(r exchange.LedgerRow) bool { return r.Holder != demodata.Renshe })
	if err != nil || len(rows) != 5+1 { // and the denial of the watch on a consent for one fetch
		w.t.Errorf("renshe has %d accesses, want 6: %v\n%+v", len(rows), err, rows)
	}
	lasting, err = counter.Watch(ctx, lasting.ID)
	w.must(err)
	eventsWatchEvidence(w, lasting.LastEntry)
	eventsWatchErasure(w, lasting.LastEntry)

	w.Stop(w.t, demodata.Renshe)
	late, err := counter.Later().Ask(ctx, client.NewKey(), once)
	w.must(err)
	w.Start(w.t, demodata.Renshe)
	w.Ready(w.t)
	w.must(report("change-3", demo.Wife(), "status"))
	w.await(counter, 3, exchange.EventWatchChanged, lasting.ID)
	w.await(counter, 1, exchange.EventExchangeCompleted, late.ID)

	// A restored holder drops a watch that was cancelled after its backup, and continues the others. The requester
	// learns of one that the holder has lost, and that the others may have missed a change.
	cancelled = create(5)
	restore := backUp(w.t, w.Cluster, demodata.Renshe)
	must(counter.CancelWatch(ctx, cancelled.ID))(w.t)
	w.must(report("change-4", demo.Wife(), "status"))
	w.await(counter, 4, exchange.EventWatchChanged, lasting.ID)
	lost := create(5)
	unchanged := must(counter.Watch(ctx, lasting.ID))(w.t)
	restore()
	w.await(counter, 1, exchange.EventWatchGap, lasting.ID)
	if got := must(counter.Watch(ctx, lasting.ID))(w.t); got.State != exchange.WatchActive || got.Changes != 4 ||
		!got.LastGap.After(got.LastChange) || !unchanged.LastGap.IsZero() {
		w.t.Errorf("before its holder's restore the watch is %+v, and then %+v", unchanged, got)
	}
	w.await(counter, 1, exchange.EventWatchEnded, lost.ID)
	if got := must(counter.Watch(ctx, lost.ID))(w.t); got.State != exchange.WatchLost {
		w.t.Errorf("the watch that the holder has lost is %s", got.State)
	}
	for _, changes := range []int{5, 6} { // the second is sent after all reports of the first
		w.must(report(fmt.Sprint("change-", changes), demo.Wife(), "status"))
		w.await(counter, changes, exchange.EventWatchChanged, lasting.ID)
	}
	if info := must(counter.Authority(ctx, cancelled.Authority))(w.t); info.Reads != 0 {
		w.t.Errorf("the cancelled watch has used %d reads", info.Reads)
	}
	if n := w.count(counter, exchange.EventWatchGap, lost.ID) + w.count(counter, exchange.EventWatchGap, cancelled.ID) +
		w.count(w.system("other"), exchange.EventWatchGap, lasting.ID); n > 0 {
		w.t.Errorf("%d gaps are announced for an ended watch, or to another system", n)
	}
	eventsWatchWithoutReporter(w, insurance)
}

// eventsRestoredRequester has a restore lose a system's watch. It comes last, because the restore loses events too.
func eventsRestoredRequester(w eventsWorld) {
	counter := w.Clients[demodata.Zhujian]
	q, _ := w.consent(counter, demodata.Renshe, demodata.InsuranceRecord, demo.Wife(), "status", true, 5)
	restore := backUp(w.t, w.Cluster, demodata.Zhujian)
	lost := must(counter.CreateWatch(w.t.Context(), client.NewKey(), q))(w.t)
	restore()
	w.await(counter, 1, exchange.EventWatchEnded, lost.ID)
	if w.count(w.system("township"), exchange.EventWatchEnded, lost.ID) > 0 {
		w.t.Error("another system is told of the lost watch")
	}
}

// eventsWatchWithoutReporter checks that a watch is not active while no system of its holder can report a change.
func eventsWatchWithoutReporter(w eventsWorld, insurance func(bool, uint32) (exchange.Question, string)) {
	ctx, holder := w.t.Context(), w.Nodes[demodata.Renshe]
	before := must(os.ReadFile(w.Site(demodata.Renshe).Config))(w.t)
	w.configure(demodata.Renshe, func(cfg *host.Config) {
		for i, s := range cfg.Systems {
			cfg.Systems[i].Scopes = slices.DeleteFunc(s.Scopes, func(s server.Scope) bool { return s == server.ScopeChange })
		}
	})
	must(holder.ReloadSystems(ctx))(w.t)
	q, _ := insurance(true, 5)
	counter := w.Clients[demodata.Zhujian]
	_, err := counter.Once().CreateWatch(ctx, "unreported", q)
	if e := exchange.AsError(err); e == nil || e.Code != exchange.CodeSource {
		w.t.Errorf("a watch that nobody would report to: %v", err)
	}
	w.must(os.WriteFile(w.Site(demodata.Renshe).Config, before, 0o600))
	for _, hold := range must(holder.ReloadSystems(ctx))(w.t).Holds {
		must(admin.ConfirmRestoreHold().Call(ctx, w.Admin(w.t, demodata.Renshe), hold.Name))(w.t)
	}
	watch := must(counter.CreateWatch(ctx, "unreported", q))(w.t)
	if watch.State != exchange.WatchActive {
		w.t.Errorf("the retry gives %+v", watch)
	}
	must(counter.CancelWatch(ctx, watch.ID))(w.t)
}

func eventsWatchEvidence(w eventsWorld, index uint64) {
	var file []byte
	wait.For(w.t, "the access is cosigned", func() (err error) {
		file, err = w.Clients[demodata.Zhujian].Evidence(w.t.Context(), index)
		return err
	})
	trustFile := filepath.Join(w.Dir, "trust.json")
	raw, err := os.ReadFile(trustFile)
	w.must(err)
	trust, err := verify.ParseTrust(raw)
	w.must(err)
	report, err := verify.Check(bytes.NewReader(file), int64(len(file)), trust,
		verify.Options{Evaluator: rejudge.New()})
	w.must(err)
	if text, _ := json.Marshal(report); !bytes.Contains(text, []byte(`"status:changed"`)) ||
		!bytes.Contains(text, []byte(`"judged":true`)) {
		w.t.Errorf("the access is not re-evaluated as a watch: %s", text)
	}
	e2etest.VerifyInPython(w.t, file, trustFile)
}

// eventsWatchErasure checks that a watch's access has a notice of its own, which an erasure leaves until its delivery.
func eventsWatchErasure(w eventsWorld, index uint64) {
	notice := func() (found exchange.OwedNotice) {
		list, _, err := w.Clients[demodata.Zhujian].DueNotices(w.t.Context(), exchange.Page{Limit: 200})
		w.must(err)
		if i := slices.IndexFunc(list, func(n exchange.OwedNotice) bool { return n.Receipt.Index == index }); i >= 0 {
			found = list[i]
		}
		return found
	}
	owed := notice()
	if !strings.Contains(owed.TextEN, "has changed, without its value") {
		w.t.Fatalf("the notice is %+v", owed)
	}
	due := func() int {
		_, metrics := w.Call(w.t, demodata.Zhujian, "GET", "/metrics", "", nil)
		_, rest, _ := strings.Cut(string(metrics), "\nxinqiao_notices_undelivered{state=\"due\"} ")
		n := -1
		fmt.Sscan(rest, &n)
		return n
	}
	list, _, err := w.Clients[demodata.Zhujian].DueNotices(w.t.Context(), exchange.Page{Limit: 200})
	w.must(err)
	wait.Until(w.t, "the notices are counted", func() bool { return due() == len(list) })
	_, err = w.Erase(w.t, demodata.Zhujian, index, ledger.EraseCourt)
	w.must(err)
	if kept := notice(); kept.ID != owed.ID {
		w.t.Fatalf("after the erasure, the notice is %+v", kept)
	}
	delivery := exchange.Delivery{Channel: "sms", At: w.Now()}
	_, err = w.Clients[demodata.Zhujian].DeliverNotice(w.t.Context(), owed.ID, delivery)
	w.must(err)
	if _, err = w.Clients[demodata.Zhujian].DeliverNotice(w.t.Context(), owed.ID, delivery); !exchange.Is(err, exchange.NotFound) {
		w.t.Errorf("the delivered notice of an erased access stays: %v", err)
	}
	wait.Until(w.t, "the notice is deleted", func() bool { return due() == len(list)-1 })
}
