package ledger

import (
	"errors"
	"fmt"
	"maps"
	"slices"
)

// Versions returns a fact and its earlier versions, newest first, down to the one that was in force when the ledger had
// size entries. The list ends with nil if the fact did not exist then. It ends early, with a newer version, if the
// older ones are archived or precede a withdrawal that was itself replaced. It is not for rosters.
func (l *Ledger) Versions(f *Fact, size uint64) ([]*Fact, error) {
	list := []*Fact{f}
	for f != nil && f.Version > size {
		previous, err := l.previous(f)
		if errors.Is(err, ErrArchived) || err == nil && previous == nil && !f.Active {
			break
		} else if err != nil {
			return nil, fmt.Errorf("read what version %d of %s %s replaced: %w", f.Version, f.Type, f.Key, err)
		}
		f = previous
		list = append(list, f)
	}
	return list, nil
}

// previous returns the version that f replaced or withdrew, or nil if f names none.
func (l *Ledger) previous(f *Fact) (*Fact, error) {
	_, e, _, err := l.read(f.Version - 1)
	if err != nil {
		return nil, err
	}
	version := e.Fact.Replaces
	if !f.Active && f.Since < f.Version {
		version = f.Since
	}
	if version == 0 {
		return nil, nil
	}
	return l.then(Named{Type: f.Type, Key: f.Key, Version: version})
}

// A Moment is a view of some facts just after one of them changed.
type Moment struct {
	*View
	Size uint64 // of the ledger then
}

// Moments returns the states that some facts have passed through since the ledger had size entries, oldest first and
// without the present one. Where Versions ends early, its oldest version stands in for those before it.
func (l *Ledger) Moments(present []*Fact, size uint64) ([]Moment, error) {
	var histories [][]*Fact
	changes := map[uint64]*Fact{}
	for _, f := range present {
		versions, err := l.Versions(f, size)
		if err != nil {
			return nil, err
		}
		histories = append(histories, versions)
		for _, v := range versions {
			if v != nil && v.Version > size {
				changes[v.Version] = v
			}
		}
	}
	sizes := slices.Sorted(maps.Keys(changes))
	var moments []Moment
	for _, at := range sizes[:max(0, len(sizes)-1)] {
		facts := factTable{}
		for _, versions := range histories {
			if f := versionAt(versions, at); f != nil {
				facts.put(f)
			}
		}
		state := &State{engine: l.cfg.Engine, facts: facts}
		moments = append(moments, Moment{&View{state: state, now: changes[at].Time, past: true, origin: l}, at})
	}
	return moments, nil
}

func versionAt(versions []*Fact, size uint64) *Fact {
	for _, f := range versions {
		if f == nil || f.Version <= size {
			return f
		}
	}
	return versions[len(versions)-1]
}
