package governance

import (
	"errors"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// ErrNotSuspended refuses to reinstate somebody who is not suspended, or is not among the operators.
var ErrNotSuspended = errors.New("no such operator is both listed and suspended")

// Staff is a department's tickets, as the ledger judges them.
type Staff struct {
	Serving []authority.Ticket // on the roster that was published last, and not struck
	// Suspended has the struck tickets of those who have not been reinstated, even if they have left the roster.
	Suspended []authority.Ticket

	known  []authority.Ticket
	struck func(authority.Ticket) bool
	// unidentified is true if the roster has a struck digest whose ticket is not known, as after a restore.
	unidentified bool
}

// ReadStaff compares the tickets in a rules directory with the ledger.
func ReadStaff(e gm.Engine, dir string, s Standing) (staff Staff, err error) {
	if s.Rules == nil {
		return staff, errNoRules
	}
	if staff.known, err = ReadTickets(dir); err != nil {
		return staff, err
	}
	held := s.Rules.Bundles[rule.KindRoster]
	published, m, err := ReadSigned(dir, rule.KindRoster) // the standing omits a roster that has expired
	if held.Content != nil {
		published, m, err = rule.DecodeSigned(held.Content)
	}
	struck := held.Suspended()
	staff.struck = func(t authority.Ticket) bool { return struck[t.Digest(e)] }
	if m.Version == held.Serial {
		staff.Serving = slices.DeleteFunc(ticketsOn(e, published, staff.known), staff.struck)
		staff.unidentified = slices.ContainsFunc(missingTickets(e, published, staff.known),
			func(digest gm.Digest) bool { return struck[digest] })
	}
	for _, t := range staff.known {
		if staff.struck(t) && !slices.ContainsFunc(staff.Serving, t.SamePerson) {
			staff.Suspended = append(staff.Suspended, t)
		}
	}
	return staff, err
}

// ticketsOn returns the tickets that are on a bundle's roster. A malformed roster has none.
func ticketsOn(e gm.Engine, bundle rule.Signed, tickets []authority.Ticket) []authority.Ticket {
	r, _ := authority.DecodeRoster(bundle.Files[rule.RosterFile])
	on := map[gm.Digest]bool{}
	for _, digest := range r.Digests {
		on[digest] = true
	}
	return slices.DeleteFunc(slices.Clone(tickets), func(t authority.Ticket) bool { return !on[t.Digest(e)] })
}

// Bars reports whether a ticket is that of a suspended person, and was not made to reinstate them.
func (s Staff) Bars(e gm.Engine, t authority.Ticket) bool {
	return slices.ContainsFunc(s.Suspended, t.SamePerson) && !t.Reinstates(e, s.Suspended)
}

// IsSuspended reports whether the person's ID or key is that of somebody who is suspended.
func (s Staff) IsSuspended(p authority.Operator) bool { return s.suspension(p) >= 0 }

// suspension returns the index of a ticket under which the person was suspended, or -1.
func (s Staff) suspension(p authority.Operator) int {
	return slices.IndexFunc(s.Suspended, func(t authority.Ticket) bool {
		return t.Operator == p.ID || !p.Key.IsZero() && t.Key == authority.Key(p.Key.Bytes())
	})
}

// admit returns who goes on the next roster, and the tickets that they may keep. A suspended person who is not
// reinstated keeps the struck tickets that they have in last, whatever their role, unit and key are now.
func (s *Staff) admit(e gm.Engine, people []authority.Operator, reinstate []exchange.Operator,
	last []authority.Ticket) (admitted []authority.Operator, tickets []authority.Ticket) {
	tickets = slices.DeleteFunc(slices.Concat(last, s.known),
		func(t authority.Ticket) bool { return s.struck(t) || s.Bars(e, t) })
	frozen := map[exchange.Operator]bool{}
	for _, p := range people {
		if i := s.suspension(p); i >= 0 && !slices.Contains(reinstate, p.ID) {
			frozen[p.ID] = true
			continue
		} else if i >= 0 {
			t := s.Suspended[i].Successor(e, p)
			for ; s.struck(t); t = t.Successor(e, p) { // reinstated before, and suspended again
				s.Suspended = append(s.Suspended, t)
			}
			tickets = append(tickets, t)
		}
		admitted = append(admitted, p)
	}
	for _, t := range last {
		if frozen[t.Operator] && s.struck(t) {
			key, _ := gm.ParsePublicKey(t.Key[:]) // zero if there is none
			admitted = append(admitted, authority.Operator{ID: t.Operator, Role: t.Role, Unit: t.Unit, Key: key})
			tickets = slices.Insert(tickets, 0, t)
		}
	}
	return admitted, tickets
}
