package ledger

import (
	"encoding/hex"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// With FeatureLiveLimits, a struck digest is no longer added to its roster's fact, which every node has in memory.
// It gets a record of its own on disk, so there is room for any number of them.

// factStruck is the type of those records. They follow from strikes, and no entry has this type.
const factStruck FactType = 255

func struckKey(dept string, digest gm.Digest) string {
	return dept + " " + hex.EncodeToString(digest[:])
}

// strikesOnDisk reports whether c is a strike that leaves records instead of extending Fact.Struck.
func (s *State) strikesOnDisk(c *FactChange) bool {
	return c.Action == Strike && s.hasLiveLimits()
}

// takeStrikes records the digests that a committed entry has struck for the first time.
func (s *State) takeStrikes(n *newLeaf) {
	c := n.entry.Fact
	for digest := range slices.Chunk(c.Content, gm.HashSize) {
		key := struckKey(c.Key, gm.Digest(digest))
		if s.fact(factStruck, key) == nil {
			f := &Fact{Type: factStruck, Key: key, Version: n.index + 1, Time: n.leaf.At()}
			s.facts.put(f)
			n.struck = append(n.struck, f)
		}
	}
}

// StruckAt returns the version of a roster that first struck a digest, or 0 if it is not struck in this version.
func (v *View) StruckAt(roster *Fact, digest gm.Digest) uint64 {
	if roster == nil {
		return 0
	}
	if i := slices.IndexFunc(roster.Struck, func(s Struck) bool { return s.Digest == digest }); i >= 0 {
		return roster.Struck[i].Version
	}
	if f := v.immutable(factStruck, struckKey(roster.Key, digest)); f != nil && f.Version <= roster.Version {
		return f.Version
	}
	return 0
}

// Struck returns every digest that was ever struck out of a department's rosters, in no particular order and possibly
// twice. Its time grows with their number.
func (v *View) Struck(dept exchange.Dept) (digests []gm.Digest) {
	roster := v.Fact(FactRoster, string(dept))
	if roster == nil {
		return nil
	}
	for _, s := range roster.Struck {
		digests = append(digests, s.Digest)
	}
	add := func(key string) {
		text, own := strings.CutPrefix(key, roster.Key+" ")
		if digest, err := hex.DecodeString(text); own && err == nil && len(digest) == gm.HashSize {
			digests = append(digests, gm.Digest(digest))
		}
	}
	for key := range v.state.facts[factStruck] {
		add(key)
	}
	if v.state.disk == nil {
		return digests
	}
	err := eachStoredRecord(v.state.disk, factStruck, roster.Key+" ", func(key, _ []byte) error {
		add(string(key[1:]))
		return nil
	})
	if err != nil {
		v.state.cache.fail(err)
	}
	return digests
}
