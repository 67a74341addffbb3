package broker

import (
	"testing"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// atWindow is where a person tells an officer to withdraw a consent.
var atWindow = exchange.Heard{By: handler}

// TestWhoHasHeard: whoever takes a consent back in a person's name is on record before it ends, and
// nothing but a name keeps a person from it.
func TestWhoHasHeard(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b := w.sites[asker].broker
		withdraw := func(from exchange.Heard, id string) error {
			_, err := b.consents.Withdraw(t.Context(), "counter", id, from, "x")
			return err
		}
		narrow := func(from exchange.Heard, id string) error {
			_, err := b.consents.Narrow(t.Context(), "counter", id, from, oneField())
			return err
		}
		for done, do := range map[string]func(exchange.Heard, string) error{"withdrawn": withdraw, "narrowed": narrow} {
			id, before := w.consent(5), len(w.viewings(asker))
			for _, nobody := range []exchange.Heard{{}, {By: "op-none"}, {By: "op-none", LoggedIn: true}} {
				if err := do(nobody, id); exchange.AsError(err).Pointer != "/officer" || len(w.refused(id)) > 0 {
					t.Errorf("%s by %+v: %v", done, nobody, err)
				}
			}
			w.setFate(func(exchange.Dept) fate { return refuse })
			if err := do(atWindow, id); !exchange.Is(err, exchange.Unavailable) {
				t.Errorf("%s without a record: %v", done, err)
			}
			w.setFate(nil)
			w.sites[asker].exhaustViews("counter")
			w.ok(do(atWindow, id))
			w.ok(do(atWindow, id)) // to say it again is no error, and no other act
			list := w.viewings(asker)
			if len(list) != before+1 {
				t.Fatalf("%s: %d viewings, %d before", done, len(list), before)
			}
			v := must[exchange.Viewing](t)(b.views.Describe(list[before].ID, exchange.Viewing{}))
			if v.By != "counter" || v.For["officer"] != string(handler) || v.For["authority"] != id || v.For["done"] != done || v.For["person"] != "" {
				t.Errorf("on record is %+v", v)
			}
			id = w.consent(5)
			w.ok(do(exchange.Heard{LoggedIn: true}, id))
			if n := len(w.viewings(asker)); n != before+1 {
				t.Errorf("%s by the person themselves: %d viewings, %d before", done, n, before+1)
			}
		}
		id, another, tickets := w.consent(5), w.consent(5), b.member.Roster
		none := func() []authority.Ticket { return nil }
		wantYes := func(when string, counts bool) {
			t.Helper()
			if err := b.views.RecordStatement(t.Context(), "counter", atWindow, exchange.Confirmed, exchange.AuthorityInfo{ID: id}); (err == nil) != counts {
				t.Errorf("a yes %s: %v", when, err)
			}
		}
		b.member.Roster = none
		wantYes("while the roster's names are lost", false)
		w.ok(withdraw(exchange.Heard{By: "op-none"}, id))
		w.publish(asker, ledger.FactChange{Type: ledger.FactRoster, Key: string(asker), Action: ledger.Withdraw})
		wantYes("at a department that asks nobody anything", true)
		b.member.Roster = tickets
		wantYes("once the roster has ended", false)
		w.ok(withdraw(exchange.Heard{By: "op-none"}, another))
	})
}
