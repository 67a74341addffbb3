//go:build long && !race

package source_test

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

// The columns of a generated register.
const (
	colID = iota
	colKey
	colAmount
	colDistrict
	colKind
	colUpdated
	colHousehold
)

// yearRegister is a register that changes from day to day.
type yearRegister struct {
	*rand.Rand
	rows   [][7]string
	people int
	kinds  []string
	today  time.Time
	style  int // of the file

	households int
	hidden     bool // the file does not show the households
	order      int  // the column by which the file is sorted, plus one
}

func (r *yearRegister) add(n int) {
	for range n {
		r.addHousehold(1)
	}
}

func (r *yearRegister) addHousehold(members int) {
	r.households++
	for range members {
		r.people++
		id := fmt.Sprintf("990102%s0017", time.Date(1950, 1, r.people, 0, 0, 0, 0, time.UTC).Format("20060102"))
		district := []string{"东区", "南区", "北区", "西区"}[r.IntN(13)/4] // 西区 has 8 %
		r.rows = append(r.rows,
			[7]string{id, fmt.Sprint("C", r.people), fmt.Sprintf("%.2f", 5e4*math.Exp(r.NormFloat64())),
				district, r.kinds[min(r.IntN(len(r.kinds)), r.IntN(len(r.kinds)))], r.today.Format(time.DateOnly),
				fmt.Sprint("H", r.households)})
	}
}

// work adds, deletes and updates up to that many rows.
func (r *yearRegister) work(added, deleted int) {
	r.add(r.IntN(added + 1))
	for range r.IntN(deleted + 1) {
		i := r.IntN(len(r.rows))
		r.rows = slices.Delete(r.rows, i, i+1)
	}
	r.rows[r.IntN(len(r.rows))][colUpdated] = r.today.Format(time.DateOnly)
}

// move lets up to two households of one to six arrive, and up to two leave.
func (r *yearRegister) move() {
	for r.today.YearDay() == 1 && r.households < 500 {
		r.addHousehold(1 + r.IntN(6))
	}
	for range r.IntN(3) {
		leaving := r.rows[r.IntN(len(r.rows))][colHousehold]
		before := len(r.rows)
		r.rows = slices.DeleteFunc(r.rows, func(row [7]string) bool { return row[colHousehold] == leaving })
		r.addHousehold(min(before-len(r.rows)+r.IntN(2), 6))
	}
}

// roll keeps 24 months of 120 people. The oldest month goes two days before the next arrives.
func (r *yearRegister) roll() {
	const people = 120
	addMonth := func(ago int, last [][7]string) {
		for _, row := range last {
			row[colKey] = r.today.AddDate(0, -ago, 0).Format("200601")
			r.rows = append(r.rows, row)
		}
	}
	switch last := slices.Clone(r.rows[len(r.rows)-people:]); {
	case r.today.YearDay() == 1:
		r.rows = nil
		for ago := 23; ago > 0; ago-- {
			addMonth(ago, last)
		}
	case r.today.Day() == 1:
		r.rows = r.rows[people:]
	case r.today.Day() == 3:
		addMonth(0, last)
	}
}

// save writes rows in one of 64 styles.
func (r *yearRegister) save(rows [][7]string) string {
	has := func(bit int) int { return r.style >> bit & 1 }
	rows = slices.Clone(rows)
	if r.order > 0 {
		slices.SortStableFunc(rows, func(a, b [7]string) int { return strings.Compare(a[r.order-1], b[r.order-1]) })
	}
	if has(0) == 1 {
		slices.Reverse(rows)
	}
	lines := []string{[]string{"单位：元", "登记表 " + r.today.Format(time.DateOnly)}[has(1)]}
	for _, row := range slices.Insert(rows, 0, [7]string{"号码", "证号", "金额", "区县", "用途", "更新日期", "户号"}) {
		cells := row[:]
		if r.hidden {
			cells = row[:colHousehold]
		}
		if has(2) == 1 {
			slices.Reverse(cells)
		}
		lines = append(lines, strings.Join(cells, []string{",", "\t"}[has(3)]))
	}
	text := strings.Join(lines, []string{"\n", "\r\n"}[has(4)]) + []string{"\n", ""}[has(4)]
	if has(5) == 1 {
		text, _ = simplifiedchinese.GB18030.NewEncoder().String(text)
	}
	return text
}

// faults returns the bad loads that could be made of the register today.
func (r *yearRegister) faults() map[string]func() string {
	n := len(r.rows)
	edit := func(column int, value func(row [7]string) string) func() string {
		return func() string {
			rows := slices.Clone(r.rows)
			for i, row := range rows {
				rows[i][column] = value(row)
			}
			return r.save(rows)
		}
	}
	without := func(drop func(row [7]string) bool) func() string {
		return func() string { return r.save(slices.DeleteFunc(slices.Clone(r.rows), drop)) }
	}
	scale := func(factor float64, district string) func() string {
		return edit(colAmount, func(row [7]string) string {
			v, _ := strconv.ParseFloat(row[colAmount], 64)
			if strings.Contains(row[colDistrict], district) {
				v *= factor
			}
			return fmt.Sprintf("%.4f", v)
		})
	}
	all := map[string]func() string{
		"15 % missing":          without(func([7]string) bool { return r.IntN(100) < 15 }),
		"a small district gone": without(func(row [7]string) bool { return row[colDistrict] == "西区" }),
		"half a district gone": without(func(row [7]string) bool {
			return row[colDistrict] == "东区" &&
				r.IntN(2) == 0
		}),
		"a kind gone":       without(func(row [7]string) bool { return row[colKind] == r.kinds[2] }),
		"in 万元":             scale(1e-4, ""),
		"in 分":              scale(100, ""),
		"by the month":      scale(1.0/12, ""),
		"a district in 万元":  scale(1e-4, "西区"),
		"a district zeroed": scale(0, "西区"),
		"amounts shuffled": func() string {
			rows := slices.Clone(r.rows)
			for i, from := range r.Perm(n) {
				rows[i][colAmount] = r.rows[from][colAmount]
			}
			return r.save(rows)
		},
		"a column blank":   edit(colKind, func([7]string) string { return "" }),
		"a default amount": edit(colAmount, func([7]string) string { return "50000" }),
		"codes renumbered": edit(colKind,
			func(row [7]string) string { return fmt.Sprint(slices.Index(r.kinds, row[colKind])) }),
		"other people":  edit(colID, func(row [7]string) string { return "990203" + row[colID][6:] }),
		"loaded twice":  func() string { return r.save(slices.Concat(r.rows, r.rows)) },
		"a page of two": func() string { return r.save(r.rows[:n*95/100]) + "\nPage 1 of 2\n" },
		"ends after a line at 97 %": func() string {
			lines := strings.SplitAfter(r.save(r.rows), "\n")
			return strings.Join(lines[:len(lines)*97/100], "")
		},
		"5 % in a row are gone": func() string {
			lines := strings.SplitAfter(r.save(r.rows), "\n")
			return strings.Join(slices.Delete(lines, n/2, n/2+n/20), "")
		},
		"cut off at 97 %": func() string { text := r.save(r.rows); return text[:len(text)*97/100] },
	}
	if month := r.rows[n/2][colKey]; month[0] != 'C' {
		all["a month gone"] = without(func(row [7]string) bool { return row[colKey] == month })
	}
	return all
}

// TestYearOfLoads delivers a register every day, and after every fifth delivery a bad load. -v prints the figures.
func TestYearOfLoads(t *testing.T) {
	t.Parallel()
	var planted, missed int
	for name, day := range map[string]func(*yearRegister){
		"growth": func(r *yearRegister) { r.work(3, 1) },
		"deletions": func(r *yearRegister) { // a sixth fewer rows after a year
			r.work(0, 2)
			r.add(max(300-r.today.YearDay()/7-len(r.rows)-r.IntN(3), 0))
		},
		"24 months": (*yearRegister).roll,
		"households": func(r *yearRegister) {
			r.hidden = false
			r.move()
		},
		"households that the file does not show": (*yearRegister).move,
		"sorted differently": func(r *yearRegister) {
			r.order = r.IntN(colUpdated + 2)
			r.work(3, 2)
		},
		"a new code": func(r *yearRegister) {
			if r.today.YearDay() == 100 {
				r.kinds = slices.Insert(r.kinds, 0, "保障房")
			}
			r.work(3, 2)
		},
		"saved differently": func(r *yearRegister) {
			r.style = r.IntN(64)
			r.work(2, 1)
		},
	} {
		falseHolds, bad, passed := deliverYear(t, day)
		t.Logf("%s: false holds %q; missed %d of %d bad loads %q", name, falseHolds, len(passed), bad, passed)
		if len(falseHolds) > 2 {
			t.Errorf("%s: %d false holds", name, len(falseHolds))
		}
		planted += bad
		missed += len(passed)
	}
	if 20*missed > planted {
		t.Errorf("%d of %d bad loads were not held", missed, planted)
	}
}

func deliverYear(t *testing.T, day func(*yearRegister)) (falseHolds []string, planted int, missed []string) {
	seed, _ := strconv.ParseUint(os.Getenv("XINQIAO_YEAR_SEED"), 10, 64)
	r := &yearRegister{Rand: rand.New(rand.NewPCG(seed, 60)), kinds: []string{"住宅", "商业", "车位"},
		today: time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC), hidden: true}
	r.add(300)
	day(r)
	h := NewHomes(t)
	h.Item.Fields = append(h.Item.Fields, exchange.CatalogueField{Name: "kind", Type: "text"})
	h.Counts = source.OpenRowCounts(h.Dir, nil).WithKeys(h.Keys)
	h.Clock.Now = r.today
	delivered := r.today
	deliver := func(content string) (isHeld bool) {
		delivered = delivered.Add(time.Second)
		h.ExportAt(content, delivered)
		return h.Sources != nil && (h.Ask(IDNone, NoHome) != "true" || h.Reports()[0].Held)
	}
	deliver(r.save(r.rows))
	h.Open("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, "+
		"fields: {cert: 证号, area: 金额, kind: 用途}, contract: {}}}}", h.Dir, Marriage)
	for n := 1; n < 365; n++ {
		r.today = r.today.AddDate(0, 0, 1)
		day(r)
		delivered = r.today
		if deliver(r.save(r.rows)) {
			falseHolds = append(falseHolds, h.Reports()[0].Incomplete)
			h.Must(h.Accept(t.Context(), Marriage, len(r.rows)))
		}
		if n%5 > 0 {
			continue
		}
		faults := r.faults()
		fault := slices.Sorted(maps.Keys(faults))[planted%len(faults)]
		planted++
		if !deliver(faults[fault]()) {
			missed = append(missed, fault)
		}
	}
	return falseHolds, planted, missed
}
