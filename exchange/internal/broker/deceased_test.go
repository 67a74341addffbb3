package broker

import (
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// bereaved is what a grown-up child of the wife's asks after her death.
func (w *world) bereaved() exchange.DeceasedForm {
	f := exchange.DeceasedForm{Covered: w.form(3).Covered, Relative: exchange.Deputy{Subject: born("20040101"), Evidence: []string{strings.Repeat("07", 32)}},
		Kinship: "child", Interest: "inheritance", Evidence: []string{strings.Repeat("08", 32)}, Officers: []exchange.Operator{handler, boss}}
	f.NotAfter = w.now().Add(20 * 24 * time.Hour)
	return f
}

// TestDeceased: a near relative reads about somebody who has died once the holder has found that
// so, and is told in their place. Who lives and is called dead is protected by that.
func TestDeceased(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a, h := w.sites[asker].broker, w.sites[holder].broker
		w.publishRule("basis: [consent,", "basis: [deceased, consent,")
		w.wantCodes(w.refused(must[exchange.AuthorityInfo](t)(a.consents.RegisterDeceased(t.Context(), "counter", "unlisted", w.bereaved())).ID),
			exchange.DenyBaseline, exchange.DenyUnconfirmed)
		w.baseline("bases: [consent,", "bases: [deceased, consent,")
		register := func(key string) string {
			info := must[exchange.AuthorityInfo](t)(a.consents.RegisterDeceased(t.Context(), "counter", key,
				w.bereaved()))
			if info.State != string(policy.StatePending) || info.Basis != string(exchange.BasisDeceased) {
				t.Errorf("registered: %+v", info)
			}
			return info.ID
		}
		alive, dead := register("alive"), register("dead")
		w.wantCodes(w.refused(alive), exchange.DenyUnconfirmed)
		w.wantCodes(w.refused(dead), exchange.DenyUnconfirmed)
		if n := w.sites[holder].source.opened(); n != 0 {
			t.Errorf("the source was opened %d times before anybody knew", n)
		}
		list := w.inquiries(holder)
		if len(list) != 2 || list[0].Assurance != "D" || list[0].Subject != wife() || list[0].Deputy == nil || *list[0].Deputy != w.bereaved().Relative.Subject || !strings.Contains(list[0].Text, "近亲属") {
			t.Fatalf("to be confirmed: %+v", list)
		}
		must[exchange.AuthorityInfo](t)(h.consents.Confirm(t.Context(), "register", dead, exchange.Reply{Given: true, Channel: "register"}))
		w.wantCodes(w.refused(dead))
		due := w.due()
		if len(due) != 1 || due[0].Relative == nil || *due[0].Relative != w.bereaved().Relative.Subject || !strings.Contains(due[0].Text, "第四十九条") {
			t.Errorf("%d notices: %+v", len(due), due)
		}
		must[exchange.AuthorityInfo](t)(h.consents.Confirm(t.Context(), "register", alive,
			exchange.Reply{Channel: "register"}))
		if got := w.refused(alive); !slices.Contains(got, exchange.DenyNoAuthority) {
			t.Errorf("she lives: %v", got)
		}
		// She has refused nobody anything, so she is asked about what she has agreed to.
		w.publishRule("onward: deny", "onward: deny\nconfirm: required", "basis: [consent,", "basis: [deceased, consent,")
		w.wantCodes(w.refused(w.consent(2)), exchange.DenyUnconfirmed)
		if list := w.inquiries(holder); len(list) != 1 || list[0].Assurance != "C3" {
			t.Errorf("to be asked: %+v", list)
		}
		must[exchange.AuthorityInfo](t)(a.consents.Withdraw(t.Context(), "counter", dead, atWindow, "relative-request"))
		w.wantCodes(w.refused(dead), exchange.DenyWithdrawn)
		for name, spoil := range map[string]func(*exchange.DeceasedForm){
			"a relative who could be real": func(f *exchange.DeceasedForm) {
				f.Relative.Subject.ID = f.Relative.Subject.ID[:17] + string(exchange.CitizenCheck(f.Relative.Subject.ID[:17]))
			},
			"a cousin":    func(f *exchange.DeceasedForm) { f.Kinship = "cousin" },
			"for a year":  func(f *exchange.DeceasedForm) { f.NotAfter = w.now().AddDate(1, 0, 0) },
			"one officer": func(f *exchange.DeceasedForm) { f.Officers = f.Officers[:1] },
		} {
			f := w.bereaved()
			f.Subject = stranger() // nobody has said no about them
			spoil(&f)
			if _, err := a.consents.RegisterDeceased(t.Context(), "counter", name, f); !exchange.Is(err,
				exchange.Invalid) {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
