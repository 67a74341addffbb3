package index

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// A part is a piece of a segment that is encrypted, read and cached by itself.
type part interface {
	encode(*encoder)
	decode(*decoder)
	bytes() int // in memory, roughly
}

type partKind uint8

// The parts in the order of the file. Those from partPurposes on derive from details.
const (
	partSummary partKind = iota
	partRows
	partIDs
	partPurposes
	partFilter
	partDetails
	partCount
)

// decodePart returns ErrDamaged for malformed input.
func decodePart(kind partKind, b []byte) (part, error) {
	p := [...]part{new(summary), new(rows), new(ids), new(purposes), new(filter), new(details),
		partTallies: new(tallies)}[kind]
	d := decoder{rest: b}
	if p.decode(&d); d.bad || len(d.rest) > 0 {
		return nil, ErrDamaged
	}
	return p, nil
}

// encodeParts returns a segment's parts, unencrypted.
func (s *segment) encodeParts() (out [partCount][]byte) {
	d := s.details()
	byPurpose, words := purposesOf(s.rows, d, 0, len(s.ids), func(int) bool { return true }), filterOf(d)
	for kind, p := range [...]part{s.summary, s.rows, &s.ids, &byPurpose, &words, d} {
		var e encoder
		p.encode(&e)
		out[kind] = e
	}
	return out
}

type encoder []byte

func (e *encoder) uint(n uint64) { *e = binary.AppendUvarint(*e, n) }
func (e *encoder) int(n int64)   { *e = binary.AppendVarint(*e, n) }
func (e *encoder) count(n int)   { e.uint(uint64(n)) }
func (e *encoder) text(s string) { e.count(len(s)); *e = append(*e, s...) }

func (e *encoder) small(numbers ...uint16) {
	for _, n := range numbers {
		e.uint(uint64(n))
	}
}

func (e *encoder) flag(set bool) bool {
	if *e = append(*e, 0); set {
		(*e)[len(*e)-1] = 1
	}
	return set
}

// A decoder returns zero values once its input was bad.
type decoder struct {
	rest []byte
	bad  bool
}

func (d *decoder) fail() { d.rest, d.bad = nil, true }

// upTo reads an unsigned number that must not exceed most.
func (d *decoder) upTo(most uint64) uint64 {
	n, size := binary.Uvarint(d.rest)
	if size <= 0 || n > most {
		d.fail()
		return 0
	}
	d.rest = d.rest[size:]
	return n
}

func (d *decoder) int() int64 {
	n := d.upTo(math.MaxUint64)
	return int64(n>>1) ^ -int64(n&1)
}

// count reads the length of a list, whose elements take at least a byte each.
func (d *decoder) count() int    { return int(d.upTo(uint64(len(d.rest)))) }
func (d *decoder) small() uint16 { return uint16(d.upTo(math.MaxUint16)) }
func (d *decoder) flag() bool    { return d.upTo(1) == 1 }
func (d *decoder) text() string  { return string(d.take(d.count())) }

// below reads an index into a list of a length.
func (d *decoder) below(length int) uint16 {
	n := d.small()
	if int(n) >= length {
		d.fail()
	}
	return n
}

func (d *decoder) take(n int) (b []byte) {
	if n > len(d.rest) {
		d.fail()
		return nil
	}
	b, d.rest = d.rest[:n], d.rest[n:]
	return b
}

func (s *summary) bytes() int { return 32*len(s.names) + 16*len(s.groups) }

func (s *summary) encode(e *encoder) {
	e.count(s.before)
	e.int(s.first)
	e.int(s.last)
	e.flag(s.complete)
	e.count(len(s.names))
	for _, name := range s.names {
		e.text(name)
	}
	e.count(len(s.groups))
	for i, g := range s.groups {
		e.small(g.author, g.holder, g.requester, g.kind, g.result, g.class, uint16(g.outcome), s.counts[i])
	}
}

func (s *summary) decode(d *decoder) {
	s.before, s.first, s.last, s.complete = int(d.upTo(math.MaxInt)), d.int(), d.int(), d.flag()
	s.names = make([]string, d.count())
	for i := range s.names {
		s.names[i] = d.text()
	}
	name := func() uint16 { return d.below(len(s.names)) }
	s.groups = make([]group, d.count())
	s.counts = make([]uint16, len(s.groups))
	for i := range s.groups {
		s.groups[i] = group{name(), name(), name(), name(), name(), name(), exchange.Outcome(d.small())}
		s.counts[i] = d.small()
	}
}

func (r *rows) bytes() int { return 12*len(r.times) + 128*len(r.rare) }

func (r *rows) encode(e *encoder) {
	e.count(len(r.times))
	offset, time := uint16(0), int64(0)
	for at := range r.times {
		e.small(r.offsets[at]-offset, r.groups[at])
		e.int(r.times[at] - time)
		offset, time = r.offsets[at], r.times[at]
	}
	e.count(len(r.rare))
	for _, at := range slices.Sorted(maps.Keys(r.rare)) {
		more := r.rare[at]
		e.small(at)
		e.text(more.emergency)
		if v := more.viewing; e.flag(v != nil) {
			e.text(v.Action)
			e.int(int64(v.Entries))
		}
		if d := more.disposed; e.flag(d != nil) {
			e.text(string(d.How))
			e.uint(d.Entry)
			e.int(d.Time.UnixMilli() - r.times[at])
		}
	}
}

func (r *rows) decode(d *decoder) {
	n := d.count()
	r.offsets, r.groups, r.times, r.rare = make([]uint16, n), make([]uint16, n), make([]int64, n), map[uint16]rare{}
	offset, time := uint16(0), int64(0)
	for at := range n {
		offset, r.groups[at], time = offset+d.small(), d.small(), time+d.int()
		r.offsets[at], r.times[at] = offset, time
	}
	for range d.count() {
		at, more := d.below(n), rare{emergency: d.text()}
		if d.flag() {
			more.viewing = &exchange.Viewing{Action: d.text(), Entries: int(d.int())}
		}
		if d.flag() { // false after a bad position
			more.disposed = &exchange.Disposed{How: exchange.Disposal(d.text()), Entry: d.upTo(math.MaxUint64)}
			more.disposed.Time = timeOf(r.times[at] + d.int())
		}
		r.rare[at] = more
	}
}

// idClock is how many leading bytes of an id are its time. They are stored as a difference.
const idClock = 6

func (l *ids) bytes() int { return len(ledger.ID{}) * len(*l) }

func (l *ids) encode(e *encoder) {
	e.count(len(*l))
	last := int64(0)
	for _, id := range *l {
		clock := int64(binary.BigEndian.Uint64(id[:]) >> 16)
		e.int(clock - last)
		*e, last = append(*e, id[idClock:]...), clock
	}
}

func (l *ids) decode(d *decoder) {
	*l = make(ids, d.count())
	clock := int64(0)
	for i := range *l {
		id := (*l)[i][:]
		clock += d.int()
		binary.BigEndian.PutUint64(id, uint64(clock)<<16)
		copy(id[idClock:], d.take(len(id)-idClock))
	}
}

func (l *purposes) bytes() int { return 24 * len(*l) }

// encode writes a purpose only where it differs from the one before.
func (l *purposes) encode(e *encoder) {
	e.count(len(*l))
	last := ""
	for _, p := range *l {
		if e.small(p.group, p.rows); e.flag(p.purpose != last) {
			e.text(p.purpose)
		}
		last = p.purpose
	}
}

func (l *purposes) decode(d *decoder) {
	*l = make(purposes, d.count())
	var p purposeCount
	for i := range *l {
		if p.group, p.rows = d.small(), d.small(); d.flag() {
			p.purpose = d.text()
		}
		(*l)[i] = p
	}
}

func (f *filter) bytes() int        { return len(*f) }
func (f *filter) encode(e *encoder) { *e = append(*e, *f...) }
func (f *filter) decode(d *decoder) { *f = d.take(len(d.rest)) }

func (t *details) bytes() int { return (1+2*columns)*len(t.cells) + len(t.text) + 4*len(t.ends) }

func (t *details) encode(e *encoder) {
	e.text(t.text)
	e.count(len(t.ends) - 1)
	for n := 1; n < len(t.ends); n++ {
		e.uint(uint64(t.ends[n] - t.ends[n-1]))
	}
	e.count(len(t.states))
	for at, s := range t.states {
		if e.small(uint16(s)); s == stateOpen || s == stateViewing {
			e.small(t.cells[at][:]...)
		}
	}
}

func (t *details) decode(d *decoder) {
	t.text = d.text()
	t.ends = make([]uint32, d.count()+1)
	for n := 1; n < len(t.ends); n++ {
		t.ends[n] = t.ends[n-1] + uint32(d.upTo(uint64(len(t.text))-uint64(t.ends[n-1])))
	}
	t.states = make([]state, d.count())
	t.cells = make([][columns]uint16, len(t.states))
	for at := range t.states {
		s := state(d.upTo(uint64(stateErased)))
		if t.states[at] = s; s == stateOpen || s == stateViewing {
			for column := range columns {
				t.cells[at][column] = d.below(len(t.ends))
			}
		}
	}
}
