package governance

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// RosterSigning is a roster that an administrator is about to sign.
type RosterSigning struct {
	Signing
	Change RosterChange
	// Staffed lists the roles in which anybody would serve.
	Staffed []exchange.Role

	tickets []authority.Ticket
	touched map[exchange.Operator]bool
}

// NextRoster returns the roster of people for the rules directory dir if it waits for a signature, or nil if it is the
// one that was signed. Whoever has not changed keeps their ticket, so their requests in flight stay valid. Whoever is
// suspended stays so, unless an administrator has already signed this very roster with their reinstatement.
func NextRoster(
	e gm.Engine, dept exchange.Dept, dir string, people []authority.Operator, s Snapshot, now, until time.Time,
) (*RosterSigning, error) {
	return NextRosterReinstating(e, dept, dir, people, s, now, until)
}

// NextRosterReinstating is NextRoster, and lifts the suspensions of the given people.
func NextRosterReinstating(e gm.Engine, dept exchange.Dept, dir string, people []authority.Operator, s Snapshot,
	now, until time.Time, reinstate ...exchange.Operator) (*RosterSigning, error) {
	d, err := newDrafts(e, dept, dir, s, now, until)
	if err != nil {
		return nil, err
	}
	staff, err := ReadStaff(e, dir, s)
	if err != nil {
		return nil, err
	}
	// After a restore, the first signer may have remade a ticket that is in force. Both signers give the same names.
	unsure := staff.unidentified || Outdated(dir, rule.KindRoster, s, now)
	for _, id := range reinstate {
		if !slices.ContainsFunc(people,
			func(p authority.Operator) bool { return p.ID == id && (unsure || staff.IsSuspended(p)) }) {
			return nil, fmt.Errorf("reinstate %s: %w", id, ErrNotSuspended)
		}
	}
	for _, path := range []string{halfFile(dir, rule.KindRoster), signedFile(dir, rule.KindRoster)} {
		bundle, _, _ := unlessReturned(path) // d.roster reports the error
		signed := slices.Clone(reinstate)
		for _, t := range ticketsOn(e, bundle, staff.onceSuspended()) {
			if !staff.struck(t) && staff.reinstates(e, t) {
				signed = append(signed, t.Operator)
			}
		}
		if len(signed) > len(reinstate) {
			if r, err := d.roster(staff, people, signed); r == nil || r.Second {
				return r, err
			}
		}
	}
	r, err := d.roster(staff, people, reinstate)
	if r == nil {
		return nil, err
	}
	if err := requireVouching(staff.unaccounted(people), reinstate); err != nil {
		return nil, err
	}
	return r, nil
}

func (d drafts) roster(staff Staff, people []authority.Operator,
	reinstate []exchange.Operator) (*RosterSigning, error) {
	last, m, _, err := d.last(rule.KindRoster)
	if err != nil {
		return nil, err
	}
	var before authority.Roster
	if len(last.Files) > 0 {
		if before, err = authority.DecodeRoster(last.Files[rule.RosterFile]); err != nil {
			return nil, err
		}
	} else if len(people) == 0 {
		return nil, nil // a department that asks nobody anything
	}
	was := ticketsOn(d.engine, last, staff.known)
	people, reusable := staff.admit(d.engine, people, reinstate, was)
	roster, tickets, err := authority.NewRoster(d.engine, rand.Reader, people, reusable...)
	if err != nil {
		return nil, err
	}
	text, err := roster.Encode()
	if err != nil {
		return nil, err
	}
	next, err := d.next(rule.KindRoster, map[string][]byte{rule.RosterFile: text})
	if err != nil || next == nil {
		return nil, err
	}
	next.Revived = d.revivedPeople(next, was, tickets, reinstate)
	r := &RosterSigning{Signing: *next, Change: rosterChange(was, tickets, staff.struck, reinstate), tickets: tickets,
		touched: touchedBy(was, tickets, reinstate)}
	for _, t := range tickets {
		if !slices.Contains(r.Staffed, t.Role) && !staff.struck(t) {
			r.Staffed = append(r.Staffed, t.Role)
		}
	}
	r.Change.Unnamed = len(before.Digests) - len(was)
	kept := slices.Concat(was, staff.Suspended) // the node uses the old tickets until the new ones are in force
	if m.Version > d.snapshot.Rules.Bundles[rule.KindRoster].Serial {
		kept = append(kept, staff.known...) // the snapshot may be too old to know who is suspended
	}
	if Forked(d.dir, rule.KindRoster, d.snapshot) {
		kept = append(kept, staff.known...) // the second signer must find it forked too
	}
	have := setOf(r.tickets)
	for _, t := range kept {
		if !have[t] {
			have[t] = true
			r.tickets = append(r.tickets, t)
		}
	}
	return r, nil
}

// Tickets returns the tickets of everybody on this roster or on the one that it replaces, and of the suspended.
func (r *RosterSigning) Tickets() []authority.Ticket { return r.tickets }

// ChangedTickets returns those of Tickets that belong to somebody who is added, changed or removed.
func (r *RosterSigning) ChangedTickets() []authority.Ticket {
	return slices.DeleteFunc(slices.Clone(r.tickets), func(t authority.Ticket) bool { return !r.touched[t.Operator] })
}

// Sign is Signing.Sign, and keeps the names for the second administrator and for the node.
func (r *RosterSigning) Sign(by rule.Signer) error {
	if err := r.Signing.Sign(by); err != nil {
		return err
	}
	return writeTickets(r.dir, r.tickets)
}

// Listed is somebody on a roster: of which unit, in which roles, and with which key they sign
// questions.
type Listed struct {
	ID        exchange.Operator
	Unit      exchange.Unit // "" is the department itself
	Roles     []exchange.Role
	Key       string // its fingerprint; "" is none
	Suspended bool
}

// RosterChange says what a roster changes against the one before.
type RosterChange struct {
	Added, Removed []Listed
	Changed        [][2]Listed // as they were, and as they are to be
	Stay           int
	Unnamed        int // on the one before, and nobody here knows who they are
}

// rosterChange compares those of two rosters person by person, in order of their names. Who
// is reinstated counts as added.
func rosterChange(was, now []authority.Ticket, suspended func(authority.Ticket) bool,
	reinstate []exchange.Operator) (c RosterChange) {
	touched := touchedBy(was, now, reinstate)
	for _, changed := range touched {
		if !changed {
			c.Stay++
		}
	}
	among := func(tickets []authority.Ticket) []Listed {
		return listed(slices.DeleteFunc(slices.Clone(tickets),
			func(t authority.Ticket) bool { return !touched[t.Operator] }), suspended)
	}
	before, after := among(was), among(now)
	find := func(list []Listed, id exchange.Operator) (int, bool) {
		return slices.BinarySearchFunc(list, id, func(l Listed, id exchange.Operator) int {
			return cmp.Compare(l.ID, id)
		})
	}
	for _, a := range after {
		i, known := find(before, a.ID)
		switch {
		case !known || slices.Contains(reinstate, a.ID):
			a.Suspended = slices.Contains(reinstate, a.ID)
			c.Added = append(c.Added, a)
		case slices.Equal(before[i].Roles, a.Roles) && before[i].Key == a.Key && before[i].Unit == a.Unit:
			c.Stay++
		default:
			c.Changed = append(c.Changed, [2]Listed{before[i], a})
		}
	}
	for _, b := range before {
		if _, stays := find(after, b.ID); !stays {
			c.Removed = append(c.Removed, b)
		}
	}
	return c
}

// touchedBy tells of everybody on two rosters whether any ticket of theirs differs, or they are reinstated.
func touchedBy(was, now []authority.Ticket, reinstate []exchange.Operator) map[exchange.Operator]bool {
	touched, old, next := setOf(reinstate), setOf(was), setOf(now)
	for _, t := range slices.Concat(was, now) {
		touched[t.Operator] = touched[t.Operator] || old[t] != next[t]
	}
	return touched
}

func setOf[T comparable](list []T) map[T]bool {
	set := make(map[T]bool, len(list))
	for _, v := range list {
		set[v] = true
	}
	return set
}

func listed(tickets []authority.Ticket, suspended func(authority.Ticket) bool) (list []Listed) {
	for _, t := range slices.SortedFunc(slices.Values(tickets), func(a, b authority.Ticket) int {
		return slices.Compare([]string{string(a.Operator), string(a.Role)}, []string{string(b.Operator), string(b.Role)})
	}) {
		if len(list) == 0 || list[len(list)-1].ID != t.Operator {
			list = append(list, Listed{ID: t.Operator, Unit: t.Unit})
			if key, err := gm.ParsePublicKey(t.Key[:]); err == nil {
				list[len(list)-1].Key = cert.KeyFingerprint(key)
			}
		}
		who := &list[len(list)-1]
		who.Roles, who.Suspended = append(who.Roles, t.Role), who.Suspended || suspended(t)
	}
	return list
}
