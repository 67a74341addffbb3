package index

import (
	"slices"
	"sync/atomic"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// segmentWidth is how many consecutive ledger indices a segment covers. Positions and the numbers of names and words
// in a segment fit 16 bits.
const segmentWidth = 4096

// A segment is held in memory to be changed. A row's position is its place among the segment's rows.
type segment struct {
	summary *summary
	rows    *rows
	ids     ids
	leaves  []gm.Digest // only in an index without files

	// The details are in one or both of two forms: draft can be changed, and compiled can be searched.
	draft    []*record // by position
	compiled atomic.Pointer[details]

	nameOf  map[string]uint16 // the reverse of summary.names, while rows are added
	groupOf map[group]uint16  // the reverse of summary.groups, likewise

	changes, written uint64 // equal if the file is current
}

// A summary describes a segment's rows as a whole.
type summary struct {
	before      int   // rows in earlier segments
	first, last int64 // times, Unix ms
	complete    bool  // a later segment has begun
	names       []string
	groups      []group
	counts      []uint16 // rows by group
}

// A group is what many rows have in common: a query is held against each once. Texts are indices in summary.names.
type group struct {
	author, holder, requester, kind, result, class uint16
	outcome                                        exchange.Outcome
}

func (s *summary) dept(name uint16) exchange.Dept { return exchange.Dept(s.names[name]) }

// rows holds the public columns, by position.
type rows struct {
	offsets []uint16 // from the segment's first ledger index; ascending
	times   []int64  // Unix ms; never descending
	groups  []uint16
	rare    map[uint16]rare
}

// rare is what few rows have.
type rare struct {
	emergency string
	viewing   *exchange.Viewing
	disposed  *exchange.Disposed
}

type ids []ledger.ID

func newSegment(before int) *segment {
	return &segment{summary: &summary{before: before}, rows: &rows{rare: map[uint16]rare{}}, draft: []*record{}}
}

func (s *segment) add(r exchange.LedgerRow, id ledger.ID, offset uint16) {
	s.thaw()
	at, time := len(s.ids), r.Time.UnixMilli()
	if s.summary.last = time; at == 0 {
		s.summary.first = time
	}
	g := s.groupFor(r)
	s.summary.counts[g]++
	s.rows.offsets, s.rows.times = append(s.rows.offsets, offset), append(s.rows.times, time)
	s.rows.groups, s.ids, s.draft = append(s.rows.groups, g), append(s.ids, id), append(s.draft, nil)
	if r.Emergency != "" || r.Viewing != nil {
		s.rows.rare[uint16(at)] = rare{emergency: r.Emergency, viewing: r.Viewing}
	}
	s.changes++
}

func (s *segment) groupFor(r exchange.LedgerRow) uint16 {
	sum := s.summary
	if s.nameOf == nil {
		s.nameOf, s.groupOf = numbersOf(sum.names), numbersOf(sum.groups)
	}
	name := func(text string) uint16 { return intern(s.nameOf, &sum.names, text) }
	g := intern(s.groupOf, &sum.groups, group{name(string(r.Author)), name(string(r.Holder)), name(string(r.Requester)),
		name(r.Kind), name(r.Result), name(r.Class), r.Outcome})
	if int(g) == len(sum.counts) {
		sum.counts = append(sum.counts, 0)
	}
	return g
}

func numbersOf[T comparable](list []T) map[T]uint16 {
	numbers := make(map[T]uint16, len(list))
	for i, v := range list {
		numbers[v] = uint16(i)
	}
	return numbers
}

// intern returns the index of v in list, and appends v if it is new. numbers is the reverse of list.
func intern[T comparable](numbers map[T]uint16, list *[]T, v T) uint16 {
	n, known := numbers[v]
	if !known {
		n = uint16(len(*list))
		numbers[v], *list = n, append(*list, v)
	}
	return n
}

// complete notes that the segment gets no more rows.
func (s *segment) complete() {
	s.summary.complete, s.nameOf, s.groupOf = true, nil, nil
	s.changes++
}

// truncate drops the rows from an offset on, and makes the segment the newest.
func (s *segment) truncate(offset uint64) {
	s.thaw()
	keep := len(s.ids)
	for ; keep > 0 && uint64(s.rows.offsets[keep-1]) >= offset; keep-- {
		s.summary.counts[s.rows.groups[keep-1]]--
		delete(s.rows.rare, uint16(keep-1))
		s.changes++
	}
	s.rows.offsets, s.rows.times, s.rows.groups = s.rows.offsets[:keep], s.rows.times[:keep], s.rows.groups[:keep]
	s.ids, s.draft, s.summary.complete = s.ids[:keep], slices.Delete(s.draft, keep, len(s.draft)), false
	s.compiled.Store(nil)
	if keep > 0 {
		s.summary.last = s.rows.times[keep-1]
	}
}

// set replaces the record of a row, unless the row was erased. nil closes the row.
func (s *segment) set(at int, r *record) {
	old := s.record(at)
	if old == r || old != nil && (old.state == stateErased || r != nil && *r == *old) {
		return
	}
	s.thaw()
	s.draft[at] = r
	s.compiled.Store(nil)
	s.changes++
}

func (s *segment) record(at int) *record {
	if s.draft != nil {
		return s.draft[at]
	}
	return s.compiled.Load().record(at)
}

// detailsAbout is details, but may leave out the rows of other subjects. The newest segment changes with every
// exchange, and compiling all of it for each search would be the largest cost of an access list.
func (s *segment) detailsAbout(subject term) *details {
	if d := s.compiled.Load(); d != nil {
		return d
	}
	about := make([]*record, len(s.draft))
	for at, r := range s.draft {
		if r != nil && slices.Contains(subject, r.words[colSubject]) {
			about[at] = r
		}
	}
	return compile(about)
}

// details returns the searchable form. Several readers may call it at once.
func (s *segment) details() *details {
	d := s.compiled.Load()
	if d == nil {
		d = compile(s.draft)
		s.compiled.Store(d)
	}
	return d
}

// freeze keeps only the compiled form, which is smaller.
func (s *segment) freeze() {
	s.details()
	s.draft = nil
}

func (s *segment) thaw() {
	if s.draft != nil {
		return
	}
	d := s.compiled.Load()
	s.draft = make([]*record, len(s.ids))
	for at := range s.draft {
		s.draft[at] = d.record(at)
	}
}
