package governance

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// ticketsFile is where the names and salts lie that are behind a roster's digests, beside
// what the administrators have signed of it. They stay with the department.
func ticketsFile(dir string) string { return filepath.Join(dir, "roster.tickets") }

// ticketsPerList is the length of the lists that follow each other in that file. Releases up to 0.3.0 wrote one list,
// of fewer tickets.
const ticketsPerList = 1 << 14

// ErrTickets: without them nobody can show that they are on the roster.
var ErrTickets = errors.New("roster.tickets does not match the signed roster")

// ReadTickets reads all roster tickets in a rules directory, whether or not they are on the signed roster.
func ReadTickets(dir string) (list []authority.Ticket, err error) {
	rest, err := os.ReadFile(ticketsFile(dir))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	for more := err == nil; more; more = err == nil && len(rest) > 0 {
		var next []authority.Ticket
		rest, err = canon.UnmarshalFirst(rest, &next)
		list = append(list, next...)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrTickets, err)
	}
	return list, nil
}

func writeTickets(dir string, tickets []authority.Ticket) error {
	var content []byte
	for more := true; more; more = len(tickets) > 0 {
		n := min(len(tickets), ticketsPerList)
		content = append(content, canon.MustMarshal(tickets[:n])...)
		tickets = tickets[n:]
	}
	return os.WriteFile(ticketsFile(dir), content, 0o600)
}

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
	list = r.Select(e, list)
	if err == nil && len(list) != len(r.Digests) {
		err = fmt.Errorf("%w: it has %d of %d", ErrTickets, len(list), len(r.Digests))
	}
	return list, err
}

// ticketsOn returns the tickets that are on a bundle's roster. A malformed roster has none.
func ticketsOn(e gm.Engine, bundle rule.Signed, tickets []authority.Ticket) []authority.Ticket {
	r, _ := authority.DecodeRoster(bundle.Files[rule.RosterFile])
	return r.Select(e, tickets)
}

// A ticketIndex finds the tickets of a person, who is known by an ID or by a key.
type ticketIndex struct {
	tickets []authority.Ticket
	byID    map[exchange.Operator][]int
	byKey   map[authority.Key][]int
}

func newTicketIndex(tickets []authority.Ticket) *ticketIndex {
	x := &ticketIndex{byID: map[exchange.Operator][]int{}, byKey: map[authority.Key][]int{}}
	for _, t := range tickets {
		x.add(t)
	}
	return x
}

func (x *ticketIndex) add(t authority.Ticket) {
	x.byID[t.Operator] = append(x.byID[t.Operator], len(x.tickets))
	if t.Key != (authority.Key{}) {
		x.byKey[t.Key] = append(x.byKey[t.Key], len(x.tickets))
	}
	x.tickets = append(x.tickets, t)
}

// of returns the tickets with the ID or the key, in the order in which they were added.
func (x *ticketIndex) of(id exchange.Operator, key authority.Key) (found []authority.Ticket) {
	places := slices.Concat(x.byID[id], x.byKey[key])
	slices.Sort(places)
	for _, i := range slices.Compact(places) {
		found = append(found, x.tickets[i])
	}
	return found
}
