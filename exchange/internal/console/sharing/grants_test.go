package sharing

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger/index"
	"xinqiao/policy/authority"
)

func TestUnusedFields(t *testing.T) {
	t.Parallel()
	p := audit.Periods{Start: audit.Floor(time.Now(), audit.Day), Length: audit.Day, Count: 91}
	x := index.New(func(string) index.Tag { return index.Tag{1} })
	fields := []exchange.Field{"allowed", "absent", "denied", "stale", "others", "erased"}
	for i, field := range fields {
		row := exchange.LedgerRow{Index: uint64(i), Entry: fmt.Sprintf("%032x", i+1), Kind: "access", Time: p.At(i),
			Result: "committed", Author: "holder", Holder: "holder", Requester: "asker", Outcome: exchange.Allowed}
		switch field {
		case "absent":
			row.Outcome = exchange.NoRecord
		case "denied":
			row.Outcome = exchange.Refused
		case "stale":
			row.Result = "stale"
		case "others":
			row.Requester = "third"
		}
		if x.Add(row); field != "erased" {
			x.Open(row.Author, row.Entry,
				index.Detail{Item: "a/b", Views: []exchange.View{{Field: field, Mode: exchange.Value}}})
		}
	}
	for name, c := range map[string]struct {
		change func(*shareView, *audit.Use)
		unused []exchange.Field
	}{
		"old grant":      {func(*shareView, *audit.Use) {}, fields[2:]},
		"young grant":    {func(v *shareView, _ *audit.Use) { v.NotBefore = p.At(1) }, nil},
		"unread archive": {func(_ *shareView, u *audit.Use) { u.Incomplete = true }, nil},
		"resumed": {func(v *shareView, _ *audit.Use) {
			v.Steps = []governance.ShareStepInfo{{Kind: authority.StepProvide, At: p.At(1)}}
		}, nil},
	} {
		use := audit.UseOf(x.Matches(exchange.LedgerQuery{}), p)
		v := shareView{Wanted: []wantedItem{{Item: &exchange.CatalogueItem{Item: "a/b"}}}}
		v.Provider, v.Requester, v.State = "holder", "asker", authority.ShareProvided
		for _, field := range fields {
			v.Wanted[0].Fields = append(v.Wanted[0].Fields, wantedField{Name: field, Title: string(field)})
		}
		c.change(&v, &use)
		v.addUse(&use, p)
		same := slices.EqualFunc(v.UnusedFields(), c.unused,
			func(o web.Option, f exchange.Field) bool { return o.Label == string(f) })
		if !same || v.Use.Total != 3 || v.Use.Unknown != 1 {
			t.Errorf("%s: unused %v, %d requests, %d unknown", name, v.UnusedFields(), v.Use.Total, v.Use.Unknown)
		}
	}
}
