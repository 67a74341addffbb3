package ledger

import (
	"bytes"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// evaluate compares an entry with the state in force and says what becomes of it.
// It asks whether the author may write this and whether what the author rested
// on still holds; whether the decision was right is not its business.
func (s *State) evaluate(e Entry) (Result, Slot) {
	switch e.Kind {
	case KindAccess:
		if e.Access.Outcome == exchange.Refused {
			break // a denial rests on nothing but its author's membership
		}
		if slot := s.basisHolds(e.Access); slot != SlotNone {
			return Stale, slot
		}
	case KindFact:
		return s.evaluateFact(e.Author, e.Fact)
	case KindErase:
		return s.evaluateErase(e.Author, e.Erase)
	case KindClock:
		if s.member(e.Author) && !s.advances(e.Clock) {
			return Stale, SlotClock
		}
	}
	if !s.member(e.Author) {
		return Rejected, SlotRights
	}
	return Committed, SlotNone
}

// basisHolds returns the first slot of the access's basis that is missing, not
// current or not in force at ledger time, or SlotNone.
func (s *State) basisHolds(a *Access) Slot {
	now := time.UnixMilli(s.time)
	for _, slot := range Slots() {
		if !s.slotHolds(a, slot, now) {
			return slot
		}
		if t, key := slotFact(slot, a.Holder, a.Requester); t.pair() {
			fact := s.fact(t, a.Basis.At(slot).Key)
			if fact == nil || fact.Provider != a.Holder || fact.Grantee != a.Requester {
				return slot
			}
		} else if ref := a.Basis.At(slot); ref.Version != 0 && ref.Key != key {
			return slot
		}
	}
	if f := s.fact(FactAuthority, a.Basis.At(SlotAuthority).Key); f == nil || f.Left() == 0 {
		return SlotQuota
	}
	return SlotNone
}

// slotHolds reports whether the version in a slot is current and in force at a time.
func (s *State) slotHolds(a *Access, slot Slot, now time.Time) bool {
	t, key := slotFact(slot, a.Holder, a.Requester)
	ref := a.Basis.At(slot)
	if slot == SlotReview { // who knew of none, or of an older one, may have missed an objection
		return *ref == s.fact(t, key).Ref()
	}
	fact := s.fact(t, ref.Key)
	return fact != nil && fact.continues(ref.Version) && fact.In(now)
}

func (s *State) evaluateFact(author exchange.Dept, c *FactChange) (Result, Slot) {
	old := s.fact(c.Type, c.Key)
	if !s.member(author) || !c.mayWrite(author, old) {
		return Rejected, SlotRights
	}
	switch {
	case c.Action != Set && (old == nil || !old.Active):
		return Rejected, SlotOrder
	case c.Action == Set && old != nil && c.Type.pair() && !c.narrows(old):
		return Rejected, SlotOrder
	case c.Action == Set && c.Type == FactAuthority && !bytes.Equal(c.Content, old.wider()):
		return Rejected, SlotOrder
	case c.Action == Set && c.Type.pair() && author != exchange.Authority &&
		!(s.admitted(c.Provider) && (s.admitted(c.Grantee) || c.Type == FactRecall)):
		return Rejected, SlotRights
	case c.Type == FactConfirmation && !s.between(c):
		return Rejected, SlotRights
	case c.Action == Set && !s.roomFor(author, c, old):
		return Rejected, SlotQuota
	case !s.complete(c):
		return Rejected, SlotOrder
	case c.Action == Strike && !s.strikesOnDisk(c) && len(old.Struck)+len(c.Content)/gm.HashSize > MaxStruck:
		return Rejected, SlotQuota
	case c.Action == Set && old == nil && c.Replaces != 0, c.Action != Withdraw && old != nil && c.Replaces != old.Version:
		return Stale, SlotOrder
	case c.Action == Set && !old.precedes(c.Serial):
		return Rejected, SlotOrder
	}
	return Committed, SlotNone
}

// admitted reports whether dept is a member or has been one: facts between others would
// be room for anybody's content.
func (s *State) admitted(dept exchange.Dept) bool {
	return s.facts.get(FactMember, string(dept)) != nil
}

// between reports whether the change is about an authority of the pair that it names. The
// keys of those are for everybody to see: otherwise anybody could take the one place that
// there is for the provider's word.
func (s *State) between(c *FactChange) bool {
	of := s.fact(FactAuthority, c.Key)
	return of != nil && of.Provider == c.Provider && of.Grantee == c.Grantee
}

// member reports whether dept may write: the authority, or an active member.
func (s *State) member(dept exchange.Dept) bool {
	if dept == exchange.Authority {
		return true
	}
	fact := s.facts.get(FactMember, string(dept))
	return fact != nil && fact.Active
}
