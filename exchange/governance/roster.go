package governance

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// ticketsFile is where the names and salts lie that are behind a roster's digests, beside
// what the administrators have signed of it. They stay with the department.
func ticketsFile(dir string) string { return filepath.Join(dir, "roster.tickets") }

// ReadTickets reads all roster tickets in a rules directory, whether or not they are on the signed roster.
func ReadTickets(dir string) (list []authority.Ticket, err error) {
	b, err := os.ReadFile(ticketsFile(dir))
	switch {
	case errors.Is(err, os.ErrNotExist):
		return nil, nil
	case err == nil:
		err = canon.Unmarshal(b, &list)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrTickets, err)
	}
	return list, nil
}

// ErrTickets: without them nobody can show that they are on the roster.
var ErrTickets = errors.New("roster.tickets does not match the signed roster")

// SignedTickets returns the tickets of those who are on the roster that lies signed in dir,
// none when there is no such roster.
func SignedTickets(e gm.Engine, dir string) ([]authority.Ticket, error) {
	signed, m, err := ReadSigned(dir, rule.KindRoster)
	if err != nil || m.Version == 0 {
		return nil, err
	}
	r, err := authority.DecodeRoster(signed.Files[rule.RosterFile])
	if err != nil {
		return nil, err
	}
	list, err := ReadTickets(dir)
	list = slices.DeleteFunc(list, func(t authority.Ticket) bool { return !r.Holds(e, t) })
	if err == nil && len(list) != len(r.Digests) {
		err = fmt.Errorf("%w: it has %d of %d", ErrTickets, len(list), len(r.Digests))
	}
	return list, err
}

// RosterSigning is a roster that an administrator is about to sign.
type RosterSigning struct {
	Signing
	Change RosterChange

	tickets []authority.Ticket
}

// NextRoster returns the roster of people for the rules directory dir if it waits for a signature, or nil if it is the
// one that was signed. Whoever has not changed keeps their ticket, so their requests in flight stay valid. Whoever is
// suspended stays so, unless an administrator has already signed this very roster with their reinstatement.
func NextRoster(
	e gm.Engine, dept exchange.Dept, dir string, people []authority.Operator, s Standing, now, until time.Time,
) (*RosterSigning, error) {
	return NextRosterReinstating(e, dept, dir, people, s, now, until)
}

// NextRosterReinstating is NextRoster, and lifts the suspensions of the given people.
func NextRosterReinstating(e gm.Engine, dept exchange.Dept, dir string, people []authority.Operator, s Standing,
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
	unsure := staff.unidentified || Outdated(dir, rule.KindRoster, s)
	for _, id := range reinstate {
		if !slices.ContainsFunc(people,
			func(p authority.Operator) bool { return p.ID == id && (unsure || staff.IsSuspended(p)) }) {
			return nil, fmt.Errorf("reinstate %s: %w", id, ErrNotSuspended)
		}
	}
	for _, path := range []string{halfFile(dir, rule.KindRoster), signedFile(dir, rule.KindRoster)} {
		bundle, _, _ := unlessReturned(path) // d.roster reports the error
		signed := slices.Clone(reinstate)
		for _, t := range ticketsOn(e, bundle, staff.known) {
			if !staff.struck(t) && t.Reinstates(e, staff.Suspended) {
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
	r := &RosterSigning{Signing: *next, Change: rosterChange(was, tickets, staff.struck, reinstate), tickets: tickets}
	r.Change.Unnamed = len(before.Digests) - len(was)
	kept := slices.Concat(was, staff.Suspended) // the node uses the old tickets until the new ones are in force
	if m.Version > d.standing.Rules.Bundles[rule.KindRoster].Serial {
		kept = append(kept, staff.known...) // the standing may be too old to know who is suspended
	}
	for _, t := range kept {
		if !slices.Contains(r.tickets, t) {
			r.tickets = append(r.tickets, t)
		}
	}
	return r, nil
}

// Tickets returns the tickets of everybody on this roster or on the one that it replaces, and of the suspended.
func (r *RosterSigning) Tickets() []authority.Ticket { return r.tickets }

// Sign is Signing.Sign, and keeps the names for the second administrator and for the node.
func (r *RosterSigning) Sign(by rule.Signer) error {
	if err := r.Signing.Sign(by); err != nil {
		return err
	}
	return os.WriteFile(ticketsFile(r.dir), canon.MustMarshal(r.tickets), 0o600)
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
	before, after := listed(was, suspended), listed(now, suspended)
	for _, a := range after {
		i := slices.IndexFunc(before, func(b Listed) bool { return b.ID == a.ID })
		switch {
		case i < 0 || slices.Contains(reinstate, a.ID):
			a.Suspended = slices.Contains(reinstate, a.ID)
			c.Added = append(c.Added, a)
		case slices.Equal(before[i].Roles, a.Roles) && before[i].Key == a.Key && before[i].Unit == a.Unit:
			c.Stay++
		default:
			c.Changed = append(c.Changed, [2]Listed{before[i], a})
		}
	}
	for _, b := range before {
		if !slices.ContainsFunc(after, func(a Listed) bool { return a.ID == b.ID }) {
			c.Removed = append(c.Removed, b)
		}
	}
	return c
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
