package audit

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/index"
)

// Usage is how accesses are distributed. Only Requesters and Holders include those without a detail.
type Usage struct {
	Requesters, Holders map[exchange.Dept]int
	Items               map[exchange.Item]int
	Reasons             map[exchange.Code]int // denials that name each
	Operators           []Activity            // busiest first
}

// Activity is what one operator requested or approved.
type Activity struct {
	Department exchange.Dept
	Operator   exchange.Operator
	Unit       exchange.Unit // at their latest request
	Counts
	Subjects, Cases int        // distinct
	Days            int        // with at least one access
	Hours           [24]Counts // by the hour in China

	subjects, cases []int32
	lastDay         int64
}

func (a *Activity) add(hour int64, o exchange.Outcome, k *index.Keys) {
	a.Counts.add(o)
	a.Hours[hour%24].add(o)
	a.subjects, a.cases = append(a.subjects, k.Subject), append(a.cases, k.Case)
	if day := hour / 24; day != a.lastDay {
		a.Days, a.lastDay = a.Days+1, day
	}
}

// Tally counts accesses.
func Tally(rows iter.Seq[index.Match]) Usage {
	type person struct {
		department exchange.Dept
		operator   exchange.Operator
	}
	people := map[person]*Activity{}
	activity := func(p person) *Activity {
		a := people[p]
		if a == nil {
			a = &Activity{Department: p.department, Operator: p.operator}
			people[p] = a
		}
		return a
	}
	u := Usage{Requesters: map[exchange.Dept]int{}, Holders: map[exchange.Dept]int{}, Items: map[exchange.Item]int{},
		Reasons: map[exchange.Code]int{}}
	_, offset := time.Time{}.In(exchange.Zone()).Zone()
	reasons, largest := map[int32][]exchange.Reason{}, int32(0)
	for row := range rows {
		requester, holder := row.Parties()
		u.Requesters[requester]++
		u.Holders[holder]++
		k, open := row.Keys()
		if !open {
			continue
		}
		u.Items[k.Item]++
		outcome, hour := row.Outcome(), (row.Time().Unix()+int64(offset))/3600
		if outcome == exchange.Refused {
			countReasons(u.Reasons, row.Reasons(reasons))
		}
		largest = max(largest, k.Subject, k.Case)
		if k.Operator != "" {
			a := activity(person{requester, k.Operator})
			a.Unit = k.Unit
			a.add(hour, outcome, &k)
		}
		if k.Supervisor != "" && k.Supervisor != k.Operator {
			activity(person{requester, k.Supervisor}).add(hour, outcome, &k)
		}
	}
	seen := make([]bool, largest+1)
	for _, a := range people {
		a.Subjects, a.Cases = distinct(a.subjects, seen), distinct(a.cases, seen)
		a.subjects, a.cases, a.lastDay = nil, nil, 0
		u.Operators = append(u.Operators, *a)
	}
	slices.SortFunc(u.Operators, func(a, b Activity) int {
		return cmp.Or(b.Total()-a.Total(), cmp.Compare(a.Department, b.Department), cmp.Compare(a.Operator, b.Operator))
	})
	return u
}

// countReasons counts each code of one denial once.
func countReasons(counts map[exchange.Code]int, reasons []exchange.Reason) {
	for i, r := range reasons {
		if !slices.ContainsFunc(reasons[:i], func(earlier exchange.Reason) bool { return earlier.Code == r.Code }) {
			counts[r.Code]++
		}
	}
}

// distinct counts the different positive numbers. seen is scratch space, which is all false before and after.
func distinct(numbers []int32, seen []bool) (count int) {
	for _, n := range numbers {
		if n > 0 && !seen[n] {
			seen[n] = true
			count++
		}
	}
	for _, n := range numbers {
		seen[n] = false
	}
	return count
}
