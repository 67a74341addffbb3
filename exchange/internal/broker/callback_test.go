package broker

import (
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/ledger/verify"
	"xinqiao/policy"
)

// askWithin is the deadline for a follow-up check.
const askWithin = 7 * 24 * time.Hour

// callBacks has the holder ask about so many in a hundred.
func (w *world) callBacks(percent uint8) {
	w.sites[holder].reconfigure(func(c *siteConfig) { c.FollowUpPercent = percent })
}

// TestCalledBack: after something was given on a consent, its person is asked about it, and
// nothing that the requester does spares them the question.
func TestCalledBack(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, escape := range map[string]func(w *world, id string, a exchange.Answer){
		"by doing nothing":  func(*world, string, exchange.Answer) {},
		"by taking it back": func(w *world, id string, _ exchange.Answer) { w.withdrawBy(asker, id) },
		"by erasing the access": func(w *world, _ string, a exchange.Answer) {
			w.erase(asker, entryOf(w.t, a))
			w.ok(w.sites[holder].broker.Forget(holder, entryOf(w.t, a)))
		},
		"by letting it end":       func(w *world, _ string, _ exchange.Answer) { w.pass(73 * time.Hour) },
		"by having it used up":    func(w *world, id string, _ exchange.Answer) { w.refused(id) },
		"by having it cover less": func(w *world, id string, _ exchange.Answer) { w.narrow(id, oneField()) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.callBacks(100)
				id, h, begun := w.consent(2), w.sites[holder].broker, w.now()
				if a := must[exchange.Answer](t)(w.askWith("denied", func() exchange.Question { q := question(id); q.Operator = reviewer; return q }())); a.Outcome != exchange.Refused || len(w.inquiries(holder)) != 0 {
					t.Error("somebody is asked about a consent on which nothing was given")
				}
				a := must[exchange.Answer](t)(w.askWith("k", question(id)))
				escape(w, id, a)
				list := w.inquiries(holder)
				if a.Outcome != exchange.Allowed || len(list) != 1 || list[0].ID != id || !list[0].Given || list[0].Subject != wife() || list[0].AskBy.Before(begun.Add(askWithin)) ||
					!strings.Contains(list[0].Text, "已据此作出答复") || !strings.Contains(list[0].TextEN, "has answered on it") {
					t.Fatalf("%v; to be asked: %+v", a.Outcome, list)
				}
				if s := countNotices(t, h); s.Unconfirmed != (consent.Unconfirmed{All: 1}) {
					t.Errorf("counted: %+v", s)
				}
				w.pass(askWithin)
				if s := countNotices(t, h); s.Unconfirmed != (consent.Unconfirmed{All: 1,
					Late: 1}) {
					t.Errorf("counted a week later: %+v", s)
				}
				info := must[exchange.AuthorityInfo](t)(h.consents.Confirm(t.Context(), "post", id, exchange.Reply{Channel: "phone"}))
				if info.State != string(policy.StateInvalid) || len(w.inquiries(holder)) != 0 {
					t.Errorf("after a no it is %s", info.State)
				}
				if got := must[exchange.Answer](t)(w.askWith("again", question(id))); got.Outcome != exchange.Refused {
					t.Error("something is given on it")
				}
			})
		})
	}
}

// TestCallBackOnceGiven: whom to call back is noted with the answer, and not before it is on the
// ledger; one that somebody has confirmed, and what rests on no consent, is no reason to ask.
func TestCallBackOnceGiven(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.callBacks(100)
		id, s := w.consent(5), w.sites[holder]
		w.setFate(func(from exchange.Dept) fate {
			if from == holder {
				return refuse
			}
			return deliver
		})
		if _, err := w.askWith("k", question(id)); err == nil || len(w.inquiries(holder)) != 0 {
			t.Fatalf("nothing was given, %v, and %d people are asked", err, len(w.inquiries(holder)))
		}
		w.setFate(nil)
		s.restart() // without a share of its own: the lot was drawn with the answer
		if a := must[exchange.Answer](t)(w.askWith("k", question(id))); a.Outcome != exchange.Allowed || len(w.inquiries(holder)) != 1 {
			t.Fatalf("%v, and %d people are asked", a.Outcome, len(w.inquiries(holder)))
		}
		w.callBacks(100)
		must[exchange.AuthorityInfo](t)(s.broker.consents.Confirm(t.Context(), "post", id, exchange.Reply{Given: true, Channel: "phone"}))
		duty := must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.RegisterDuty(t.Context(), "counter", "duty", exchange.DutyForm{Covered: w.form(5).Covered,
			Statutes: []exchange.Statute{{Act: "housing act", Article: "Art. 7", Duty: "to verify the marriage"}}}))
		for _, id := range []string{id, duty.ID} {
			if got := w.refused(id); got != nil || len(w.inquiries(holder)) != 0 {
				t.Errorf("%v, and %d people are asked", got, len(w.inquiries(holder)))
			}
		}
	})
}

// TestCalledBackOnDenial: to hear that there is a record under another name, or several, or one that
// is revoked, is to hear of the person. So they are asked about the consent as after an answer.
func TestCalledBackOnDenial(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, ask := range map[string]func(w *world, q exchange.Question) exchange.Answer{
		"another name": func(w *world, q exchange.Question) exchange.Answer {
			q.SubjectName = spouseName
			return must[exchange.Answer](w.t)(w.askWith("k", q))
		},
		"a licence that was revoked": func(w *world, q exchange.Question) exchange.Answer {
			w.licences()
			w.changeLicence(w.issueLicence(licenceForm("A1", "married")).ID, exchange.LicenceRevoked)
			return must[exchange.Answer](w.t)(w.askWith("k", q))
		},
		"several records": func(w *world, q exchange.Question) exchange.Answer {
			w.sites[holder].source.fail = &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyIdentity, Msg: "several records"}
			return must[exchange.Answer](w.t)(w.askWith("k", q))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.callBacks(100)
				a := ask(w, question(w.consent(2)))
				if got := codesIn(a.Reasons); len(got) != 1 || got[0] != exchange.DenyIdentity && got[0] != exchange.DenyMaterial {
					t.Errorf("denied because of %v", got)
				}
				if list := w.inquiries(holder); len(list) != 1 || !list[0].Given {
					t.Errorf("to be asked: %+v", list)
				}
				w.wantJudged(verify.GapWithheld) // no evidence convicts the holder of it
			})
		})
	}
}
