package material

import (
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// TestListFormat pins a list's signed body, and with it the digests of its rows and totals.
func TestListFormat(t *testing.T) {
	t.Parallel()
	old := oldDraft()
	l, err := IssueList(gm.Emmansun(), newOldIssuer(t), &counting{},
		ListDraft{Subject: old.Subject, Cert: old.Cert, At: old.IssuedAt,
			Item:   exchange.CatalogueItem{Item: "social/contributions", Holder: "renshe", Version: 2},
			Params: exchange.Params{"months": "2025-01/2025-02"},
			Views: []exchange.View{{Field: "month", Mode: exchange.Value},
				{Field: "month", Mode: exchange.Predicate, Predicate: "count(month)>=2"}},
			Rows: []Row{{Fields: []FieldValue{{"month", "2025-01"}}}, {Fields: []FieldValue{{"month", "2025-02"}}}}})
	if err != nil {
		t.Fatal(err)
	}
	l.Sig = gm.Signature{1} // signing is randomised
	golden.Value(t, "list", l)
}
