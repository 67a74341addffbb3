package authority

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

const (
	rosterDomain        = "xinqiao/roster/v1"
	reinstatementDomain = "xinqiao/reinstatement/v1"
)

// MaxRoster bounds a roster's entries: one for each role of each operator.
const MaxRoster = 50_000

// Roster is what the ledger holds of a department's operators and their roles:
// sorted salted digests, which name nobody. It does tell how many there are.
type Roster struct {
	Suite   string      `cbor:"1,keyasint"`
	Digests []gm.Digest `cbor:"2,keyasint"`
}

// Operator is one operator in one role. An operator with two roles has two.
type Operator struct {
	ID   exchange.Operator
	Role exchange.Role
	Unit exchange.Unit // which part of the department they are of; "" is itself
	Key  gm.PublicKey  // with which they sign questions; zero is none
}

// Ticket proves to whoever is shown it that an operator holds a role. It stays
// with the department and travels only inside sealed requests.
type Ticket struct {
	Operator exchange.Operator `cbor:"1,keyasint"`
	Role     exchange.Role     `cbor:"2,keyasint"`
	Salt     [32]byte          `cbor:"3,keyasint"`
	Key      Key               `cbor:"4,keyasint,omitzero"`
	Unit     exchange.Unit     `cbor:"5,keyasint,omitempty"`
}

// Key is an operator's public key, uncompressed. The zero Key is none.
type Key [gm.PublicKeySize]byte

// NewRoster makes a roster and the tickets of its operators, in the order given. Whoever
// stands unchanged in a ticket of the roster before keeps it: the two rosters then show how
// many have changed, and a request on its way with that ticket stays good.
func NewRoster(e gm.Engine, rand io.Reader, entries []Operator, before ...Ticket) (Roster, []Ticket, error) {
	r := Roster{Suite: gm.Suite}
	if err := checkEntries(entries); err != nil {
		return r, nil, err
	}
	kept := make(map[Ticket]Ticket, len(before)) // by the ticket without its salt
	for _, t := range slices.Backward(before) {
		unsalted := t
		unsalted.Salt = [32]byte{}
		kept[unsalted] = t
	}
	tickets := make([]Ticket, 0, len(entries))
	for _, entry := range entries {
		t := Ticket{Operator: entry.ID, Role: entry.Role, Key: entry.key(), Unit: entry.Unit}
		if old, ok := kept[t]; ok {
			t = old
		} else if _, err := io.ReadFull(rand, t.Salt[:]); err != nil {
			return r, nil, fmt.Errorf("draw the salt of a roster ticket: %w", err)
		}
		if !t.valid() {
			return r, nil, fmt.Errorf("%w: an operator, role or unit is malformed", ErrRoster)
		}
		r.Digests = append(r.Digests, t.Digest(e))
		tickets = append(tickets, t)
	}
	slices.SortFunc(r.Digests, compare)
	return r, tickets, r.form()
}

// checkEntries refuses too many entries, and those that contradict each other.
func checkEntries(entries []Operator) error {
	if len(entries) > MaxRoster {
		return fmt.Errorf("%w: %d entries, one for each operator and role, are over the limit of %d",
			ErrRoster, len(entries), MaxRoster)
	}
	byID := make(map[exchange.Operator][]int, len(entries))
	byKey := map[gm.PublicKey]exchange.Operator{}
	for i, entry := range entries {
		for _, j := range byID[entry.ID] {
			if other := entries[j]; other.Role == entry.Role || other.Key != entry.Key || other.Unit != entry.Unit {
				return fmt.Errorf("%w: operator %s appears twice in one role, with two keys or in two units",
					ErrRoster, entry.ID)
			}
		}
		byID[entry.ID] = append(byID[entry.ID], i)
		if other, used := byKey[entry.Key]; used && other != entry.ID {
			return fmt.Errorf("%w: operators %s and %s have one key: each person has their own", ErrRoster, other,
				entry.ID)
		}
		if !entry.Key.IsZero() {
			byKey[entry.Key] = entry.ID
		}
	}
	return nil
}

// Select returns the tickets that the roster holds, in their order. It takes far less time than Holds for each.
func (r Roster) Select(e gm.Engine, tickets []Ticket) []Ticket {
	if r.form() != nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(tickets), func(t Ticket) bool { return !r.has(e, t) })
}

// Holds reports whether the roster has the ticket's operator in its role.
func (r Roster) Holds(e gm.Engine, t Ticket) bool {
	return r.form() == nil && r.has(e, t)
}

func (r Roster) has(e gm.Engine, t Ticket) bool {
	_, found := slices.BinarySearchFunc(r.Digests, t.Digest(e), compare)
	return found && t.valid()
}

// Without returns the roster less the digests that were struck.
func (r Roster) Without(struck map[gm.Digest]bool) Roster {
	r.Digests = slices.DeleteFunc(slices.Clone(r.Digests), func(d gm.Digest) bool { return struck[d] })
	return r
}

// Encode returns the canonical bytes, which stand on the ledger.
func (r Roster) Encode() ([]byte, error) {
	if err := r.form(); err != nil {
		return nil, err
	}
	return canon.Marshal(r)
}

// DecodeRoster reads what Encode wrote and refuses everything else.
func DecodeRoster(b []byte) (Roster, error) {
	var r Roster
	if err := canon.Unmarshal(b, &r); err != nil {
		return Roster{}, fmt.Errorf("%w: decode: %w", ErrRoster, err)
	}
	if err := r.form(); err != nil {
		return Roster{}, err
	}
	return r, nil
}

func (r *Roster) form() error {
	if r.Suite != gm.Suite {
		return fmt.Errorf("%w: unknown suite", ErrRoster)
	}
	if len(r.Digests) > MaxRoster {
		return fmt.Errorf("%w: %d entries are over the limit of %d", ErrRoster, len(r.Digests), MaxRoster)
	}
	for i := 1; i < len(r.Digests); i++ {
		if compare(r.Digests[i-1], r.Digests[i]) >= 0 {
			return fmt.Errorf("%w: the digests are not in order", ErrRoster)
		}
	}
	return nil
}

func (t *Ticket) valid() bool {
	return t.Operator.Valid() && exchange.Field(t.Role).Valid() && (t.Unit == "" || t.Unit.Valid()) && t.Salt != [32]byte{}
}

// SamePerson reports whether two tickets may be one person's: under one name, or with one key
// under two. What takes two people takes no such two.
func (t *Ticket) SamePerson(o Ticket) bool {
	return t.Operator == o.Operator || t.Key != Key{} && t.Key == o.Key
}

// Successor returns the ticket that reinstates the holder of a struck ticket as o. Its salt derives from the struck
// one's, so whoever has both can tell a reinstatement from a roster that was signed in ignorance of the suspension.
func (t *Ticket) Successor(e gm.Engine, o Operator) Ticket {
	return Ticket{Operator: o.ID, Role: o.Role, Key: o.key(), Unit: o.Unit,
		Salt: gm.Commit(e, reinstatementDomain, t.Salt[:], []byte(o.Role))}
}

// Reinstates reports whether the ticket is the Successor of one of the others.
func (t *Ticket) Reinstates(e gm.Engine, others []Ticket) bool {
	return slices.ContainsFunc(others, func(o Ticket) bool {
		return t.SamePerson(o) && o.Successor(e, Operator{Role: t.Role}).Salt == t.Salt
	})
}

// Of reports whether the ticket is the operator's in this role and unit, with this key.
func (t *Ticket) Of(o Operator) bool {
	return t.Operator == o.ID && t.Role == o.Role && t.Key == o.key() && t.Unit == o.Unit
}

func (o Operator) key() (k Key) {
	if !o.Key.IsZero() {
		k = Key(o.Key.Bytes())
	}
	return k
}

// Digest is what a roster has of the ticket.
func (t *Ticket) Digest(e gm.Engine) gm.Digest {
	who := string(t.Operator) + "\x00" + string(t.Role)
	if t.Key != (Key{}) {
		who += "\x00" + string(t.Key[:]) // which begins with 4, as no unit's name does
	}
	if t.Unit != "" {
		who += "\x00" + string(t.Unit)
	}
	return gm.Commit(e, rosterDomain, t.Salt[:], []byte(who))
}

func compare(a, b gm.Digest) int { return bytes.Compare(a[:], b[:]) }
