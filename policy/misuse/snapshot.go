package misuse

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"

	"xinqiao/exchange"
)

// snapshotVersion changes with the engine's state. Earlier versions stay readable.
const snapshotVersion = 2

// Snapshot returns the engine's history. It names operators, and has keyed tags of subjects.
func (g *Engine) Snapshot() []byte {
	c := codec{}
	c.engine(g)
	return c.data
}

// Restore replaces the engine's history by a Snapshot. After an error the engine is unchanged.
func (g *Engine) Restore(snapshot []byte) error {
	c, restored := codec{reading: true, data: snapshot}, New(g.limits, g.days)
	if c.engine(restored); c.bad || len(c.data) > 0 {
		return errors.New("the snapshot of the misuse rules is malformed or of another version")
	}
	*g = *restored
	return nil
}

// A codec writes or reads a snapshot. The same functions do both, so that the two cannot disagree.
type codec struct {
	reading bool
	version int
	data    []byte // written so far, or yet to be read
	bad     bool
}

func (c *codec) fail() { c.data, c.bad = nil, true }

func numbers[T int | int64 | uint64](c *codec, values ...*T) {
	for _, v := range values {
		if !c.reading {
			c.data = binary.AppendUvarint(c.data, uint64(*v))
		} else if n, size := binary.Uvarint(c.data); size > 0 {
			*v, c.data = T(n), c.data[size:]
		} else {
			c.fail()
		}
	}
}

func (c *codec) flag(v *bool) {
	n := 0
	if *v {
		n = 1
	}
	numbers(c, &n)
	*v = n != 0
}

// length codes the length of a list whose elements take at least a byte each.
func (c *codec) length(n int) int {
	if numbers(c, &n); c.reading && (n < 0 || n > len(c.data)) {
		c.fail()
		return 0
	}
	return n
}

func text[T ~string](c *codec, v *T) {
	if n := c.length(len(*v)); c.reading {
		*v, c.data = T(c.data[:n]), c.data[n:]
	} else {
		c.data = append(c.data, *v...)
	}
}

func list[T any](c *codec, v *[]T, element func(*T)) {
	if n := c.length(len(*v)); c.reading && n > 0 {
		*v = make([]T, n)
	}
	for i := range *v {
		element(&(*v)[i])
	}
}

func entries[K comparable, V any](c *codec, in *cache[K, V], key func(*K), value func(*V)) {
	k := new(K)
	for _, generation := range []*map[K]*V{&in.recent, &in.older} {
		n := c.length(len(*generation))
		if !c.reading {
			for name, v := range *generation {
				*k = name
				key(k)
				value(v)
			}
			continue
		}
		*generation = make(map[K]*V, min(n, in.limit))
		for ; n > 0 && !c.bad; n-- {
			v := new(V)
			key(k)
			value(v)
			(*generation)[*k] = v
		}
	}
}

func (c *codec) engine(g *Engine) {
	c.version = snapshotVersion
	if numbers(c, &c.version); c.version < 1 || c.version > snapshotVersion {
		c.fail()
	}
	numbers(c, &g.actorIDs)
	entries(c, &g.actors, c.actor, c.profile)
	for _, windows := range []*cache[topic, window]{&g.cases.windows, &g.subjects.windows, &g.rare} {
		entries(c, windows, c.topic, c.window)
	}
	c.singles(&g.cases)
	c.singles(&g.subjects)
	entries(c, &g.pairs, func(key *uint64) { numbers(c, key) },
		func(p *pairHistory) { numbers(c, &p.days); numbers(c, &p.lastDay) })
	entries(c, &g.items, c.topic, func(a *answers) { numbers(c, &a.all, &a.empty) })
	entries(c, &g.offices, func(dept *exchange.Dept) { text(c, dept) }, c.office)
	if c.version == 1 {
		return
	}
	entries(c, &g.readDays.windows, c.topic, c.window)
	c.singles(&g.readDays)
	entries(c, &g.crowds, c.actor, func(g *group) {
		for i := range g {
			c.window(&g[i].window)
			c.peaks(&g[i].peaks)
		}
	})
	list(c, &g.visits, c.visit)
	entries(c, &g.patterns, c.topic, func(p *pattern) {
		c.window(&p.window)
		numbers(c, &p.weight)
		numbers(c, &p.last)
	})
}

func (c *codec) singles(t *topics) {
	var used []single
	t.eachSingle(func(s *single) { used = append(used, *s) })
	list(c, &used, func(s *single) {
		numbers(c, &s.id)
		if c.mark(&s.mark); c.reading && !c.bad {
			t.put(*s)
		}
	})
}

func (c *codec) actor(a *Actor) {
	text(c, &a.Dept)
	text(c, &a.Name)
	if c.flag(&a.Officer); c.version > 1 {
		text(c, &a.Scope)
	}
}

// topic codes a rule by its place in a list, so that many topics share one string.
func (c *codec) topic(t *topic) {
	rules := [...]Rule{"", CaseSubjects, RepeatSubject, NewBasis, WitnessPair, WatchListed, Emergency, OwnRecord,
		NonParty, Rereads, UnknownCase}
	rule := uint64(slices.Index(rules[:], t.rule))
	if numbers(c, &t.actor, &t.key, &rule); rule < uint64(len(rules)) {
		t.rule = rules[rule]
	} else if c.reading {
		c.fail()
	}
}

func (c *codec) mark(m *mark) {
	numbers(c, &m.Row, &m.key)
	if numbers(c, &m.Time); c.version > 1 {
		numbers(c, &m.actor)
	}
}

func (c *codec) window(w *window) {
	list(c, &w.marks, c.mark)
	if numbers(c, &w.reported); !c.reading {
		return
	}
	if w.reported < 0 || w.reported > len(w.marks) {
		c.fail()
	}
	marks := w.marks
	w.marks = marks[:0]
	for _, m := range marks {
		w.push(m)
	}
}

func (c *codec) profile(p *profile) {
	if numbers(c, &p.id); c.version > 1 {
		numbers(c, &p.visits)
		c.peaks(&p.scores)
	}
	numbers(c, &p.firstAccess, &p.lastAccess, &p.longestGap, &p.workedUntil, &p.usualPairAt, &p.wokeAt, &p.peaks.day)
	numbers(c, &p.usualPairDays, &p.sleptDays, &p.sleepLimit, &p.peaks.today, &p.peaks.usual)
	list(c, &p.peaks.earlier, func(n *int) { numbers(c, n) })
	for _, w := range p.windows() {
		c.window(w)
	}
	list(c, &p.lookups, func(l *lookup) {
		c.mark(&l.mark)
		c.flag(&l.empty)
		c.flag(&l.reported)
	})
}

func (c *codec) visit(at **visit) {
	v := cmp.Or(*at, &visit{})
	c.actor(&v.actor)
	numbers(c, &v.key, &v.items, &v.traits)
	c.flag(&v.lookup)
	c.flag(&v.flagged)
	if c.window(&v.rows); len(v.rows.marks) == 0 {
		c.fail()
	}
	*at = v
}

func (c *codec) peaks(p *peaks) {
	numbers(c, &p.day)
	numbers(c, &p.today, &p.usual)
	list(c, &p.earlier, func(n *int) { numbers(c, n) })
}

func (c *codec) office(o *office) {
	list(c, &o.crew, c.mark)
	for weekday := range o.hours {
		for hour := range o.hours[weekday] {
			list(c, &o.hours[weekday][hour], func(day *int64) { numbers(c, day) })
		}
	}
}
