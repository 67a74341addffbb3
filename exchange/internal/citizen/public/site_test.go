package public_test

import (
	"maps"
	"math/rand/v2"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/public"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/calendar"
	"xinqiao/policy/matter"
)

// A tally is the second implementation of the indicators. It counts what the workload does, and reads no entry.
type tally map[scoreKey]*sum

type sum struct {
	all, low, high int
	declared       bool
}

func (t tally) add(dept exchange.Dept, indicator public.Indicator, all, low, high int) {
	sum := t[scoreKey{dept, indicator}]
	sum.all, sum.low, sum.high = sum.all+all, sum.low+low, sum.high+high
}

func (t tally) count(dept exchange.Dept, indicator public.Indicator, met bool) {
	n := map[bool]int{true: 1}[met]
	t.add(dept, indicator, 1, n, n)
}

// published lists the counts that could hide behind count, and returns their range.
func published(count, total int) public.Figure {
	if total < 20 {
		return public.Figure{Suppressed: true}
	}
	f := public.Figure{Total: total, Min: count, Max: count}
	for other := range total + 1 {
		if max(count, other) < 10 || max(total-count, total-other) < 10 {
			f.Min, f.Max = min(f.Min, other), max(f.Max, other)
		}
	}
	return f
}

// afterWorkdays returns the midnight that ends n working days after the day of t.
func afterWorkdays(days calendar.Calendar, t time.Time, n int) time.Time {
	for n > 0 {
		t = t.AddDate(0, 0, 1)
		if work, _ := days.Workday(t); work {
			n--
		}
	}
	return time.Date(t.Year(), t.Month(), t.Day()+1, 0, 0, 0, 0, exchange.Zone())
}

// workload fills 14 months with share requests, complaints and declarations, of which the last twelve count.
func workload(seed uint64, now time.Time) (*history, tally) {
	h, sums, r, days := newHistory(), tally{}, rand.New(rand.NewPCG(seed, 0)), calendar.Shipped()
	first := time.Date(now.Year(), now.Month()-11, 1, 0, 0, 0, 0, exchange.Zone())
	hours := func(n int) time.Duration { return time.Duration(1+r.IntN(n)) * time.Hour }
	for d, dept := range members() {
		for _, i := range []public.Indicator{public.TimelyReplies, public.MaterialsSpared, public.ComplaintsClosed,
			public.Satisfaction} {
			sums[scoreKey{dept, i}] = new(sum)
		}
		for range 20 * d {
			asked, item := now.Add(-hours(14*30*24)), demodata.Catalogue(dept)[0]
			due := afterWorkdays(days, asked, map[bool]int{true: 1, false: 10}[item.Sharing == exchange.Unconditional])
			g, acted, kind := h.request(asked, dept, item.Item), asked.Add(hours(20*24)), r.IntN(8)
			switch kind {
			case 0:
				acted = now.AddDate(1, 0, 0)
			case 1:
				h.withdraw(acted, g.Requester, g)
			case 2:
				h.refuse(acted, g, "涉及重要数据")
			default:
				h.step(acted, dept, g, authority.Step{Kind: authority.StepAgree, Of: must(g.Hash(gm.Emmansun())),
					Document: "函3号"})
			}
			inTime := acted.Before(due) && !acted.After(now)
			if !asked.Before(first) && (inTime && kind != 1 || !inTime && !now.Before(due)) {
				sums.count(dept, public.TimelyReplies, inTime)
			}
		}
		for range []int{8, 30, 150, 60}[d] {
			filed, id := now.Add(-hours(14*30*24)), h.id()
			due, closed := filed.Add(21*24*time.Hour), filed.Add(hours([]int{30, 22, 30, 400}[d]*24))
			h.complaint(filed, centre, citizen.StatementFiled, id, dept, due)
			h.complaint(closed, centre, citizen.StatementClosed, id, dept, due)
			if !filed.Before(first) && (!closed.After(now) || !now.Before(due)) {
				sums.count(dept, public.ComplaintsClosed, closed.Before(due) && !closed.After(now))
			}
		}
		for n := -2; n < 11; n++ {
			for i, indicator := range []public.Indicator{public.MaterialsSpared, public.Satisfaction} {
				month, total := first.AddDate(0, n, 0), 1+r.IntN(15+100*d)
				f := published(total-r.IntN(1+total/(1+d)), total)
				h.declare(month.AddDate(0, 1, 1), []exchange.Dept{dept, centre}[i], indicator, dept, month, f)
				if n >= 0 {
					sums.add(dept, indicator, f.Total, f.Min, f.Max)
					sums[scoreKey{dept, indicator}].declared = true
				}
			}
		}
	}
	return h, sums
}

// AT-13: a second implementation agrees on every indicator.
func TestIndicatorsAgreeWithATally(t *testing.T) {
	for seed := range uint64(4) {
		now := day(2026, time.Month(7+seed), 20)
		h, sums := workload(seed, now)
		scores := h.scores(t, now)
		for key, sum := range sums {
			want := public.Figure{Total: sum.all, Min: sum.low, Max: sum.high, Suppressed: sum.declared && sum.all == 0}
			if key.indicator == public.ComplaintsClosed {
				want = published(sum.low, sum.all)
			}
			if got, ok := scores[key]; !ok || got != want {
				t.Errorf("seed %d, %v: got %+v, want %+v", seed, key, got, want)
			}
		}
	}
}

// AT-13: nothing that a department adds later improves its score, whatever time its entries claim.
func TestLaterEntriesImproveNoScore(t *testing.T) {
	const dept = demodata.Minzheng
	h, start, later := newHistory(), day(2026, 6, 1), day(2026, 7, 10)
	items := demodata.Catalogue(dept)
	open := items[0]
	open.Sharing, open.Conditions = exchange.Unconditional, nil
	h.catalogue(start.Add(-time.Hour), dept, []exchange.CatalogueItem{open})
	h.refuse(start.AddDate(0, 0, 3), h.request(start, dept, open.Item), "涉及重要数据") // late only for such an item
	ignored := []authority.Grant{h.request(start, dept, open.Item), h.request(start, dept, open.Item),
		h.request(start, dept, open.Item)}
	due, complaints := start.AddDate(0, 0, 21), make([]ledger.ID, 30)
	for i := range complaints {
		complaints[i] = h.id()
		if h.complaint(start, centre, citizen.StatementFiled, complaints[i], dept, due); i < 12 {
			h.complaint(start.Add(time.Hour), centre, citizen.StatementClosed, complaints[i], dept, due)
		}
	}
	poor, good := published(30, 100), published(90, 100)
	h.declare(day(2026, 7, 1), dept, public.MaterialsSpared, dept, start, poor)
	h.declare(day(2026, 7, 1), centre, public.Satisfaction, dept, start, poor)
	before := h.scores(t, later.Add(-time.Hour))
	for indicator, want := range map[public.Indicator]public.Figure{public.TimelyReplies: {Total: 4},
		public.ComplaintsClosed: published(12, 30), public.MaterialsSpared: poor, public.Satisfaction: poor} {
		if got := before[scoreKey{dept, indicator}]; got != want {
			t.Fatalf("%s is %+v, want %+v", indicator, got, want)
		}
	}

	h.catalogue(later, dept, items) // the item is now conditional, with a longer deadline
	h.refuse(later, ignored[0], "早已答复")
	h.withdraw(later, dept, ignored[1])
	h.withdraw(later, demodata.Shuiwu, ignored[2])
	for _, id := range complaints {
		for _, by := range []exchange.Dept{dept, centre} {
			h.complaint(later, by, citizen.StatementFiled, id, demodata.Gongan, later.AddDate(1, 0, 0))
			h.complaint(later, by, citizen.StatementClosed, id, dept, later.AddDate(1, 0, 0))
		}
		invented := h.id()
		h.complaint(later, dept, citizen.StatementFiled, invented, dept, later.AddDate(0, 0, 21))
		h.complaint(later, dept, citizen.StatementClosed, invented, dept, later.AddDate(0, 0, 21))
	}
	may := day(2026, 5, 1)
	h.declare(later, dept, public.MaterialsSpared, dept, start, good)          // a second time
	h.declare(later, centre, public.Satisfaction, dept, start, good)           // likewise
	h.declare(later, dept, public.MaterialsSpared, dept, later, good)          // an unfinished month
	h.declare(later, dept, public.Satisfaction, dept, may, good)               // not the centre
	h.declare(later, demodata.Gongan, public.MaterialsSpared, dept, may, good) // another department's
	h.declare(later, dept, public.TimelyReplies, dept, may, good)              // a recomputed indicator
	for _, f := range []public.Figure{{Total: 100, Min: 99, Max: 99}, {Total: 5, Min: 5, Max: 5},
		{Total: 100, Min: 200, Max: 200}, {Total: -30}} { // not suppressed, or impossible
		h.declare(later, dept, public.MaterialsSpared, dept, may, f)
	}
	if after := h.scores(t, later); !maps.Equal(before, after) {
		t.Errorf("before: %+v\nafter:  %+v", before, after)
	}
}

func TestPages(t *testing.T) {
	now := day(2026, 9, 20)
	h, _ := workload(1, now)
	for range 60 {
		h.refuse(now, h.request(now, demodata.Gongan, "population/unlisted"), "<script>请致电</script>")
	}
	h.refuse(now, h.request(now, demodata.Gongan, "population/unlisted"), "请致电 138 0013 8000")
	secret := demodata.Catalogue(demodata.Gongan)[0]
	secret.Sharing, secret.Conditions = exchange.NotShared, nil
	secret.Denial = &exchange.Denial{Reason: "法律禁止", Basis: []exchange.LegalBasis{
		{Kind: "law", Title: "中华人民共和国统计法", Number: "主席令第十五号", Article: "第二十五条"}}}
	h.catalogue(now, demodata.Gongan, []exchange.CatalogueItem{secret})
	src, size := h.source(now)
	src.Matters = func(*ledger.View) []matter.Definition {
		title := matter.Text{ZH: "结婚证", EN: "Marriage certificate"}
		return []matter.Definition{{Lead: centre, Title: title,
			Needs: []matter.Need{{Origin: matter.Own, Title: title}}},
			{Lead: centre, Title: title, Needs: []matter.Need{{Origin: matter.Upload, Title: title,
				Exception: &matter.Exception{Reason: "档案尚未电子化", Until: "2026-09-19"}}}}}
	}
	files := build(t, src, size)
	if !maps.Equal(files, build(t, src, size)) {
		t.Error("two builds differ")
	}
	link := regexp.MustCompile(`href="([^":]+)"`)
	faults := regexp.MustCompile(`<script>|0013|%!|ZgotmplZ|>[a-z]+\.[a-z_.-]+<`) // the last is a missing text
	for name, page := range files {
		for _, m := range link.FindAllStringSubmatch(page, -1) {
			if _, ok := files[m[1]]; !ok {
				t.Errorf("%s links to the missing %s", name, m[1])
			}
		}
		if fault := faults.FindString(page); fault != "" && strings.HasSuffix(name, ".html") {
			t.Errorf("%s contains %s", name, fault)
		}
	}
	for name, texts := range map[string][]string{
		"refusals.en.html":   {"withheld"},
		"refusals-2.en.html": {"数据安全法 第二十一条", "中华人民共和国统计法 第二十五条"},
		"matters.en.html":    {"Nothing to bring", "Exception until 2026-09-19: 档案尚未电子化", "Expired"},
	} {
		for _, text := range texts {
			if !strings.Contains(files[name], text) {
				t.Errorf("%s lacks %q", name, text)
			}
		}
	}
}

// BenchmarkBuild reports the heap that is live at the end of a pass over a million entries that the site ignores.
func BenchmarkBuild(b *testing.B) {
	const filler = 1_000_000
	h, _ := workload(1, day(2026, 9, 20))
	src, size := h.source(day(2026, 9, 20))
	other := &history{}
	other.statement(day(2026, 9, 20), centre, "referral", h.id(), 0)
	leaf, stored := canon.MustMarshal(other.leaves[0]), src.Leaves
	var memory runtime.MemStats
	src.Leaves = func(from, to uint64, fn func(uint64, []byte) error) error {
		err := stored(from, min(to, size), fn)
		for i := max(from, size); i < to && err == nil; i++ {
			if err = fn(i, leaf); i == to-1 {
				runtime.GC()
				runtime.ReadMemStats(&memory)
			}
		}
		return err
	}
	for b.Loop() {
		build(b, src, size+filler)
	}
	b.ReportMetric(float64(memory.HeapAlloc)/(1<<20), "live-MiB")
}
