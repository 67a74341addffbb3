package decision

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/ledger"
)

// StatusList is all that a department says of its licences on the ledger, the newest part
// first: what is said there counts.
type StatusList []material.StatusList

// Of returns how the licence with a material's id stands, its validity aside.
func (s StatusList) Of(id [16]byte) exchange.LicenceState {
	for _, part := range s {
		if state, said := part.Of(id); said {
			return state
		}
	}
	return exchange.LicenceValid
}

// ErrStatusList reports a department that does not say how its licences stand.
var ErrStatusList = errors.New("the department does not say how its licences stand")

// StatusList reads a department's status list from one view of the ledger. While a part of it is not in force,
// nobody can tell which licences are valid.
//
// The result has at most three parts, however long the list is: the status fact, the last earlier part, and all
// older parts merged.
func (rd *Reader) StatusList(v *ledger.View, dept exchange.Dept) (StatusList, error) {
	head, earlier := v.Fact(ledger.FactStatus, string(dept)), rd.earlierStatus(v, dept)
	if !head.In(v.Now()) {
		return nil, ErrStatusList
	}
	recent, err := parse(&rd.mu, &rd.statusLists, head, [2]uint64{}, material.DecodeStatusList)
	switch {
	case err != nil:
		return nil, err
	case earlier.notInForce(v.Now()) != nil:
		return nil, ErrStatusList
	case earlier.err != nil:
		return nil, earlier.err
	}
	return StatusList{recent, earlier.last, earlier.merged}[:1+min(len(earlier.parts), 2)], nil
}

// earlierStatus is the parsed form of the earlier parts of a status list. It is immutable.
type earlierStatus struct {
	version uint64         // see ledger.View.EarlierStatusVersion
	parts   []*ledger.Fact // oldest first
	limited []*ledger.Fact // parts that are withdrawn or have a validity period; a node writes none

	last   material.StatusList // the part that is still being filled
	merged material.StatusList // all other parts
	err    error
}

// notInForce returns the oldest part that is not in force, or nil.
func (e *earlierStatus) notInForce(now time.Time) *ledger.Fact {
	if i := slices.IndexFunc(e.limited, func(f *ledger.Fact) bool { return !f.In(now) }); i >= 0 {
		return e.limited[i]
	}
	return nil
}

func (rd *Reader) earlierStatus(v *ledger.View, dept exchange.Dept) *earlierStatus {
	version := v.EarlierStatusVersion(dept)
	if version == 0 { // a view of the past must not replace the cached list
		return new(earlierStatus).update(0, v.Parts(ledger.FactEarlierStatus, dept))
	}
	rd.mu.Lock()
	defer rd.mu.Unlock()
	if cached := rd.earlier[dept]; cached == nil || cached.version != version {
		rd.earlier[dept] = cmp.Or(cached, new(earlierStatus)).update(version, v.Parts(ledger.FactEarlierStatus, dept))
	}
	return rd.earlier[dept]
}

// update parses parts. It skips those that e has merged, unless one of them has changed.
func (e *earlierStatus) update(version uint64, parts []*ledger.Fact) *earlierStatus {
	next := &earlierStatus{version: version, parts: parts}
	if len(parts) == 0 {
		return next
	}
	for _, f := range parts {
		if !f.Active || f.NotBefore != 0 || f.NotAfter != 0 {
			next.limited = append(next.limited, f)
		}
	}
	from, last := 0, len(parts)-1
	if n := len(e.parts) - 1; e.err == nil && n > 0 && n <= last && slices.Equal(e.parts[:n], parts[:n]) {
		from, next.merged = n, e.merged
	}
	added, err := mergeParts(parts[from:last])
	next.last, next.err = mergeParts(parts[last:])
	next.merged, next.err = next.merged.Add(added), cmp.Or(err, next.err)
	return next
}

// mergeParts merges parts, oldest first, by halves: one by one would take quadratic time.
func mergeParts(parts []*ledger.Fact) (material.StatusList, error) {
	switch len(parts) {
	case 0:
		return material.StatusList{}, nil
	case 1:
		return material.DecodeStatusList(parts[0].Content)
	}
	older, olderErr := mergeParts(parts[:len(parts)/2])
	newer, newerErr := mergeParts(parts[len(parts)/2:])
	return older.Add(newer), cmp.Or(olderErr, newerErr)
}
