package broker

import (
	"context"
	"crypto/rand"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// strict has the holder demand the person's own word for each consent.
func (w *world) strict() { w.publishRule("onward: deny", "onward: deny\nconfirm: required") }

// inquiries lists what a department has to ask people.
func (w *world) inquiries(at exchange.Dept) []exchange.Inquiry {
	w.t.Helper()
	list, next, err := w.sites[at].broker.consents.Unconfirmed(w.t.Context(), exchange.Page{})
	if err != nil || next != "" {
		w.t.Fatalf("inquiries: %v, and more behind %q", err, next)
	}
	return list
}

// refused returns why the wife's record is not given on the consent; nil when it is.
func (w *world) refused(id string) []exchange.Code {
	w.t.Helper()
	return codesIn(must[exchange.Answer](w.t)(w.askWith(rand.Text(), question(id))).Reasons)
}

func unconfirmed() []exchange.Code { return []exchange.Code{exchange.DenyUnconfirmed} }

// TestConfirmation: a consent that its requester has collected alone opens nothing before
// the holder has heard from the person, whom the requester cannot speak for.
func TestConfirmation(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.strict()
		id, a, h := w.consent(5), w.sites[asker].broker, w.sites[holder].broker
		if info := must[exchange.AuthorityInfo](t)(a.consents.Status(t.Context(), id)); info.State != string(policy.StatePending) {
			t.Errorf("registered, it is %s", info.State)
		}
		if len(w.inquiries(holder)) != 0 {
			t.Error("somebody has to be asked before anybody wants anything")
		}
		if got := w.refused(id); !slices.Equal(got, unconfirmed()) || w.sites[holder].source.opened() != 0 {
			t.Fatalf("not confirmed: %v, and the source was opened %d times", got, w.sites[holder].source.opened())
		}
		if s := countNotices(t, h); s != (noticeStats{Unconfirmed: consent.Unconfirmed{All: 1}}) {
			t.Errorf("counted: %+v", s)
		}
		list := w.inquiries(holder)
		if len(list) != 1 || list[0].ID != id || list[0].Subject != wife() || list[0].Requester != asker || list[0].Assurance != "C3" || list[0].Case != testCase {
			t.Fatalf("to be asked: %+v", list)
		}
		for _, part := range []string{"minzheng", "zhujian", "婚姻登记信息", "marital_status", "住房保障"} {
			if !strings.Contains(list[0].Text, part) {
				t.Errorf("the question does not say %q:\n%s", part, list[0].Text)
			}
		}
		yes := exchange.Reply{Given: true, Channel: "sms"}
		if _, err := a.consents.Confirm(t.Context(), "counter", id, yes); !exchange.Is(err, exchange.NotFound) || len(w.inquiries(asker)) != 0 {
			t.Errorf("the requester confirms for itself: %v", err)
		}
		for _, provider := range []exchange.Dept{holder, other} {
			by := asker
			if provider == other {
				by = other
			}
			forged := ledger.FactChange{Type: ledger.FactConfirmation, Key: id, Action: ledger.Set, Provider: provider, Grantee: asker, Content: []byte(ledger.Given)}
			entry := w.sites[by].broker.member.FactEntry(forged)
			if placed := must[ledger.Placed](t)(w.sites[by].ledger.Append(t.Context(), entry)); placed.Result != ledger.Rejected {
				t.Errorf("the ledger took the word of %s as %s", by, placed.Result)
			}
		}
		if got := w.refused(id); !slices.Equal(got, unconfirmed()) {
			t.Errorf("after forged words: %v", got)
		}
		w.pass(time.Minute)
		for range 2 { // a system that got no answer says it again
			if info := must[exchange.AuthorityInfo](t)(h.consents.Confirm(t.Context(), "post", id, yes)); info.Confirmation != exchange.Confirmed || info.State != string(policy.StateActive) {
				t.Errorf("%+v", info)
			}
		}
		if _, err := h.consents.Confirm(t.Context(), "post", id, exchange.Reply{Channel: "sms"}); exchange.AsError(err).Code != exchange.CodeAnswered {
			t.Errorf("the person has thought otherwise: %v", err)
		}
		if s := countNotices(t, h); s != (noticeStats{}) {
			t.Errorf("counted after the answer: %+v", s)
		}
		if got := w.refused(id); got != nil || len(w.inquiries(holder)) != 0 {
			t.Errorf("confirmed: %v, and %d to be asked", got, len(w.inquiries(holder)))
		}
		w.delivered()
		w.ok(w.sites[other].ledger.Read(t.Context(), func(v *ledger.View) error {
			if decision.Confirmation(v, id) != exchange.Confirmed {
				t.Error("a third department does not see it")
			}
			return nil
		}))
		// What was decided before is judged by what was known then.
		w.wantRejudged(w.draft(holder, "onward: deny", "onward: deny\nconfirm: required"), "unconfirmed", "unconfirmed", "allowed")
	})
}

// TestDeniedByThePerson: a no ends the consent for good, under whatever rule, and whoever
// registered it sees why.
func TestDeniedByThePerson(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, f := range map[string]fate{"no mishap": deliver, "no quorum": refuse, "silence": drop, "committed without an answer": lose} {
		for n := 1; n <= 2; n++ {
			t.Run(fmt.Sprint(name, " ", n), func(t *testing.T) {
				t.Parallel()
				c.play(t, func(t *testing.T, w *world) {
					w.strict()
					id, h := w.consent(5), w.sites[holder]
					w.refused(id)
					i := 0
					w.setFate(func(exchange.Dept) fate {
						if i++; i == n {
							return f
						}
						return deliver
					})
					no := exchange.Reply{Channel: "phone"}
					ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
					_, _ = h.broker.consents.Confirm(ctx, "post", id, no) // its outcome is the next one's
					cancel()
					w.setFate(nil)
					h.restart()
					w.deliverLate()
					w.inquiries(holder)
					if info := must[exchange.AuthorityInfo](t)(h.broker.consents.Confirm(t.Context(), "post", id, no)); info.Confirmation != exchange.Disowned {
						t.Errorf("%+v", info)
					}
					w.publishRule() // which asks nobody
					w.delivered()
					info := must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.Status(t.Context(), id))
					if info.State != string(policy.StateInvalid) || info.Confirmation != exchange.Disowned {
						t.Errorf("the requester sees %+v", info)
					}
					if got := w.refused(id); !slices.Equal(got, []exchange.Code{exchange.DenyNoAuthority}) {
						t.Errorf("asked on it: %v", got)
					}
					must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.Withdraw(t.Context(), "counter", id, atWindow, "x"))
					if _, err := h.broker.consents.Confirm(t.Context(), "post", id, exchange.Reply{Given: true, Channel: "phone"}); exchange.AsError(err).Code != exchange.CodeAnswered {
						t.Errorf("confirmed after all: %v", err)
					}
				})
			})
		}
	}
}

// TestWhoIsAsked: nobody is bothered about what would be denied all the same, was taken
// back, or was erased.
func TestWhoIsAsked(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.strict()
		id := w.consent(5)
		q := question(id)
		q.Operator = reviewer
		if a := must[exchange.Answer](t)(w.askWith("k", q)); len(a.Reasons) < 2 || len(w.inquiries(holder)) != 0 {
			t.Errorf("denied because of %v, and %d people to be asked", a.Reasons, len(w.inquiries(holder)))
		}
		denied := must[exchange.Answer](t)(w.askWith("l", question(id)))
		if len(w.inquiries(holder)) != 1 {
			t.Fatal("nobody is asked")
		}
		w.erase(holder, entryOf(t, denied))
		if len(w.inquiries(holder)) != 0 {
			t.Error("asked by a detail that was erased")
		}
		w.refused(id)
		w.withdrawBy(asker, id)
		if len(w.inquiries(holder)) != 0 {
			t.Error("asked about what was taken back")
		}
	})
}

// TestPrintedReceipt: a person goes home with who gets what, why, until when, how to
// withdraw and where it stands on the ledger. A lost receipt tells nobody whose it was.
func TestPrintedReceipt(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(5)
		b := w.sites[asker].reconfigure(func(c *siteConfig) { c.Contact = "12345" })
		info := must[exchange.AuthorityInfo](t)(b.consents.Status(t.Context(), id))
		text := must[string](t)(b.consents.PrintedReceipt(t.Context(), id))
		for _, part := range []string{"zhujian可以向minzheng查询", "婚姻登记信息: marital_status、spouse_name", "Marriage record: marital_status, spouse_name", "住房保障", "2026年11月6日17:00",
			"6 November 2026, 17:00", "最多5次，已使用0次", "30天", "12345", id, info.Receipt.Entry, info.Receipt.LeafHash, origin, "有效\n", "in force"} {
			if !strings.Contains(text, part) {
				t.Errorf("the receipt does not say %q:\n%s", part, text)
			}
		}
		if regexp.MustCompile(`[{}]`).MatchString(text) || strings.Contains(text, wife().ID) {
			t.Errorf("something was not filled in, or the receipt names the person:\n%s", text)
		}
		w.publishRule("P30D", "P1Y")
		if text = must[string](t)(b.consents.PrintedReceipt(t.Context(), id)); !strings.Contains(text, "1年") || strings.Contains(text, "30天") {
			t.Errorf("the rule lets data be kept for a year:\n%s", text)
		}
		w.withdrawBy(asker, id)
		if text = must[string](t)(b.consents.PrintedReceipt(t.Context(), id)); !strings.Contains(text, "已撤回") || !strings.Contains(text, "State: withdrawn") {
			t.Errorf("withdrawn:\n%s", text)
		}
		duty := must[exchange.AuthorityInfo](t)(b.consents.RegisterDuty(t.Context(), "counter", "duty", exchange.DutyForm{Covered: w.form(5).Covered,
			Statutes: []exchange.Statute{{Act: "housing act", Article: "Art. 7", Duty: "to verify the marriage"}}}))
		for at, id := range map[exchange.Dept]string{holder: id, other: id, asker: duty.ID} {
			if _, err := w.sites[at].broker.consents.PrintedReceipt(t.Context(), id); !exchange.Is(err,
				exchange.NotFound) {
				t.Errorf("%s prints it: %v", at, err)
			}
		}
	})
}

// TestConsentTexts: every level has its words, and another department's record
// brings no words of its own into what this one sends.
func TestConsentTexts(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b := w.sites[holder].broker
		s := must[notice.Renderer](t)(b.notices.Renderer(t.Context()))
		r := must[authority.Record](t)(authority.FromConsent(authority.ID{1}, asker, w.form(5), profile.CN(), w.now()))
		r.Case = "www.example.com/pay"
		r.Views[0].View = exchange.View{Field: "marital_status", Mode: exchange.Predicate, Predicate: "登录 www.example.com"}
		for _, level := range policy.Consents() {
			r.Collection.Assurance = level
			zh, en := s.Confirmation(r, false)
			for _, text := range []string{zh, en} {
				if regexp.MustCompile(`[{}]|example|称，同意|that  agreed`).MatchString(text) {
					t.Errorf("%s:\n%s", level, text)
				}
			}
		}
	})
}
