package broker

import (
	"fmt"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
)

// askLater has a system leave a question to its node, and returns the id under which it asks for
// the answer.
func (w *world) askLater(q exchange.Question) string {
	w.t.Helper()
	a := must[exchange.Answer](w.t)(w.sites[asker].broker.AskLater(w.t.Context(), "counter", "later", q))
	if a.Outcome != exchange.Undecided || !exchange.ValidID(a.ID) || a.Holder != holder {
		w.t.Fatalf("%+v", a)
	}
	return a.ID
}

// asked lets time pass and the node ask what is due.
func (w *world) asked(after time.Duration) {
	w.t.Helper()
	w.advance(after)
	w.ok(w.sites[asker].broker.askDue(w.t.Context()))
}

func (w *world) outcome(system, id string) (exchange.Answer, error) {
	return w.sites[asker].broker.Outcome(w.t.Context(), system, id)
}

// TestAskLater: a source that is away is asked again until it answers, over a restart and once
// for each key.
func TestAskLater(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		q := question(w.consent(5))
		w.sites[holder].source.fail = errDisk
		id := w.askLater(q)
		if again := w.askLater(q); again != id {
			t.Errorf("asked again it is %s, not %s", again, id)
		}
		other := q
		other.Views = other.Views[:1]
		if _, err := w.sites[asker].broker.AskLater(t.Context(), "counter", "later", other); !exchange.Is(err, exchange.Conflict) {
			t.Errorf("another question under its key: %v", err)
		}
		w.asked(time.Minute)
		w.sites[asker].restart()
		if a, err := w.outcome("counter", id); err != nil || a.Outcome != exchange.Undecided || a.ID != id {
			t.Errorf("after a restart: %+v, %v", a, err)
		}
		if _, err := w.outcome("portal", id); !exchange.Is(err, exchange.NotFound) {
			t.Errorf("another system: %v", err)
		}
		w.sites[holder].source.fail = nil
		w.asked(time.Minute)
		a, err := w.outcome("counter", id)
		if err != nil || a.Outcome != exchange.Allowed || len(a.Fields) != 2 || a.Receipt.Entry == "" {
			t.Fatalf("%+v, %v", a, err)
		}
		w.asked(time.Minute)
		if same := must[exchange.Answer](t)(w.sites[asker].broker.AskLater(t.Context(), "counter", "later", q)); same.ID != a.ID || w.released(asker) != 1 {
			t.Errorf("%d answers on the ledger, the system gets %s and %s", w.released(asker), a.ID, same.ID)
		}
		if err := w.sites[asker].broker.Cancel(t.Context(), "counter", id); err != nil {
			t.Error(err)
		}
		if still, err := w.outcome("counter", id); err != nil || still.ID != a.ID {
			t.Errorf("taken back after it ended: %v", err)
		}
	})
}

// TestAskLaterInTurn: a system that leaves more to its node than this can ask keeps no other waiting,
// and in the end may leave no more.
func TestAskLaterInTurn(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		const many = askInTurn + 6
		q, b := question(w.consent(5)), w.sites[asker].broker
		w.sites[holder].source.fail = errDisk
		leave := func(system, key string) (exchange.Answer, error) { return b.AskLater(t.Context(), system, key, q) }
		var ids []string
		for i := range many {
			ids = append(ids, must[exchange.Answer](t)(leave("township", fmt.Sprint(i))).ID)
		}
		other := must[exchange.Answer](t)(leave("counter", "one")).ID
		w.sites[holder].source.fail = nil
		w.asked(time.Minute)
		asked := 0 // most in vain: the consent is for five
		for _, id := range ids {
			if a := must[exchange.Answer](t)(w.outcome("township", id)); a.Outcome != exchange.Undecided {
				asked++
			}
		}
		if a := must[exchange.Answer](t)(w.outcome("counter", other)); a.Outcome == exchange.Undecided || asked != askInTurn {
			t.Errorf("in one turn %d of %d are asked, and the other system's is %s", asked, many, a.Outcome)
		}
		w.sites[holder].source.fail = errDisk
		q = question(w.consent(5))
		for b.queues.tasks.Admit("township", maxTasks) { // use up its limit
		}
		if _, err := leave("township", "one more"); !local.IsTransient(err) {
			t.Errorf("one more than it may: %v", err)
		}
		must[exchange.Answer](t)(leave("counter", "two"))
		w.asked(0)
		must[exchange.Answer](t)(leave("township", "after others have ended"))
	})
}

// TestAskLaterCancelled: a question that was taken back is never asked again, whoever repeats it.
func TestAskLaterCancelled(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		q := question(w.consent(5))
		w.sites[holder].source.fail = errDisk
		id := w.askLater(q)
		b := w.sites[asker].broker
		if err := b.Cancel(t.Context(), "portal", id); !exchange.Is(err, exchange.NotFound) {
			t.Errorf("another system: %v", err)
		}
		for range 2 {
			w.ok(b.Cancel(t.Context(), "counter", id))
		}
		w.sites[holder].source.fail = nil
		w.asked(time.Minute)
		if _, err := w.outcome("counter", id); !exchange.Is(err, exchange.NotFound) {
			t.Errorf("it has an outcome: %v", err)
		}
		if _, err := b.AskLater(t.Context(), "counter", "later", q); !exchange.Is(err, exchange.NotFound) || w.released(asker) != 0 {
			t.Errorf("repeated: %v, and %d answers", err, w.released(asker))
		}
	})
}

// TestAskLaterForAWord: a consent that a person has to confirm first is used as soon as they have,
// and what they refuse stays refused.
func TestAskLaterForAWord(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for _, given := range []bool{true, false} {
		c.play(t, func(t *testing.T, w *world) {
			w.strict()
			consent := w.consent(5)
			id := w.askLater(question(consent))
			w.asked(time.Minute)
			if a, err := w.outcome("counter", id); err != nil || a.Outcome != exchange.Undecided {
				t.Errorf("before: %+v, %v", a, err)
			}
			denied := len(w.accesses(asker))
			must[exchange.AuthorityInfo](t)(w.sites[holder].broker.consents.Confirm(t.Context(), "counter", consent, exchange.Reply{Given: given, Channel: "sms"}))
			w.delivered()
			w.asked(time.Minute)
			w.asked(time.Minute)
			a, err := w.outcome("counter", id)
			if err != nil || (a.Outcome == exchange.Allowed) != given || a.Outcome == exchange.Undecided {
				t.Errorf("given %v: %+v, %v", given, a, err)
			}
			if denied != 1 || len(w.accesses(asker)) != 2 {
				t.Errorf("%d accesses before and %d after", denied, len(w.accesses(asker)))
			}
		})
	}
}

// TestAskLaterErased: a question that waits for a person's word goes with the denial that was
// erased, also where that was faster than the question was kept.
func TestAskLaterErased(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, told := range map[string]bool{"told of the erasure": true, "told too early": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.strict()
				consent := w.consent(5)
				id := w.askLater(question(consent))
				w.delivered()
				denial := w.accesses(asker)[0].id
				w.erase(asker, denial)
				if told {
					w.ok(w.sites[asker].broker.Forget(holder, denial))
					w.wantDetail(asker)
				}
				must[exchange.AuthorityInfo](t)(w.sites[holder].broker.consents.Confirm(t.Context(), "counter", consent, exchange.Reply{Given: true, Channel: "sms"}))
				w.delivered()
				w.asked(time.Hour)
				if _, err := w.outcome("counter", id); exchange.AsError(err).Code != exchange.CodeErased || len(w.accesses(asker)) != 1 {
					t.Errorf("%d accesses, %v", len(w.accesses(asker)), err)
				}
			})
		})
	}
}

// TestAskLaterForNobody: what was left to the node with a stolen token ends with its system.
func TestAskLaterForNobody(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.sites[holder].source.fail = errDisk
		id := w.askLater(question(w.consent(5)))
		w.sites[holder].source.fail = nil
		w.sites[asker].broker.cfg.MayAsk = func(system string) bool { return system != "counter" }
		w.asked(time.Minute)
		if _, err := w.outcome("counter", id); !exchange.Is(err, exchange.Expired) || w.released(holder) != 0 {
			t.Errorf("%d answers, %v", w.released(holder), err)
		}
	})
}
