package emergency

import (
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/exchange"
)

func TestFormat(t *testing.T) {
	view := exchange.View{Field: "birth_date", Mode: exchange.Predicate, Predicate: "age>=18"}
	golden.Whole(t, "request", request{Emergency: "0193f0c2a4b87c1e9d5a6b7c8d9e0f10"})
	golden.Whole(t, "summary", summary{
		Declared: &Declaration{Incident: "120-1", Reason: "unconscious", Officer: "op-1", Second: "op-2",
			Matter: "000723009000", Purposes: []exchange.Purpose{"emergency-care"},
			Views: []exchange.ItemView{{Item: "population/household-record", View: view}}},
		Reads: []Read{{Index: 60, Item: "population/household-record", Views: []exchange.View{view},
			Purpose: "emergency-care", Operator: "op-1"}}})
}
