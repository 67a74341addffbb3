package index

import (
	"iter"
	"time"

	"xinqiao/exchange"
)

// Matches yields every row that matches q, oldest first, whatever its page. It holds the index's read lock, so the
// loop must be quick and must not call the index.
func (x *Index) Matches(q exchange.LedgerQuery) iter.Seq[Match] {
	return func(yield func(Match) bool) {
		x.mu.RLock()
		defer x.mu.RUnlock()
		m := x.matcher(q)
		c, first, end := x.candidates(q, m.lists, ^uint64(0))
		for i := first; i < end; i++ {
			if at := c.position(i); m.matches(at) && !yield(Match{x, &x.rows[at]}) {
				return
			}
		}
	}
}

// A Match reads one row without copying it. It is valid only inside the loop over Matches.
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

// Keys are the parts of a detail by which accesses are counted.
type Keys struct {
	Item                 exchange.Item
	Operator, Supervisor exchange.Operator
	Unit                 exchange.Unit
	Subject, Case        int32 // small positive numbers, which identify them within one loop; 0 for none
}

// Keys returns the keys of an open row.
func (m Match) Keys() (k Keys, open bool) {
	if m.line.detail == 0 {
		return k, false
	}
	x, o := m.x, m.x.details.at(m.line.detail)
	return Keys{Item: exchange.Item(x.text(o.item)), Operator: exchange.Operator(x.text(o.operator)),
		Supervisor: exchange.Operator(x.text(o.supervisor)), Unit: exchange.Unit(x.text(o.unit)),
		Subject: o.subject, Case: o.matter}, true
}

// Reasons returns why an open row was denied. cache, which starts empty, is kept for one loop.
func (m Match) Reasons(cache map[int32][]exchange.Reason) []exchange.Reason {
	if m.line.detail == 0 {
		return nil
	}
	rest := m.x.details.at(m.line.detail).rest
	reasons, known := cache[rest]
	if !known {
		reasons = unpackRest(m.x.text(rest)).Reasons
		cache[rest] = reasons
	}
	return reasons
}
