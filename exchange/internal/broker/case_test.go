package broker

import (
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/store"
)

// thrice is a rule by which somebody's record may be read three times in a case.
var thrice = []string{"per_case: 10", "per_case: 3"}

// readIn asks about somebody in a case, on a consent of its own.
func (w *world) readIn(number exchange.Case, s exchange.Subject, want ...exchange.Code) {
	w.t.Helper()
	f, q := w.form(3), question("")
	f.Case, f.Subject, q.Case, q.Subject = number, s, number, s
	q.Authority = must[exchange.AuthorityInfo](w.t)(w.sites[asker].broker.consents.Register(w.t.Context(), "counter", rand.Text(), f)).ID
	w.wantCodes(codesIn(must[exchange.Answer](w.t)(w.askWith(rand.Text(), q)).Reasons), want...)
}

// duty registers a statutory duty for the usual case.
func (w *world) duty(reads uint32) string {
	w.t.Helper()
	f := exchange.DutyForm{Covered: w.form(reads).Covered, Statutes: []exchange.Statute{{Act: "housing act", Article: "Art. 7", Duty: "to verify the marriage"}}}
	return must[exchange.AuthorityInfo](w.t)(w.sites[asker].broker.consents.RegisterDuty(w.t.Context(), "counter", rand.Text(), f)).ID
}

// TestCaseReads: a department gets no more reads in a case by registering more consents or
// duties for it, by waiting, or by a restart of the holder. Another case and another person
// have reads of their own. The account goes once the law does not keep the reads on record.
func TestCaseReads(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule(thrice...)
		s := w.sites[holder]
		w.readIn(testCase, wife())
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("duty", question(w.duty(3)))).Reasons))
		s.restart()
		w.readIn(testCase, wife())
		w.readIn(testCase, wife(), exchange.DenyExhausted)
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("another duty", question(w.duty(3)))).Reasons), exchange.DenyExhausted)
		w.readIn("ZJ-OTHER", wife())
		w.readIn(testCase, stranger())
		w.pass(31 * 24 * time.Hour)
		w.readIn(testCase, wife(), exchange.DenyExhausted)
		if n := w.released(holder); n != 5 {
			t.Errorf("%d reads were answered", n)
		}
		kept := func(want int) {
			t.Helper()
			w.ok(s.broker.forget(t.Context()))
			if n := len(s.store.rows[store.KindUse]); n != want {
				t.Errorf("%d accounts, want %d", n, want)
			}
		}
		w.advance(2 * 365 * 24 * time.Hour)
		kept(3)
		w.advance(366 * 24 * time.Hour)
		kept(0)
	})
}

// TestCaseReadsAtOnce: of 20 questions at once, on a consent and on a duty of one case, as
// many are answered as the case has reads.
func TestCaseReadsAtOnce(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		records := []string{w.consent(10), w.duty(10)}
		var mu sync.Mutex
		var all sync.WaitGroup
		outcomes := map[exchange.Outcome]int{}
		for i := range 20 {
			all.Go(func() {
				a, err := w.askWith(fmt.Sprint("key", i), question(records[i%2]))
				if err != nil {
					t.Error(err)
				}
				mu.Lock()
				defer mu.Unlock()
				outcomes[a.Outcome]++
			})
		}
		all.Wait()
		if outcomes[exchange.Allowed] != 10 || outcomes[exchange.Refused] != 10 || w.released(holder) != 10 {
			t.Errorf("%v, %d released", outcomes, w.released(holder))
		}
	})
}

// TestCaseReadGivenBack: an answer whose entry never came to stand was no read.
func TestCaseReadGivenBack(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule(thrice...)
		id, crash := w.consent(3), errors.New("crash")
		w.sites[holder].once("holder-after-outbox", func() { panic(crash) })
		func() {
			defer func() {
				if p := recover(); p != crash {
					t.Errorf("the node did not stop: %v", p)
				}
			}()
			_, _ = w.askWith("given up", question(id))
		}()
		w.sites[holder].restart()
		w.sites[asker].restart()
		w.readIn(testCase, wife())
		w.readIn(testCase, wife())
		w.readIn(testCase, wife(), exchange.DenyExhausted) // the lost one may still be recorded
		w.pass(entryWithin)
		w.readIn(testCase, wife())
		w.readIn(testCase, wife(), exchange.DenyExhausted)
	})
}

// TestCaseReadsJudgedAgain: whoever has the evidence comes to the same denial, and a draft with
// no such limit would have allowed it.
func TestCaseReadsJudgedAgain(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule("per_case: 10", "per_case: 1")
		for i, want := range [][]exchange.Code{nil, {exchange.DenyExhausted}} {
			w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith(fmt.Sprint(i), question(w.duty(1)))).Reasons), want...)
		}
		w.wantJudged("", "")
		w.wantRange("", "")
		w.wantRejudged(w.draft(holder, "per_case: 10", "per_case: 1"), "allowed", "exhausted")
		w.wantRejudged(w.draft(holder, "per_case: 10, ", ""), "allowed", "exhausted -> allowed")
	})
}
