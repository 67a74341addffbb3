package broker

import (
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// TestForeignLaw: a node whose program has another text of the law than the baseline names
// decides nothing by its own, and registers nothing that others would take for something else.
func TestForeignLaw(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(5)
		text := strings.Replace(baselineText, profile.CN().SM3, strings.Repeat("0", 64), 1)
		w.decree(ledger.FactChange{Type: ledger.FactBaseline, Key: string(exchange.Authority), Action: ledger.Set,
			Replaces: w.factRef(ledger.FactBaseline, string(exchange.Authority)).Version,
			Content:  must[[]byte](t)(rule.EncodeBundle(map[string][]byte{rule.BaselineFile: []byte(text)}))})
		got := must[exchange.Answer](t)(w.askWith("k", question(id)))
		if got.Outcome != exchange.Refused || !slices.Contains(codesIn(got.Reasons), exchange.DenyUndetermined) || w.sites[holder].source.opened() > 0 {
			t.Errorf("%v because of %v", got.Outcome, got.Reasons)
		}
		if _, err := w.sites[asker].broker.consents.Register(t.Context(), "system", "another", w.form(5)); !exchange.Is(err, exchange.Unavailable) {
			t.Errorf("registered: %v", err)
		}
	})
}
