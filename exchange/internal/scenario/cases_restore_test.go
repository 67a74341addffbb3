package scenario_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/replica"
)

// addKiosk gives the housing department a second system, until remove is called.
func (c counter) addKiosk(t *testing.T) (kiosk counter, remove func()) {
	reload := func(config []byte) {
		must(0, os.WriteFile(c.Site(demodata.Zhujian).Config, config, 0o600))(t)
		must(c.Nodes[demodata.Zhujian].ReloadSystems(t.Context()))(t)
	}
	before := must(os.ReadFile(c.Site(demodata.Zhujian).Config))(t)
	cfg := c.Config(t, demodata.Zhujian)
	cfg.Systems = append(cfg.Systems, host.System{Name: "kiosk", Scopes: cfg.Systems[0].Scopes,
		Token: fmt.Sprintf("%x", gm.Emmansun().Sum([]byte("token-of-kiosk"))), Expires: cfg.Systems[0].Expires})
	reload(must(yaml.Marshal(cfg))(t))
	roots := c.HTTP.Transport.(*http.Transport).TLSClientConfig.RootCAs
	return counter{c.Cluster, client.New(c.Site(demodata.Zhujian).URL, roots, "token-of-kiosk")},
		func() { reload(before) }
}

// restored restores the housing department after decisions that have no ledger entry, while one holder is down.
func (c counter) restored(t *testing.T) {
	ctx := t.Context()
	open := must(c.SubmitCase(ctx, demo.SignOnPaper(c.alone(t, "ZJ-CASE-90", onPaper("contributions")))))(t)
	marriage := needOf(t, open, "applicant", "marriage").Answer
	due, _, err := c.DueNotices(ctx, exchange.Page{Limit: 1})
	deferred := must(due, err)(t)[0].ID

	rejected := must(c.SubmitCase(ctx, demo.SignOnPaper(c.alone(t, "ZJ-CASE-92", nil))))(t)

	mistyped, rejectName := c.rejectLater(t)

	// The backup has a case that has sent nothing yet. Its system then loses its access.
	kiosk, remove := c.addKiosk(t)
	pending := demo.SignOnPaper(kiosk.alone(t, "ZJ-CASE-91", nil))
	var rounds atomic.Int32
	stored, proceed := make(chan struct{}), make(chan struct{})
	noteStored := sync.OnceFunc(func() { close(stored) })
	hook := func(_ exchange.Dept, point string) {
		switch point {
		case "case-after-store":
			noteStored()
			<-proceed
		case "case-after-requests":
			rounds.Add(1)
		}
	}
	c.OnCrashPoint.Store(&hook)
	defer c.OnCrashPoint.Store(nil)
	submitted := make(chan error, 1)
	go func() {
		_, err := kiosk.SubmitCase(ctx, pending)
		submitted <- err
	}()
	release := sync.OnceFunc(func() { close(proceed) })
	defer release()
	select {
	case <-stored:
	case err := <-submitted:
		t.Fatalf("the case was not stored: %v", err)
	}
	restore := backUp(t, c.Cluster, demodata.Zhujian)
	remove()
	release()
	must(0, <-submitted)(t)

	disposal := exchange.DisposalForm{Accesses: []uint64{marriage.Receipt.Index}, How: exchange.Destroyed}
	must(c.Dispose(ctx, disposal))(t)
	must(c.DeferNotice(ctx, deferred, exchange.Deferral{Reason: exchange.Confidentiality, Until: c.Now().Add(time.Hour),
		Supervisor: c.supervisor(t)}))(t)
	rejection := cases.Closing{Operator: handler, Result: cases.Rejected, Reason: "income above the limit"}
	rejected = must(c.DecideCase(ctx, rejected.ID, rejection))(t)
	lost := must(c.SubmitCase(ctx, c.underName(t, "ZJ-CASE-94", demo.HusbandName, "contributions", "income")))(t)
	wantWatchRefused := c.cancelWatch(t)
	rejectName()
	c.Stop(t, demodata.Shuiwu)
	restore()
	c.wantStillClosed(t, rejected, rejection)
	wantWatchRefused()
	wantName(t, must(c.Case(ctx, mistyped.ID))(t), cases.NameDiffers)
	_, err = c.Answer(ctx, needOf(t, mistyped, "applicant", "marriage").Exchange)
	wantError(t, err, exchange.CodeCaseState, "")
	c.wantNoWayAround(t, mistyped)

	wait.Until(t, "the disposed response is gone", func() bool {
		_, err := c.Answer(ctx, marriage.ID)
		if err == nil {
			t.Fatal("the restored node returns a response that was disposed of")
		}
		return exchange.Is(err, exchange.NotFound)
	})
	due, _, err = c.DueNotices(ctx, exchange.Page{})
	if slices.ContainsFunc(must(due, err)(t), func(n exchange.OwedNotice) bool { return n.ID == deferred }) {
		t.Error("the deferred notice is due")
	}
	holds := must(admin.ListRestoreHolds().Call(ctx, c.Admin(t, demodata.Zhujian), admin.None{}))(t)
	if slices.ContainsFunc(holds, func(h admin.RestoreHold) bool { return h.Reason == admin.HoldNotices }) {
		t.Errorf("holds: %v", holds)
	}
	c.awaitsHolder(t, open)
	c.wantNoWayAround(t, lost)

	before := rounds.Load()
	wait.Until(t, "the node has continued the pending case", func() bool { return rounds.Load() > before })
	if rows := accessesIn(t, c.Cluster, demodata.Gongan, "ZJ-CASE-91"); len(rows) != 0 {
		t.Errorf("%d accesses for a system that has lost its access", len(rows))
	}
	for _, h := range holds {
		must(admin.ConfirmRestoreHold().Call(ctx, c.Admin(t, demodata.Zhujian), h.Name))(t)
	}
	wait.Until(t, "the restored node votes", func() bool {
		return !replica.Rejoining(filepath.Join(c.Config(t, demodata.Zhujian).Data, "raft"))
	})
}

// wantStillClosed checks a case whose closing a restore has lost, and repeats the closing to bring its reason back.
func (c counter) wantStillClosed(t *testing.T, before cases.Case, closing cases.Closing) {
	got := must(c.Case(t.Context(), before.ID))(t)
	if got.State != cases.Closed || !reflect.DeepEqual(got.Form, before.Form) || got.Decision == nil ||
		*got.Decision != (cases.Decision{Result: closing.Result, At: before.Decision.At}) {
		t.Errorf("the closed case is %s, with the decision %+v and the form %v", got.State, got.Decision, got.Form)
	}
	other := cases.Closing{Operator: handler, Result: cases.Withdrawn}
	if _, err := c.DecideCase(t.Context(), before.ID, other); !exchange.Is(err, exchange.Conflict) {
		t.Errorf("another decision: %v", err)
	}
	if got = must(c.DecideCase(t.Context(), before.ID, closing))(t); *got.Decision != *before.Decision {
		t.Errorf("after repeating the closing: %+v", got.Decision)
	}
}

// cancelWatch creates a watch and cancels it. Its result retries the creation.
func (c counter) cancelWatch(t *testing.T) (wantRefused func()) {
	q, _ := eventsWorld{Cluster: c.Cluster, t: t}.consent(c.Client, demodata.Renshe, demodata.InsuranceRecord,
		demo.Wife(),
		"status", true, 5)
	must(c.CancelWatch(t.Context(), must(c.CreateWatch(t.Context(), "cancelled-watch", q))(t).ID))(t)
	return func() {
		_, err := c.CreateWatch(t.Context(), "cancelled-watch", q)
		if !exchange.Is(err, exchange.Conflict) || !strings.Contains(err.Error(), "cancelled") {
			t.Errorf("a retry of the cancelled watch: %v", err)
		}
	}
}

func (c counter) supervisor(t *testing.T) exchange.Operator {
	operators := c.Config(t, demodata.Zhujian).Operators
	return operators[slices.IndexFunc(operators, func(o host.Operator) bool { return o.Role == "supervisor" })].ID
}

// awaitsHolder hides only the material of the holder that is down, and lets a withdrawal through.
func (c counter) awaitsHolder(t *testing.T, open cases.Case) {
	ctx := t.Context()
	line := lineOf(t, open.Parties[0], cases.MainLine, demodata.Minzheng, demodata.Zhujian)
	got := must(c.WithdrawLine(ctx, open.ID,
		cases.Withdrawal{Party: "applicant", Line: line.Number, Officer: handler}))(t)
	wantNeed(t, got, "applicant", "household", cases.Fetched, "")
	wantNeed(t, got, "applicant", "income", cases.Waiting, "holder-unavailable")
	c.Start(t, demodata.Shuiwu)
	c.Ready(t)
	c.await(t, open.ID, "the holder's return shows its material again", func(got cases.Case) bool {
		return needOf(t, got, "applicant", "income").Status == cases.Fetched
	})
}
