package disclosure

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// The types of the register's ledger statements.
const (
	typeItem     = "disclosure"
	typeTopic    = "disclosure-topic"
	typeTakedown = "disclosure-takedown"
)

// A statement is the public content of all three types.
type statement struct {
	ID      ledger.ID `cbor:"1,keyasint"`
	Version int       `cbor:"2,keyasint,omitempty"` // from 1; none in a takedown
	Until   string    `cbor:"3,keyasint,omitempty"` // as in Fields
}

// IsStatement reports whether an entry belongs to the register.
func IsStatement(e ledger.Entry) bool {
	s := e.Statement
	return s != nil && (s.Type == typeItem || s.Type == typeTopic || s.Type == typeTakedown)
}

// An Item is what the ledger says about a register item or the outcome of a topic request.
type Item struct {
	ID         string
	Department exchange.Dept
	Topic      bool
	Versions   []Version // oldest first; never empty
	TakenDown  time.Time // zero unless its texts were deleted
}

// A Version is one publication of an item.
type Version struct {
	Number    int
	Hash      gm.Digest
	Index     uint64    // of its ledger entry
	Published time.Time // ledger time
	End       time.Time // the first instant after its period; zero for a topic
}

// Latest returns the current version.
func (i Item) Latest() Version { return i.Versions[len(i.Versions)-1] }

// Live reports whether the item has not been taken down.
func (i Item) Live() bool { return i.TakenDown.IsZero() }

// Stale reports whether the period of a live register item has ended.
func (i Item) Stale(now time.Time) bool { return !i.Topic && i.Live() && !now.Before(i.Latest().End) }

// An Index holds the items by ID.
type Index map[string]Item

// Apply adds an entry, and reports whether that changed the index. Only the department that published an item's first
// version can add the next or take it down, so applying an entry twice changes nothing.
func (x Index) Apply(t ledger.VerifiedLeaf) bool {
	var s statement
	if !IsStatement(t.Entry) || t.Leaf.Result != ledger.Committed ||
		canon.Unmarshal(t.Entry.Statement.Content, &s) != nil {
		return false
	}
	kind := t.Entry.Statement.Type
	item, known := x[s.ID.String()]
	if !known {
		item = Item{ID: s.ID.String(), Department: t.Entry.Author, Topic: kind == typeTopic}
	}
	switch {
	case item.Department != t.Entry.Author || !item.Live():
		return false
	case kind == typeTakedown && known:
		item.TakenDown = t.Leaf.At()
	case kind != typeTakedown && item.Topic == (kind == typeTopic) && s.Version == len(item.Versions)+1:
		item.Versions = append(item.Versions, Version{Number: s.Version, Hash: t.Entry.Statement.Commitment,
			Index: t.Index, Published: t.Leaf.At(), End: periodEnd(s.Until)})
	default:
		return false
	}
	x[item.ID] = item
	return true
}

// Sorted lists the items, the most recently published first.
func (x Index) Sorted() []Item {
	return slices.SortedFunc(maps.Values(x), func(a, b Item) int {
		return cmp.Compare(b.Latest().Index, a.Latest().Index)
	})
}
