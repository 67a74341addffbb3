package broker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy"
)

// A backup is a copy of the requester's records, with the marks made since.
type backup struct {
	*world
	rows    map[string]map[string][]byte
	since   lifecycle.Restore
	holders func(reply []byte, err error) ([]byte, error) // optional: what becomes of a holder's reply
}

func cloneRows(rows map[string]map[string][]byte) map[string]map[string][]byte {
	all := map[string]map[string][]byte{}
	for kind, table := range rows {
		all[kind] = maps.Clone(table)
	}
	return all
}

func (w *world) backUp() *backup {
	s := w.sites[asker]
	b := &backup{world: w, rows: cloneRows(s.store.rows),
		since: lifecycle.Restore{Entries: s.ledger.Size(), AllMarked: true}}
	b.connect()
	return b
}

// noNotes is the reply of a holder that has no note of any disposal.
func noNotes() []byte { return canon.MustMarshal(struct{}{}) }

func (b *backup) connect() {
	requester := b.sites[asker].reconfigure(func(c *siteConfig) {
		c.Send = func(ctx context.Context, to exchange.Dept, message []byte) ([]byte, error) {
			if to != holder {
				return noNotes(), nil
			}
			reply, err := b.sites[to].broker.disposals.Receive(ctx, asker, message)
			if b.holders != nil {
				return b.holders(reply, err)
			}
			return reply, err
		}
	})
	requester.member.Mark = func(_ context.Context, m lifecycle.Mark) error {
		b.since.Marks = append(b.since.Marks, m)
		return nil
	}
}

// putBack restores the records and reconciles them, and returns the holds.
func (b *backup) putBack() (*Broker, []string) {
	b.delivered()
	s := b.sites[asker]
	s.store.rows = cloneRows(b.rows)
	b.connect()
	holds := must[[]string](b.t)(s.broker.member.Lifecycle.Reconcile(b.t.Context(), b.since))
	b.ok(s.broker.recovery.Update(func(s *recovery.State) { s.Holds = holds }))
	return s.broker, holds
}

func (b *backup) run() (stop func()) {
	ctx, cancel := context.WithCancel(b.t.Context())
	var running sync.WaitGroup
	running.Go(func() { b.sites[asker].broker.disposals.Run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

func (w *world) dispose(a exchange.Answer) {
	w.t.Helper()
	form := exchange.DisposalForm{Accesses: []uint64{a.Receipt.Index}, How: exchange.Destroyed}
	must[exchange.Certified](w.t)(w.sites[asker].broker.Dispose(w.t.Context(), "counter", form))
}

func (w *world) read(a exchange.Answer) error {
	_, err := w.sites[asker].broker.Answered(w.t.Context(), "counter", a.ID)
	return err
}

func (w *world) wantOnly(kept, gone exchange.Answer) {
	w.t.Helper()
	if errKept, errGone := w.read(kept), w.read(gone); errKept != nil || !exchange.Is(errGone, exchange.NotFound) {
		w.t.Errorf("the kept response: %v; the disposed one: %v", errKept, errGone)
	}
}

func TestARestoreUndoesNoDecision(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, scenario := range map[string]func(*testing.T, *world){
		"a disposal comes back from the holder":                disposalFromHolder,
		"a disposal comes back from the ledger":                disposalFromLedger,
		"a restored holder is told again":                      disposalAfterBothRestores,
		"a consent that was withdrawn before its registration": earlyWithdrawalAfterRestore,
		"a retry before the deletion sends nothing":            retryBeforeDeletion,
		"a retry waits for the holder's notes":                 retryBeforeNotes,
		"a retried registration revives nothing":               registrationsAfterRestore,
		"a retry does not queue a cancelled request":           newerCancellation,
		"a holder cannot make a disposal up":                   forgedDisposal,
		"notices and their deferrals":                          deferralsAfterRestore,
		"without marks an officer decides":                     unmarkedDeferrals,
		"a long overdue notice is due again":                   overdueAfterRestore,
		"an erased access is named unless it had expired":      erasedAccess,
		"the erased access of a court is named":                erasedCourtAccess,
		"refusals and cancellations":                           refusalsAfterRestore,
		"a restored holder counts the reads it had":            limitsAfterRestore,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, scenario)
		})
	}
}

func disposalFromHolder(t *testing.T, w *world) {
	kept, gone := w.asks(asker, "ZJ-1"), w.asks(asker, "ZJ-2")
	b := w.backUp()
	w.dispose(gone)
	w.dispose(w.asks(asker, "ZJ-3"))
	var down atomic.Bool
	down.Store(true)
	b.holders = func(reply []byte, err error) ([]byte, error) {
		if down.Load() {
			return nil, errDisk
		}
		return reply, err
	}
	b.putBack()
	stop := b.run()
	for _, a := range []exchange.Answer{kept, gone} {
		if err := w.read(a); !exchange.Is(err, exchange.Unavailable) || !strings.Contains(err.Error(), string(holder)) {
			t.Errorf("while the holder is down: %v", err)
		}
	}
	w.ok(w.read(w.asks(asker, "ZJ-4")))
	stop()

	down.Store(false)
	b.connect() // a restart
	stop = b.run()
	w.wantOnly(kept, gone)
	stop()
	w.wantRows(asker, map[string]int{store.KindAnswer: 2})
	if n := w.certified(); n != 2 {
		t.Errorf("%d certificates for 2 disposals", n)
	}
	w.wantRows(holder, map[string]int{store.KindRestore: 0})
}

// retryBeforeDeletion retries when the signed request has expired, so that it would be signed and answered anew.
func retryBeforeDeletion(t *testing.T, w *world) {
	q := question(w.consent(5))
	w.erase(holder, entryOf(t, must[exchange.Answer](t)(w.askWith("k", q))))
	w.pass(time.Hour)
	if a, err := w.askWith("k", q); err == nil || exchange.AsError(err).Code != exchange.CodeErased {
		t.Errorf("a retry of the erased request: %+v, %v", a.Fields, err)
	}
	if n := len(w.accesses(holder)); n != 1 {
		t.Errorf("%d accesses for 1 request", n)
	}
}

// retryBeforeNotes retries a disposed request while the restored node is still asking the holder.
func retryBeforeNotes(t *testing.T, w *world) {
	q := question(w.consent(5))
	gone := must[exchange.Answer](t)(w.askWith("k", q))
	b := w.backUp()
	w.dispose(gone)
	w.pass(time.Hour)
	b.putBack()
	_, result := w.askInBackground("k", q)
	synctest.Wait()
	defer b.run()()
	if got := result(); got.err == nil || exchange.AsError(got.err).Code != exchange.CodeErased {
		t.Errorf("a retry of the disposed request: %+v, %v", got.answer.Fields, got.err)
	}
	if n := len(w.accesses(holder)); n != 1 {
		t.Errorf("%d accesses for 1 request", n)
	}
}

func disposalFromLedger(t *testing.T, w *world) {
	kept, gone := w.asks(asker, "ZJ-1"), w.asks(asker, "ZJ-2")
	b := w.backUp()
	b.holders = func([]byte, error) ([]byte, error) { return noNotes(), nil }
	w.dispose(gone)
	w.certified()
	requester, _ := b.putBack()
	defer b.run()()
	w.ok(requester.disposals.CertifiedHere(holder, []ledger.ID{entryOf(t, gone)}))
	w.wantOnly(kept, gone)
	if n := w.certified(); n != 1 {
		t.Errorf("%d certificates for 1 disposal", n)
	}
	w.wantRows(asker, map[string]int{store.KindAnswer: 1, store.KindDisposed: 0})
}

func disposalAfterBothRestores(t *testing.T, w *world) {
	kept, gone := w.asks(asker, "ZJ-1"), w.asks(asker, "ZJ-2")
	b := w.backUp()
	var told atomic.Int32
	b.holders = func(reply []byte, err error) ([]byte, error) {
		told.Add(1)
		return reply, err
	}
	w.dispose(gone)
	stop := b.run()
	wait.Until(t, "the requester has repeated its note after its start", func() bool { return told.Load() == 2 })

	h := w.sites[holder]
	h.store.mu.Lock()
	delete(h.store.rows, store.KindRestore)
	h.store.mu.Unlock()
	must[[]byte](t)(w.sites[asker].broker.disposals.Receive(t.Context(), holder, canon.MustMarshal(struct{}{})))
	wait.Until(t, "the requester has told the restored holder", func() bool { return told.Load() == 3 })
	stop()
	b.putBack()
	defer b.run()()
	w.wantOnly(kept, gone)
}

func earlyWithdrawalAfterRestore(t *testing.T, w *world) {
	ca := w.citizens()
	ca.trust()
	ca.revoke()
	form, withdrawal := ca.certify(wife(), 24*time.Hour).consent(w.ownForm(5))
	b := w.backUp()
	requester := w.sites[asker].broker
	id, _, err := requester.member.Reader.OwnID(*form.Signature)
	w.ok(err)
	if _, err := requester.consents.WithdrawSigned(t.Context(), "app", id.String(), withdrawal); !exchange.Is(err,
		exchange.NotFound) {
		t.Fatal(err)
	}
	b.putBack()
	if info, err := w.register("late", form); !exchange.Is(err, exchange.Conflict) {
		t.Errorf("registered after the restore: %+v, %v", info, err)
	}
}

func forgedDisposal(t *testing.T, w *world) {
	kept, gone := w.asks(asker, "ZJ-1"), w.asks(asker, "ZJ-2")
	b := w.backUp()
	w.dispose(gone)
	b.holders = func(reply []byte, _ error) ([]byte, error) {
		var m map[int][]map[int][]byte
		err := canon.Unmarshal(reply, &m)
		id := entryOf(t, kept)
		m[1] = append(m[1], map[int][]byte{1: id[:], 2: m[1][0][2]})
		return canon.MustMarshal(m), err
	}
	b.putBack()
	defer b.run()()
	w.wantOnly(kept, gone)
	_, err := w.sites[holder].broker.disposals.Receive(t.Context(), asker, []byte("no CBOR"))
	if !exchange.Is(err, exchange.Invalid) {
		t.Errorf("a malformed message: %v", err)
	}
}

func (w *world) wantDue(want ...exchange.Answer) {
	w.t.Helper()
	if due := w.due(); !slices.EqualFunc(due, want, func(n exchange.OwedNotice, a exchange.Answer) bool {
		return n.ID == a.ID
	}) {
		w.t.Errorf("%d notices are due, want %d: %+v", len(due), len(want), due)
	}
}

func deferralsAfterRestore(t *testing.T, w *world) {
	older := w.asks(asker, "ZJ-1")
	b := w.backUp()
	w.advance(time.Second)
	newer := w.asks(asker, "ZJ-2")
	w.advance(time.Second)
	plain := w.asks(asker, "ZJ-3")
	for _, a := range []exchange.Answer{older, newer} {
		d := exchange.Deferral{Reason: exchange.ObstructsDuty, Until: w.now().Add(time.Minute), Supervisor: boss}
		must[exchange.OwedNotice](t)(w.sites[asker].broker.notices.Defer(t.Context(), "counter", a.ID, d))
	}
	if _, holds := b.putBack(); len(holds) > 0 {
		t.Errorf("holds: %v", holds)
	}
	w.restore(asker, func([]byte) {})
	w.wantDue(plain)
	w.advance(time.Minute)
	if due := w.due(); len(due) != 3 {
		t.Errorf("%d notices are due after the deferrals, want 3", len(due))
	}
}

func unmarkedDeferrals(t *testing.T, w *world) {
	b := w.backUp()
	b.since.AllMarked = false
	if _, holds := b.putBack(); len(holds) > 0 {
		t.Errorf("holds without any notice: %v", holds)
	}
	a := w.asks(asker, "ZJ-1")
	requester, holds := b.putBack()
	w.restore(asker, func([]byte) {})
	_, _, err := requester.notices.Due(t.Context(), exchange.Page{})
	if !slices.Equal(holds, []string{"notices"}) || exchange.AsError(err).Code != exchange.CodeRestored {
		t.Errorf("holds %v, and the list gives %v", holds, err)
	}
	w.ok(requester.recovery.Update(func(s *recovery.State) { s.Holds = nil }))
	w.wantDue(a)
}

func erasedCourtAccess(t *testing.T, w *world) {
	order := w.courtOrder()
	b := w.backUp()
	a := must[exchange.Answer](t)(w.askWith("read", question(w.registerOrder("order", order).ID)))
	w.erase(asker, entryOf(t, a))
	if _, holds := b.putBack(); !slices.Equal(holds, []string{fmt.Sprint("notice:", a.Receipt.Index)}) {
		t.Errorf("holds: %v", holds)
	}
}

func overdueAfterRestore(t *testing.T, w *world) {
	b := w.backUp()
	a := w.asks(asker, "ZJ-1")
	w.pass(40 * 24 * time.Hour)
	b.putBack()
	w.restore(asker, func([]byte) {})
	w.wantDue(a)
}

func erasedAccess(t *testing.T, w *world) {
	b := w.backUp()
	a, old := w.asks(asker, "ZJ-1"), w.asks(asker, "ZJ-2")
	w.erase(holder, entryOf(t, a))
	w.pass(40 * 24 * time.Hour)
	expiry := w.erasure(holder, entryOf(t, old))
	expiry.Erase.Reason = ledger.EraseRetention
	w.ok(w.sites[holder].broker.member.Append(t.Context(), "test", expiry))
	if _, holds := b.putBack(); !slices.Equal(holds, []string{fmt.Sprint("notice:", a.Receipt.Index)}) {
		t.Errorf("holds: %v", holds)
	}
}

func refusalsAfterRestore(t *testing.T, w *world) {
	ctx := t.Context()
	q := question(w.consent(5))
	w.sites[holder].source.fail = errDisk
	queued := w.askLater(q)
	earlier := exchange.Refusal{Provider: holder, Subject: stranger(), Purposes: []exchange.Purpose{purpose}}
	later := exchange.Refusal{Provider: holder, Subject: wife(), Purposes: []exchange.Purpose{purpose}}
	must[time.Time](t)(w.sites[asker].broker.consents.Refuse(ctx, "counter", earlier))
	b := w.backUp()
	requester := w.sites[asker].broker
	until := must[time.Time](t)(requester.consents.Refuse(ctx, "counter", later))
	w.ok(errors.Join(requester.consents.Reconsider(ctx, "counter", handler, earlier),
		requester.Cancel(ctx, "counter", queued)))

	requester, _ = b.putBack()
	w.sites[holder].source.fail = nil
	w.asked(time.Minute)
	if n := w.released(asker); n != 0 {
		t.Errorf("a cancelled request got %d responses", n)
	}
	refused := func(f exchange.Refusal) time.Time {
		return must[time.Time](t)(requester.consents.Refused(ctx, "counter", f))
	}
	if !refused(later).Equal(until) || !refused(earlier).IsZero() {
		t.Errorf("refused until %v, and after reconsidering until %v", refused(later), refused(earlier))
	}
	w.ok(requester.consents.Reconsider(ctx, "counter", handler, later))
	if until := must[time.Time](t)(requester.consents.Refuse(ctx, "counter",
		earlier)); !refused(earlier).Equal(until) ||
		!refused(later).IsZero() {
		t.Error("a restored decision overrides a newer one")
	}
}

func registrationsAfterRestore(t *testing.T, w *world) {
	b, form := w.backUp(), w.form(5)
	register := func(key string) exchange.AuthorityInfo {
		form.Evidence = []string{fmt.Sprintf("%x", w.engine.Sum([]byte(key)))}
		return must[exchange.AuthorityInfo](t)(w.register(key, form))
	}
	ids := map[string]string{}
	for _, key := range []string{"withdrawn", "narrowed", "untouched"} {
		ids[key] = register(key).ID
	}
	requester := w.sites[asker].broker
	must[exchange.AuthorityInfo](t)(requester.consents.Withdraw(t.Context(), "counter", ids["withdrawn"], atWindow,
		"moved"))
	w.narrow(ids["narrowed"], oneField())
	b.putBack()
	for key, want := range map[string]policy.AuthorityState{"withdrawn": policy.StateWithdrawn,
		"narrowed": policy.StateInvalid, "untouched": policy.StateActive} {
		info := register(key)
		if info.State != string(want) || (info.ID == ids[key]) == (key == "untouched") {
			t.Errorf("a retry of the %s consent %s: %+v", key, ids[key], info)
		}
	}
	requester = w.sites[asker].broker
	must[exchange.AuthorityInfo](t)(requester.consents.Withdraw(t.Context(), "counter", ids["untouched"], atWindow,
		"moved"))
	if info := register("untouched"); info.State != "withdrawn" {
		t.Errorf("the withdrawal of a lost consent has left its replacement %s", info.State)
	}
	if info := register("new"); info.State != string(policy.StateActive) {
		t.Errorf("a new consent: %+v", info)
	}
}

func newerCancellation(t *testing.T, w *world) {
	q := question(w.consent(5))
	b := w.backUp()
	w.sites[holder].source.fail = errDisk
	w.ok(w.sites[asker].broker.Cancel(t.Context(), "counter", w.askLater(q)))
	requester, _ := b.putBack()
	w.sites[holder].source.fail = nil
	if a, err := requester.AskLater(t.Context(), "counter", "later", q); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("a retry of the cancelled request: %+v, %v", a.Outcome, err)
	}
}

func limitsAfterRestore(_ *testing.T, w *world) {
	w.publishRule(daily...)
	q := question("")
	w.wantCodes(w.reading(q))
	w.restore(holder, func([]byte) {}, store.KindBody, store.KindUse)
	w.wantCodes(w.reading(q))
	w.restore(holder, func([]byte) {}, store.KindBody, store.KindUse)
	w.wantCodes(w.reading(q), exchange.DenyExhausted)
}
