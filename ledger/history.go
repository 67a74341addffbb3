package ledger

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sort"

	"xinqiao/exchange"
)

// historyTypes are the types of fact that accumulate between departments over the years. With FeatureLiveLimits a
// node reads them from disk, and finds them through lists that are stored beside them.
func historyTypes() []FactType {
	return []FactType{FactGrant, FactStep, FactEmergency, FactReview, FactCorrection, FactRecall}
}

// inLists reports whether facts of the type are in the stored lists.
func (s *State) inLists(t FactType) bool {
	return slices.Contains(historyTypes(), t) && s.hasLiveLimits()
}

// A Selection names the facts of a type: all, those with a grantee, or those between a provider and a grantee.
type Selection struct {
	Type              FactType
	Provider, Grantee exchange.Dept
}

func (sel Selection) list() factList {
	return factList(fmt.Sprintf("list/%d/%s/%s", sel.Type, sel.Provider, sel.Grantee))
}

func (sel Selection) has(f *Fact) bool {
	return (sel.Provider == "" || f.Provider == sel.Provider) && (sel.Grantee == "" || f.Grantee == sel.Grantee)
}

func byVersion(a, b *Fact) int { return cmp.Compare(a.Version, b.Version) }

// keepLists updates the lists and counts for the fact of a leaf, and returns the records that changed.
func (s *State) keepLists(n newLeaf) []Record {
	switch {
	case n.startsLists():
		s.startLists()
	case s.inLists(n.fact.Type):
		if n.created {
			s.charge(n.fact)
		}
		s.list(n.fact, n.created)
	}
	changed := s.counters.changed
	s.counters.changed = nil
	return changed
}

// startLists lists the facts from before the feature, which are all in memory, and drops their lifetime counts.
func (s *State) startLists() {
	clear(s.rooms.facts)
	clear(s.rooms.written)
	s.grants = newHeldGrants()
	for _, t := range historyTypes() {
		for _, f := range slices.SortedFunc(maps.Values(s.facts[t]), byVersion) {
			s.list(f, true)
		}
	}
}

// list appends a version of a fact to the list of each Selection that has it.
func (s *State) list(f *Fact, created bool) {
	for _, sel := range []Selection{{f.Type, "", ""}, {f.Type, "", f.Grantee}, {f.Type, f.Provider, f.Grantee}} {
		l := sel.list()
		s.setCounter(l.element(s.increment(string(l))), f.Version, f.Key)
	}
	if f.Type == FactGrant {
		s.holdGrant(f, created)
	} else {
		s.increment(room{f.Type, f.Provider, f.Grantee, f.Author}.key())
	}
}

// evictListed drops the facts from before the feature, once the leaf that listed them is flushed.
func (s *State) evictListed(n newLeaf) {
	for _, t := range historyTypes() {
		for _, f := range s.facts[t] {
			if f.Version <= n.index {
				s.evict(f)
			}
		}
	}
}

// after yields the selected facts whose current version is later than a version, oldest first.
func (s *State) after(sel Selection, version uint64) iter.Seq[*Fact] {
	if s.counters.unflushed == nil || !s.inLists(sel.Type) { // a view of the past has no lists
		var facts []*Fact
		s.eachFact(sel.Type, func(f *Fact) {
			if sel.has(f) && f.Version > version {
				facts = append(facts, f)
			}
		})
		slices.SortFunc(facts, byVersion)
		return slices.Values(facts)
	}
	return func(yield func(*Fact) bool) {
		l := Selection{sel.Type, "", ""}.list()
		if sel.Grantee != "" {
			l = sel.list()
		}
		length := s.count(string(l))
		later := func(i int) bool { return s.count(l.element(uint64(i))) > version }
		if length == 0 || !later(int(length)-1) { // the usual case for a caller that polls
			return
		}
		for i := uint64(sort.Search(int(length), later)); i < length; i++ {
			listed, f := s.listed(l, i, sel.Type)
			if f == nil || f.Version == listed && sel.has(f) && !yield(f) { // a withdrawn grant is listed twice
				return
			}
		}
	}
}

// After yields the selected facts whose current version is later than a version, oldest first. The ledger applies no
// entry meanwhile, so use Ledger.After for a long history.
func (v *View) After(sel Selection, version uint64) iter.Seq[*Fact] {
	return func(yield func(*Fact) bool) {
		for f := range v.state.after(sel, version) {
			v.high = max(v.high, f.Version)
			if !yield(f) {
				return
			}
		}
	}
}

// Ledger.After reads so many facts from disk in its first View, for callers that stop early, and in later ones.
const (
	firstPage = 16
	laterPage = 256
)

// After is View.After in pages, between which the ledger applies entries. An error is the last thing that it yields.
func (l *Ledger) After(ctx context.Context, sel Selection, version uint64) iter.Seq2[*Fact, error] {
	return func(yield func(*Fact, error) bool) {
		next := version
		for size := firstPage; ; size = laterPage {
			var page []*Fact
			err := l.Read(ctx, func(v *View) error {
				page = nil
				for f := range v.After(sel, next) {
					page = append(page, f)
					if len(page) >= size && v.state.inLists(sel.Type) {
						break
					}
				}
				return ctx.Err()
			})
			if err != nil {
				yield(nil, err)
				return
			}
			for _, f := range page {
				if !yield(f, nil) {
					return
				}
				next = f.Version
			}
			if len(page) < size {
				return
			}
		}
	}
}
