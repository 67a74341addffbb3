package casefile_test

import (
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/casework/casefile/casefiletest"
)

// TestFormat pins what is stored, sent and signed.
func TestFormat(t *testing.T) {
	t.Parallel()
	r, m := casefiletest.Sample()
	golden.Value(t, "case", r)
	golden.Value(t, "message", m)
	name := casefile.NameResult{State: cases.NameConfirmed, Holder: "gongan", Reason: cases.ChangedName,
		Officers: r.People[0].Sheet.Witnesses, At: 1}
	golden.Value(t, "names", casefile.Record{
		Outbox: []casefile.Message{{Names: map[string]casefile.NameResult{"mother": name}}},
		Names: []casefile.NameCheck{{Party: "mother", Needs: []string{"marriage"}, Early: "marriage", Result: name,
			DecidedBy: "marriage", Lead: name, Statements: [][]byte{{2}}}}})
	golden.Value(t, "decision", casefile.Record{Decision: &casefile.Decision{Result: "rejected", Reason: "why", At: 1,
		Operator: "op-1"}})
}
