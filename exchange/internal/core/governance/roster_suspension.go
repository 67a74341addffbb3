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
	index  *ticketIndex // of Suspended
	// unidentified is true if the roster has a struck digest whose ticket is not known, as after a restore.
	unidentified bool
}

// ReadStaff compares the tickets in a rules directory with the ledger.
func ReadStaff(e gm.Engine, dir string, s Snapshot) (staff Staff, err error) {
	if s.Rules == nil {
		return staff, errNoRules
	}
	if staff.known, err = ReadTickets(dir); err != nil {
		return staff, err
	}
	held := s.Rules.Bundles[rule.KindRoster]
	published, m, err := ReadSigned(dir, rule.KindRoster) // the snapshot omits a roster that has expired
	if held.Content != nil {
		published, m, err = rule.DecodeSigned(held.Content)
	}
	struck := held.Suspended()
	staff.struck = func(t authority.Ticket) bool { return len(struck) > 0 && struck[t.Digest(e)] }
	if m.Version == held.Serial {
		staff.Serving = slices.DeleteFunc(ticketsOn(e, published, staff.known), staff.struck)
		staff.unidentified = len(struck) > 0 && slices.ContainsFunc(missingTickets(e, published, staff.known),
			func(digest gm.Digest) bool { return struck[digest] })
	}
	for _, t := range staff.known {
		if staff.struck(t) {
			staff.Suspended = append(staff.Suspended, t)
		}
	}
	if len(staff.Suspended) > 0 {
		serving := newTicketIndex(staff.Serving)
		staff.Suspended = slices.DeleteFunc(staff.Suspended,
			func(t authority.Ticket) bool { return len(serving.of(t.Operator, t.Key)) > 0 })
	}
	staff.index = newTicketIndex(staff.Suspended)
	return staff, err
}

// suspensions returns the tickets under which the person with an ID or a key was suspended.
func (s Staff) suspensions(id exchange.Operator, key authority.Key) []authority.Ticket {
	if s.index == nil { // not from ReadStaff
		return newTicketIndex(s.Suspended).of(id, key)
	}
	return s.index.of(id, key)
}

func (s Staff) suspensionsOf(p authority.Operator) []authority.Ticket {
	var key authority.Key
	if !p.Key.IsZero() {
		key = authority.Key(p.Key.Bytes())
	}
	return s.suspensions(p.ID, key)
}

// onceSuspended returns all known tickets of the suspended people.
func (s Staff) onceSuspended() (tickets []authority.Ticket) {
	for _, t := range s.known {
		if len(s.suspensions(t.Operator, t.Key)) > 0 {
			tickets = append(tickets, t)
		}
	}
	return tickets
}

// reinstates reports whether a ticket was made to reinstate a suspended person.
func (s Staff) reinstates(e gm.Engine, t authority.Ticket) bool {
	return t.Reinstates(e, s.suspensions(t.Operator, t.Key))
}

// Bars reports whether a ticket is that of a suspended person, and was not made to reinstate them.
func (s Staff) Bars(e gm.Engine, t authority.Ticket) bool {
	return len(s.suspensions(t.Operator, t.Key)) > 0 && !s.reinstates(e, t)
}

// IsSuspended reports whether the person's ID or key is that of somebody who is suspended.
func (s Staff) IsSuspended(p authority.Operator) bool { return len(s.suspensionsOf(p)) > 0 }

// admit returns who goes on the next roster, and the tickets that they may keep. A suspended person who is not
// reinstated keeps the struck tickets that they have in last, whatever their role, unit and key are now.
func (s *Staff) admit(e gm.Engine, people []authority.Operator, reinstate []exchange.Operator,
	last []authority.Ticket) (admitted []authority.Operator, tickets []authority.Ticket) {
	tickets = slices.DeleteFunc(slices.Concat(last, s.known),
		func(t authority.Ticket) bool { return s.struck(t) || s.Bars(e, t) })
	frozen := map[exchange.Operator]bool{}
	for _, p := range people {
		if suspended := s.suspensionsOf(p); len(suspended) > 0 && !slices.Contains(reinstate, p.ID) {
			frozen[p.ID] = true
			continue
		} else if len(suspended) > 0 {
			t := suspended[0].Successor(e, p)
			for ; s.struck(t); t = t.Successor(e, p) { // reinstated before, and suspended again
				s.Suspended = append(s.Suspended, t)
				s.index.add(t)
			}
			tickets = append(tickets, t)
		}
		admitted = append(admitted, p)
	}
	var kept []authority.Ticket
	for _, t := range last {
		if frozen[t.Operator] && s.struck(t) {
			key, _ := gm.ParsePublicKey(t.Key[:]) // zero if there is none
			admitted = append(admitted, authority.Operator{ID: t.Operator, Role: t.Role, Unit: t.Unit, Key: key})
			kept = append(kept, t)
		}
	}
	return admitted, append(kept, tickets...)
}
