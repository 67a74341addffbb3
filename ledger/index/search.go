package index

import (
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
)

// Search returns the rows that match, newest first, and the cursor of the page
// after, "" when there is none. From is inclusive, To exclusive. A page may be
// short, even empty, while next is set: it then looked at as many rows as one
// page may. A malformed cursor or limit is an *exchange.Error of kind Invalid.
func (x *Index) Search(q exchange.LedgerQuery) (rows []exchange.LedgerRow, next string, err error) {
	return x.WithTables(nil).Search(q)
}

// Search is like Index.Search.
func (f Finder) Search(q exchange.LedgerQuery) (rows []exchange.LedgerRow, next string, err error) {
	x := f.index
	p := page{limit: q.Page.Limit, upTo: ^uint64(0)}
	if p.limit == 0 {
		p.limit = defaultPage
	}
	if p.limit < 1 || p.limit > maxPage {
		return nil, "", invalid("/limit", "the limit is not from 1 to 200")
	}
	if q.Page.Cursor != "" {
		if p.upTo, err = strconv.ParseUint(q.Page.Cursor, 10, 64); err != nil {
			return nil, "", invalid("/cursor", "the cursor is not one that a page has named")
		}
	}
	check := x.Guard()
	f.each(q, slices.Backward, func(m *matcher, number uint64) bool {
		if number <= p.upTo/x.width {
			p.fill(m, number)
		}
		return p.next == ""
	})
	if err := check(); err != nil {
		return nil, "", err
	}
	return p.rows, p.next, nil
}

// A page collects the results of a search.
type page struct {
	limit  int
	upTo   uint64 // the highest ledger index
	rows   []exchange.LedgerRow
	next   string
	wasted int // candidates in segments without a match
}

func (p *page) fill(m *matcher, number uint64) {
	s := m.begin(number)
	if s == nil || !m.load(s) {
		return
	}
	for s.end > s.first && s.index(s.end-1) > p.upTo {
		s.end--
	}
	before := len(p.rows)
	for at := s.end - 1; at >= s.first && s.err == nil; at-- {
		match := s.matches(at)
		if match && len(p.rows) == p.limit || p.wasted >= m.x.max {
			p.next = strconv.FormatUint(s.index(at), 10)
			return
		}
		if match {
			p.rows = append(p.rows, s.row(at))
		}
	}
	if len(p.rows) == before {
		p.wasted += s.candidates()
	}
}

// Count says how many rows match, and how they fall among what a search can be narrowed by.
// The page of the query counts for nothing.
func (x *Index) Count(q exchange.LedgerQuery) exchange.LedgerCounts {
	return x.WithTables(nil).Count(q)
}

// Count is like Index.Count.
func (f Finder) Count(q exchange.LedgerQuery) exchange.LedgerCounts {
	x := f.index
	n := exchange.LedgerCounts{Depts: map[exchange.Dept]int{}, Outcomes: map[exchange.Outcome]int{},
		Kinds: map[string]int{}, Purposes: map[exchange.Purpose]int{}}
	if missing := x.Missing(); q.From.Before(missing.Before) {
		n.Unsearched = missing
	}
	f.each(q, slices.All, func(m *matcher, number uint64) bool {
		if s := m.begin(number); s != nil {
			m.count(s, &n)
		}
		return true
	})
	return n
}

// count adds the matches in a segment to n. It reads no rows if the query takes the segment's groups whole.
func (m *matcher) count(s *scan, n *exchange.LedgerCounts) {
	sum := s.summary()
	byGroup := sum.counts
	var byPurpose purposes
	switch {
	case m.takesWhole(s):
		byPurpose = *stored[purposes](s.view, partPurposes)
	case m.load(s):
		byGroup = make([]uint16, len(sum.groups))
		for at := s.first; at < s.end; at++ {
			if s.matches(at) {
				byGroup[s.public.groups[at]]++
			}
		}
		byPurpose = purposesOf(s.public, s.details(), s.first, s.end, s.matches)
	default:
		return
	}
	for _, p := range byPurpose {
		if s.groups[p.group] {
			n.Purposes[exchange.Purpose(strings.Clone(p.purpose))] += int(p.rows)
		}
	}
	m.countGroups(s, sum, byGroup, n)
}

// takesWhole reports whether a segment is on file, and the query has all rows of each group that it matches.
func (m *matcher) takesWhole(s *scan) bool {
	sum := s.summary()
	return s.held == nil && len(m.terms) == 0 && !m.early(sum.first) && !m.late(sum.last)
}

func (m *matcher) countGroups(s *scan, sum *summary, byGroup []uint16, n *exchange.LedgerCounts) {
	kinds, depts := make([]int, len(sum.names)), make([]int, len(sum.names))
	var scratch [3]uint16
	for i := range sum.groups {
		g, count := &sum.groups[i], int(byGroup[i])
		if count == 0 || !s.groups[i] {
			continue
		}
		n.Rows += count
		kinds[g.kind] += count
		if g.outcome != exchange.Undecided {
			n.Outcomes[g.outcome] += count
		}
		for _, dept := range m.departments(sum, g, &scratch) {
			depts[dept] += count
		}
	}
	for i, name := range sum.names {
		if kinds[i] > 0 {
			n.Kinds[name] += kinds[i]
		}
		if depts[i] > 0 && name != "" {
			n.Depts[exchange.Dept(name)] += depts[i]
		}
	}
}

// After returns up to limit rows that follow the given ledger index without a gap and that a
// cosigned tree covers, oldest first. A negative index is before the first. It reports a gap
// when entries are missing that come next.
func (x *Index) After(index int64, limit int) (rows []exchange.LedgerRow, gap bool) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	next := uint64(max(index, -1) + 1)
	first, _ := slices.BinarySearch(x.numbers, next/x.width)
	for _, number := range x.numbers[first:] {
		v := x.view(number, forLookup)
		for at := 0; at < len(v.rows().offsets); at++ {
			switch index := v.index(at); {
			case index < next:
			case len(rows) >= limit || index >= x.cosigned:
				return rows, false
			case index != next:
				return rows, len(rows) == 0
			default:
				rows, next = append(rows, v.row(at)), next+1
			}
		}
		if v.err != nil {
			return nil, false
		}
	}
	return rows, false
}

func invalid(pointer, msg string) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "index.Search", Msg: msg, Pointer: pointer,
		Hint: "leave it out to begin with the newest entries"}
}
