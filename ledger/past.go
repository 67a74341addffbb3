package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// A Named is one version of one fact, with its type.
type Named struct {
	_       struct{} `cbor:",toarray"`
	Type    FactType
	Key     string
	Version uint64 // 1 + index of the leaf that set it
}

// NamedOf returns the reference to f for Body.Beside.
func NamedOf(f *Fact) Named { return Named{Type: f.Type, Key: f.Key, Version: f.Version} }

// Dependencies lists the versions that the decision of an access rested on, by its basis and its
// detail: in order of the basis, then those beside it. A denial names what it likes, the
// ledger compares nothing there: one that names another's facts is an error.
func (a *Access) Dependencies(b Body) ([]Named, error) {
	var list []Named
	for _, slot := range Slots() {
		t, key := slotFact(slot, a.Holder, a.Requester)
		ref := a.Basis.At(slot)
		if ref.Version == 0 {
			continue
		}
		if key != "" && ref.Key != key {
			return nil, fmt.Errorf("%w: slot %s names the fact %q", ErrFormat, slot, ref.Key)
		}
		list = append(list, Named{Type: t, Key: ref.Key, Version: ref.Version})
	}
	for i, n := range b.Beside {
		owner := (&FactChange{Type: n.Type, Key: n.Key}).owner()
		switch {
		case n.Version == 0 || i > 0 && !b.Beside[i-1].before(n):
			return nil, fmt.Errorf("%w: the facts beside the basis are not one of each type, in order", ErrFormat)
		case n.Type == FactMember && n.Key != string(a.Holder) && n.Key != string(a.Requester):
		case n.Type == FactRoster && n.Key == string(a.Requester):
		case n.Type == FactFeature:
		case n.Type == FactConfirmation && n.Key == a.Basis.At(SlotAuthority).Key:
		case (n.Type == FactCatalogue || n.Type == FactEarlierStatus) && owner == a.Holder:
		default:
			return nil, fmt.Errorf("%w: %s %q is beside no basis of this access", ErrFormat, n.Type, n.Key)
		}
		list = append(list, n)
	}
	return list, nil
}

// before reports whether n stands in front of next in Body.Beside.
func (n Named) before(next Named) bool {
	several := n.Type == FactRoster || n.Type == FactFeature
	return n.Type < next.Type || several && n.Type == next.Type && n.Version < next.Version
}

// Urgent reports whether r is an emergency of the requester's, or a review of one.
func (a *Access) Urgent(r Recorded) bool {
	c := r.Entry.Fact
	return c != nil && r.Leaf.Result == Committed && (c.Type == FactEmergency || c.Type == FactReview) && c.Grantee == a.Requester
}

// Struck reports whether r took people off the roster on which an access rested, or off one
// before it.
func (a *Access) Struck(r Recorded) bool {
	_, strike := r.Struck()
	return strike && r.Leaf.Result == Committed && r.Entry.Fact.Key == string(a.Requester) && r.Index < a.Basis.At(SlotRoster).Version
}

// Watched lists the facts for which the basis has a slot, with version 0 where it names none.
func (a *Access) Watched(b Body) []Named {
	var list []Named
	for _, slot := range Slots() {
		t, key := slotFact(slot, a.Holder, a.Requester)
		ref := a.Basis.At(slot)
		if key = cmp.Or(key, ref.Key); t == FactAuthority {
			key = cmp.Or(key, b.Authority)
		}
		list = append(list, Named{Type: t, Key: key, Version: ref.Version})
	}
	return list
}

// Overlooks reports whether r made a newer version of a fact than the access names. Of an
// answer the ledger sees to it that there is none; a denial names what its author likes.
func (a *Access) Overlooks(b Body, r Recorded) bool {
	c := r.Entry.Fact
	return c != nil && r.Leaf.Result == Committed &&
		slices.ContainsFunc(a.Watched(b), func(n Named) bool { return c.Type == n.Type && c.Key == n.Key && r.Index+1 > n.Version })
}

// A Recorded is a leaf with its place.
type Recorded struct {
	Index uint64
	Leaf  Leaf
	Entry Entry
}

// Names reports whether the leaf made that version of that fact.
func (p Recorded) Names(n Named) bool {
	return p.Entry.Fact != nil && p.Entry.Fact.Type == n.Type && p.Entry.Fact.Key == n.Key && p.Index+1 == n.Version && p.Leaf.Result == Committed
}

// Struck returns the version of a roster that the leaf took people off, if it did: it does
// not say whom the roster has.
func (p Recorded) Struck() (from Named, ok bool) {
	c := p.Entry.Fact
	if c == nil || c.Action != Strike {
		return from, false
	}
	return Named{Type: c.Type, Key: c.Key, Version: c.Replaces}, true
}

// Withdrew reports whether p withdrew for good what set had set. Of such a fact one also
// wants to know what it said: its content stands in set alone.
func (p Recorded) Withdrew(set Recorded) bool {
	a, b := p.Entry.Fact, set.Entry.Fact
	return a != nil && b != nil && a.Action == Withdraw && b.Action == Set && a.Type.pair() && a.Type == b.Type && a.Key == b.Key &&
		set.Index < p.Index && set.Leaf.Result == Committed
}

// Final reports whether the leaf withdrew a fact for good.
func (p Recorded) Final() bool {
	return p.Entry.Fact != nil && p.Entry.Fact.Action == Withdraw && p.Entry.Fact.Type.pair()
}

// ViewOf returns the facts that leaves add up to, taken in their order, at a time: what one
// sees of the past without a ledger. What no leaf is about is not there.
func ViewOf(e gm.Engine, at time.Time, leaves []Recorded) *View {
	leaves = slices.SortedFunc(slices.Values(leaves), func(a, b Recorded) int { return cmp.Compare(a.Index, b.Index) })
	facts := factTable{}
	for _, p := range leaves {
		if p.Entry.Fact == nil || p.Leaf.Result != Committed {
			continue
		}
		next := factOf(p.Index, p.Leaf, p.Entry)
		if old := facts.get(next.Type, next.Key); old != nil {
			if !next.Active {
				next.withdraws(old)
			}
			next.strikes(old, old.Struck, p.Entry.Fact) // nobody keeps old, so that its list can grow
		} else {
			next.strikes(&Fact{}, nil, p.Entry.Fact)
		}
		facts.put(next)
	}
	return &View{state: &State{engine: e, facts: facts}, now: at, past: true}
}

// withdraws completes a withdrawal, which names the fact alone, by what it withdrew.
func (f *Fact) withdraws(old *Fact) {
	f.NotBefore, f.NotAfter, f.MaxReads, f.Reads = old.NotBefore, old.NotAfter, old.MaxReads, old.Reads
	f.Content, f.Commitment, f.Serial, f.Since = old.Content, old.Commitment, old.Serial, old.Version
}

// strikes takes over who was struck off a roster before f, which old was, and adds those whom c strikes. It may write
// behind the end of the list.
func (f *Fact) strikes(old *Fact, before []Struck, c *FactChange) {
	f.Struck = before
	if c.Action != Strike {
		return
	}
	f.Active, f.Time, f.Since = old.Active, old.Time, f.Version
	for digest := range slices.Chunk(c.Content, gm.HashSize) {
		f.Struck = append(f.Struck, Struck{gm.Digest(digest), f.Version})
	}
}

// Parts returns the facts of a type of which a department has several, in order of their keys
// (CatalogueKey).
func (v *View) Parts(t FactType, dept exchange.Dept) (parts []*Fact) {
	if v.past { // one part may be all that is known
		parts = v.matching(t, func(f *Fact) bool { owner, _ := cutCatalogueKey(f.Key); return owner == dept })
		slices.SortFunc(parts, func(a, b *Fact) int {
			return cmp.Or(cmp.Compare(len(a.Key), len(b.Key)), cmp.Compare(a.Key, b.Key))
		})
		return parts
	}
	// They are counted without a gap.
	for f := v.Fact(t, CatalogueKey(dept, 0)); f != nil; f = v.Fact(t, CatalogueKey(dept, len(parts))) {
		parts = append(parts, f)
	}
	return parts
}
