package audit

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/index"
	"xinqiao/policy"
)

// Usage is how accesses are distributed. Only Requesters and Holders include those without a detail.
type Usage struct {
	Requesters, Holders map[exchange.Dept]int
	Items               map[exchange.Item]int
	Reasons             map[exchange.Code]int // denials that name each
	Operators           []Activity            // busiest first
	NoCase              int                   // this department's requests under a number that no case had
	Missing             exchange.Missing      // whose accesses Items, Reasons and Operators may lack
}

// Activity is what one operator requested or approved.
type Activity struct {
	Department exchange.Dept
	Operator   exchange.Operator
	Unit       exchange.Unit // at their latest request
	Counts
	Subjects, Cases int        // distinct
	NoCase          int        // under a number that no case had; known only for this department
	Days            int        // with at least one access
	Hours           [24]Counts // by the hour in China
}

// NoCasePercent returns the share of NoCase.
func (a Activity) NoCasePercent() float64 {
	return 100 * float64(a.NoCase) / float64(max(a.Total(), 1))
}

// OffHoursPercent returns the share of accesses before 07:00 and from 20:00 on.
func (a Activity) OffHoursPercent() float64 {
	const start, end = 7, 20
	return 100 * float64(Sum(a.Hours[:start]).Total()+Sum(a.Hours[end:]).Total()) / float64(max(a.Total(), 1))
}

// Tally counts accesses.
func Tally(rows iter.Seq[index.Match]) Usage {
	t := tally{staff: map[exchange.Dept]staff{}, items: map[index.Key]*counter[exchange.Item]{},
		denials: map[index.Key]*counter[[]exchange.Reason]{}, noCase: map[index.Key]bool{}}
	_, t.offset = time.Time{}.In(exchange.Zone()).Zone()
	for row := range rows {
		t.add(row)
	}
	return t.usage()
}

// A tally counts by the index's keys, which is several times faster than by texts.
type tally struct {
	offset  int      // of China's time zone, in seconds
	groups  []*group // by key
	staff   map[exchange.Dept]staff
	items   map[index.Key]*counter[exchange.Item]
	denials map[index.Key]*counter[[]exchange.Reason]
	noCase  map[index.Key]bool // by decision
	noCases int                // rows
	largest index.Key          // of subjects and cases
}

type counter[T any] struct {
	value T
	count int
}

type group struct {
	requester, holder exchange.Dept
	staff             staff // the requester's
	count             int
}

type staff map[index.Key]*worker

type worker struct {
	Activity
	subjects, cases []index.Key
	lastDay         int64
}

func (t *tally) group(row index.Match, key index.Key) *group {
	for int(key) >= len(t.groups) {
		t.groups = append(t.groups, nil)
	}
	if t.groups[key] == nil {
		requester, holder := row.Parties()
		if t.staff[requester] == nil {
			t.staff[requester] = staff{}
		}
		t.groups[key] = &group{requester: requester, holder: holder, staff: t.staff[requester]}
	}
	return t.groups[key]
}

func (t *tally) add(row index.Match) {
	k := row.Keys()
	g := t.group(row, k.Group)
	g.count++
	if k.Item != 0 {
		item := t.items[k.Item]
		if item == nil {
			item = &counter[exchange.Item]{value: exchange.Item(row.Text(k.Item))}
			t.items[k.Item] = item
		}
		item.count++
	}
	if row.Outcome() == exchange.Refused && k.Decision != 0 {
		if t.denials[k.Decision] == nil {
			t.denials[k.Decision] = &counter[[]exchange.Reason]{value: row.Reasons()}
		}
		t.denials[k.Decision].count++
	}
	t.largest = max(t.largest, k.Subject, k.Case)
	noCase, known := t.noCase[k.Decision]
	if !known {
		noCase = row.NoCase()
		t.noCase[k.Decision] = noCase
	}
	if noCase {
		t.noCases++
	}
	if k.Operator != 0 {
		t.credit(row, g, k.Operator, &k, noCase).Unit = exchange.Unit(row.Text(k.Unit))
	}
	if k.Supervisor != 0 && k.Supervisor != k.Operator {
		t.credit(row, g, k.Supervisor, &k, noCase)
	}
}

// credit counts a row for one of the people whom it names.
func (t *tally) credit(row index.Match, g *group, who index.Key, k *index.Keys, noCase bool) *worker {
	w := g.staff[who]
	if w == nil {
		w = &worker{Activity: Activity{Department: g.requester, Operator: exchange.Operator(row.Text(who))}}
		g.staff[who] = w
	}
	hour := (row.Time().Unix() + int64(t.offset)) / 3600
	w.Counts.add(row.Outcome())
	if noCase {
		w.NoCase++
	}
	w.Hours[hour%24].add(row.Outcome())
	w.subjects, w.cases = appendNew(w.subjects, k.Subject), appendNew(w.cases, k.Case)
	if day := hour / 24; day != w.lastDay {
		w.Days, w.lastDay = w.Days+1, day
	}
	return w
}

// appendNew appends a key unless it repeats the last, as the accesses of one application do.
func appendNew(keys []index.Key, key index.Key) []index.Key {
	if len(keys) > 0 && keys[len(keys)-1] == key {
		return keys
	}
	return append(keys, key)
}

func (t *tally) usage() Usage {
	u := Usage{Requesters: map[exchange.Dept]int{}, Holders: map[exchange.Dept]int{}, Items: map[exchange.Item]int{},
		Reasons: map[exchange.Code]int{}, NoCase: t.noCases}
	for _, g := range t.groups {
		if g != nil {
			u.Requesters[g.requester] += g.count
			u.Holders[g.holder] += g.count
		}
	}
	for _, item := range t.items {
		u.Items[item.value] += item.count
	}
	for _, denial := range t.denials {
		codes := policy.Codes(denial.value)
		slices.Sort(codes)
		for _, code := range slices.Compact(codes) {
			u.Reasons[code] += denial.count
		}
	}
	seen := make([]bool, t.largest+1)
	for _, staff := range t.staff {
		for _, w := range staff {
			w.Subjects, w.Cases = distinct(w.subjects, seen), distinct(w.cases, seen)
			u.Operators = append(u.Operators, w.Activity)
		}
	}
	slices.SortFunc(u.Operators, func(a, b Activity) int {
		return cmp.Or(b.Total()-a.Total(), cmp.Compare(a.Department, b.Department), cmp.Compare(a.Operator, b.Operator))
	})
	return u
}

// distinct counts the different positive keys. seen is scratch space, which is all false before and after.
func distinct(keys []index.Key, seen []bool) (count int) {
	for _, n := range keys {
		if n > 0 && !seen[n] {
			seen[n] = true
			count++
		}
	}
	for _, n := range keys {
		seen[n] = false
	}
	return count
}
