package sources

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/bulk"
)

func TestOnlyOutagesAreCountedByItem(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		from sourceKind
		err  error
		want uint64
	}{
		"timeout":               {inSystem, context.DeadlineExceeded, 1},
		"server error":          {inSystem, errors.New("the service fails with status 500"), 1},
		"open circuit breaker":  {inSystem, source.ErrCircuitOpen, 1},
		"held export":           {inExport, source.ErrHeld, 1},
		"export lacks a column": {inExport, source.ErrMapping, 1},
		"no source":             {inVault, source.ErrUnattached, 1},
		"success":               {inSystem, nil, 0},
		"no record":             {inExport, source.ErrNoRecord, 0},
		"duplicate records":     {inExport, source.ErrAmbiguous, 0},
		"quarantined row":       {inExport, source.ErrQuarantined, 0},
		"withheld absence":      {inSystem, source.ErrHeld, 0},
		"unrecognised response": {inSystem, source.ErrResponse, 0},
		"another's record":      {inSystem, source.ErrMismatch, 0},
		"unreadable attachment": {inSystem, fmt.Errorf("%w: %w", lookup.ErrFoundRecord, context.DeadlineExceeded), 0},
		"unreadable vault file": {inVault, errors.New("permission denied"), 0},
		"table being prepared":  {inExport, bulk.ErrPreparing, 0},
		"lookup to be repeated": {inExport, errOvertaken, 0},
		"ledger without quorum": {inExport, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum}, 0},
	} {
		var f Failures
		err := f.note("test/item", c.from, c.err)
		_, marked := errors.AsType[lookup.Outage](err)
		if got := f.Counts()["test/item"]; got != c.want || marked != (c.want == 1) || !errors.Is(err, c.err) {
			t.Errorf("%s: counted %d, want %d; marked %v; returned %v", name, got, c.want, marked, err)
		}
	}
}
