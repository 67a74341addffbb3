package index

import (
	"cmp"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// matcher tells which rows match a query, but for their time.
type matcher struct {
	x     *Index
	q     exchange.LedgerQuery
	lists [][]int32 // see wanted
	known []int8    // by group: 1 matches, -1 does not, 0 was not asked yet
}

func (x *Index) matcher(q exchange.LedgerQuery) *matcher {
	return &matcher{x: x, q: q, lists: x.wanted(q), known: make([]int8, len(x.groups))}
}

func (m *matcher) matches(at int32) bool {
	i := m.x.rows[at].group
	if m.known[i] == 0 {
		m.known[i] = -1
		if q, g := &m.q, &m.x.groups[i]; (q.Dept == "" || slices.Contains(m.departments(g), q.Dept)) &&
			(q.Requester == "" || g.requester == q.Requester) && (q.Holder == "" || g.holder == q.Holder) &&
			(q.Party == "" || g.requester == q.Party || g.holder == q.Party) &&
			(q.Outcome == exchange.Undecided || g.outcome == q.Outcome) && (q.Kind == "" && m.looks(g) || g.kind == q.Kind) {
			m.known[i] = 1
		}
	}
	return m.known[i] > 0 && !slices.ContainsFunc(m.lists, func(list []int32) bool { _, on := slices.BinarySearch(list, at); return !on })
}

// departments returns the departments under which the query finds the rows of g. Operator names are unique only
// within a department, so a query for an operator finds a row only under the department that the operator belongs to.
func (m *matcher) departments(g *group) []exchange.Dept {
	if m.q.Operator != "" {
		return []exchange.Dept{cmp.Or(g.requester, g.author)}
	}
	parties := []exchange.Dept{g.author, g.holder, g.requester}
	slices.Sort(parties)
	return slices.Compact(parties)
}

// looks reports whether a query that names no kind asks for rows like these: who only wants to
// know what was done with a person's data, or in a case, does not get who has looked for it too.
func (m *matcher) looks(g *group) bool {
	return g.kind != ledger.KindView.String() || m.q.Operator != "" || len(m.lists) == 0
}

// Search returns the rows that match, newest first, and the cursor of the page
// after, "" when there is none. From is inclusive, To exclusive. A page may be
// short, even empty, while next is set: it then looked at as many rows as one
// page may. A malformed cursor or limit is an *exchange.Error of kind Invalid.
func (x *Index) Search(q exchange.LedgerQuery) (rows []exchange.LedgerRow, next string, err error) {
	limit := q.Page.Limit
	if limit == 0 {
		limit = defaultPage
	}
	if limit < 1 || limit > maxPage {
		return nil, "", invalid("/limit", "the limit is not from 1 to 200")
	}
	upTo := ^uint64(0)
	if q.Page.Cursor != "" {
		if upTo, err = strconv.ParseUint(q.Page.Cursor, 10, 64); err != nil {
			return nil, "", invalid("/cursor", "the cursor is not one that a page has named")
		}
	}
	x.mu.RLock()
	defer x.mu.RUnlock()
	m := x.matcher(q)
	c, first, end := x.candidates(q, m.lists, upTo)
	for i, seen := end-1, 0; i >= first; i, seen = i-1, seen+1 {
		at := c.position(i)
		if len(rows) == limit || seen == x.max {
			return rows, strconv.FormatUint(x.rows[at].index, 10), nil
		}
		if m.matches(at) {
			rows = append(rows, x.row(at))
		}
	}
	return rows, "", nil
}

// Count says how many rows match, and how they fall among what a search can be narrowed by.
// The page of the query counts for nothing.
func (x *Index) Count(q exchange.LedgerQuery) exchange.LedgerCounts {
	x.mu.RLock()
	defer x.mu.RUnlock()
	m, seen := x.matcher(q), make([]int, len(x.groups))
	c, first, end := x.candidates(q, m.lists, ^uint64(0))
	for i := first; i < end; i++ {
		if at := c.position(i); m.matches(at) {
			seen[x.rows[at].group]++
		}
	}
	n := exchange.LedgerCounts{Depts: map[exchange.Dept]int{}, Outcomes: map[exchange.Outcome]int{}, Kinds: map[string]int{}, Purposes: map[exchange.Purpose]int{}}
	if q.From.Before(x.missing.Before) {
		n.Unsearched = x.missing
	}
	for i, g := range x.groups {
		count := seen[i]
		if count == 0 {
			continue
		}
		n.Rows += count
		n.Kinds[g.kind] += count
		if g.outcome != exchange.Undecided {
			n.Outcomes[g.outcome] += count
		}
		if g.purpose != "" {
			n.Purposes[g.purpose] += count
		}
		for _, dept := range m.departments(&g) {
			if dept != "" {
				n.Depts[dept] += count
			}
		}
	}
	return n
}

// candidates is an ascending list of positions that holds every match: the shortest of those
// that the query names, or all.
type candidates struct {
	x    *Index
	list []int32
	all  bool
}

// candidates returns them with the part of the list that q's times and upTo leave.
func (x *Index) candidates(q exchange.LedgerQuery, lists [][]int32, upTo uint64) (c candidates, first, end int) {
	c = candidates{x: x, all: true}
	take := func(list []int32) {
		if c.all || len(list) < len(c.list) {
			c.list, c.all = list, false
		}
	}
	for _, dept := range []exchange.Dept{q.Dept, q.Requester, q.Holder, q.Party} {
		if dept != "" {
			take(x.byDept[dept])
		}
	}
	for _, list := range lists {
		take(list)
	}
	first = c.search(func(l *line) bool { return !l.at().Before(q.From) })
	end = c.search(func(l *line) bool { return l.index > upTo || !q.To.IsZero() && !l.at().Before(q.To) })
	return c, first, end
}

func (c candidates) position(i int) int32 {
	if c.all {
		return int32(i)
	}
	return c.list[i]
}

// search returns the first candidate for which over holds; over must hold for
// all after it, which it does for bounds of index and time.
func (c candidates) search(over func(*line) bool) int {
	lo, hi := 0, len(c.list)
	if c.all {
		hi = len(c.x.rows)
	}
	for lo < hi {
		mid := int(uint(lo+hi) >> 1)
		if over(&c.x.rows[c.position(mid)]) {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	return lo
}

// After returns up to limit rows that follow the given ledger index without a gap and that a
// cosigned tree covers, oldest first. A negative index is before the first. It reports a gap
// when entries are missing that come next.
func (x *Index) After(index int64, limit int) (rows []exchange.LedgerRow, gap bool) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	next := uint64(max(index, -1) + 1)
	for at := x.first(index); at < len(x.rows) && len(rows) < limit && x.rows[at].index < x.cosigned; at++ {
		if x.rows[at].index != next {
			return rows, len(rows) == 0
		}
		rows = append(rows, x.row(int32(at)))
		next++
	}
	return rows, false
}

// first is the position of the first row after a ledger index. The caller holds mu.
func (x *Index) first(index int64) int {
	return candidates{x: x, all: true}.search(func(l *line) bool { return index < 0 || l.index > uint64(index) })
}

func invalid(pointer, msg string) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "index.Search", Msg: msg, Pointer: pointer,
		Hint: "leave it out to begin with the newest entries"}
}
