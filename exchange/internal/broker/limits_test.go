package broker

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// daily is a rule by which an operator may read twice a day, and else without limit.
var daily = []string{"per_case: 10, batch: 1", "per_officer_day: 2"}

// reading asks under a consent of its own and returns the codes of the denial, none if it
// was answered.
func (w *world) reading(q exchange.Question) []exchange.Code {
	w.t.Helper()
	f := w.form(5)
	f.Subject, f.Case = q.Subject, q.Case
	q.Authority = must[exchange.AuthorityInfo](w.t)(w.sites[asker].broker.consents.Register(w.t.Context(), "counter", rand.Text(), f)).ID
	return codesIn(must[exchange.Answer](w.t)(w.askWith(rand.Text(), q)).Reasons)
}

func (w *world) wantCodes(got []exchange.Code, want ...exchange.Code) {
	w.t.Helper()
	if !slices.Equal(got, want) {
		w.t.Errorf("denied because of %v, want %v", got, want)
	}
}

// TestOfficerDay: the limit of a day holds over consents, people and restarts, for each
// department by itself, until midnight in Beijing; then it is forgotten.
func TestOfficerDay(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule(daily...)
		s, q := w.sites[holder], question("")
		w.wantCodes(w.reading(q))
		s.restart()
		unknown := q
		unknown.Subject = stranger() // no record is an answer as well
		w.wantCodes(w.reading(unknown))
		for range 2 {
			s.restart()
			w.wantCodes(w.reading(q), exchange.DenyExhausted)
		}
		if n := w.released(holder); n != 2 {
			t.Errorf("%d reads of 2 were answered", n)
		}
		w.pass(7*time.Hour - time.Second) // 17:00 in Beijing
		w.wantCodes(w.reading(q), exchange.DenyExhausted)
		w.ok(s.broker.forget(t.Context()))
		if n := len(s.store.rows[store.KindUse]); n != 1 {
			t.Errorf("%d accounts before midnight", n)
		}
		w.pass(time.Second)
		w.ok(s.broker.forget(t.Context()))
		if n := len(s.store.rows[store.KindUse]); n != 0 {
			t.Errorf("%d accounts after midnight", n)
		}
		w.wantCodes(w.reading(q))
	})
}

// TestLastReadGoesToOne: of many requests at once as many are answered as there are reads
// left, whoever comes first.
func TestLastReadGoesToOne(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule(daily...)
		w.wantCodes(w.reading(question("")))
		q := question(w.consent(10))
		var mu sync.Mutex
		var all sync.WaitGroup
		outcomes := map[exchange.Outcome]int{}
		for i := range 8 {
			all.Go(func() {
				a, err := w.askWith(fmt.Sprint("key", i), q)
				if err != nil {
					t.Error(err)
				}
				mu.Lock()
				defer mu.Unlock()
				outcomes[a.Outcome]++
			})
		}
		all.Wait()
		if outcomes[exchange.Allowed] != 1 || outcomes[exchange.Refused] != 7 || w.released(holder) != 2 {
			t.Errorf("%v, %d released", outcomes, w.released(holder))
		}
	})
}

// TestReadsOverCrashes: wherever the holder stops or what the decision rests on changes,
// the request that is sent again is answered and counts once. One that is not sent again
// counts only if its entry stands.
func TestReadsOverCrashes(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	crash := errors.New("crash")
	for _, test := range []struct {
		point    string
		recorded bool
	}{{"holder-after-fetch", false}, {"holder-before-outbox", false}, {"holder-after-outbox", false}, {"holder-after-append", true}, {"holder-before-reply", true}} {
		stop := func(w *world, id string) {
			s := w.sites[holder]
			s.once(test.point, func() { panic(crash) })
			func() {
				defer func() {
					if p := recover(); p != crash {
						t.Errorf("the node did not stop: %v", p)
					}
				}()
				_, _ = w.askWith("stopped", question(id))
			}()
			s.restart()
			w.sites[asker].restart()
		}
		t.Run(test.point+"/sent again", func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.publishRule(daily...)
				id := w.consent(5)
				stop(w, id)
				for range 2 {
					if a := must[exchange.Answer](t)(w.askWith("stopped", question(id))); a.Outcome != exchange.Allowed {
						t.Fatalf("denied: %v", a.Reasons)
					}
				}
				w.wantCodes(w.reading(question("")))
				w.wantCodes(w.reading(question("")), exchange.DenyExhausted)
			})
		})
		t.Run(test.point+"/given up", func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.publishRule(daily...)
				stop(w, w.consent(5))
				w.pass(entryWithin)
				w.wantCodes(w.reading(question("")))
				if test.recorded {
					w.wantCodes(w.reading(question("")), exchange.DenyExhausted)
					return
				}
				w.wantCodes(w.reading(question("")))
				w.wantCodes(w.reading(question("")), exchange.DenyExhausted)
			})
		})
		if test.point == "holder-after-outbox" || test.point == "holder-after-append" {
			t.Run(test.point+"/decided anew", func(t *testing.T) {
				t.Parallel()
				c.play(t, func(t *testing.T, w *world) {
					w.publishRule(daily...)
					w.sites[holder].once(test.point, func() { w.publishRule(append(daily, "P30D", "P10D")...) })
					w.wantCodes(w.reading(question("")))
					w.wantCodes(w.reading(question("")))
					w.wantCodes(w.reading(question("")), exchange.DenyExhausted)
				})
			})
		}
	}
}

// TestRejudgeLimits: what accounts had said then is told from the reasons, so that past
// decisions come out again as they were.
func TestRejudgeLimits(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		keys := w.handOut()
		w.publishRule("batch: 1", "per_officer_day: 2, probes: 1")
		signed := keys.sign(w, question(w.consent(9)), handler, w.now())
		must[exchange.Answer](t)(w.askWith("signed", signed))
		must[exchange.Answer](t)(w.askWith("used", signed))
		guess := guessing(wife(), 1)
		guess.Views[0].Field, guess.Expect = "marital_status", map[exchange.Field]string{"marital_status": "single"}
		w.reading(guess)
		guess.Expect = map[exchange.Field]string{"marital_status": "widowed"}
		w.reading(guess)
		w.reading(question(""))
		w.wantRejudged(w.draft(holder, "batch: 1", "per_officer_day: 2, probes: 1"), "allowed", "unsigned", "allowed", "exhausted probes", "exhausted")
		w.wantRejudged(w.draft(holder), "allowed", "unsigned", "allowed", "exhausted probes", "exhausted -> allowed")
	})
}

// TestAccountsOnDisk: an account that the disk does not take lets nothing out, and one that
// it has names nobody.
func TestAccountsOnDisk(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule(daily...)
		s, id := w.sites[holder], w.consent(5)
		s.store.setFault(func(kind string) (bool, bool) { return kind == store.KindUse, false })
		if a, err := w.askWith("disk", question(id)); err == nil || w.released(holder) != 0 {
			t.Errorf("%v without an account", a.Outcome)
		}
		s.store.setFault(nil)
		guess := question(id)
		guess.Views, guess.Expect = []exchange.View{{Field: "marital_status", Mode: exchange.Compare}}, map[exchange.Field]string{"marital_status": "single"}
		must[exchange.Answer](t)(w.askWith("k", guess))
		if n := len(s.store.rows[store.KindUse]); n != 2 {
			t.Fatalf("%d accounts", n)
		}
		entry := w.accesses(holder)[0].id
		for key, value := range s.store.rows[store.KindUse] {
			for _, what := range []string{wife().ID, string(handler), string(asker), string(marriage), string(testCase), string(entry[:])} {
				if bytes.Contains([]byte(key), []byte(what)) || bytes.Contains(value, []byte(what)) {
					t.Errorf("an account can be read: %q", what)
				}
			}
		}
		// A damaged account denies.
		for key := range s.store.rows[store.KindUse] {
			s.store.rows[store.KindUse][key][20] ^= 1
		}
		w.wantCodes(w.reading(question("")), exchange.DenyUndetermined)
	})
}

// guessing asks whether the wife, or whoever, was married on a day.
func guessing(s exchange.Subject, day int) exchange.Question {
	q := question("")
	q.Subject, q.Views = s, []exchange.View{{Field: "registered_on", Mode: exchange.Compare}}
	q.Expect = map[exchange.Field]string{"registered_on": time.Date(2019, 5, 1+day, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)}
	return q
}

// TestGuessing: 64 guesses at a date, in different cases, by different operators and under
// consents of their own, tell no more than the budget gives away, and nothing about
// whether there is a record.
func TestGuessing(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		ask := func(q exchange.Question) []exchange.Code {
			f := w.form(1)
			f.Subject, f.Case, f.Views = q.Subject, q.Case, []exchange.ItemView{{Item: marriage, View: value("registered_on")}}
			q.Authority = must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.Register(t.Context(), "counter", rand.Text(), f)).ID
			return codesIn(must[exchange.Answer](t)(w.askWith(rand.Text(), q)).Reasons)
		}
		w.hire(asker, authority.Operator{ID: handler, Role: "case_handler"}, authority.Operator{ID: reviewer, Role: "case_handler"},
			authority.Operator{ID: boss, Role: "supervisor"})
		for _, s := range []exchange.Subject{wife(), stranger()} {
			w.pass(fair.DenialWindow) // or denials are only counted
			answered := 0
			for i := range 64 {
				q := guessing(s, i)
				q.Case, q.Operator = exchange.Case(fmt.Sprint("ZJ-2026-", i%5)), []exchange.Operator{handler, reviewer}[i%2]
				switch codes := ask(q); {
				case codes == nil:
					answered++
				case !slices.Equal(codes, []exchange.Code{exchange.DenyProbes}) || answered != 12:
					t.Fatalf("guess %d: %v after %d", i, codes, answered)
				}
			}
			if answered != 12 {
				t.Errorf("%d guesses about %s were answered", answered, s.ID)
			}
			// What was answered in a case is answered there again, and not in another.
			again := guessing(s, 3)
			again.Case = "ZJ-2026-3"
			w.wantCodes(ask(again))
			again.Case = "ZJ-2026-4"
			w.wantCodes(ask(again), exchange.DenyProbes)
		}
		// The value itself is no guess.
		open := guessing(wife(), 0)
		open.Views, open.Expect = []exchange.View{value("registered_on")}, nil
		w.wantCodes(ask(open))
		w.pass(30 * 24 * time.Hour)
		w.wantCodes(ask(guessing(wife(), 40)))
	})
}

// TestGuessesAtOnce: many views in one question are as many guesses, and a rule may leave
// fewer.
func TestGuessesAtOnce(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule("batch: 1", "probes: 1")
		q := question("")
		q.Views = []exchange.View{{Field: "marital_status", Mode: exchange.Compare}, {Field: "spouse_name", Mode: exchange.Compare}}
		q.Expect = map[exchange.Field]string{"marital_status": "married", "spouse_name": spouseName}
		w.wantCodes(w.reading(q), exchange.DenyProbes)
		q.Views, q.Expect = q.Views[:1], map[exchange.Field]string{"marital_status": "married"}
		w.wantCodes(w.reading(q))
		q.Expect = map[exchange.Field]string{"marital_status": "single"}
		w.wantCodes(w.reading(q), exchange.DenyProbes)
	})
}

// TestPredicateEveryDay: the same predicate is free on the same day only. Asked every day
// until it changes, it would tell a birthday.
func TestPredicateEveryDay(t *testing.T) {
	t.Parallel()
	b := &Broker{member: &local.Member{Config: local.Config{Engine: newCast(t).engine}}}
	at := time.Date(2026, 11, 3, 15, 59, 59, 0, time.UTC)
	q := decision.Request{Case: decision.CaseProof{Case: testCase}, Views: []exchange.View{{Field: "birth_date", Mode: exchange.Predicate, Predicate: "age>=18"}}}
	today, tonight, tomorrow := b.guesses(q, dayEnds(at.Add(-15*time.Hour))), b.guesses(q, dayEnds(at)), b.guesses(q, dayEnds(at.Add(time.Second)))
	if !slices.Equal(today, tonight) || slices.Equal(tonight, tomorrow) || len(today) != 1 {
		t.Error("a day does not end at midnight in Beijing")
	}
	q.Views, q.Expect = []exchange.View{{Field: "birth_date", Mode: exchange.Compare}}, map[exchange.Field]string{"birth_date": "2008-11-04"}
	if !slices.Equal(b.guesses(q, dayEnds(at)), b.guesses(q, dayEnds(at.Add(time.Hour)))) {
		t.Error("a comparison costs anew every day")
	}
}

// hire gives a department a new roster.
func (w *world) hire(dept exchange.Dept, people ...authority.Operator) {
	w.t.Helper()
	roster, tickets, err := authority.NewRoster(w.engine, rand.Reader, people)
	w.ok(err)
	s := w.sites[dept]
	m := *s.member // the cast's plays in other worlds
	m.tickets = tickets
	s.member = &m
	s.restart()
	w.publish(dept, w.bundle(w.t, dept, w.factRef(ledger.FactRoster, string(dept)).Version, rule.RosterFile, string(must[[]byte](w.t)(roster.Encode()))))
}

// reads returns how often the ledger says that the authority was read.
func (w *world) reads(id string) uint32 {
	w.t.Helper()
	return must[exchange.AuthorityInfo](w.t)(w.sites[holder].broker.consents.Status(w.t.Context(), id)).Reads
}
