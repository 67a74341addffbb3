package index

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"strings"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// A term is satisfied by a row that has one of its words. All but the first may be empty.
type term []word

// anyOf returns the term for a list of alternatives, each of which may be a word of any of the kinds.
func anyOf[T ~string](list T, kinds ...string) (t term) {
	for text := range strings.SplitSeq(string(list), ",") {
		for _, kind := range kinds {
			t = append(t, wordOf(kind, text))
		}
	}
	return t
}

// among reports whether a list of alternatives is empty or has a department.
func among(d, list exchange.Dept) bool {
	first, rest, more := strings.Cut(string(list), ",")
	return list == "" || first == string(d) || more && rest != "" && among(d, exchange.Dept(rest))
}

// A matcher is a prepared query.
type matcher struct {
	x      *Index
	q      exchange.LedgerQuery
	terms  []term   // a row must satisfy each; those that few rows do come first
	tables []uint64 // see Finder
}

// matcher prepares a query. The caller holds mu.
func (x *Index) matcher(q exchange.LedgerQuery) *matcher {
	terms := []term{{x.subject(q.Subject), wordOf(wordPerson, q.Mark)}, {wordOf(wordCase, q.Case)},
		{wordOf(wordAuthority, q.Authority)}, {wordOf(wordOperator, q.Operator)}, {wordOf(wordReason, q.Reason)},
		{wordOf(wordUnit, q.Unit)}, anyOf(q.Item, wordItem), anyOf(q.Purpose, wordPurpose),
		anyOf(q.About, wordItem, wordPurpose)}
	if q.NoCase {
		terms = append(terms, term{wordNoCase})
	}
	return &matcher{x: x, q: q, terms: slices.DeleteFunc(terms, func(t term) bool { return t[0] == "" })}
}

func (m *matcher) early(ms int64) bool { return timeOf(ms).Before(m.q.From) }
func (m *matcher) late(ms int64) bool  { return !m.q.To.IsZero() && !timeOf(ms).Before(m.q.To) }

// segments returns the numbers of the segments that the query's period touches. The caller holds mu.
func (m *matcher) segments() []uint64 {
	list := m.x.numbers
	summaryOf := func(i int) *summary { return m.x.view(list[i], forScan).summary() }
	if !m.q.From.IsZero() {
		list = list[sort.Search(len(list), func(i int) bool { return !m.early(summaryOf(i).last) }):]
	}
	if !m.q.To.IsZero() {
		list = list[:sort.Search(len(list), func(i int) bool { return m.late(summaryOf(i).first) })]
	}
	return list
}

// each visits the segments of a query's period in an order, until visit returns false or a read fails. It holds the
// read lock for one segment at a time, because new entries wait for that lock.
func (f Finder) each(q exchange.LedgerQuery, order func([]uint64) iter.Seq2[int, uint64],
	visit func(m *matcher, number uint64) bool) {
	x := f.index
	x.mu.RLock()
	faults, m := x.faults.Load(), x.matcher(q)
	if q.Subject != "" {
		m.tables = f.tables
	}
	numbers := m.segments()
	x.mu.RUnlock()
	locked := func(number uint64) bool {
		x.mu.RLock()
		defer x.mu.RUnlock()
		return x.faults.Load() == faults && visit(m, number)
	}
	for _, number := range order(numbers) {
		if !locked(number) {
			return
		}
	}
}

func (m *matcher) matchesGroup(s *summary, g *group) bool {
	q, holder, requester, kind := &m.q, s.dept(g.holder), s.dept(g.requester), s.names[g.kind]
	listed := func(name uint16) bool { return among(s.dept(name), q.Dept) }
	var scratch [3]uint16
	return (q.Dept == "" || slices.ContainsFunc(m.departments(s, g, &scratch), listed)) &&
		among(requester, q.Requester) && among(holder, q.Holder) &&
		(q.Party == "" || requester == q.Party || holder == q.Party) &&
		(q.Outcome == exchange.Undecided || g.outcome == q.Outcome) && (q.Kind == "" && m.selectsKind(kind) ||
		kind == q.Kind)
}

// departments returns the departments under which the query finds the rows of g. Operator names are unique only
// within a department, so a query for an operator finds a row only under the department that the operator belongs to.
func (m *matcher) departments(s *summary, g *group, scratch *[3]uint16) []uint16 {
	*scratch = [3]uint16{g.author, g.holder, g.requester}
	if m.q.Operator == "" {
		slices.Sort(scratch[:])
		return slices.Compact(scratch[:])
	}
	if s.names[g.requester] != "" {
		return scratch[2:]
	}
	return scratch[:1]
}

// selectsKind reports whether a query that names no kind asks for rows of this kind: who only wants to
// know what was done with a person's data, or in a case, does not get who has looked for it too.
func (m *matcher) selectsKind(kind string) bool {
	return kind != ledger.KindView.String() || m.q.Operator != "" || len(m.terms) == 0
}

// A scan holds a query against one segment.
type scan struct {
	*view
	groups     []bool   // by number: whether it matches
	terms      [][]bool // by term and number of a word: whether it satisfies the term
	tables     []uint64 // the subject's deliveries in this segment
	public     *rows
	private    *details
	first, end int // the positions in the query's period
}

// begin returns nil if the filter or the summary rules the segment out. The caller holds mu.
func (m *matcher) begin(number uint64) *scan {
	s := &scan{view: m.x.view(number, forScan), tables: m.tablesIn(number)}
	for i, t := range m.terms {
		if !s.widened(i) && !s.mayHave(t) {
			return nil
		}
	}
	sum := s.summary()
	s.groups = make([]bool, len(sum.groups))
	for i := range sum.groups {
		s.groups[i] = m.matchesGroup(sum, &sum.groups[i])
	}
	if !slices.Contains(s.groups, true) {
		return nil
	}
	return s
}

// load prepares a scan for matches, and reports whether a row can match.
func (m *matcher) load(s *scan) bool {
	switch {
	case m.q.Subject != "" && s.held != nil && !s.widened(0):
		s.private = s.held.detailsAbout(m.terms[0])
	case len(m.terms) > 0:
		s.private = s.details()
	}
	for i, t := range m.terms {
		marks := s.private.holders(t)
		if marks == nil && s.widened(i) {
			marks = make([]bool, len(s.private.ends))
		}
		if marks == nil {
			return false
		}
		s.terms = append(s.terms, marks)
	}
	s.public = s.rows()
	times := s.public.times
	s.first = sort.Search(len(times), func(i int) bool { return !m.early(times[i]) })
	s.end = sort.Search(len(times), func(i int) bool { return m.late(times[i]) })
	return s.first < s.end
}

// matches reports whether the row at a position matches, but for its time.
func (s *scan) matches(at int) bool {
	if !s.groups[s.public.groups[at]] {
		return false
	}
	for i, marks := range s.terms {
		if !s.satisfies(at, marks) && !(s.widened(i) && s.delivers(at)) {
			return false
		}
	}
	return true
}

func (s *scan) satisfies(at int, marks []bool) bool {
	if at < len(s.private.cells) {
		for _, number := range &s.private.cells[at] {
			if marks[number] {
				return true
			}
		}
	}
	return false
}

// candidates counts the rows that satisfy the first term: what a scan without a match costs a page.
func (s *scan) candidates() (n int) {
	for at := s.first; at < s.end; at++ {
		if len(s.terms) == 0 || s.satisfies(at, s.terms[0]) {
			n++
		}
	}
	return n
}

// A purposeCount is how many open rows of a group have a purpose.
type purposeCount struct {
	group, rows uint16
	purpose     string
}

type purposes []purposeCount

// purposesOf counts the rows from first to before end that pass keep.
func purposesOf(r *rows, d *details, first, end int, keep func(at int) bool) purposes {
	counts := map[uint32]uint16{}
	for at := first; at < end; at++ {
		if d.isOpen(at) && d.cells[at][colPurpose] != 0 && keep(at) {
			counts[uint32(r.groups[at])<<16|uint32(d.cells[at][colPurpose])]++
		}
	}
	list := make(purposes, 0, len(counts))
	for key, n := range counts {
		list = append(list, purposeCount{uint16(key >> 16), n, d.word(uint16(key)).text()})
	}
	slices.SortFunc(list, func(a, b purposeCount) int { return cmp.Compare(a.purpose, b.purpose) })
	return list
}
