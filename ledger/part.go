package ledger

import (
	"encoding/hex"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/parts"
)

// A baseline or a bundle may stand in parts. Its fact then has the tree's root as its commitment. The ledger accepts a
// part or a root only when all parts below it are there, so a document takes effect at once and whole. Parts never
// change and stay on disk; those of replaced versions cost neither memory nor start-up time.

// PartKey returns the key of the FactPart with a digest.
func PartKey(d gm.Digest) string { return hex.EncodeToString(d[:]) }

// SetPart returns the change that records an encoded part. Any member may make it: the key proves the content.
func SetPart(e gm.Engine, encoded []byte) FactChange {
	return FactChange{Type: FactPart, Key: PartKey(parts.Digest(e, encoded)), Action: Set, Content: encoded}
}

func (c *FactChange) checkPart() error {
	bare := FactChange{Type: FactPart, Key: c.Key, Action: Set, Content: c.Content}
	if !reflect.DeepEqual(*c, bare) || !partKeyForm.MatchString(c.Key) {
		return fmt.Errorf("%w: fact: a part is set, and has only its digest and its content", ErrFormat)
	}
	if _, err := parts.Decode(c.Content); err != nil {
		return fmt.Errorf("%w: fact: %w", ErrFormat, err)
	}
	return nil
}

// hasRoot reports whether c sets a document in parts.
func (c *FactChange) hasRoot() bool {
	document := c.Type == FactBaseline || c.Type == FactRules || c.Type == FactRoster || c.Type == FactMatters
	return document && c.Action == Set && c.Commitment != gm.Digest{}
}

// complete reports whether the ledger has every part that c refers to, and whether a part has its own digest as its
// key.
func (s *State) complete(c *FactChange) bool {
	missing := func(d gm.Digest) bool { return s.fact(FactPart, PartKey(d)) == nil }
	if c.Type != FactPart {
		return !c.hasRoot() || !s.checksRoots() || !missing(c.Commitment)
	}
	p, err := parts.Decode(c.Content)
	return err == nil && c.Key == PartKey(parts.Digest(s.engine, c.Content)) &&
		!slices.ContainsFunc(p.Children(), missing)
}

// decodePart returns the part in a FactPart, or parts.ErrMissing for nil.
func decodePart(f *Fact) (parts.Part, error) {
	if f == nil {
		return parts.Part{}, parts.ErrMissing
	}
	return parts.Decode(f.Content)
}

// PartSource returns the parts of the view's documents. It is valid as long as the view.
func (v *View) PartSource() parts.Source {
	if v.parts != nil && *v.parts != nil {
		return *v.parts
	}
	return func(d gm.Digest) (parts.Part, error) { return decodePart(v.immutable(FactPart, PartKey(d))) }
}

// WithParts returns a view of the past that takes its parts from src. A nil source changes nothing.
func (v *View) WithParts(src parts.Source) *View {
	with := *v
	with.parts = &src
	return &with
}

// immutable returns a fact that never changes. A view that was copied from a ledger leaves those there.
func (v *View) immutable(t FactType, key string) *Fact {
	if v.origin == nil {
		return v.Fact(t, key)
	}
	v.origin.mu.RLock()
	defer v.origin.mu.RUnlock()
	return v.origin.state.fact(t, key)
}

// PartSource returns the ledger's parts, for a root that the caller has read from a View. It must not be used inside
// Read.
func (l *Ledger) PartSource() parts.Source { return (&View{origin: l}).PartSource() }

// ProvingParts returns the indices of the parts that read takes from its source, in order.
func (l *Ledger) ProvingParts(read func(parts.Source) error) ([]uint64, error) {
	indices := map[uint64]bool{}
	stored := View{origin: l}
	err := read(func(d gm.Digest) (parts.Part, error) {
		f := stored.immutable(FactPart, PartKey(d))
		if f != nil {
			indices[f.Version-1] = true
		}
		return decodePart(f)
	})
	return slices.Sorted(maps.Keys(indices)), err
}
