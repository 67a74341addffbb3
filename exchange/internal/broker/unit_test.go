package broker

import (
	"crypto/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

const (
	town     exchange.Unit     = "城关镇便民服务中心"
	village  exchange.Unit     = "桃源乡便民服务中心"
	townsman exchange.Operator = "cg-01"
	villager exchange.Operator = "ty-01"
	townBoss exchange.Operator = "cg-09"
	farBoss  exchange.Operator = "ty-09"
)

// withUnits gives the asker two units, with an operator and a supervisor each, beside its own.
func (w *world) withUnits() {
	w.hire(asker, authority.Operator{ID: handler, Role: "case_handler"}, authority.Operator{ID: boss, Role: policy.Supervisor},
		authority.Operator{ID: townsman, Role: "case_handler", Unit: town}, authority.Operator{ID: townBoss, Role: policy.Supervisor, Unit: town},
		authority.Operator{ID: villager, Role: "case_handler", Unit: village}, authority.Operator{ID: farBoss, Role: policy.Supervisor, Unit: village})
}

// consentFor registers a consent for a unit.
func (w *world) consentFor(u exchange.Unit, reads uint32) string {
	w.t.Helper()
	f := w.form(reads)
	f.Unit = u
	return must[exchange.AuthorityInfo](w.t)(w.sites[asker].broker.consents.Register(w.t.Context(), "counter", rand.Text(), f)).ID
}

// body is the detail that a party keeps of the newest access.
func (w *world) body(dept exchange.Dept) ledger.Body {
	w.t.Helper()
	list := w.accesses(dept)
	id := list[len(list)-1].id
	sealed, ok, err := w.sites[dept].broker.member.SealedBody(holder, id)
	if err != nil || !ok {
		w.t.Fatal(ok, err)
	}
	d, _, _, err := w.sites[dept].broker.member.UnsealBody(id, sealed)
	w.ok(err)
	return d
}

// TestUnits: a unit's system asks for its own people alone, on what was registered for it. What
// it tries beyond that is denied, recorded under its name, and uses up nothing.
func TestUnits(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.withUnits()
		own, others, bureaus := w.consentFor(town, 3), w.consentFor(village, 1), w.consent(1)
		for _, test := range []struct {
			name      string
			unit      exchange.Unit // of the system
			who       exchange.Operator
			authority string
			recorded  exchange.Unit
			want      []exchange.Code // none: answered
		}{
			{"the town's own", town, townsman, own, town, nil},
			{"another unit's operator", town, villager, own, town, []exchange.Code{exchange.DenyOperator, exchange.DenyRequester}},
			{"the bureau's operator", town, handler, own, town, []exchange.Code{exchange.DenyOperator, exchange.DenyRequester}},
			{"another unit's consent", town, townsman, others, town, []exchange.Code{exchange.DenyNoAuthority}},
			{"the bureau's consent", town, townsman, bureaus, town, []exchange.Code{exchange.DenyNoAuthority}},
			{"a unit that nobody is of", "城关镇", townsman, own, "城关镇", []exchange.Code{exchange.DenyOperator, exchange.DenyRequester, exchange.DenyNoAuthority}},
			{"the bureau for one of its units", "", villager, others, village, nil},
			{"the bureau itself", "", handler, bureaus, "", nil},
		} {
			q := question(test.authority)
			q.Unit, q.Operator = test.unit, test.who
			a := must[exchange.Answer](t)(w.askWith(rand.Text(), q))
			if got := codesIn(a.Reasons); !slices.Equal(got, test.want) || (a.Outcome == exchange.Allowed) != (test.want == nil) {
				t.Errorf("%s: %s because of %v, want %v", test.name, a.Outcome, got, test.want)
			}
			for _, dept := range []exchange.Dept{holder, asker} {
				if d := w.body(dept); d.Unit != test.recorded || d.Operator != test.who {
					t.Errorf("%s: %s has on record %q of %q", test.name, dept, d.Operator, d.Unit)
				}
			}
		}
		for id, want := range map[string]uint32{own: 1, others: 1, bureaus: 1} {
			if n := w.reads(id); n != want {
				t.Errorf("%d reads, want %d", n, want)
			}
		}
	})
}

// TestUnitsOwn: records and notices are their unit's, and the person learns which part of the
// department it was.
func TestUnitsOwn(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.withUnits()
		id, b := w.consentFor(town, 3), w.sites[asker].broker
		q := question(id)
		q.Unit, q.Operator = town, townsman
		answer := must[exchange.Answer](t)(w.askWith("k", q))
		for u, want := range map[exchange.Unit]bool{town: true, village: false, "": false} {
			if err := b.consents.CheckUnit(id, u); (err == nil) != want || err != nil &&
				!exchange.Is(err, exchange.NotFound) {
				t.Errorf("the consent for %q: %v", u, err)
			}
			if err := b.notices.CheckUnit(answer.ID, u); (err == nil) != want || err != nil && !exchange.Is(err, exchange.NotFound) {
				t.Errorf("the notice for %q: %v", u, err)
			}
		}
		if err := b.consents.CheckUnit(w.consent(1), town); !exchange.Is(err, exchange.NotFound) {
			t.Errorf("the bureau's consent: %v", err)
		}
		receipt := must[string](t)(b.consents.PrintedReceipt(t.Context(), id))
		if n := strings.Count(receipt, "zhujian "+string(town)); n < 2 || strings.Contains(must[string](t)(b.consents.PrintedReceipt(t.Context(), w.consentFor("", 1))), string(town)) {
			t.Errorf("the receipt for the person names the unit %d times", n)
		}
		due := w.due()
		if len(due) != 1 || due[0].Unit != town || !strings.Contains(due[0].Text, "zhujian "+string(town)) || !strings.Contains(due[0].TextEN, "zhujian "+string(town)) {
			t.Errorf("%+v", due)
		}
	})
}

// TestForgedUnits: what a department's node might send to have one unit pass for another.
func TestForgedUnits(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.withUnits()
		b := w.sites[asker].broker
		for name, test := range map[string]struct {
			change func(*decision.Request)
			code   exchange.Code
		}{
			"moved to another unit": {func(r *decision.Request) { r.Operator.Unit = village },
				exchange.DenyOperator},
			"taken out of all units":   {func(r *decision.Request) { r.Operator.Unit = "" }, exchange.DenyOperator},
			"a name that is none":      {func(r *decision.Request) { r.Operator.Unit = "a\nb" }, exchange.CodeField},
			"approved in another unit": {func(r *decision.Request) { p := b.member.OperatorProof(farBoss, true); r.Supervisor = &p }, exchange.DenySupervisor},
			"approved by who was moved": {func(r *decision.Request) {
				p := b.member.OperatorProof(farBoss, true)
				p.Unit = town
				r.Supervisor = &p
			}, exchange.DenySupervisor},
			"approved in the unit":         {func(r *decision.Request) { p := b.member.OperatorProof(townBoss, true); r.Supervisor = &p }, ""},
			"approved in the bureau above": {func(r *decision.Request) { p := b.member.OperatorProof(boss, true); r.Supervisor = &p }, ""},
		} {
			r := w.request(question(w.consent(5)))
			r.Operator = b.member.OperatorProof(townsman, false)
			test.change(&r)
			out := must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, w.signed(w.members[asker], r)))
			if test.code == "" {
				if d := w.body(holder); len(d.Reasons) > 0 {
					t.Errorf("%s: denied because of %v", name, d.Reasons)
				}
			} else if got := codesIn(w.denial(out).Reasons); !slices.Contains(got, test.code) {
				t.Errorf("%s: denied because of %v, want %s", name, got, test.code)
			}
		}
	})
}

// TestUnitGone: who is of a unit that the signed roster has no more may not ask, whatever their
// system and its node go on claiming.
func TestUnitGone(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.withUnits()
		q := question(w.consentFor(town, 9))
		q.Unit, q.Operator = town, townsman
		if a := must[exchange.Answer](t)(w.askWith("before", q)); a.Outcome != exchange.Allowed {
			t.Fatal(a.Reasons)
		}
		before := w.sites[asker].tickets
		w.hire(asker, authority.Operator{ID: handler, Role: "case_handler"}, authority.Operator{ID: townsman, Role: "case_handler"})
		after := w.sites[asker].tickets
		for name, tickets := range map[string][]authority.Ticket{"with the old tickets": before, "with the new": after} {
			w.sites[asker].member.tickets = tickets
			a := must[exchange.Answer](t)(w.askWith(name, q))
			w.wantCodes(codesIn(a.Reasons), exchange.DenyOperator, exchange.DenyRequester)
		}
	})
}

// TestUnitDay: a department bounds what each of its units reads in a day. One that has used up
// its reads, with whatever people, takes none of another's.
func TestUnitDay(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.withUnits()
		text := strings.Replace(restrictionsText(asker), "roles: [case_handler]}]", "roles: [case_handler]}, {id: daily, per_day: 2}]", 1)
		w.publish(asker, w.bundle(t, asker, 2, rule.RestrictionsFile, text))
		read := func(u exchange.Unit, who exchange.Operator, want ...exchange.Code) {
			t.Helper()
			q := question(w.consentFor(u, 1))
			q.Unit, q.Operator = u, who
			w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith(rand.Text(), q)).Reasons), want...)
		}
		read(town, townsman)
		read(town, townsman)
		w.sites[holder].restart()
		read(town, townsman, exchange.DenyExhausted)
		read(town, villager, exchange.DenyOperator, exchange.DenyRequester) // at the other's cost
		read(village, villager)
		read("", handler)
		read(village, villager)
		read(village, villager, exchange.DenyExhausted)
		read("", handler)
		if n := w.released(holder); n != 6 {
			t.Errorf("%d reads were answered", n)
		}
		was := []string{"allowed", "allowed", "exhausted", "operator requester", "allowed", "allowed", "allowed", "exhausted", "allowed"}
		w.wantRejudged(w.draft(holder), was...)
		one := []string{"limit: [", "limit: [{id: mine, unit: " + string(town) + ", purposes: [social-subsidy]}, "}
		w.wantRejudged(w.draft(asker, one...), "allowed -> requester", "allowed -> requester", "exhausted", "operator requester", "allowed", "allowed", "allowed", "exhausted -> allowed", "allowed")
		w.pass(24 * time.Hour)
		read(town, townsman)
	})
}

// TestUnitsLeaveRoom: a unit that registers consents without end keeps nobody else from it.
func TestUnitsLeaveRoom(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.withUnits()
		b := w.sites[asker].broker
		w.consentFor(town, 1)
		quotas := must[[]ledger.Quota](t)(b.consents.Quotas(t.Context()))
		limit := quotas[slices.IndexFunc(quotas, func(q ledger.Quota) bool {
			return q.Name == "unit-case-bases"
		})].Limit
		for b.consents.UnitQuota.TakeUpTo(limit-1, string(town), w.now()) { // leaves room for one
		}
		w.consentFor(town, 1)
		f := w.form(1)
		f.Unit = town
		if _, err := b.consents.Register(t.Context(), "counter", "one more", f); exchange.AsError(err).Code != exchange.CodeRecords {
			t.Errorf("one more than it may: %v", err)
		}
		w.consentFor(village, 1)
		w.consent(1)
		w.pass(24 * time.Hour)
		f.NotAfter = w.now().Add(time.Hour)
		if _, err := b.consents.Register(t.Context(), "counter", "tomorrow", f); err != nil {
			t.Error(err)
		}
	})
}

// TestUnitAsksLater: what a unit leaves to its node stays that unit's question, whoever has the
// operator by then.
func TestUnitAsksLater(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.withUnits()
		q := question(w.consentFor(town, 5))
		q.Unit, q.Operator = town, townsman
		w.sites[holder].source.fail = errDisk
		id := w.askLater(q)
		w.hire(asker, authority.Operator{ID: townsman, Role: "case_handler", Unit: village})
		w.sites[holder].source.fail = nil
		w.pass(10 * time.Minute) // the request that was signed before is over
		w.asked(time.Second)
		a, err := w.outcome("counter", id)
		if w.ok(err); a.Outcome != exchange.Refused {
			t.Fatalf("%s: %v", a.Outcome, a.Reasons)
		}
		w.wantCodes(codesIn(a.Reasons), exchange.DenyOperator, exchange.DenyRequester)
	})
}
