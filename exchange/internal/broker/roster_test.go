package broker

import (
	"bytes"
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// strike suspends somebody of a department.
func (w *world) strike(dept exchange.Dept, who exchange.Operator) {
	w.t.Helper()
	for _, ticket := range w.sites[dept].tickets {
		if ticket.Operator == who {
			digest := ticket.Digest(w.engine)
			w.publish(dept, ledger.FactChange{Type: ledger.FactRoster, Key: string(dept), Action: ledger.Strike, Content: digest[:]})
		}
	}
}

// signedRoster has both administrators sign whom a department lets ask, in a version.
func (w *world) signedRoster(dept exchange.Dept, version uint64, people ...authority.Ticket) ledger.FactChange {
	w.t.Helper()
	r := authority.Roster{Suite: gm.Suite}
	for _, p := range people {
		r.Digests = append(r.Digests, p.Digest(w.engine))
	}
	slices.SortFunc(r.Digests, func(a, b gm.Digest) int { return bytes.Compare(a[:], b[:]) })
	return w.bundle(w.t, dept, version, rule.RosterFile, string(must[[]byte](w.t)(r.Encode())))
}

// TestRosterNeedsTwo: whom the asking department's node lists may ask nothing until two
// administrators have signed it, and who was suspended does not come back with a roster that
// they had signed before.
func TestRosterNeedsTwo(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(9)
		decided := func(key string, want ...exchange.Code) {
			t.Helper()
			w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith(key, question(id))).Reasons), want...)
		}
		me := w.sites[asker].tickets[0]
		decided("signed")

		half := w.signedRoster(asker, 2, me)
		s, _, err := rule.DecodeSigned(half.Content)
		w.ok(err)
		s.Signatures = s.Signatures[:1]
		half.Content = must[[]byte](t)(s.Encode())
		w.publish(asker, half)
		decided("half signed", exchange.DenyRoster, exchange.DenyOperator, exchange.DenyRequester)

		bare := authority.Roster{Suite: gm.Suite, Digests: []gm.Digest{me.Digest(w.engine)}}
		w.publish(asker, ledger.FactChange{Type: ledger.FactRoster, Key: string(asker), Action: ledger.Set, Serial: 3, Content: must[[]byte](t)(bare.Encode())})
		decided("not signed", exchange.DenyRoster, exchange.DenyOperator, exchange.DenyRequester)

		w.publish(asker, w.signedRoster(asker, 4, me))
		decided("signed again")

		next := w.signedRoster(asker, 5, me)
		w.strike(asker, handler)
		decided("suspended", exchange.DenyOperator, exchange.DenyRequester)
		w.publish(asker, next) // as who runs the node had it in hand
		decided("still suspended", exchange.DenyOperator, exchange.DenyRequester)
		w.hire(asker, authority.Operator{ID: handler, Role: "case_handler"})
		decided("signed as somebody who comes back")
	})
}

// TestOneKeyIsOnePerson: who stands on the roster under two names with one key approves nothing of
// their own, and declares no emergency alone.
func TestOneKeyIsOnePerson(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		key := authority.Key(must[*gm.PrivateKey](t)(gm.GenerateKey(rand.Reader)).Public().Bytes())
		staff := func(same bool) {
			t.Helper()
			me, approves := w.sites[asker].tickets[0], w.sites[asker].tickets[1]
			if approves.Key = (authority.Key{}); same {
				me.Key, approves.Key = key, key
			}
			s := w.sites[asker]
			m := *s.member // the cast's plays in other worlds
			m.tickets = []authority.Ticket{me, approves}
			s.member = &m
			s.restart()
			w.publish(asker, w.signedRoster(asker, w.factRef(ledger.FactRoster, string(asker)).Version, m.tickets...))
		}
		staff(false)
		q := question(w.consent(9))
		q.Supervisor = boss
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("two people", q)).Reasons))
		staff(true)
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("one", q)).Reasons), exchange.DenySupervisor)
		if _, err := w.declare(w.urgent("120-1")); !exchange.Is(err, exchange.Invalid) {
			t.Errorf("an emergency declared by one person: %v", err)
		}
		for name, officers := range map[string][]exchange.Operator{"one person under two names": {handler, boss}, "an invented colleague": {handler, "op-9999"}} {
			f, d := w.form(1), w.bereaved()
			f.Officers, d.Officers = officers, officers
			for _, channel := range []string{"window", "authenticated"} {
				f.Channel = channel
				if _, err := w.register(name+channel, f); exchange.AsError(err).Pointer != "/officers/1" {
					t.Errorf("a consent before %s, %s: %v", name, channel, err)
				}
			}
			if _, err := w.sites[asker].broker.consents.RegisterDeceased(t.Context(), "counter", name, d); exchange.AsError(err).Pointer != "/officers/1" {
				t.Errorf("a relative's application before %s: %v", name, err)
			}
		}
	})
}

// TestSuspendedAtTheWindow: holders refuse the questions of who is suspended. What they take this
// department's word for, its own node has to refuse.
func TestSuspendedAtTheWindow(t *testing.T) {
	t.Parallel()
	refusedAtTheWindow(t, func(w *world) {
		w.strike(asker, handler)
		w.strike(asker, boss)
	})
}

// TestGoneAtTheWindow: the node's files are older than the roster in force, as after a restore.
func TestGoneAtTheWindow(t *testing.T) {
	t.Parallel()
	refusedAtTheWindow(t, func(w *world) {
		w.publish(asker, w.signedRoster(asker, 5, authority.Ticket{Operator: "op-new", Role: "case_handler"}))
	})
}

func refusedAtTheWindow(t *testing.T, gone func(*world)) {
	newCast(t).play(t, func(t *testing.T, w *world) {
		b, ctx, id := w.sites[asker].broker, t.Context(), w.consent(5)
		answer := must[exchange.Answer](t)(w.askWith("k", question(id)))
		gone(w)
		size := w.sites[asker].ledger.Size()
		fails := func(_ any, err error) error { return err }
		for _, c := range []struct {
			act, pointer string
			err          error
		}{
			{"witness a consent", "/officers/0", fails(w.register("other", w.form(1)))},
			{"witness a relative", "/officers/0", fails(b.consents.RegisterDeceased(ctx, "counter", "dead",
				w.bereaved()))},
			{"declare an emergency", "/officer", fails(w.declare(w.urgent("120-1")))},
			{"look for consents", "/officer", fails(b.consents.SearchConsents(ctx, "counter", exchange.GivenSearch{Subject: wife(), Channel: "window", Officer: handler}))},
			{"end a refusal", "/officer", b.consents.Reconsider(ctx, "counter", handler, exchange.Refusal{Provider: holder, Subject: wife(), Purposes: w.form(1).Purposes})},
			{"narrow", "/officer", fails(b.consents.Narrow(ctx, "counter", id, atWindow, oneField()))},
			{"withdraw", "/officer", fails(b.consents.Withdraw(ctx, "counter", id, atWindow, "x"))},
			{"withhold a notice", "/supervisor", fails(b.notices.Defer(ctx, "counter", answer.ID, exchange.Deferral{Reason: exchange.ObstructsDuty, Until: w.now().Add(time.Hour), Supervisor: boss}))},
		} {
			if !exchange.Is(c.err, exchange.Invalid) || exchange.AsError(c.err).Pointer != c.pointer {
				t.Errorf("they %s: %v", c.act, c.err)
			}
		}
		if more := w.sites[asker].ledger.Size() - size; more != 0 {
			t.Errorf("%d entries came of it", more)
		}
	})
}
