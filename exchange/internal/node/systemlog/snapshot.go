package systemlog

import (
	"cmp"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/server"
)

// snapshot is the content of a ledger.FactSystems.
type snapshot struct {
	Time      int64     `cbor:"1,keyasint"`           // when it took effect, Unix ms
	Systems   []system  `cbor:"2,keyasint,omitempty"` // in order of name
	Narrowing narrowing `cbor:"3,keyasint,omitzero"`
}

type system struct {
	Name        string   `cbor:"1,keyasint"`
	Credentials []string `cbor:"2,keyasint,omitempty"` // their kinds
	// Tag changes with the credentials. It is keyed, so that nobody can test a guessed token against it.
	Tag     [8]byte        `cbor:"3,keyasint"`
	Scopes  []server.Scope `cbor:"4,keyasint,omitempty"`
	Expires int64          `cbor:"5,keyasint"` // Unix seconds
	Rate    int            `cbor:"6,keyasint"`
	Unit    exchange.Unit  `cbor:"7,keyasint,omitempty"`
	// Endpoints are those in force, in order of name.
	Endpoints []endpointTag `cbor:"8,keyasint,omitempty"`
}

type tagFunc func(purpose string, data []byte) (gm.Digest, error)

func newSnapshot(systems []server.System, tag tagFunc, at time.Time) (snapshot, error) {
	snap := snapshot{Time: at.UnixMilli()}
	var list []system
	for _, s := range systems {
		one := system{Name: s.Name, Scopes: slices.Sorted(slices.Values(s.Scopes)), Expires: s.Expires.Unix(),
			Rate: s.Rate, Unit: s.Unit, Endpoints: tagsOf(s.Endpoints)}
		credentials := [][]byte{[]byte(s.Name)}
		if s.TokenHash != (gm.Digest{}) && !s.Signed {
			one.Credentials, credentials = append(one.Credentials, "token"), append(credentials, s.TokenHash[:])
		}
		if !s.Key.IsZero() {
			one.Credentials, credentials = append(one.Credentials, "key"), append(credentials, s.Key.Bytes())
		}
		if len(s.Certificates) > 0 {
			one.Credentials = append(one.Credentials, "certificate")
		}
		for _, c := range s.Certificates {
			credentials = append(credentials, c.Raw)
		}
		digest, err := tag("system", canon.MustMarshal(credentials))
		if err != nil {
			return snap, err
		}
		one.Tag = [8]byte(digest[:8])
		list = append(list, one)
	}
	snap.add(list...)
	return snap, nil
}

func (s *snapshot) add(systems ...system) {
	s.Systems = append(s.Systems, systems...)
	slices.SortFunc(s.Systems, func(a, b system) int { return cmp.Compare(a.Name, b.Name) })
}

// Size returns the bytes in which the ledger records a list of systems. It has room for ledger.MaxContent.
func Size(systems []server.System) int {
	snap, _ := newSnapshot(systems, func(string, []byte) (gm.Digest, error) { return gm.Digest{}, nil }, time.Time{})
	return len(canon.MustMarshal(snap))
}

// follows reports whether s is worth recording after an earlier snapshot. It is not if it was taken at a start, under a
// signed list that had been replaced.
func (s snapshot) follows(earlier snapshot) bool {
	if s.Narrowing.Version != earlier.Narrowing.Version {
		return s.Narrowing.Version > earlier.Narrowing.Version
	}
	return len(s.since(earlier)) > 0 || !slices.Equal(s.Narrowing.Endpoints, earlier.Narrowing.Endpoints) ||
		!slices.EqualFunc(s.Narrowing.Systems, earlier.Narrowing.Systems, governance.System.Equal)
}

// since returns the changes from an earlier snapshot, without their ledger index.
func (s snapshot) since(earlier snapshot) (changes []admin.SystemChange) {
	add := func(one system, change string, fields []string) {
		var endpoints []string
		for _, e := range one.Endpoints {
			endpoints = append(endpoints, e.Name)
		}
		changes = append(changes, admin.SystemChange{Time: time.UnixMilli(s.Time).UTC(), System: one.Name,
			Change: change, Fields: fields, Credentials: one.Credentials, Scopes: one.Scopes,
			Expires: time.Unix(one.Expires, 0).UTC(), Rate: one.Rate, Unit: one.Unit, Endpoints: endpoints})
	}
	for _, now := range s.Systems {
		if before, ok := earlier.find(now.Name); !ok {
			add(now, "added", nil)
		} else if fields := now.changedFields(before); len(fields) > 0 {
			add(now, "changed", fields)
		}
	}
	for _, before := range earlier.Systems {
		if _, ok := s.find(before.Name); !ok {
			add(before, "removed", nil)
		}
	}
	return changes
}

func (s snapshot) find(name string) (system, bool) {
	if i := slices.IndexFunc(s.Systems, func(one system) bool { return one.Name == name }); i >= 0 {
		return s.Systems[i], true
	}
	return system{}, false
}

func (s system) changedFields(before system) (fields []string) {
	for name, changed := range map[string]bool{
		"credentials": s.Tag != before.Tag,
		"scopes":      !slices.Equal(s.Scopes, before.Scopes),
		"expires":     s.Expires != before.Expires,
		"rate":        s.Rate != before.Rate,
		"unit":        s.Unit != before.Unit,
		"endpoints":   !slices.Equal(s.Endpoints, before.Endpoints),
	} {
		if changed {
			fields = append(fields, name)
		}
	}
	slices.Sort(fields)
	return fields
}
