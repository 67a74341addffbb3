package broker

import (
	"cmp"
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// TestRefusal: who has said no is left in peace for 30 days by that department, for that
// purpose and holder, and by nobody else's word for longer.
func TestRefusal(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b, f := w.sites[asker].broker, w.form(5)
		standing := w.consent(5)
		no := exchange.Refusal{Provider: holder, Subject: wife(), Purposes: []exchange.Purpose{"social-subsidy", purpose}}
		until := must[time.Time](t)(b.consents.Refuse(t.Context(), "counter", no))
		w.sites[asker].restart()
		b = w.sites[asker].broker
		if got := must[time.Time](t)(b.consents.Refused(t.Context(), "counter", no)); !got.Equal(until) || !until.Equal(w.now().Add(30*24*time.Hour)) {
			t.Errorf("until %v, and asked later %v", until, got)
		}
		size := w.sites[asker].ledger.Size()
		if _, err := b.consents.Register(t.Context(), "counter", "again", f); exchange.AsError(err).Code != exchange.CodeRefused || w.sites[asker].ledger.Size() != size {
			t.Errorf("asked again: %v", err)
		}
		if got := w.refused(standing); got != nil {
			t.Errorf("a consent from before: %v", got)
		}
		for name, change := range map[string]func(*exchange.ConsentForm){
			"somebody else":   func(f *exchange.ConsentForm) { f.Subject = stranger() },
			"another purpose": func(f *exchange.ConsentForm) { f.Purposes = []exchange.Purpose{"another"} },
			"another holder":  func(f *exchange.ConsentForm) { f.Provider = other },
		} {
			f := w.form(5)
			change(&f)
			if _, err := b.consents.Register(t.Context(), "counter", name, f); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
		if err := b.consents.Reconsider(t.Context(), "counter", "stranger",
			no); exchange.AsError(err).Pointer != "/officer" {
			t.Errorf("ended by nobody: %v", err)
		}
		before := len(w.viewings(asker))
		if err := b.consents.Reconsider(t.Context(), "counter", handler, no); err != nil {
			t.Fatal(err)
		}
		if on := w.viewings(asker); len(on) != before+1 || must[exchange.Viewing](t)(b.views.Describe(on[before].ID, exchange.Viewing{})).For["officer"] != string(handler) {
			t.Errorf("who has heard that they agree after all is not on record: %d viewings, %d before", len(on), before)
		}
		if _, err := b.consents.Register(t.Context(), "counter", "after all", w.form(5)); err != nil {
			t.Errorf("they agree after all: %v", err)
		}
		must[time.Time](t)(b.consents.Refuse(t.Context(), "counter", no))
		w.pass(30 * 24 * time.Hour)
		if got := must[time.Time](t)(b.consents.Refused(t.Context(), "counter", no)); !got.IsZero() {
			t.Errorf("after 30 days: %v", got)
		}
		if _, err := b.consents.Register(t.Context(), "counter", "later", w.form(5)); err != nil {
			t.Errorf("after 30 days: %v", err)
		}
	})
}

// TestWhoSaysNo: nobody says no in another's name, or finds out who has, without being on record.
func TestWhoSaysNo(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b, f := w.sites[asker].broker, w.form(5)
		own := f
		own.Channel, own.Evidence, own.Officers = "subject_key", nil, nil
		no := exchange.Refusal{Provider: holder, Subject: wife(), Purposes: []exchange.Purpose{purpose}}
		ways := map[string]func(system string) error{
			"may-ask": func(s string) error { _, err := b.consents.Refused(t.Context(), s, no); return err },
			"notice": func(s string) error {
				_, _, err := b.consents.Notice(t.Context(), s, f.Covered, "consent", policy.LangEN)
				return err
			},
			"statement": func(s string) error { _, err := b.consents.ToSign(t.Context(), s, own); return err },
			"consent": func(s string) error {
				_, err := b.consents.Register(t.Context(), s, rand.Text(),
					f)
				return err
			},
		}
		for name, ask := range ways {
			if err := ask(name); err != nil || len(w.viewings(asker)) != 0 {
				t.Errorf("%s, where nobody has refused: %v, with %d viewings", name, err, len(w.viewings(asker)))
			}
		}
		w.setFate(func(exchange.Dept) fate { return refuse })
		if _, err := b.consents.Refuse(t.Context(), "counter", no); !exchange.Is(err, exchange.Unavailable) {
			t.Errorf("a no without a record: %v", err)
		}
		w.setFate(nil)
		if until := must[time.Time](t)(b.consents.Refused(t.Context(), "counter", no)); !until.IsZero() {
			t.Errorf("it counts until %v", until)
		}
		must[time.Time](t)(b.consents.Refuse(t.Context(), "counter", no))
		systems, person := []string{"counter"}, ""
		for name, ask := range ways {
			systems = append(systems, name)
			if err := ask(name); name != "may-ask" && exchange.AsError(err).Code != exchange.CodeRefused {
				t.Errorf("%s: %v", name, err)
			}
		}
		var on []string
		for _, e := range w.viewings(asker) {
			v := must[exchange.Viewing](t)(b.views.Describe(e.ID, exchange.Viewing{}))
			on = append(on, v.By)
			if person = cmp.Or(person, v.For["person"]); v.For["refusals"] != string(holder) || v.For["person"] != person || person == "" {
				t.Errorf("on record is %+v", v)
			}
		}
		if slices.Sort(systems); !slices.Equal(slices.Sorted(slices.Values(on)), systems) {
			t.Errorf("on record are %v, want %v", on, systems)
		}
	})
}

// TestLeftInPeace: a department whose consent the person has denied cannot have the holder
// ask them again and again.
func TestLeftInPeace(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.strict()
		id := w.consent(5)
		w.refused(id)
		must[exchange.AuthorityInfo](t)(w.sites[holder].broker.consents.Confirm(t.Context(), "post", id, exchange.Reply{Channel: "sms"}))
		if w.refused(w.consent(5)); len(w.inquiries(holder)) != 0 {
			t.Error("asked again at once")
		}
		// What they said no to may have been forged: they can still give what is theirs.
		own := w.consent(5)
		w.refused(own)
		atWindow := exchange.Reply{Given: true, Channel: "window"}
		if _, err := w.sites[holder].broker.consents.Confirm(t.Context(), "counter", own, atWindow); exchange.AsError(err).Pointer != "/officer" {
			t.Errorf("said by nobody at a window: %v", err)
		}
		atWindow.Officer = handler
		before := len(w.viewings(holder))
		if info, err := w.sites[holder].broker.consents.Confirm(t.Context(), "counter", own, atWindow); err != nil || info.Confirmation != exchange.Confirmed || w.refused(own) != nil {
			t.Errorf("said by themselves: %+v, %v", info, err)
		}
		if on := w.viewings(holder); len(on) != before+1 || must[exchange.Viewing](t)(w.sites[holder].broker.views.Describe(on[before].ID, exchange.Viewing{})).For["officer"] != string(handler) {
			t.Errorf("who has heard it is not on record: %d viewings, %d before", len(on), before)
		}
		w.pass(30 * 24 * time.Hour)
		if w.refused(w.consent(5)); len(w.inquiries(holder)) != 1 {
			t.Error("not asked after 30 days")
		}
	})
}

// TestRefusalCountsAlways: what the requester does between question and answer takes nothing
// from a person's no, and neither does time or an erasure.
func TestRefusalCountsAlways(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, meanwhile := range map[string]func(w *world, id string, denied exchange.Answer){
		"withdrawn": func(w *world, id string, _ exchange.Answer) { w.withdrawBy(asker, id) },
		"ended":     func(w *world, _ string, _ exchange.Answer) { w.pass(100 * time.Hour) },
		"erased": func(w *world, _ string, denied exchange.Answer) {
			w.erase(asker, must[ledger.ID](w.t)(ledger.ParseID(denied.Receipt.Entry)))
		},
		"once more": func(w *world, _ string, _ exchange.Answer) { w.refused(w.consent(5)) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.strict()
				id := w.consent(5)
				denied := must[exchange.Answer](t)(w.askWith("k", question(id)))
				if len(w.inquiries(holder)) != 1 {
					t.Fatal("nobody is asked")
				}
				meanwhile(w, id, denied)
				w.inquiries(holder) // the system looks again before the person answers
				if info := must[exchange.AuthorityInfo](t)(w.sites[holder].broker.consents.Confirm(t.Context(), "post", id, exchange.Reply{Channel: "sms"})); info.Confirmation != exchange.Disowned {
					t.Errorf("%+v", info)
				}
				if w.refused(w.consent(5)); len(w.inquiries(holder)) != 0 {
					t.Error("asked again at once")
				}
				if s := countNotices(t, w.sites[holder].broker); s.Unconfirmed.All != 0 {
					t.Errorf("counted: %+v", s)
				}
			})
		})
	}
}
