package decision

import (
	"bytes"
	"errors"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/memo"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// errNoRoster: the administrators have signed no roster that is in force.
var errNoRoster = errors.New("no valid roster")

// roster returns a roster of those among the people whom a department lets ask, and names the strikes that took any of
// them off. Its error is errNoRoster, unless the view lacks a part.
func (rd *Reader) roster(v *ledger.View, dept exchange.Dept, reading *Reading, people ...authority.Ticket) (
	authority.Roster, error) {
	f := v.Fact(ledger.FactRoster, string(dept))
	var digests []gm.Digest
	struck := map[gm.Digest]bool{}
	for _, p := range people {
		digest := p.Digest(rd.engine)
		digests = append(digests, digest)
		if version := v.StruckAt(f, digest); version != 0 {
			struck[digest] = true
			reading.name(ledger.Named{Type: f.Type, Key: f.Key, Version: version})
		}
	}
	if !f.In(v.Now()) {
		return authority.Roster{}, errNoRoster
	}
	serving := authority.Roster{Suite: gm.Suite}
	slices.SortFunc(digests, compareDigests)
	for _, digest := range slices.Compact(digests) {
		listed, err := rd.lists(v, f, digest)
		if errors.Is(err, parts.ErrMissing) {
			return authority.Roster{}, err
		}
		if err != nil {
			return authority.Roster{}, errNoRoster
		}
		if listed && !struck[digest] {
			serving.Digests = append(serving.Digests, digest)
		}
	}
	return serving, nil
}

// lists reports whether a roster that is in force has a digest, struck or not.
func (rd *Reader) lists(v *ledger.View, f *ledger.Fact, digest gm.Digest) (bool, error) {
	h, err := rd.head(v, f)
	if err != nil {
		return false, err
	}
	if !h.inParts() {
		whole, err := parse(&rd.mu, &rd.rosters, f, [2]uint64{}, func([]byte) (authority.Roster, error) {
			return authority.DecodeRoster(h.files[rule.RosterFile])
		})
		_, found := slices.BinarySearchFunc(whole.Digests, digest, compareDigests)
		return found, err
	}
	data, err := rd.rosterSource(v).Find(h.root, digest)
	for listed := range slices.Chunk(data, gm.HashSize) {
		if bytes.Equal(listed, digest[:]) {
			return true, nil
		}
	}
	return false, err
}

// rosterSource is the view's source behind a cache: every request reads the top of the same tree.
func (rd *Reader) rosterSource(v *ledger.View) parts.Source {
	return func(digest gm.Digest) (parts.Part, error) {
		return memo.Get(&rd.rosterParts, digest, func() (parts.Part, int, error) {
			p, err := v.PartSource()(digest)
			return p, len(p.Data) + gm.HashSize*(len(p.Branches)+len(p.Sequence)), err
		})
	}
}

func compareDigests(a, b gm.Digest) int { return bytes.Compare(a[:], b[:]) }

// Serves reports whether somebody is on a department's roster and not struck off it, as a decision
// would find, and whether any roster is in force.
func (rd *Reader) Serves(v *ledger.View, dept exchange.Dept, t authority.Ticket) (serves, rostered bool) {
	r, err := rd.roster(v, dept, &Reading{}, t)
	return r.Holds(rd.engine, t), err == nil
}
