package audit_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/ledger/index"
)

func TestMask(t *testing.T) {
	for id, want := range map[string]string{"99010219880808028X": "9901**********028X", "12345678": "********",
		"": ""} {
		if got := audit.Mask(id); got != want {
			t.Errorf("Mask(%q) = %q, want %q", id, got, want)
		}
	}
}

func TestCovering(t *testing.T) {
	first := time.Date(2026, 12, 26, 9, 17, 30, 0, exchange.Zone())
	for span := time.Second; span < 3650*audit.Day; span *= 2 {
		p := audit.Covering(first, first.Add(span))
		if p.Start.After(first) || !p.At(p.Count).After(first.Add(span)) || p.Count < 12 || p.Count > 62 {
			t.Errorf("%v is covered by %+v", span, p)
		}
		if p.Length >= audit.Day && p.Start.In(exchange.Zone()).Hour() != 0 {
			t.Errorf("days start at %v", p.Start)
		}
	}
}

func TestCounting(t *testing.T) {
	x := index.New(func(subject string) (tag index.Tag) { copy(tag[:], subject); return tag })
	midnight := time.Date(2026, 12, 1, 0, 0, 0, 0, exchange.Zone())
	purpose := []exchange.Reason{{Code: exchange.DenyField, Detail: "a"}, {Code: exchange.DenyField, Detail: "b"}}
	for i, access := range []struct {
		after     time.Duration
		requester exchange.Dept
		outcome   exchange.Outcome
		detail    *index.Detail
	}{
		{-time.Millisecond, "zhujian", exchange.Allowed, &index.Detail{Subject: "a", Case: "1", Operator: "li"}},
		{0, "zhujian", exchange.NoRecord, &index.Detail{Subject: "a", Case: "2", Operator: "li", Supervisor: "wu"}},
		{9 * time.Hour,
			"zhujian", exchange.Refused, &index.Detail{Subject: "b", Case: "2", Operator: "li", Reasons: purpose}},
		{9 * time.Hour, "renshe", exchange.Allowed, &index.Detail{Subject: "b", Case: "2", Operator: "li"}},
		{audit.Day, "zhujian", exchange.Allowed, nil},
	} {
		entry := fmt.Sprintf("%032x", i+1)
		x.Add(exchange.LedgerRow{Index: uint64(i), Entry: entry, Kind: "access", Time: midnight.Add(access.after),
			Author: "minzheng", Holder: "minzheng", Requester: access.requester, Outcome: access.outcome})
		if access.detail != nil {
			x.Open("minzheng", entry, *access.detail)
		}
	}
	all := x.Matches(exchange.LedgerQuery{})
	days := audit.Histogram(x.WithTables(nil), exchange.LedgerQuery{},
		audit.Periods{Start: midnight, Length: audit.Day, Count: 2})
	if diff := cmp.Diff([]audit.Counts{{Allowed: 1, NoRecord: 1, Denied: 1}, {Allowed: 1}}, days); diff != "" {
		t.Error(diff)
	}
	usage := audit.Tally(all)
	var got []string
	for _, a := range usage.Operators {
		got = append(got, fmt.Sprint(a.Department, " ", a.Operator,
			" ", a.Total(), a.Subjects, a.Cases, a.Days, a.Hours[9].Total()))
	}
	if want := []string{"zhujian li 3 2 2 2 1", "renshe li 1 1 1 1 1",
		"zhujian wu 1 1 1 1 0"}; !slices.Equal(got, want) {
		t.Errorf("operators: got %q, want %q", got, want)
	}
	if usage.Requesters["zhujian"] != 4 || usage.Holders["minzheng"] != 5 || usage.Reasons[exchange.DenyField] != 1 {
		t.Errorf("got %+v", usage)
	}
	byName := func(_ exchange.Dept, value string) string { return value }
	for _, test := range []struct {
		order audit.Order
		want  []uint64
	}{
		{audit.Order{By: audit.ByTime, Skip: 1, Limit: 3}, []uint64{1, 2, 3}},
		{audit.Order{By: audit.ByOperator, Limit: 9}, []uint64{3, 2, 1, 0, 4}},
		{audit.Order{By: audit.ByOperator, Descending: true, Skip: 2, Limit: 9}, []uint64{0, 3, 4}},
		{audit.Order{By: audit.ByOutcome, Limit: 4}, []uint64{4, 3, 0, 2}},
		{audit.Order{By: audit.ByItem, Skip: 5, Limit: 4}, nil},
	} {
		test.order.SortKey = byName
		if got := audit.Sort(all, test.order); !slices.Equal(got, test.want) {
			t.Errorf("%+v gives %v, want %v", test.order, got, test.want)
		}
	}
	for q, want := range map[exchange.LedgerQuery]int{{Requester: "renshe"}: 1, {Requester: "minzheng"}: 0,
		{Holder: "minzheng", Requester: "zhujian"}: 4, {Holder: "zhujian"}: 0} {
		if got := x.Count(q).Rows; got != want {
			t.Errorf("%+v: %d rows, want %d", q, got, want)
		}
	}
}

func TestCleanTextRefusesIdentityNumbers(t *testing.T) {
	for text, want := range map[string]audit.TextFault{
		"号990102199208250017": audit.Identifier, "990102 19920825 0017": audit.Identifier,
		"990102-1992-08-25-001x。": audit.Identifier, "9901 0219 9208 2500 17": audit.Identifier,
		"９９０１０２\u3000１９９２０８２５００１７": audit.Identifier, "990102\u200b199208250017": audit.Identifier,
		"9901**********0017": "", "2026-12-26 2026-12-27 10": "", "办件 ZJ-2026-0417，电话 13800000000": "",
	} {
		if _, got := audit.CleanText(text, 100); got != want {
			t.Errorf("CleanText(%q) has fault %q, want %q", text, got, want)
		}
	}
}
