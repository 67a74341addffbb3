package broker

import (
	"slices"
	"testing"

	"xinqiao/exchange"
)

// TestDuty: what the law gives a department to do needs nobody's consent, but an article
// that the holder's rule names; and it ends like a consent.
func TestDuty(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		consent := w.form(5)
		duty := func(article string) string {
			t.Helper()
			f := exchange.DutyForm{Covered: consent.Covered, Statutes: []exchange.Statute{{Act: "housing act", Article: article, Duty: "to verify the marriage"}}}
			info := must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.RegisterDuty(t.Context(), "counter", article, f))
			again := must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.RegisterDuty(t.Context(), "counter", article, f))
			if info.Basis != string(exchange.BasisStatutoryDuty) || again.ID != info.ID {
				t.Errorf("%+v, and again %+v", info, again)
			}
			return info.ID
		}
		id := duty("Art. 7")
		if a := must[exchange.Answer](t)(w.askWith("a", question(id))); a.Outcome != exchange.Allowed {
			t.Fatalf("%v because of %v", a.Outcome, a.Reasons)
		}
		if a := must[exchange.Answer](t)(w.askWith("b", question(duty("Art. 8")))); !slices.Equal(codesIn(a.Reasons), []exchange.Code{exchange.DenyBasis}) {
			t.Errorf("by another article: %v because of %v", a.Outcome, a.Reasons)
		}
		w.withdrawBy(holder, id)
		if a := must[exchange.Answer](t)(w.askWith("c", question(id))); !slices.Equal(codesIn(a.Reasons), []exchange.Code{exchange.DenyWithdrawn}) {
			t.Errorf("withdrawn: %v because of %v", a.Outcome, a.Reasons)
		}
	})
}
