package broker

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// inOpenCase stands for the casework service, which is above the broker.
type inOpenCase struct{}

func (inOpenCase) Keeps(context.Context, string) (bool, error)    { return true, nil }
func (inOpenCase) Orphaned(context.Context, string) (bool, error) { return false, nil }

func (w *world) withdrawFact(typ ledger.FactType, dept exchange.Dept) {
	w.t.Helper()
	w.decree(ledger.FactChange{Type: typ, Key: string(dept), Action: ledger.Withdraw})
}

func (w *world) editItem(edit func(*exchange.CatalogueItem)) {
	w.t.Helper()
	item := catalogueOf(holder)[0]
	edit(&item)
	w.list(holder, 0, item)
}

func (w *world) renameSpouse(ruleChanges ...string) {
	w.t.Helper()
	w.editItem(func(c *exchange.CatalogueItem) {
		i := slices.IndexFunc(c.Fields, func(f exchange.CatalogueField) bool { return f.Name == "spouse_name" })
		c.Fields[i].Name = "partner_name"
	})
	w.publishRule(append(ruleChanges, "spouse_name", "partner_name")...)
}

// replaceAdministrators gives a department new administrators, so that nothing that it has signed opens.
func (w *world) replaceAdministrators(dept exchange.Dept) {
	w.t.Helper()
	f := must[*ledger.Fact](w.t)(w.sites[asker].broker.member.Fact(w.t.Context(), ledger.FactMember, string(dept)))
	m := must[ledger.Member](w.t)(ledger.DecodeMember(f.Content))
	for i := range m.Administrators {
		key := must[*gm.PrivateKey](w.t)(gm.GenerateKey(rand.Reader))
		m.Administrators[i].Key = hex.EncodeToString(key.Public().Bytes())
	}
	w.decree(ledger.FactChange{Type: ledger.FactMember, Key: string(dept), Action: ledger.Set,
		Content: canon.MustMarshal(m), Replaces: w.factRef(ledger.FactMember, string(dept)).Version})
}

func TestCaseOutlastsReorganisation(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	dropRules := func(w *world) {
		w.publish(holder, ledger.FactChange{Type: ledger.FactRules, Key: string(holder), Action: ledger.Withdraw})
	}
	for name, change := range map[string]func(*world){
		"the operator leaves":     func(w *world) { w.publish(asker, w.signedRoster(asker, 2)) },
		"the item is removed":     func(w *world) { w.list(holder, 0) },
		"the item and its rule":   func(w *world) { w.list(holder, 0); dropRules(w) },
		"the item is objected to": func(w *world) { w.object(objection(w.t, 1)) },
		"the holder is withdrawn": func(w *world) { w.withdrawFact(ledger.FactMember, holder) },
		"a field is renamed":      func(w *world) { w.renameSpouse() },
		"new administrators": func(w *world) {
			w.publishRule("P30D", "P1Y")
			w.replaceAdministrators(holder)
		},
		"new administrators here": func(w *world) { w.replaceAdministrators(asker) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				b, consent := w.sites[asker].broker, w.consent(5)
				first := must[exchange.Answer](t)(w.askWith("first", question(consent)))
				change(w)
				if _, err := b.Answered(t.Context(), "counter", first.ID); !exchange.Is(err, exchange.Denied) {
					t.Errorf("outside a case: %v", err)
				}
				b.consents.Custody = inOpenCase{}
				if got, err := b.Answered(t.Context(), "counter", first.ID); err != nil || len(got.Fields) != 2 {
					t.Errorf("in a case: %d fields, %v", len(got.Fields), err)
				}
				if got, _ := w.askWith("second", question(consent)); len(got.Fields) > 0 {
					t.Error("a new response was released")
				}
				w.publish(asker, ledger.FactChange{Type: ledger.FactAuthority, Key: consent, Action: ledger.Withdraw,
					Provider: holder, Grantee: asker})
				if _, err := b.Answered(t.Context(), "counter", first.ID); !exchange.Is(err, exchange.Denied) {
					t.Errorf("after the consent's withdrawal: %v", err)
				}
			})
		})
	}
}

func TestCaseEndsWithDeliberateWithdrawal(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, change := range map[string]func(w *world, licence string){
		"the rule closes a field":   func(w *world, _ string) { w.publishRule(noSpouse...) },
		"the rule drops the reader": func(w *world, _ string) { w.publishRule("dept: zhujian", "dept: shuiwu") },
		"a rename keeps less long":  func(w *world, _ string) { w.renameSpouse("P30D", "P1D") },
		"a closed field, and then an objection": func(w *world, _ string) {
			w.publishRule(noSpouse...)
			w.object(objection(w.t, 1))
		},
		"the catalogue offers less": func(w *world, _ string) {
			w.editItem(func(c *exchange.CatalogueItem) { c.Fields[1].Modes = []exchange.Mode{exchange.Exists} })
		},
		"the requester restricts itself": func(w *world, _ string) {
			text := strings.Replace(restrictionsText(asker),
				"[case_handler]", "[case_handler], never: [spouse_name]", 1)
			w.publish(asker, w.bundle(w.t, asker, 2, rule.RestrictionsFile, text))
		},
		"the baseline is withdrawn": func(w *world, _ string) {
			w.withdrawFact(ledger.FactBaseline, exchange.Authority)
		},
		"the requester is withdrawn": func(w *world, _ string) { w.withdrawFact(ledger.FactMember, asker) },
		"the grant is withdrawn": func(w *world, _ string) {
			grant := w.accesses(holder)[0].Basis.At(ledger.SlotGrant).Key
			w.publish(holder, ledger.FactChange{Type: ledger.FactGrant, Key: grant, Action: ledger.Withdraw,
				Provider: holder, Grantee: asker})
		},
		"a withdrawn holder's certificates": func(w *world, _ string) {
			w.withdrawFact(ledger.FactMember, holder)
			w.withdrawFact(ledger.FactCert, holder)
		},
		"a withdrawn holder's revoked licence": func(w *world, licence string) {
			w.changeLicence(licence, exchange.LicenceRevoked)
			w.withdrawFact(ledger.FactMember, holder)
		},
		"the retention of a removed item": func(w *world, _ string) {
			w.list(holder, 0)
			w.pass(31 * 24 * time.Hour)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.licences()
				licence := w.issueLicence(licenceForm("A1", "married"))
				b := w.sites[asker].broker
				b.consents.Custody = inOpenCase{}
				first := must[exchange.Answer](t)(w.askWith("first", question(w.consent(5))))
				change(w, licence.ID)
				_, err := b.Answered(t.Context(), "counter", first.ID)
				if len(first.Fields) != 2 || !exchange.Is(err, exchange.Denied) && !exchange.Is(err, exchange.Expired) {
					t.Errorf("%d fields at first, and then %v", len(first.Fields), err)
				}
			})
		})
	}
}

// Nobody reads the response between the two changes, so the node can only know of the first from the ledger.
func TestWithdrawalOutlastsLaterChanges(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	restrict := func(w *world, version uint64, roles string) {
		text := strings.Replace(restrictionsText(asker), "[case_handler]", roles, 1)
		w.publish(asker, w.bundle(w.t, asker, version, rule.RestrictionsFile, text))
	}
	for name, test := range map[string]struct {
		changes  func(*world)
		readable bool
	}{
		"the rule returns":    {changes: func(w *world) { w.publishRule(noSpouse...); w.publishRule() }},
		"the item is removed": {changes: func(w *world) { w.publishRule(noSpouse...); w.list(holder, 0) }},
		"the holder leaves": {changes: func(w *world) {
			w.publishRule("dept: zhujian", "dept: shuiwu")
			w.withdrawFact(ledger.FactMember, holder)
		}},
		"new administrators": {changes: func(w *world) { w.publishRule(noSpouse...); w.replaceAdministrators(holder) }},
		"the catalogue offers the value again": {changes: func(w *world) {
			w.editItem(func(c *exchange.CatalogueItem) { c.Fields[1].Modes = []exchange.Mode{exchange.Exists} })
			w.editItem(func(*exchange.CatalogueItem) {})
		}},
		"a restriction is lifted": {changes: func(w *world) {
			restrict(w, 2, "[case_handler], never: [spouse_name]")
			restrict(w, 3, "[case_handler]")
		}},
		"harmless rules": {readable: true, changes: func(w *world) { w.publishRule("P30D", "P1Y"); w.publishRule() }},
		"the item returns": {readable: true, changes: func(w *world) {
			w.list(holder, 0)
			w.editItem(func(*exchange.CatalogueItem) {})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				b := w.sites[asker].broker
				first := must[exchange.Answer](t)(w.askWith("first", question(w.consent(5))))
				test.changes(w)
				for _, custody := range []consent.Custody{nil, inOpenCase{}} {
					b.consents.Custody = custody
					_, err := b.Answered(t.Context(), "counter", first.ID)
					if test.readable && err != nil || !test.readable && !exchange.Is(err, exchange.Denied) {
						t.Errorf("in a case: %t: %v", custody != nil, err)
					}
				}
			})
		})
	}
}

func TestReliedIgnoresOnlyTheClosing(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b, id := w.sites[asker].broker, w.consent(5)
		first := must[exchange.Answer](t)(w.askWith("first", question(id)))
		w.withdrawBy(asker, id)
		w.ok(b.consents.CloseCase(t.Context(), testCase, holder, wife()))
		w.publishRule("P30D", "P1Y")
		w.publishRule()
		if got, err := Relied(t.Context(), b, first.ID); err != nil || got.Receipt.Index != first.Receipt.Index ||
			len(got.Fields) > 0 {
			t.Errorf("after the closing: %+v, %v", got, err)
		}
		for _, changes := range [][]string{noSpouse, nil} {
			w.publishRule(changes...)
			if _, err := Relied(t.Context(), b, first.ID); !exchange.Is(err, exchange.Denied) {
				t.Errorf("under the rule %q: %v", changes, err)
			}
		}
	})
}

func TestHolderDeniesMovedMatter(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		// A case registers its duties without asking whether the matter has moved.
		ask := func(number exchange.Case, want ...exchange.Code) {
			t.Helper()
			form := exchange.DutyForm{Covered: w.form(1).Covered,
				Statutes: []exchange.Statute{{Act: "housing act", Article: "Art. 7", Duty: "to verify the marriage"}}}
			form.Case = number
			planned := ledger.NewID()
			_, err := w.sites[asker].broker.consents.RegisterPlannedDuty(t.Context(), "counter", planned, form)
			w.ok(err)
			q := question(planned.String())
			q.Case = number
			w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith(rand.Text(), q)).Reasons), want...)
		}
		move := func(matters ...exchange.Matter) {
			moved := ledger.Succession{Document: "1", Matters: map[exchange.Matter]exchange.Dept{}}
			for _, m := range matters {
				moved.Matters[m] = other
			}
			w.decree(ledger.FactChange{Type: ledger.FactSuccession, Key: string(asker), Action: ledger.Set,
				Content: canon.MustMarshal(moved), Replaces: w.factRef(ledger.FactSuccession, string(asker)).Version})
		}
		ask("BEFORE")
		move(testMatter)
		ask("AFTER", exchange.DenyMatter)
		move(testMatter, "000000000001")
		ask("BEFORE")
		ask("AFTER", exchange.DenyMatter)
		ask("NEW", exchange.DenyMatter)
		w.sites[holder].broker.consents.HasStep = func(context.Context, exchange.Matter, exchange.Dept) (bool, error) {
			return true, nil
		}
		ask("A-STEP")
	})
}
