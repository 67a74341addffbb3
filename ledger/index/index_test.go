package index

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

func tag(subject string) Tag {
	d := gm.HMAC(gm.Emmansun(), []byte("test key"), []byte(subject))
	return Tag(d[:16])
}

var start = time.Date(2026, 3, 2, 8, 0, 0, 0, time.UTC)

func row(i uint64, author, holder, requester exchange.Dept, o exchange.Outcome) exchange.LedgerRow {
	return exchange.LedgerRow{Index: i, Entry: fmt.Sprintf("%032x", i), Kind: "access", Result: "committed",
		Time: start.Add(time.Duration(i) * time.Second), Author: author, Holder: holder, Requester: requester,
		Class: "civil", Outcome: o, Emergency: "an id"}
}

func indices(rows []exchange.LedgerRow) []uint64 {
	out := []uint64{}
	for _, r := range rows {
		out = append(out, r.Index)
	}
	return out
}

// all pages through a query.
func all(t interface{ Fatal(...any) }, x *Index, q exchange.LedgerQuery) []uint64 {
	out := []uint64{}
	for pages := 0; ; pages++ {
		rows, next, err := x.Search(q)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, indices(rows)...)
		if next == "" {
			return out
		}
		if pages > 10_000 {
			t.Fatal("the cursor does not advance")
		}
		q.Page.Cursor = next
	}
}

// TestMissing: rows that were never added are counted, for searches that reach them.
func TestMissing(t *testing.T) {
	t.Parallel()
	x := New(tag)
	for _, i := range []uint64{0, 1, 5, 6, 9} {
		x.Add(row(i, "minzheng", "minzheng", "zhujian", exchange.Allowed))
	}
	want := exchange.Unsearched{Entries: 5, Before: start.Add(9 * time.Second), Last: 8}
	if diff := cmp.Diff(want, x.Missing()); diff != "" || x.Next() != 10 {
		t.Errorf("next %d: %s", x.Next(), diff)
	}
	for from, want := range map[time.Time]exchange.Unsearched{{}: want, want.Before.Add(-1): want, want.Before: {}} {
		if diff := cmp.Diff(want, x.Count(exchange.LedgerQuery{From: from}).Unsearched); diff != "" {
			t.Errorf("from %s on: %s", from, diff)
		}
	}
}

// Every query gives what a scan by the definition gives, page by page,
// whatever the limits.
func TestSearchAgreesWithAScan(t *testing.T) {
	t.Parallel()
	depts := []exchange.Dept{"minzheng", "zhujian", "gongan"}
	subjects := []string{"", "A", "B"}
	rapid.Check(t, func(rt *rapid.T) {
		x := New(tag)
		x.max, x.width = rapid.IntRange(1, 20).Draw(rt, "scan"), rapid.Uint64Range(1, 100).Draw(rt, "width")
		type full struct {
			exchange.LedgerRow
			d *Detail
		}
		var model []full
		at := start
		for i := range rapid.IntRange(0, 40).Draw(rt, "rows") {
			r := row(uint64(i*2), rapid.SampledFrom(depts).Draw(rt, "author"), rapid.SampledFrom(depts).Draw(rt, "holder"),
				rapid.SampledFrom(depts).Draw(rt, "requester"), exchange.Outcome(rapid.IntRange(1, 3).Draw(rt, "outcome")))
			at = at.Add(time.Duration(rapid.IntRange(0, 2).Draw(rt, "step")) * time.Second)
			r.Time = at
			f := full{LedgerRow: r}
			if rapid.Bool().Draw(rt, "open") {
				f.d = &Detail{Purpose: rapid.SampledFrom([]exchange.Purpose{"housing", "school"}).Draw(rt, "purpose"), Authority: rapid.SampledFrom([]string{"", "a1", "a2"}).Draw(rt, "authority"), Item: exchange.Item(rapid.SampledFrom([]string{"civil/a", "civil/b"}).Draw(rt, "item")),
					Case: rapid.SampledFrom([]exchange.Case{"c1", "c2"}).Draw(rt, "case"), Reasons: rapid.SampledFrom([][]exchange.Reason{nil, {{Code: "XQ-DENY-A"}}, {{Code: "XQ-DENY-A"}, {Code: "XQ-DENY-B"}}}).Draw(rt, "reasons"),
					Operator: "op1", Unit: rapid.SampledFrom([]exchange.Unit{"", "城关镇"}).Draw(rt, "unit"), Supervisor: rapid.SampledFrom([]exchange.Operator{"", "op2"}).Draw(rt, "supervisor"), Subject: rapid.SampledFrom(subjects).Draw(rt, "subject")}
			}
			if f.d != nil {
				f.d.NoCase = rapid.Bool().Draw(rt, "no case")
			}
			if f.d != nil && i%2 == 0 {
				x.Open(r.Author, r.Entry, *f.d) // before its row
			}
			x.Add(r)
			if f.d != nil && i%2 == 1 {
				x.Open(r.Author, r.Entry, *f.d)
			}
			model = append(model, f)
		}
		q := exchange.LedgerQuery{
			Dept:      rapid.SampledFrom(append(depts, "", "nobody")).Draw(rt, "q dept"),
			Outcome:   exchange.Outcome(rapid.IntRange(0, 3).Draw(rt, "q outcome")),
			Item:      exchange.Item(rapid.SampledFrom([]string{"", "civil/a"}).Draw(rt, "q item")),
			Purpose:   rapid.SampledFrom([]exchange.Purpose{"", "", "housing", "pension"}).Draw(rt, "q purpose"),
			Authority: rapid.SampledFrom([]string{"", "", "a1", "a3"}).Draw(rt, "q authority"),
			Operator:  rapid.SampledFrom([]exchange.Operator{"", "", "op1", "op2", "op3"}).Draw(rt, "q operator"),
			Unit:      rapid.SampledFrom([]exchange.Unit{"", "", "城关镇", "桃源乡"}).Draw(rt, "q unit"),
			Subject:   rapid.SampledFrom(append(subjects, "C")).Draw(rt, "q subject"),
			Case:      rapid.SampledFrom([]exchange.Case{"", "", "c1", "c3"}).Draw(rt, "q case"),
			Reason:    rapid.SampledFrom([]exchange.Code{"", "", "XQ-DENY-A", "XQ-DENY-B"}).Draw(rt, "q reason"),
			NoCase:    rapid.IntRange(0, 3).Draw(rt, "q no case") == 3,
			Page:      exchange.Page{Limit: rapid.IntRange(1, 7).Draw(rt, "limit")},
		}
		if rapid.Bool().Draw(rt, "bounded") {
			q.From = start.Add(time.Duration(rapid.IntRange(0, 40).Draw(rt, "from")) * time.Second)
			q.To = q.From.Add(time.Duration(rapid.IntRange(0, 20).Draw(rt, "for")) * time.Second)
		}
		want := []uint64{}
		for _, f := range slices.Backward(model) {
			if q.Dept != "" && f.Author != q.Dept && f.Holder != q.Dept && f.Requester != q.Dept ||
				q.Dept != "" && q.Operator != "" && f.Requester != q.Dept ||
				q.Outcome != 0 && f.Outcome != q.Outcome ||
				f.Time.Before(q.From) || !q.To.IsZero() && !f.Time.Before(q.To) ||
				q.Item != "" && (f.d == nil || f.d.Item != q.Item) ||
				q.Purpose != "" && (f.d == nil || f.d.Purpose != q.Purpose) ||
				q.Authority != "" && (f.d == nil || f.d.Authority != q.Authority) ||
				q.Operator != "" && (f.d == nil || f.d.Operator != q.Operator && f.d.Supervisor != q.Operator) ||
				q.Unit != "" && (f.d == nil || f.d.Unit != q.Unit) ||
				q.Case != "" && (f.d == nil || f.d.Case != q.Case) ||
				q.Reason != "" && (f.d == nil || !slices.ContainsFunc(f.d.Reasons, func(r exchange.Reason) bool { return r.Code == q.Reason })) ||
				q.NoCase && (f.d == nil || !f.d.NoCase) ||
				q.Subject != "" && (f.d == nil || f.d.Subject != q.Subject) {
				continue
			}
			want = append(want, f.Index)
			if x.NoCase(f.Index) != (f.d != nil && f.d.NoCase) {
				rt.Fatalf("entry %d has the wrong NoCase", f.Index)
			}
		}
		checkSummaries(rt, x, q, want)
		checkSummaries(rt, x, exchange.LedgerQuery{}, all(rt, x, exchange.LedgerQuery{}))
		counts := x.Count(q)
		if counts.Rows != len(want) {
			rt.Fatalf("query %+v counts %d rows, found %d", q, counts.Rows, len(want))
		}
		if q.Dept == "" {
			for dept, count := range counts.Depts {
				one := q
				one.Dept = dept
				if got := len(all(rt, x, one)); got != count {
					rt.Fatalf("query %+v counts %d rows of %s, found %d", q, count, dept, got)
				}
			}
		}
		for purpose, count := range counts.Purposes {
			one := q
			one.Purpose = purpose
			if got := len(all(rt, x, one)); got != count {
				rt.Fatalf("query %+v counts %d rows for %s, found %d", q, count, purpose, got)
			}
		}
		if diff := cmp.Diff(want, all(rt, x, q)); diff != "" {
			rt.Fatalf("query %+v (-want +got):\n%s", q, diff)
		}
	})
}

// checkSummaries compares Breakdown and Span with the rows that a query must find, newest first.
func checkSummaries(t *rapid.T, x *Index, q exchange.LedgerQuery, found []uint64) {
	want := Breakdown{Holders: map[exchange.Dept]int{}, Items: map[exchange.Item]int{},
		Operators: map[exchange.Dept]map[exchange.Operator]int{}}
	var first, last time.Time
	for i, index := range found {
		r, _ := x.Row(index)
		first = r.Time
		if i == 0 {
			last = r.Time
		}
		want.Holders[r.Holder]++
		if !r.Open {
			continue
		}
		want.Items[r.Item]++
		if want.Operators[r.Requester] == nil {
			want.Operators[r.Requester] = map[exchange.Operator]int{}
		}
		want.Operators[r.Requester][r.Operator]++
		if r.Supervisor != "" {
			want.Operators[r.Requester][r.Supervisor]++
		}
	}
	if diff := cmp.Diff(want, x.WithTables(nil).Breakdown(q)); diff != "" {
		t.Fatalf("breakdown of %+v (-want +got):\n%s", q, diff)
	}
	if gotFirst, gotLast := x.WithTables(nil).Span(q); !gotFirst.Equal(first) || !gotLast.Equal(last) {
		t.Fatalf("query %+v spans %s to %s, want %s to %s", q, gotFirst, gotLast, first, last)
	}
}

func TestPagesDoNotMoveWhenRowsArrive(t *testing.T) {
	t.Parallel()
	x := New(tag)
	for i := range uint64(10) {
		x.Add(row(i, "minzheng", "minzheng", "zhujian", exchange.Allowed))
	}
	first, next, err := x.Search(exchange.LedgerQuery{Page: exchange.Page{Limit: 4}})
	if err != nil {
		t.Fatal(err)
	}
	for i := uint64(10); i < 20; i++ {
		x.Add(row(i, "minzheng", "minzheng", "zhujian", exchange.Allowed))
	}
	second, _, err := x.Search(exchange.LedgerQuery{Page: exchange.Page{Limit: 4, Cursor: next}})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]uint64{9, 8, 7, 6, 5, 4, 3, 2}, append(indices(first), indices(second)...)); diff != "" {
		t.Error(diff)
	}
}

func TestRepeatedRowsChangeNothing(t *testing.T) {
	t.Parallel()
	x := New(tag)
	for range 2 {
		for i := range uint64(3) {
			x.Add(row(i, "minzheng", "minzheng", "zhujian", exchange.Allowed))
		}
	}
	if got := all(t, x, exchange.LedgerQuery{Dept: "zhujian"}); !slices.Equal(got, []uint64{2, 1, 0}) {
		t.Errorf("rows %v", got)
	}
}

// A department that reuses another's entry id must not have its row opened
// with the other's details.
func TestIdsArePerAuthor(t *testing.T) {
	t.Parallel()
	x := New(tag)
	mine, theirs := row(0, "minzheng", "minzheng", "zhujian", exchange.Allowed), row(1, "gongan", "gongan", "zhujian", exchange.Allowed)
	theirs.Entry = mine.Entry
	x.Add(mine)
	x.Add(theirs)
	x.Open("minzheng", mine.Entry, Detail{Item: "civil/marriage-record"})
	if r, _ := x.Row(1); r.Open {
		t.Error("another author's row was opened")
	}
	if r, ok := x.Lookup("minzheng", mine.Entry); !ok || !r.Open || r.Item != "civil/marriage-record" {
		t.Errorf("the row is not open: %+v", r)
	}
}

func TestForgetAndReopen(t *testing.T) {
	t.Parallel()
	x := New(tag)
	r := row(0, "minzheng", "minzheng", "zhujian", exchange.Allowed)
	x.Add(r)
	x.Open(r.Author, r.Entry, Detail{Subject: "A", Case: "C-1"})
	x.Open(r.Author, r.Entry, Detail{Subject: "B", Case: "C-1", Purpose: "housing"})
	for subject, want := range map[string]int{"A": 0, "B": 1} {
		if got := all(t, x, exchange.LedgerQuery{Subject: subject}); len(got) != want {
			t.Errorf("subject %s: %d rows, want %d", subject, len(got), want)
		}
	}
	x.Forget(r.Author, r.Entry)
	if got := all(t, x, exchange.LedgerQuery{Subject: "B"}); len(got) != 0 {
		t.Errorf("an erased body is still found: %v", got)
	}
	if n := x.Count(exchange.LedgerQuery{}); n.Rows == 0 || len(n.Purposes) > 0 {
		t.Errorf("an erased body still counts: %+v", n)
	}
	if got, _ := x.Row(0); got.Open || got.Case != "" {
		t.Errorf("an erased body still shows: %+v", got)
	}
	late := row(1, "minzheng", "minzheng", "zhujian", exchange.Allowed)
	x.Open(late.Author, late.Entry, Detail{Subject: "B"})
	x.Forget(late.Author, late.Entry)
	if x.Add(late); len(all(t, x, exchange.LedgerQuery{Subject: "B"})) != 0 {
		t.Error("a body that was erased while it waited for its row is found")
	}
}

func TestTheSubjectIsNotKept(t *testing.T) {
	t.Parallel()
	x := New(tag)
	r := row(0, "minzheng", "minzheng", "zhujian", exchange.Allowed)
	x.Add(r)
	x.Open(r.Author, r.Entry, Detail{Subject: "11010119900307000X"})
	if strings.Contains(fmt.Sprintf("%+v %+v", x.held[0].details(), x), "11010119900307000X") {
		t.Error("the identifier stands in the index")
	}
}

func TestCosignedFollowsTheCheckpoint(t *testing.T) {
	t.Parallel()
	x := New(tag)
	for i := range uint64(3) {
		x.Add(row(i, "minzheng", "minzheng", "zhujian", exchange.Allowed))
	}
	x.SetCosigned(2)
	x.SetCosigned(1) // late news
	for i, want := range []bool{true, true, false} {
		if r, _ := x.Row(uint64(i)); r.Cosigned != want {
			t.Errorf("row %d: cosigned %v, want %v", i, r.Cosigned, want)
		}
	}
}

// However the feed is interrupted, it gives every cosigned row once, and stops at every gap.
func TestFeedLeavesNothingOut(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		x := New(tag)
		x.width = 4
		after, added, away := int64(-1), uint64(0), map[uint64]bool{}
		read := func(limit int) (more bool) {
			rows, gap := x.After(after, limit)
			for _, r := range rows {
				if after++; r.Index != uint64(after) || away[r.Index] {
					rt.Fatalf("row %d comes in place of %d", r.Index, after)
				}
			}
			if gap && (len(rows) > 0 || !away[uint64(after+1)]) {
				rt.Fatalf("a gap after %d, where none is", after)
			}
			for gap && away[uint64(after+1)] {
				after++
			}
			return gap || len(rows) > 0
		}
		for range rapid.IntRange(1, 20).Draw(rt, "steps") {
			for range rapid.IntRange(0, 5).Draw(rt, "rows") {
				if away[added] = rapid.IntRange(0, 3).Draw(rt, "away") == 0; !away[added] {
					x.Add(row(added, "minzheng", "minzheng", "zhujian", exchange.Allowed))
				}
				added++
			}
			x.SetCosigned(rapid.Uint64Range(0, x.Next()).Draw(rt, "cosigned"))
			read(rapid.IntRange(1, 4).Draw(rt, "limit"))
		}
		x.SetCosigned(x.Next())
		for read(200) {
		}
		if after+1 != int64(x.Next()) {
			rt.Fatalf("the feed ends after %d of %d", after, x.Next())
		}
	})
}

func TestWaitingDetailsAreBounded(t *testing.T) {
	t.Parallel()
	x := New(tag)
	for i := range maxWaiting + 10 {
		x.Open("minzheng", fmt.Sprintf("%032x", i), Detail{})
	}
	if len(x.waiting) != maxWaiting || len(x.queue) != maxWaiting {
		t.Errorf("%d details wait, %d queued", len(x.waiting), len(x.queue))
	}
}

func TestMalformedPages(t *testing.T) {
	t.Parallel()
	x := New(tag)
	for _, p := range []exchange.Page{{Limit: -1}, {Limit: 201}, {Cursor: "-1"}, {Cursor: "x"}, {Cursor: "99999999999999999999"}} {
		if _, _, err := x.Search(exchange.LedgerQuery{Page: p}); exchange.KindOf(err) != exchange.Invalid {
			t.Errorf("page %+v: %v, want kind invalid", p, err)
		}
	}
}

func TestMatchesContinuesAcrossSegments(t *testing.T) {
	x := New(tag)
	const n = 2*segmentWidth + 7
	for i := range uint64(n) {
		x.Add(row(i, "minzheng", "minzheng", "zhujian", exchange.Outcome(1+i%2)))
	}
	for q, want := range map[exchange.LedgerQuery]int{{}: n, {Dept: "zhujian", Outcome: exchange.Outcome(2)}: n / 2} {
		got := 0
		for range x.Matches(q) {
			got++
		}
		if got != want {
			t.Errorf("%+v: %d rows, want %d", q, got, want)
		}
	}
}
