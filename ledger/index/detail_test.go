package index

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"xinqiao/exchange"
)

// TestDetailsComeBackWhole: a row shows the newest detail that it was opened with, however often details came and
// went, and nothing is left of those that are gone.
func TestDetailsComeBackWhole(t *testing.T) {
	t.Parallel()
	text := rapid.SampledFrom([]string{"", "a", "b", "户籍", "v", string(make([]byte, 200))})
	draw := rapid.Custom(func(t *rapid.T) (d Detail) {
		next := func() string { return text.Draw(t, "") }
		d = Detail{Subject: next(), Item: exchange.Item(next()), Purpose: exchange.Purpose(next()), Case: exchange.Case(next()), Operator: exchange.Operator(next()),
			Unit: exchange.Unit(next()), Supervisor: exchange.Operator(next()), Authority: next(), Rule: next()}
		for range rapid.IntRange(0, 2).Draw(t, "") {
			d.Views = append(d.Views, exchange.View{Field: exchange.Field(next()), Mode: exchange.Mode(rapid.Uint8().Draw(t, "")), Predicate: next()})
			d.Signed = append(d.Signed, exchange.Operator(next()))
			d.Reasons = append(d.Reasons, exchange.Reason{Code: exchange.Code(next()), Article: next(), Detail: next()})
		}
		return d
	})
	rapid.Check(t, func(t *rapid.T) {
		x, known := New(tag), map[uint64]Detail{}
		var rows []exchange.LedgerRow
		for i := range uint64(5) {
			rows = append(rows, row(i, "minzheng", "minzheng", "zhujian", exchange.Allowed))
			x.Add(rows[i])
		}
		for range rapid.IntRange(0, 30).Draw(t, "steps") {
			r := rapid.SampledFrom(rows).Draw(t, "row")
			if delete(known, r.Index); rapid.Bool().Draw(t, "opened") {
				known[r.Index] = draw.Draw(t, "detail")
				x.Open(r.Author, r.Entry, known[r.Index])
			} else {
				x.Forget(r.Author, r.Entry)
			}
			for i := range rows {
				d, open := known[uint64(i)]
				want, _ := x.Row(uint64(i))
				want.Open, want.Item, want.Views, want.Purpose, want.Case, want.Operator, want.Unit, want.Supervisor = open, d.Item, d.Views, d.Purpose, d.Case, d.Operator, d.Unit, d.Supervisor
				want.Authority, want.Signed, want.Rule, want.Reasons = d.Authority, d.Signed, d.Rule, d.Reasons
				if got, _ := x.Row(uint64(i)); !cmp.Equal(want, got) {
					t.Fatal(cmp.Diff(want, got))
				}
			}
		}
		for _, r := range rows {
			x.Forget(r.Author, r.Entry)
		}
		if kept := x.held[0].details().text; kept != "" {
			t.Fatalf("%q is kept", kept)
		}
	})
}
