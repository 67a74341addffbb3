package command

import (
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/render"
)

// TestRowsHoldNoCommands: what another department has written moves no cursor and makes no
// line of its own.
func TestRowsHoldNoCommands(t *testing.T) {
	t.Parallel()
	const bad = "x\x1b[2J\nfake\u202erow"
	r := exchange.LedgerRow{Open: true, Outcome: exchange.Refused, Item: bad, Operator: bad, Supervisor: bad, Purpose: bad, Case: bad,
		Views: []exchange.View{{Field: bad, Predicate: bad}}, Signed: []exchange.Operator{bad}, Rule: bad, Reasons: []exchange.Reason{{Code: bad, Article: bad, Detail: bad}}}
	var rows, entry strings.Builder
	render.LedgerRows(&rows, []exchange.LedgerRow{r}, true)
	render.LedgerEntry(newRoot(), &entry, r, exchange.LedgerProof{})
	for name, text := range map[string]string{"search": rows.String(), "show": entry.String()} {
		if strings.ContainsAny(text, "\x1b\u202e") || strings.Contains(text, "\nfake") {
			t.Errorf("%s: %q", name, text)
		}
	}
}
