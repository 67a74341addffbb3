package index

import (
	"iter"
	"time"

	"xinqiao/exchange"
)

// matchBatch is how many rows Matches examines under the read lock. New entries wait for that lock.
const matchBatch = 20_000

// Matches yields every row that matches q, oldest first, whatever its page. The loop runs under the index's read
// lock, so it must be quick and must not call the index.
func (x *Index) Matches(q exchange.LedgerQuery) iter.Seq[Match] {
	return func(yield func(Match) bool) {
		for from, more := uint64(0), true; more; {
			from, more = x.yieldBatch(q, from, yield)
		}
	}
}

// yieldBatch yields matches from a ledger index on, and returns the index at which to continue.
func (x *Index) yieldBatch(q exchange.LedgerQuery, from uint64, yield func(Match) bool) (next uint64, more bool) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	m := x.matcher(q)
	c, first, end := x.candidates(q, m.lists, ^uint64(0))
	first = max(first, c.search(func(l *line) bool { return l.index >= from }))
	for i := first; i < end; i++ {
		at := c.position(i)
		if i-first == matchBatch {
			return x.rows[at].index, true
		}
		if m.matches(at) && !yield(Match{x, &x.rows[at]}) {
			break
		}
	}
	return 0, false
}

// A Match reads one row without copying it. It is valid only in its iteration of the loop over Matches.
type Match struct {
	x    *Index
	line *line
}

// Time returns the row's ledger time.
func (m Match) Time() time.Time { return m.line.at() }

// Outcome returns the outcome of an access.
func (m Match) Outcome() exchange.Outcome { return m.x.groups[m.line.group].outcome }

// Parties returns the two departments of an access.
func (m Match) Parties() (requester, holder exchange.Dept) {
	g := &m.x.groups[m.line.group]
	return g.requester, g.holder
}

// A Key is a small number that stands for a value, so that rows can be counted without comparing texts.
type Key int32

// Keys are the keys of a row. Except for Group, a key is 0 if the row lacks the value or is not open.
type Keys struct {
	Group                                           Key // rows with the same one have the same parties and outcome
	Item, Operator, Supervisor, Unit, Subject, Case Key
	Decision                                        Key // rows with the same one have the same reasons
}

// Keys returns the row's keys.
func (m Match) Keys() Keys {
	if m.line.detail == 0 {
		return Keys{Group: Key(m.line.group)}
	}
	o := m.x.details.at(m.line.detail)
	return Keys{Key(m.line.group), Key(o.item), Key(o.operator), Key(o.supervisor), Key(o.unit), Key(o.subject),
		Key(o.matter), Key(o.rest)}
}

// Text returns the item, operator, supervisor or unit that one of the row's keys stands for.
func (m Match) Text(k Key) string { return m.x.text(int32(k)) }

// Reasons returns why an open row was denied.
func (m Match) Reasons() []exchange.Reason {
	return unpackRest(m.Text(m.Keys().Decision)).Reasons
}
