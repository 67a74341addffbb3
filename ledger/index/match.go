package index

import (
	"hash/maphash"
	"iter"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Matches yields every row that matches q, oldest first, whatever its page. The loop runs under the index's read
// lock, so it must be quick and must not call the index.
func (x *Index) Matches(q exchange.LedgerQuery) iter.Seq[Match] {
	return x.WithTables(nil).Matches(q)
}

// Matches is like Index.Matches.
func (f Finder) Matches(q exchange.LedgerQuery) iter.Seq[Match] {
	return func(yield func(Match) bool) {
		keys := &keyTable{seed: maphash.MakeSeed(), slots: make([]keySlot, 1024)}
		f.each(q, slices.All, func(m *matcher, number uint64) bool {
			s := m.begin(number)
			if s == nil || !m.load(s) {
				return true
			}
			c := &cursor{scan: s, sum: s.summary(), table: keys}
			for at := s.first; at < s.end; at++ {
				if s.matches(at) && !yield(Match{c, at}) {
					return false
				}
			}
			return true
		})
	}
}

// A cursor is the segment that a loop over Matches has reached.
type cursor struct {
	*scan
	sum                 *summary
	table               *keyTable
	groupKeys, wordKeys []Key // by number in the segment; 0 until needed
}

// A Match reads one row without copying it. It is valid only in its iteration of the loop over Matches.
type Match struct {
	c  *cursor
	at int
}

func (m Match) group() *group { return &m.c.sum.groups[m.c.public.groups[m.at]] }

// Index returns the row's ledger index.
func (m Match) Index() uint64 { return m.c.number*m.c.x.width + uint64(m.c.public.offsets[m.at]) }

// Committed reports whether the row's entry took effect.
func (m Match) Committed() bool { return m.c.sum.names[m.group().result] == ledger.Committed.String() }

// Time returns the row's ledger time.
func (m Match) Time() time.Time { return timeOf(m.c.public.times[m.at]) }

// Outcome returns the outcome of an access.
func (m Match) Outcome() exchange.Outcome { return m.group().outcome }

// Parties returns the two departments of an access.
func (m Match) Parties() (requester, holder exchange.Dept) {
	return m.c.sum.dept(m.group().requester), m.c.sum.dept(m.group().holder)
}

// A Key is a small number that stands for a value, so that rows can be counted without comparing texts. Keys of
// different loops over Matches cannot be compared.
type Key int32

// Keys are the keys of a row. Except for Group, a key is 0 if the row lacks the value or is not open.
type Keys struct {
	Group                                           Key // rows with the same one have the same parties and outcome
	Item, Operator, Supervisor, Unit, Subject, Case Key
	Decision                                        Key // rows with the same one have the same views and reasons
}

// Keys returns the row's keys.
func (m Match) Keys() Keys {
	c := m.c
	first := c.groupKeys == nil
	group := m.groupKey()
	cells := c.private.cells
	if first && len(c.terms) == 0 && c.end-c.first > len(cells)/2 {
		c.table.keyAll(c.private, c.wordKeys)
	}
	if !c.private.isOpen(m.at) {
		return Keys{Group: group}
	}
	row := &cells[m.at]
	return Keys{group, c.key(row[colItem]), c.key(row[colOperator]), c.key(row[colSupervisor]),
		c.key(row[colUnit]), c.key(row[colSubject]), c.key(row[colCase]), c.key(row[colRest])}
}

// RequestKeys returns three of Keys. It is much faster, because it does not number subjects and cases.
func (m Match) RequestKeys() (group, item, decision Key) {
	c := m.c
	if group = m.groupKey(); c.private.isOpen(m.at) {
		item, decision = c.key(c.private.cells[m.at][colItem]), c.key(c.private.cells[m.at][colRest])
	}
	return group, item, decision
}

// groupKey also loads the segment's details.
func (m Match) groupKey() Key {
	c := m.c
	if c.groupKeys == nil {
		c.private = c.details()
		c.groupKeys, c.wordKeys = make([]Key, len(c.sum.groups)), make([]Key, len(c.private.ends))
	}
	group := &c.groupKeys[c.public.groups[m.at]]
	if *group == 0 {
		requester, holder := m.Parties()
		*group = c.table.groupKey(groupName{requester, holder, m.Outcome()})
	}
	return *group
}

func (c *cursor) key(number uint16) Key {
	if key := c.wordKeys[number]; key != 0 || number == 0 {
		return key
	}
	return c.newKey(number)
}

func (c *cursor) newKey(number uint16) Key {
	c.table.reserve(1)
	c.wordKeys[number] = c.table.keyOf(maphash.String(c.table.seed, string(c.private.word(number))))
	return c.wordKeys[number]
}

// Text returns the item, operator, supervisor or unit that one of the row's keys stands for.
func (m Match) Text(k Key) string {
	if c := m.c; k != 0 && c.wordKeys != nil && c.private.isOpen(m.at) {
		for _, number := range &c.private.cells[m.at] {
			if c.wordKeys[number] == k {
				return strings.Clone(c.private.word(number).text())
			}
		}
	}
	return ""
}

// Reasons returns why an open row was denied.
func (m Match) Reasons() []exchange.Reason {
	d, _ := unpackRest(m.Text(m.Keys().Decision))
	return d.Reasons
}

// NoCase returns the NoCase of an open row's detail. It is the same for rows with one Keys.Decision.
func (m Match) NoCase() bool {
	d, _ := unpackRest(m.Text(m.Keys().Decision))
	return d.NoCase
}

// Views returns the fields and modes that an open row requested.
func (m Match) Views() []exchange.View {
	d, _ := unpackRest(m.Text(m.Keys().Decision))
	return d.Views
}

// A keyTable numbers the values of one loop over Matches. It knows words by a 64-bit hash under a random seed, so
// that it keeps no segment in memory.
type keyTable struct {
	groups map[groupName]Key
	seed   maphash.Seed
	slots  []keySlot // open addressing; a power of two of them
	words  Key
	batch  []keySlot // scratch space of keyAll
	sink   Key       // keeps the compiler from dropping loads
}

type groupName struct {
	requester, holder exchange.Dept
	outcome           exchange.Outcome
}

type keySlot struct {
	hash uint64
	key  Key // 0 if the slot is free
}

func (t *keyTable) groupKey(name groupName) Key {
	if t.groups == nil {
		t.groups = map[groupName]Key{}
	}
	if t.groups[name] == 0 {
		t.groups[name] = Key(len(t.groups) + 1)
	}
	return t.groups[name]
}

// keyAll sets the keys of all words that Keys returns. It is about twice as fast as one by one, because its loops let
// the processor wait for many slots at once.
func (t *keyTable) keyAll(d *details, keys []Key) {
	t.batch = t.batch[:0]
	for n := 1; n < len(d.ends); n++ {
		if w := d.word(uint16(n)); w.kind() != wordAuthority {
			t.batch = append(t.batch, keySlot{maphash.String(t.seed, string(w)), Key(n)})
		}
	}
	t.reserve(len(t.batch))
	for _, w := range t.batch {
		t.sink += t.slots[w.hash&uint64(len(t.slots)-1)].key
	}
	for _, w := range t.batch {
		keys[w.key] = t.keyOf(w.hash)
	}
}

// reserve makes room for more words.
func (t *keyTable) reserve(more int) {
	for int(t.words)+more > len(t.slots)/4*3 {
		old := t.slots
		t.slots = make([]keySlot, 4*len(old))
		for _, s := range old {
			if s.key != 0 {
				*t.slot(s.hash) = s
			}
		}
	}
}

func (t *keyTable) keyOf(hash uint64) Key {
	s := t.slot(hash)
	if s.key == 0 {
		t.words++
		*s = keySlot{hash, t.words}
	}
	return s.key
}

func (t *keyTable) slot(hash uint64) *keySlot {
	for i, mask := hash, uint64(len(t.slots)-1); ; i++ {
		if s := &t.slots[i&mask]; s.key == 0 || s.hash == hash {
			return s
		}
	}
}
