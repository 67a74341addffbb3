package ledger

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Then returns the facts that an access with this detail rested on as they stood when it was
// decided, in the versions that the two name; reads are counted up to now.
// at is what the View takes for now. The access must be one that this ledger has; the View
// may be kept.
func (l *Ledger) Then(a *Access, b Body, at time.Time) (*View, error) {
	named, err := a.Dependencies(b)
	if err != nil {
		return nil, err
	}
	facts := factTable{}
	l.mu.RLock()
	for _, f := range l.state.urgent(a, b) {
		facts.put(f)
	}
	var older []Named
	var struck []Struck
	for i, n := range named {
		if n.Type == FactRoster && slices.ContainsFunc(named[:i], func(m Named) bool { return m.Type == FactRoster }) {
			continue // it is a strike, which counts on all that came after it
		}
		f := l.state.fact(n.Type, n.Key)
		if f != nil && f.Version == n.Version {
			facts.put(f)
			continue
		}
		older = append(older, n)
		if f != nil {
			struck = append(struck, f.Struck...) // of the roster, which alone has any
		}
	}
	halted := cmp.Or(l.haltErr, l.state.failure())
	l.mu.RUnlock()
	for _, n := range older {
		f, err := l.then(n)
		if err != nil {
			return nil, fmt.Errorf("version %d of %s %s: %w", n.Version, n.Type, n.Key, err)
		}
		if n.Type == FactRoster {
			f.Struck = slices.DeleteFunc(struck, func(s Struck) bool { return s.Version > n.Version })
		}
		facts.put(f)
	}
	return &View{state: &State{engine: l.cfg.Engine, facts: facts}, now: at, past: true, origin: l}, halted
}

// urgent returns the emergencies and reviews that a decision had seen.
func (s *State) urgent(a *Access, b Body) (list []*Fact) {
	if b.Emergencies.Newest == 0 {
		return nil
	}
	for _, t := range []FactType{FactEmergency, FactReview} {
		for f := range s.after(Selection{Type: t, Grantee: a.Requester}, 0) {
			if f.Version > b.Emergencies.Newest {
				break
			}
			list = append(list, f)
		}
	}
	return list
}

// Proving lists the leaves that show an outsider what an access with this detail rested on,
// by index: those of the versions that the two name and, where one was withdrawn for good by
// then, the one that had set it; of a roster that people were struck off also those back to
// who was on it; and the emergencies that the decision had seen.
func (l *Ledger) Proving(a *Access, b Body) ([]uint64, error) {
	named, err := a.Dependencies(b)
	if err != nil {
		return nil, err
	}
	var list, rosters []uint64
	l.mu.RLock()
	for _, n := range named {
		list = append(list, n.Version-1)
		f := l.state.fact(n.Type, n.Key)
		if f != nil && f.Version == n.Version && !f.Active && n.Type.pair() {
			list = append(list, f.Since-1)
		}
		if f != nil && n.Type == FactRoster && n.Version <= f.Version {
			rosters = append(rosters, n.Version-1)
		}
	}
	for _, f := range l.state.urgent(a, b) {
		list = append(list, f.Version-1)
	}
	err = l.state.failure()
	l.mu.RUnlock()
	if err != nil {
		return nil, err
	}
	led := map[uint64]bool{} // back already: each of many strikes may be named itself
	for _, at := range rosters {
		for !led[at] {
			led[at] = true
			leaf, e, _, err := l.read(at)
			if errors.Is(err, ErrArchived) { // facts stay, so a denial has named something else
				break
			}
			if err != nil {
				return list, err
			}
			from, struck := Recorded{at, leaf, e}.Struck()
			if !struck {
				break
			}
			at = from.Version - 1
			list = append(list, at)
		}
	}
	slices.Sort(list)
	return slices.Compact(list), nil
}

// then reads a version of a fact from the leaf that made it. A strike says only what it
// takes away, and names the version before.
func (l *Ledger) then(n Named) (*Fact, error) {
	var by ID
	for at := n.Version; ; {
		leaf, e, _, err := l.read(at - 1)
		if err != nil {
			return nil, err
		}
		if at == n.Version {
			by = e.ID
		}
		if e.Fact == nil || e.Fact.Type != n.Type || e.Fact.Key != n.Key || leaf.Result != Committed {
			return nil, fmt.Errorf("%w: entry %d is not a committed version of the fact", ErrFormat, at-1)
		}
		if e.Fact.Action == Strike {
			at = e.Fact.Replaces
			continue
		}
		// A withdrawal that is not the present version is of a fact that was set again,
		// and of one that is withdrawn nobody reads the content.
		f := factOf(at-1, leaf, e)
		f.Version, f.Since, f.Entry = n.Version, n.Version, by
		return f, nil
	}
}
