package broker

import (
	"crypto/rand"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// born returns somebody with that birthday. The cast's time is 3 November 2026, 17:00
// in Beijing.
func born(on string) exchange.Subject { return person("990101" + on + "001") }

// askAbout registers a consent of the subject's own, or a guardian's until midnight in
// Beijing, and asks under it.
func (w *world) askAbout(s exchange.Subject, guardian bool, supervisor exchange.Operator) (exchange.Answer, exchange.Question) {
	w.t.Helper()
	f := w.form(5)
	f.Subject = s
	if guardian {
		f.NotAfter = w.now().Add(7 * time.Hour)
		f.Guardian = &exchange.Deputy{Subject: wife(), Evidence: []string{strings.Repeat("07", 32)}, MinorsView: "agrees"}
	}
	info := must[exchange.AuthorityInfo](w.t)(w.sites[asker].broker.consents.Register(w.t.Context(), "counter",
		rand.Text(), f))
	q := question(info.ID)
	q.Subject, q.Supervisor = s, supervisor
	return must[exchange.Answer](w.t)(w.askWith(rand.Text(), q)), q
}

// TestMinors: the holder tells the age from the identity number, on the day before the
// birthday and on it, and demands the approval and the consent that belong to it.
func TestMinors(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for _, test := range []struct {
		name       string
		born       string
		guardian   bool
		supervisor exchange.Operator
		want       []exchange.Code // none: permitted
	}{
		{"13 for a day more, the child's consent", "20121104", false, boss, []exchange.Code{exchange.DenyGuardian}},
		{"13 for a day more, the guardian's", "20121104", true, boss, nil},
		{"13 for a day more, without approval", "20121104", true, "", []exchange.Code{exchange.DenySupervisor}},
		{"13 for a day more, with neither", "20121104", false, "", []exchange.Code{exchange.DenySupervisor, exchange.DenyGuardian}},
		{"14 today, an own consent", "20121103", false, boss, nil},
		{"14 today, the guardian's", "20121103", true, boss, []exchange.Code{exchange.DenyAuthExpired}},
		{"14 today, without approval", "20121103", false, "", []exchange.Code{exchange.DenySupervisor}},
		{"17 for a day more, without approval", "20081104", false, "", []exchange.Code{exchange.DenySupervisor}},
		{"17 for a day more", "20081104", false, boss, nil},
		{"17, approved by somebody off the roster", "20081104", false, reviewer, []exchange.Code{exchange.DenySupervisor}},
		{"18 today", "20081103", false, "", nil},
		{"18 today, approved by somebody off the roster", "20081103", false, reviewer, []exchange.Code{exchange.DenySupervisor}},
		{"born on a leap day, 14 since March", "20120229", false, boss, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.sites[holder].source.put(born(test.born), c.issue(t, born(test.born), marriage))
				a, _ := w.askAbout(born(test.born), test.guardian, test.supervisor)
				if got := codesIn(a.Reasons); !slices.Equal(got, test.want) || (a.Outcome == exchange.Allowed) != (test.want == nil) {
					t.Errorf("%s because of %v, want %v", a.Outcome, got, test.want)
				}
			})
		})
	}
}

// TestFourteenthBirthday: at midnight in Beijing a guardian's consent has ended, and
// the child's signature from the day before has not become a consent, not even one that
// was to begin then.
func TestFourteenthBirthday(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		child := born("20121104")
		w.sites[holder].source.put(child, w.issue(t, child, marriage))
		before, guardians := w.askAbout(child, true, boss)
		_, own := w.askAbout(child, false, boss)
		f := w.form(5)
		f.Subject, f.NotBefore = child, w.now().Add(7*time.Hour)
		ahead := must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.Register(t.Context(), "counter",
			"ahead", f))
		if before.Outcome != exchange.Allowed {
			t.Fatalf("the day before: %v", before.Reasons)
		}
		w.advance(7 * time.Hour)
		// The authority's word carries the ledger's clock over.
		w.decree(ledger.FactChange{Type: ledger.FactMember, Key: "elsewhere", Action: ledger.Set,
			Content: canon.MustMarshal(ledger.Member{Name: "elsewhere", NameEN: "elsewhere"})})
		for id, want := range map[string]exchange.Code{guardians.Authority: exchange.DenyAuthExpired, own.Authority: exchange.DenyGuardian, ahead.ID: exchange.DenyGuardian} {
			q := own
			q.Authority = id
			a := must[exchange.Answer](t)(w.askWith(rand.Text(), q))
			if got := codesIn(a.Reasons); !slices.Equal(got, []exchange.Code{want}) {
				t.Errorf("%v, want %s", a.Reasons, want)
			}
		}
	})
}

// TestSupervisorOnRecord: who approved stands in the detail that both parties keep, and
// nobody approves what they ask themselves.
func TestSupervisorOnRecord(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a, q := w.askAbout(born("20100101"), false, boss)
		if a.Outcome != exchange.NoRecord {
			t.Fatalf("%s: %v", a.Outcome, a.Reasons)
		}
		for _, dept := range []exchange.Dept{holder, asker} {
			sealed, ok, err := w.sites[dept].broker.member.SealedBody(holder, w.accesses(dept)[0].id)
			if err != nil || !ok {
				t.Fatal(ok, err)
			}
			d, _, _, err := w.sites[dept].broker.member.UnsealBody(w.accesses(dept)[0].id, sealed)
			if err != nil || d.Operator != handler || d.Supervisor != boss {
				t.Errorf("%s has on record that %q asked and %q approved, %v", dept, d.Operator, d.Supervisor, err)
			}
		}
		for name, supervisor := range map[string]exchange.Operator{"the operator": q.Operator, "a name that is none": "张三"} {
			q.Supervisor = supervisor
			if _, err := w.askWith(rand.Text(), q); exchange.KindOf(err) != exchange.Invalid {
				t.Errorf("approved by %s: %v", name, err)
			}
		}
		if n := len(w.accesses(holder)); n != 1 {
			t.Errorf("%d entries", n)
		}
	})
}

// TestForgedSupervisors: what a department might send that has nobody's approval. It is
// denied about an adult too: the record would name somebody who has approved nothing.
func TestForgedSupervisors(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	ticket := func(dept exchange.Dept, i int) gm.Digest { return c.members[dept].tickets[i].Salt }
	for name, test := range map[string]struct {
		supervisor decision.OperatorProof
		code       exchange.Code
	}{
		"the operator":                {decision.OperatorProof{Operator: handler, Role: policy.Supervisor, Salt: ticket(asker, 0)}, exchange.CodeField},
		"nobody":                      {decision.OperatorProof{}, exchange.DenySupervisor},
		"an invented name":            {decision.OperatorProof{Operator: "op-9999", Role: policy.Supervisor, Salt: ticket(asker, 1)}, exchange.DenySupervisor},
		"a name without a ticket":     {decision.OperatorProof{Operator: boss, Role: policy.Supervisor}, exchange.DenySupervisor},
		"another department's":        {decision.OperatorProof{Operator: boss, Role: policy.Supervisor, Salt: ticket(other, 1)}, exchange.DenySupervisor},
		"a supervisor in lesser role": {decision.OperatorProof{Operator: boss, Role: "case_handler", Salt: ticket(asker, 1)}, exchange.DenySupervisor},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				r := w.request(question(w.consent(5)))
				r.Supervisor = &test.supervisor
				resp := w.denial(must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, w.signed(w.members[asker], r))))
				if got := codesIn(resp.Reasons); !slices.Contains(got, test.code) || len(resp.Reasons) != 1 {
					t.Errorf("denied because of %v, want %s", resp.Reasons, test.code)
				}
				if n := w.sites[holder].source.opened(); n > 0 {
					t.Errorf("the source was opened %d times", n)
				}
			})
		})
	}
}

// TestWindowOpensNoBodies: a consent on paper opens no value of medical information, nor of what
// is sensitive and does not say why; the same from the identity platform does.
func TestWindowOpensNoBodies(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		publish := func(category string) {
			items := catalogueOf(holder)
			for i, f := range items[0].Fields {
				if f.Name == "spouse_name" {
					items[0].Fields[i].Sensitive, items[0].Fields[i].Category = true, category
				}
			}
			w.publish(holder, ledger.FactChange{Type: ledger.FactCatalogue, Key: ledger.CatalogueKey(holder, 0), Action: ledger.Set, Content: canon.MustMarshal(items)})
		}
		form := w.form(5)
		paper := must[exchange.AuthorityInfo](t)(w.register("paper", form)).ID
		form.Channel, form.Officers = "authenticated", nil
		platform := must[exchange.AuthorityInfo](t)(w.register("platform", form)).ID
		for _, category := range []string{"medical", "biometric", ""} {
			publish(category)
			w.wantCodes(w.refused(paper), exchange.DenyAssurance)
			less := question(paper)
			less.Views = less.Views[:1]
			w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("less"+category, less)).Reasons))
		}
		q := question(platform)
		q.Views = q.Views[1:]
		go func() {
			synctest.Wait()
			w.cosign() // sensitive answers wait for that
		}()
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("platform", q)).Reasons))
	})
}
