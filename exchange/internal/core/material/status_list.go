package material

import (
	"bytes"
	"fmt"
	"slices"
	"sort"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
)

// idSize is the length of a material's id.
const idSize = 16

// MaxStatuses is how many ids fit into one fact of the ledger.
const MaxStatuses = 6000

// StatusList is what an issuer says of its licences on the ledger, by the ids of the
// materials: each list has ids of 16 bytes one behind the other, ascending, and no id
// stands in two. Of what is in none of them nothing was said, so it is valid.
type StatusList struct {
	Suspended []byte `cbor:"1,keyasint,omitempty"`
	Revoked   []byte `cbor:"2,keyasint,omitempty"`
	Replaced  []byte `cbor:"3,keyasint,omitempty"`
	// Resumed are valid again, whatever is said in older parts.
	Resumed []byte `cbor:"4,keyasint,omitempty"`
}

// stateList is one of the lists, with what it says of each of its ids.
type stateList struct {
	state exchange.LicenceState
	ids   *[]byte
}

func (s *StatusList) lists() []stateList {
	return []stateList{{exchange.LicenceSuspended, &s.Suspended}, {exchange.LicenceRevoked, &s.Revoked}, {exchange.LicenceReplaced, &s.Replaced}, {exchange.LicenceValid, &s.Resumed}}
}

// Of returns how a licence stands, and whether anything is said of it.
func (s StatusList) Of(id [16]byte) (exchange.LicenceState, bool) {
	for _, l := range s.lists() {
		if _, found := place(*l.ids, id); found {
			return l.state, true
		}
	}
	return exchange.LicenceValid, false
}

// place returns where in a list id stands, or would.
func place(ids []byte, id [16]byte) (at int, found bool) {
	n := len(ids) / idSize
	i := sort.Search(n, func(i int) bool { return bytes.Compare(ids[i*idSize:(i+1)*idSize], id[:]) >= 0 })
	return i * idSize, i < n && bytes.Equal(ids[i*idSize:(i+1)*idSize], id[:])
}

// With returns the standings in which id stands as state. An expired licence is none of them.
func (s StatusList) With(id [16]byte, state exchange.LicenceState) StatusList {
	for _, l := range s.lists() {
		at, found := place(*l.ids, id)
		switch {
		case found && l.state != state:
			*l.ids = slices.Delete(slices.Clone(*l.ids), at, at+idSize)
		case !found && l.state == state:
			*l.ids = slices.Insert(slices.Clone(*l.ids), at, id[:]...)
		}
	}
	return s
}

// Add returns the standings with what newer ones say instead.
func (s StatusList) Add(newer StatusList) StatusList {
	for _, l := range s.lists() {
		for _, n := range newer.lists() {
			*l.ids = merge(*l.ids, *n.ids, l.state == n.state)
		}
	}
	return s
}

// merge returns a sorted list with the ids of another added or removed, in linear time. It changes neither.
func merge(ids, others []byte, add bool) []byte {
	if len(others) == 0 || len(ids) == 0 && !add {
		return ids
	}
	size := len(ids)
	if add {
		size += len(others)
	}
	out := make([]byte, 0, size)
	for id := range slices.Chunk(others, idSize) {
		at := 0
		for at < len(ids) && bytes.Compare(ids[at:at+idSize], id) < 0 {
			at += idSize
		}
		out, ids = append(out, ids[:at]...), bytes.TrimPrefix(ids[at:], id)
		if add {
			out = append(out, id...)
		}
	}
	return append(out, ids...)
}

// Len returns of how many licences something is said.
func (s StatusList) Len() int {
	return (len(s.Suspended) + len(s.Revoked) + len(s.Replaced) + len(s.Resumed)) / idSize
}

// Encode returns the canonical bytes.
func (s StatusList) Encode() ([]byte, error) { return canon.Marshal(s) }

// DecodeStatusList reads what Encode wrote. What an id stands as never depends on who reads.
func DecodeStatusList(b []byte) (StatusList, error) {
	var s StatusList
	if err := canon.Unmarshal(b, &s); err != nil {
		return StatusList{}, fmt.Errorf("%w: standings: %w", ErrForm, err)
	}
	seen := make(map[[16]byte]bool, s.Len())
	for _, l := range s.lists() {
		ids := *l.ids
		if len(ids)%idSize != 0 {
			return StatusList{}, fmt.Errorf("%w: standings: half an id", ErrForm)
		}
		for at := 0; at < len(ids); at += idSize {
			id := [16]byte(ids[at : at+idSize])
			if seen[id] || at > 0 && bytes.Compare(ids[at-idSize:at], id[:]) >= 0 {
				return StatusList{}, fmt.Errorf("%w: standings: an id is out of order or stands twice", ErrForm)
			}
			seen[id] = true
		}
	}
	return s, nil
}
