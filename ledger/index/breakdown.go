package index

import (
	"iter"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
)

// A Breakdown counts accesses by what a search can be narrowed to.
type Breakdown struct {
	Holders map[exchange.Dept]int
	// Items and Operators count only the accesses whose detail this node has. An access counts for its operator and
	// for its supervisor, under the requester's department, because a search for either of them finds it.
	Items     map[exchange.Item]int
	Operators map[exchange.Dept]map[exchange.Operator]int
}

// Breakdown counts the accesses that match q. It is several times faster than a loop over Matches.
func (f Finder) Breakdown(q exchange.LedgerQuery) Breakdown {
	t := counter{holders: map[exchange.Dept]int{}, items: textCounts{}, operators: map[exchange.Dept]textCounts{}}
	f.each(q, slices.All, func(m *matcher, number uint64) bool {
		switch s := m.begin(number); {
		case s == nil:
		case m.takesWhole(s):
			t.addTallies(s)
		case m.load(s):
			t.addRows(s)
		}
		return true
	})
	b := Breakdown{Holders: t.holders, Items: typed[exchange.Item](t.items),
		Operators: map[exchange.Dept]map[exchange.Operator]int{}}
	for dept, counts := range t.operators {
		b.Operators[dept] = typed[exchange.Operator](counts)
	}
	return b
}

// textCounts counts the texts of words. It copies them, so that it keeps no segment in memory.
type textCounts map[string]*int

func (c textCounts) add(w word, n int) {
	count := c[w.text()]
	if count == nil {
		count = new(int)
		c[strings.Clone(w.text())] = count
	}
	*count += n
}

func typed[T ~string](c textCounts) map[T]int {
	counts := make(map[T]int, len(c))
	for text, count := range c {
		counts[T(text)] = *count
	}
	return counts
}

// A counter counts a segment by the numbers of its words, and then looks up each word's text once.
type counter struct {
	holders   map[exchange.Dept]int
	items     textCounts
	operators map[exchange.Dept]textCounts
	byWord    []wordCount // scratch space
}

// A wordCount is how many rows of one requester have had a word so far.
type wordCount struct{ requester, rows uint16 }

// addTallies counts a segment whose groups the query takes whole.
func (t *counter) addTallies(s *scan) {
	sum := s.summary()
	stored := s.tallies()
	if s.err != nil {
		return
	}
	t.begin(stored.words)
	for _, c := range stored.counts {
		if s.groups[c.group] {
			t.count(sum, stored.words, c.word, sum.groups[c.group].requester, c.rows)
		}
	}
	t.finish(s, stored.words, sum.counts)
}

func (t *counter) addRows(s *scan) {
	sum := s.summary()
	d := s.details()
	t.begin(d)
	byGroup := make([]uint16, len(sum.groups))
	for at := s.first; at < s.end; at++ {
		if !s.matches(at) {
			continue
		}
		group := s.public.groups[at]
		byGroup[group]++
		if !d.isOpen(at) {
			continue
		}
		for _, number := range countedWords(&d.cells[at]) {
			t.count(sum, d, number, sum.groups[group].requester, 1)
		}
	}
	t.finish(s, d, byGroup)
}

func (t *counter) begin(d *details) {
	t.byWord = append(t.byWord[:0], make([]wordCount, len(d.ends))...)
}

func (t *counter) count(sum *summary, d *details, number, requester, rows uint16) {
	if number == 0 {
		return
	}
	if t.byWord[number].requester != requester { // two departments may use one operator ID
		t.flush(sum, d, number)
		t.byWord[number].requester = requester
	}
	t.byWord[number].rows += rows
}

// finish adds a segment's counts to the totals.
func (t *counter) finish(s *scan, d *details, byGroup []uint16) {
	sum := s.summary()
	for number, c := range t.byWord {
		if c.rows > 0 {
			t.flush(sum, d, uint16(number))
		}
	}
	for i, n := range byGroup {
		if holder := sum.dept(sum.groups[i].holder); n > 0 && s.groups[i] && holder != "" {
			t.holders[holder] += int(n)
		}
	}
}

// flush moves a word's count in the segment to the totals.
func (t *counter) flush(sum *summary, d *details, number uint16) {
	c := t.byWord[number]
	t.byWord[number].rows = 0
	if c.rows == 0 {
		return
	}
	switch w := d.word(number); w.kind() {
	case wordItem:
		t.items.add(w, int(c.rows))
	case wordOperator:
		dept := sum.dept(c.requester)
		if t.operators[dept] == nil {
			t.operators[dept] = textCounts{}
		}
		t.operators[dept].add(w, int(c.rows))
	}
}

// CountByPeriod passes add the rows that match q from start on, by outcome and by the number of their period. It may
// pass one period several times. It reads no rows of a segment that q takes whole and that lies in one period.
func (f Finder) CountByPeriod(q exchange.LedgerQuery, start time.Time, length time.Duration,
	add func(period int, o exchange.Outcome, rows int)) {
	if q.From.Before(start) {
		q.From = start
	}
	origin, step := start.UnixMilli(), length.Milliseconds()
	periodOf := func(ms int64) int { return int((ms - origin) / step) }
	f.each(q, slices.All, func(m *matcher, number uint64) bool {
		s := m.begin(number)
		if s == nil {
			return true
		}
		sum := s.summary()
		if m.takesWhole(s) && periodOf(sum.first) == periodOf(sum.last) {
			for i, rows := range sum.counts {
				if s.groups[i] {
					add(periodOf(sum.first), sum.groups[i].outcome, int(rows))
				}
			}
		} else if m.load(s) {
			for at := s.first; at < s.end; at++ {
				if s.matches(at) {
					add(periodOf(s.public.times[at]), sum.groups[s.public.groups[at]].outcome, 1)
				}
			}
		}
		return true
	})
}

// Span returns the times of the first and the last row that match q, or zero times if none does.
func (f Finder) Span(q exchange.LedgerQuery) (first, last time.Time) {
	return f.nearest(q, slices.All, slices.All), f.nearest(q, slices.Backward, slices.Backward)
}

// nearest returns the time of the first match in an order of segments and of their rows.
func (f Finder) nearest(q exchange.LedgerQuery, segments func([]uint64) iter.Seq2[int, uint64],
	rows func([]int64) iter.Seq2[int, int64]) (found time.Time) {
	f.each(q, segments, func(m *matcher, number uint64) bool {
		s := m.begin(number)
		if s == nil || !m.load(s) {
			return true
		}
		for i, ms := range rows(s.public.times[s.first:s.end]) {
			if s.matches(s.first + i) {
				found = timeOf(ms)
				return false
			}
		}
		return true
	})
	return found
}
