package ledger

import (
	"fmt"
	"maps"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
)

// A Succession is the content of a FactSuccession: everything that has moved away from one department, each with the
// department that took it over. What moves back is removed.
type Succession struct {
	Items    map[exchange.Item]exchange.Dept   `cbor:"1,keyasint,omitempty" json:"items,omitempty"`
	Matters  map[exchange.Matter]exchange.Dept `cbor:"2,keyasint,omitempty" json:"matters,omitempty"`
	Document string                            `cbor:"3,keyasint" json:"document"` // that ordered the latest change
}

// DecodeSuccession reads the content of a department's FactSuccession.
func DecodeSuccession(from exchange.Dept, content []byte) (s Succession, err error) {
	if err := canon.Unmarshal(content, &s); err != nil {
		return Succession{}, fmt.Errorf("%w: succession: %w", ErrFormat, err)
	}
	if s.Document == "" || !validMoves(from, s.Items) || !validMoves(from, s.Matters) {
		return Succession{}, fmt.Errorf("%w: succession: want a document, and valid names and successors", ErrFormat)
	}
	return s, nil
}

func validMoves[Name interface {
	comparable
	Valid() bool
}](from exchange.Dept, moves map[Name]exchange.Dept) bool {
	for name, to := range moves {
		if !name.Valid() || !to.Valid() || to == from || to == exchange.Authority {
			return false
		}
	}
	return true
}

// Successions has the successions by the department that gave something up.
type Successions map[exchange.Dept]Succession

// Successions returns all successions.
func (v *View) Successions() Successions {
	all := Successions{}
	for _, f := range v.All(FactSuccession) {
		dept := exchange.Dept(f.Key)
		all[dept], _ = DecodeSuccession(dept, f.Content) // the ledger has checked the content
	}
	return all
}

// Holder returns who holds a department's item now. That is dept itself unless the item has moved.
func (all Successions) Holder(dept exchange.Dept, item exchange.Item) exchange.Dept {
	return all.follow(dept, func(s Succession) exchange.Dept { return s.Items[item] })
}

// Lead returns who leads a department's matter now. That is dept itself unless the matter has moved.
func (all Successions) Lead(dept exchange.Dept, matter exchange.Matter) exchange.Dept {
	return all.follow(dept, func(s Succession) exchange.Dept { return s.Matters[matter] })
}

// follow returns the end of a chain. The number of steps is bounded, so that a cycle cannot hang a node.
func (all Successions) follow(dept exchange.Dept, next func(Succession) exchange.Dept) exchange.Dept {
	for range len(all) {
		to := next(all[dept])
		if to == "" {
			break
		}
		dept = to
	}
	return dept
}

// Successors lists the departments that now have any of dept's items or matters, in order of name.
func (all Successions) Successors(dept exchange.Dept) []exchange.Dept {
	found := map[exchange.Dept]bool{}
	for item := range all[dept].Items {
		found[all.Holder(dept, item)] = true
	}
	for matter := range all[dept].Matters {
		found[all.Lead(dept, matter)] = true
	}
	return slices.Sorted(maps.Keys(found))
}
