package inquiry

import (
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/decision"
)

func TestVisitEndsWithTheNextPerson(t *testing.T) {
	v := &Visits{byClerk: map[exchange.Operator]*visit{}}
	begin := func(person string, clerk, witness exchange.Operator) citizen.Login {
		p := proof{Method: citizen.AtCounter, Subject: exchange.Subject{Kind: exchange.Person, ID: person},
			Officers: []decision.OperatorProof{{Operator: clerk}, {Operator: witness}}}
		v.begin(p)
		return citizen.Login{Subject: p.Subject, Proof: canon.MustMarshal(p)}
	}
	first := begin("1", "a", "b")
	second := begin("2", "b", "a")
	v.End("b", second.Subject)
	if v.Active(first) || !v.Active(second) {
		t.Error("after a swap of roles and the person's own case, only the second visit must be active")
	}
	v.End("b", first.Subject)
	if v.Active(second) {
		t.Error("a visit outlasts another person's case")
	}
}
