package ledger

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
)

// expiredGrantHeld is how long an expired grant stays in memory if there is room, for the warnings about it.
const expiredGrantHeld = 90 * 24 * time.Hour

// grantSlots lists the grants that a node reads into memory when it starts.
const grantSlots factList = "grants"

// heldGrants are the grants in memory. Without FeatureLiveLimits those are all. With it, each live grant has a slot,
// and keeps it after its end until its provider's next grant needs one.
type heldGrants struct {
	byKey  map[string]*Fact
	byPair map[grantPair]*pairGrants
	slots  map[exchange.Dept][]grantSlot // by provider
}

type grantPair struct{ provider, grantee exchange.Dept }

type pairGrants struct {
	facts   []*Fact // in order of key
	changed uint64  // the newest version that changed the list
	decoded atomic.Pointer[any]
}

type grantSlot struct {
	number uint64 // in grantSlots
	grant  *Fact
}

func newHeldGrants() heldGrants {
	return heldGrants{map[string]*Fact{}, map[grantPair]*pairGrants{}, map[exchange.Dept][]grantSlot{}}
}

// replace adds next, and drops old unless it is nil.
func (g heldGrants) replace(old, next *Fact) {
	change := func(f *Fact, edit func(facts []*Fact, at int) []*Fact) {
		pair := grantPair{f.Provider, f.Grantee}
		p := cmp.Or(g.byPair[pair], &pairGrants{})
		at, _ := slices.BinarySearchFunc(p.facts, f, byKey)
		g.byPair[pair] = &pairGrants{facts: edit(p.facts, at), changed: max(p.changed, next.Version)}
	}
	if old != nil {
		delete(g.byKey, old.Key)
		change(old, func(facts []*Fact, at int) []*Fact { return slices.Delete(facts, at, at+1) })
	}
	g.byKey[next.Key] = next
	change(next, func(facts []*Fact, at int) []*Fact { return slices.Insert(facts, at, next) })
}

func byKey(a, b *Fact) int { return cmp.Compare(a.Key, b.Key) }

// ended reports whether a grant was withdrawn or had expired at a time.
func (f *Fact) ended(at time.Time) bool {
	return !f.Active || f.NotAfter != 0 && at.Unix() >= f.NotAfter
}

// holdGrant gives a new grant a slot, or updates the slot of one that was withdrawn.
func (s *State) holdGrant(f *Fact, created bool) {
	slots := s.grants.slots[f.Provider]
	if !created {
		if i := slices.IndexFunc(slots, func(slot grantSlot) bool { return slot.grant.Key == f.Key }); i >= 0 {
			s.grants.replace(slots[i].grant, f)
			slots[i].grant = f
		}
		return
	}
	cutoff := time.UnixMilli(s.time)
	if len(slots) < maxLiveGrants {
		cutoff = cutoff.Add(-expiredGrantHeld)
	}
	i := slices.IndexFunc(slots, func(slot grantSlot) bool { return slot.grant.ended(cutoff) })
	if i < 0 {
		i = len(slots)
		slots = append(slots, grantSlot{number: s.increment(string(grantSlots))})
		s.grants.slots[f.Provider] = slots
	}
	s.grants.replace(slots[i].grant, f)
	slots[i].grant = f
	s.setCounter(grantSlots.element(slots[i].number), f.Version, f.Key)
}

// loadGrants reads the grants that have a slot.
func (s *State) loadGrants() error {
	for number := range s.count(string(grantSlots)) {
		_, f := s.listed(grantSlots, number, FactGrant)
		if f == nil {
			break
		}
		s.grants.replace(nil, f)
		s.grants.slots[f.Provider] = append(s.grants.slots[f.Provider], grantSlot{number, f})
	}
	return s.failure()
}

// liveGrants counts a provider's grants that have not ended: all of them, and those for one grantee.
func (s *State) liveGrants(provider, grantee exchange.Dept, now time.Time) (all, forGrantee int) {
	for _, slot := range s.grants.slots[provider] {
		if slot.grant.ended(now) {
			continue
		}
		all++
		if slot.grant.Grantee == grantee {
			forGrantee++
		}
	}
	return all, forGrantee
}

// pairGrants returns a pair's grants in memory: all that are or will be in force, and some that have ended.
func (v *View) pairGrants(pair grantPair) *pairGrants {
	if v.past {
		return &pairGrants{facts: v.Pair(FactGrant, pair.provider, pair.grantee)}
	}
	p := cmp.Or(v.state.grants.byPair[pair], &pairGrants{})
	v.high = max(v.high, p.changed)
	return p
}

// AllGrants returns the grants in memory, in order of key: all that are or will be in force, and some that have ended.
func (v *View) AllGrants() (list []*Fact) {
	if v.past {
		return v.All(FactGrant)
	}
	for pair := range v.state.grants.byPair {
		list = append(list, v.pairGrants(pair).facts...)
	}
	slices.SortFunc(list, byKey)
	return list
}

// GrantsOf returns those of AllGrants that dept provides or receives, in no particular order.
func (v *View) GrantsOf(dept exchange.Dept) (list []*Fact) {
	if v.past {
		return slices.DeleteFunc(v.AllGrants(), func(f *Fact) bool { return f.Provider != dept && f.Grantee != dept })
	}
	for pair := range v.state.grants.byPair {
		if pair.provider == dept || pair.grantee == dept {
			list = append(list, v.pairGrants(pair).facts...)
		}
	}
	return list
}

// DecodedGrants returns what decode makes of those of AllGrants that are between provider and grantee. The result is
// kept and shared until one of them changes, so decode must depend on nothing else, and must not keep the list.
func DecodedGrants[T any](v *View, provider, grantee exchange.Dept, decode func([]*Fact) T) T {
	p := v.pairGrants(grantPair{provider, grantee})
	if kept := p.decoded.Load(); kept != nil {
		if decoded, ok := (*kept).(T); ok {
			return decoded
		}
	}
	decoded := decode(p.facts)
	p.decoded.Store(new(any(decoded)))
	return decoded
}
