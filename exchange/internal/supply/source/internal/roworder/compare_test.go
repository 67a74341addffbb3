package roworder

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

func record(t testing.TB, entries []Entry) Record {
	var b bytes.Buffer
	w := NewWriter(&b, []string{"date"})
	for _, e := range entries {
		w.Add(&e)
	}
	if err := w.Flush(); err != nil {
		t.Fatal(err)
	}
	return func() io.Reader { return bytes.NewReader(b.Bytes()) }
}

// register has a row for each person, and households of a size.
func register(people, household int) (all []Entry) {
	for i := range people {
		all = append(all, Entry{Subject: fmt.Sprint(i), Together: i%household > 0})
	}
	return all
}

// dated gives each row a date: perDay rows a day, from the newest down.
func dated(all []Entry, newest time.Time, perDay int) []Entry {
	all = slices.Clone(all)
	for i := range all {
		all[i].Dates[0] = newest.AddDate(0, 0, -i/perDay).Format("2006年1月2日")
	}
	return all
}

// payments has a row for each of 40 people in each of some months, month by month.
func payments(first, last int) (all []Entry) {
	for month := first; month <= last; month++ {
		key := time.Date(2025, time.Month(month), 1, 0, 0, 0, 0, time.UTC).Format("200601")
		for i := range 40 {
			all = append(all, Entry{Subject: fmt.Sprint(i), Key: key, Dates: [MaxDates]string{key}})
		}
	}
	return all
}

func without(all []Entry, from, to int) []Entry { return slices.Delete(slices.Clone(all), from, to) }

func edited(all []Entry, edit func(i int, e *Entry)) []Entry {
	all = slices.Clone(all)
	for i := range all {
		edit(i, &all[i])
	}
	return all
}

func TestRuns(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	scattered := func(all []Entry, percent int) []Entry {
		return slices.DeleteFunc(slices.Clone(all), func(Entry) bool { return r.IntN(100) < percent })
	}
	shuffled := func(all []Entry) []Entry {
		all = slices.Clone(all)
		r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		return all
	}
	people, families := register(870, 1), register(870, 5)
	city := register(2*maxUnmatched, 1) // enough for a new order to be sorted
	december := time.Date(2025, 12, 31, 0, 0, 0, 0, time.UTC)
	year := dated(register(730, 1), december, 2)
	arrivals := dated([]Entry{{Subject: "new"}}, december.AddDate(0, 0, 4), 1)
	byPerson := slices.SortedStableFunc(slices.Values(payments(1, 12)),
		func(a, b Entry) int { return bytes.Compare([]byte(a.Subject), []byte(b.Subject)) })
	cancelled := edited(people, func(i int, e *Entry) { e.Ended = i >= 800 })
	history := slices.Concat(edited(people[:20], func(_ int, e *Entry) { e.Ended = true }), people[20:], people[:20])
	for name, c := range map[string]struct {
		before, now []Entry
		least, most int
	}{
		"the end":                                    {people, people[:791], 79, 79},
		"the last four":                              {people, people[:866], 4, 4},
		"the last three":                             {people, people[:867], 0, 0},
		"the start":                                  {people, people[30:], 30, 30},
		"the middle":                                 {people, without(people, 400, 407), 7, 7},
		"perhaps a household":                        {people, without(people, 400, 406), 0, 0},
		"a run with a survivor":                      {people, without(without(people, 411, 413), 400, 410), 12, 12},
		"a run in a new order":                       {people, shuffled(without(people, 400, 420)), 20, 20},
		"a run among departures":                     {people, scattered(without(people, 400, 420), 5), 20, 24},
		"departures":                                 {people, scattered(people, 9), 0, 0},
		"departures and a new order":                 {people, shuffled(scattered(people, 9)), 0, 0},
		"a run in a city's new order":                {city, shuffled(without(city, 30_000, 30_020)), 20, 20},
		"a city's start, reordered":                  {city, shuffled(slices.Concat(city[20:], arrivals)), 20, 20},
		"a city's departures, reordered":             {city, shuffled(scattered(city, 2)), 0, 0},
		"two households":                             {families, without(families, 400, 410), 0, 0},
		"three households":                           {families, without(families, 400, 415), 15, 15},
		"two of the last household":                  {families, families[:868], 2, 2},
		"one of it":                                  {families, families[:869], 0, 0},
		"a new month, cut off":                       {payments(1, 12), payments(2, 13)[:470], 10, 10},
		"a further month, cut off":                   {payments(1, 12), payments(1, 13)[:485], 35, 35},
		"a further month without the last household": {payments(1, 12), payments(1, 13)[:515], 0, 0},
		"a further month without some":               {payments(1, 12), without(payments(1, 13), 490, 500), 0, 0},
		"the last household":                         {families, families[:865], 0, 0},
		"most of the last household":                 {families, families[:866], 4, 4},
		"one number for everybody":                   {register(870, 1000), without(people, 400, 460), 60, 60},
		"the last person's months":                   {byPerson, byPerson[:468], 0, 0},
		"some of them":                               {byPerson, byPerson[:475], 5, 5},
		"the oldest month":                           {payments(1, 24), payments(2, 24), 0, 0},
		"the oldest month for a new one":             {payments(1, 24), payments(2, 25), 0, 0},
		"the two oldest months":                      {payments(1, 24), payments(3, 24), 80, 80},
		"the newest month":                           {payments(1, 24), payments(1, 23), 40, 40},
		"the oldest month and the end":               {payments(1, 24), payments(2, 24)[:900], 20, 20},
		"another month, whole":                       {payments(1, 1), payments(2, 2), 0, 0},
		"another month, cut off":                     {payments(1, 1), payments(2, 2)[:35], 5, 5},
		"January, newest first":                      {year, year[:668], 0, 0},
		"part of January":                            {year, year[:700], 30, 30},
		"more than January":                          {year, year[:650], 80, 80},
		"four days for four new ones":                {year, slices.Concat(arrivals, year[:722]), 0, 0},
		"the end, with a new date in all":            {year, dated(year[:700], december.AddDate(0, 0, 1), 2), 30, 30},
		"rows that did not count":                    {cancelled, people[:800], 0, 0},
		"rows that no longer count":                  {people, cancelled, 0, 0},
		"the present rows of a history":              {history, history[:870], 20, 20},
		"new serial numbers": {edited(people, func(i int, e *Entry) { e.Key = fmt.Sprint(i) }),
			edited(people[1:], func(i int, e *Entry) { e.Key = fmt.Sprint(i) }), 0, 0},
	} {
		for _, rows := range []int{0, 2 * partRows} {
			comparison := Comparison{Before: record(t, c.before), Now: record(t, c.now), Rows: rows, IsList: true}
			missing, err := comparison.Run()
			if err != nil || len(missing) < c.least || len(missing) > c.most {
				t.Errorf("%s: %d rows are missing (%v), want %d to %d", name, len(missing), err, c.least, c.most)
			}
		}
	}
}

func TestRowsAreMissingUntilTheyReturn(t *testing.T) {
	people := register(100, 1)
	missing, _ := Comparison{Before: record(t, people), Now: record(t, people[:90])}.Run()
	back := slices.Concat(people[:91], []Entry{{Subject: "91", Ended: true}, {Subject: "92", Key: "another"}})
	missing, err := Comparison{Before: record(t, people[:90]), Now: record(t, back), Missing: missing}.Run()
	for i, e := range people {
		if missing.Has(e.Subject) != (i >= 92) || err != nil {
			t.Errorf("subject %d: missing is %v, %v", i, missing.Has(e.Subject), err)
		}
	}
}

func FuzzRecord(f *testing.F) {
	f.Add([]byte("[\"a\"]\n0123456789"), "2025年3月1日")
	f.Add([]byte(`["a","b","c","d"]`+"\n"), "20991301")
	f.Fuzz(func(t *testing.T, stored []byte, date string) {
		before := func() io.Reader { return bytes.NewReader(stored) }
		now := record(t, []Entry{{Dates: [MaxDates]string{date}}})
		missing, _ := Comparison{Before: before, Now: now, IsList: true}.Run()
		if len(missing) > len(stored)/rowBytes {
			t.Errorf("%d rows are missing of %d bytes", len(missing), len(stored))
		}
	})
}
