package broker

import (
	"crypto/rand"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/ledger/store"
)

// A response of the largest size is stored twice, and both forms must stay readable.
func TestLargestSignedResponse(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		large, m := strings.Repeat("x", material.MaxValue), w.members[holder]
		w.sites[holder].source.put(wife(), must[material.Material](t)(material.Issue(w.engine, m.keys, rand.Reader,
			material.Draft{Item: marriage, Schema: 1, Subject: wife(), Issuer: holder, Cert: w.engine.Sum(m.sign),
				IssuedAt: w.now(), Fields: []material.FieldValue{{Field: "marital_status", Value: "married"},
					{Field: "spouse_name", Value: large}}})))
		a := must[exchange.Answer](t)(w.askWith("k", question(w.consent(1))))
		got := must[SignedResponse](t)(SignedResponsesOf(w.sites[asker].broker).Get(t.Context(), "counter", a.ID))
		var r decision.Response
		must[decision.Signed](t)(decision.ReadSigned(got.Signed, &r))
		if got.Answer.Fields[1].Value != large || r.Presentation.Disclosed[1].Value != large {
			t.Error("the value is not stored whole")
		}
	})
}

func TestResponseFromBeforeTheUpgradeHasNoSignature(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a := must[exchange.Answer](t)(w.askWith("k", question(w.consent(1))))
		b := w.sites[asker].broker
		delete(w.sites[asker].store.rows, store.KindSigned)
		_, err := SignedResponsesOf(b).Get(t.Context(), "counter", a.ID)
		if !exchange.Is(err, exchange.NotFound) || !strings.Contains(err.Error(), "without the holder's signature") {
			t.Errorf("got %v", err)
		}
		must[exchange.Answer](t)(b.Answered(t.Context(), "counter", a.ID))
	})
}
