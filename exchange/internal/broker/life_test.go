package broker

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// life is what has to become of one consent, told beside the broker.
type life struct {
	w     *world
	id    string
	whole exchange.Question // asks for both fields

	fields, max, used int // fields that it covers, reads
	ends              time.Time
	asked             bool   // the holder was led to ask the person
	said              string // by the person, to the holder
	withdrawn         bool
}

func (l *life) state() policy.AuthorityState {
	switch {
	case l.said == exchange.Disowned:
		return policy.StateInvalid
	case l.withdrawn:
		return policy.StateWithdrawn
	case !l.w.now().Before(l.ends):
		return policy.StateExpired
	case l.used >= l.max:
		return policy.StateExhausted
	case l.said == "":
		return policy.StatePending
	}
	return policy.StateActive
}

// ask asks for one field or both, and is answered exactly on an active consent that covers them.
func (l *life) ask(t *rapid.T, fields int) {
	q := l.whole
	q.Views = q.Views[:fields]
	got, err := l.w.askWith(fmt.Sprint(l.id, l.w.sites[asker].ledger.Size()), q)
	want := l.state() == policy.StateActive && fields <= l.fields
	if err != nil || (got.Outcome == exchange.Allowed) != want {
		t.Fatalf("asked for %d of %d fields on one that is %s: %s because of %v, %v", fields, l.fields, l.state(), got.Outcome, got.Reasons, err)
	}
	if want {
		l.used++
	}
	l.asked = l.asked || l.state() == policy.StatePending && fields <= l.fields
}

// narrow proposes how many fields it shall cover, and how many reads.
func (l *life) narrow(t *rapid.T, fields, reads int) {
	f := l.w.form(1)
	_, err := l.w.sites[asker].broker.consents.Narrow(l.w.t.Context(), "counter", l.id, atWindow, exchange.Narrowing{Views: f.Views[:fields], MaxReads: uint32(reads)})
	over := l.withdrawn || l.said == exchange.Disowned || l.state() == policy.StateExpired
	if wider := fields > l.fields || reads > l.max; (err == nil) == (wider || over) {
		t.Fatalf("%s, from %d fields and %d reads to %d and %d: %v", l.state(), l.fields, l.max, fields, reads, err)
	}
	if err == nil {
		l.fields, l.max = fields, reads
	}
}

// tell has the person say to the holder whether the consent is theirs. The first word counts.
func (l *life) tell(t *rapid.T, said string) {
	_, err := l.w.sites[holder].broker.consents.Confirm(l.w.t.Context(), "post", l.id, exchange.Reply{Given: said == exchange.Confirmed, Channel: "sms"})
	if may := l.asked && (l.said == "" || l.said == said); (err == nil) != may {
		t.Fatalf("the person says that it is %s, and has said %q: %v", said, l.said, err)
	}
	if err == nil {
		l.said = said
	}
}

func (l *life) withdraw(t *rapid.T, by exchange.Dept) {
	if _, err := l.w.sites[by].broker.consents.Withdraw(l.w.t.Context(), "counter", l.id, atWindow, "changed-my-mind"); err != nil {
		t.Fatal(err)
	}
	l.withdrawn = true
}

// TestLifeOfAConsent: whatever happens to a consent, in whatever order, only an active one
// authorises, what has ended stays so, and what was narrowed is never widened.
func TestLifeOfAConsent(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(_ *testing.T, w *world) {
		w.strict()
		n := 0
		// Under virtual time there is no deadline, for which rapid asks: w.t would panic.
		rapid.Check(t, func(t *rapid.T) {
			n++
			f := w.form(3)
			f.Evidence = []string{w.newScan()}
			f.Case, f.NotAfter = exchange.Case(fmt.Sprint("ZJ-LIFE-", n)), w.now().Add(3*time.Hour)
			info, err := w.sites[asker].broker.consents.Register(w.t.Context(), "counter", string(f.Case), f)
			if err != nil {
				t.Fatal(err)
			}
			l := &life{w: w, id: info.ID, whole: question(info.ID), fields: 2, max: 3, ends: f.NotAfter}
			l.whole.Case = f.Case
			happens := map[string]func(*rapid.T){
				"ask for one":  func(t *rapid.T) { l.ask(t, 1) },
				"ask for both": func(t *rapid.T) { l.ask(t, 2) },
				"narrow or widen": func(t *rapid.T) {
					l.narrow(t, rapid.IntRange(1, 2).Draw(t, "fields"), rapid.IntRange(1, 4).Draw(t, "reads"))
				},
				"confirm":  func(t *rapid.T) { l.tell(t, exchange.Confirmed) },
				"deny":     func(t *rapid.T) { l.tell(t, exchange.Disowned) },
				"withdraw": func(t *rapid.T) { l.withdraw(t, rapid.SampledFrom([]exchange.Dept{asker, holder}).Draw(t, "by")) },
				"wait":     func(*rapid.T) { w.pass(time.Hour) },
			}
			l.ask(t, 2)
			for _, event := range rapid.SliceOfN(rapid.SampledFrom(slices.Sorted(maps.Keys(happens))), 1, 10).Draw(t, "events") {
				happens[event](t)
				w.delivered() // what the holder was told
				if info, err := w.sites[asker].broker.consents.Status(w.t.Context(), l.id); err != nil || info.State != string(l.state()) {
					t.Fatalf("after %s it is %s, want %s, %v", event, info.State, l.state(), err)
				}
			}
		})
	})
}
