package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"xinqiao/crypto/gm"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
)

// partsAtOnce is how many parts may share a frame. Evidence carries a hash for each entry in the frame of a part that
// it needs, and exchanges wait for the frame.
const partsAtOnce = 32

// AppendParts records the parts of a tree that the ledger does not have yet, children first. They have no effect until
// a fact names their root, so an interrupted call can simply be repeated.
func (h *Host) AppendParts(ctx context.Context, tree parts.Tree) error {
	if len(tree.Parts) == 0 {
		return nil
	}
	levels, err := h.missingParts(tree)
	if err != nil {
		return err
	}
	for _, level := range levels {
		for batch := range slices.Chunk(level, partsAtOnce) {
			errs := make([]error, len(batch))
			var appends sync.WaitGroup
			for i, encoded := range batch {
				appends.Go(func() { errs[i] = h.appendPart(ctx, encoded) })
			}
			appends.Wait()
			if err := cmp.Or(errs...); err != nil {
				return fmt.Errorf("record a part: %w", err)
			}
		}
	}
	return nil
}

// missingParts returns the missing parts under the tree's root, in levels that depend only on earlier ones.
func (h *Host) missingParts(tree parts.Tree) (levels [][][]byte, err error) {
	encoded := map[gm.Digest][]byte{}
	for _, p := range tree.Parts {
		encoded[parts.Digest(h.ID.Engine, p)] = p
	}
	stored := h.Ledger.PartSource()
	heights := map[gm.Digest]int{} // 0 for a part that the ledger has, and with it all below
	var visit func(gm.Digest) int
	visit = func(digest gm.Digest) int {
		if height, seen := heights[digest]; seen {
			return height
		}
		if _, missing := stored(digest); missing == nil {
			return 0
		}
		p, malformed := parts.Decode(encoded[digest])
		err = errors.Join(err, malformed)
		below := 0
		for _, child := range p.Children() {
			below = max(below, visit(child))
		}
		if below == len(levels) {
			levels = append(levels, nil)
		}
		levels[below] = append(levels[below], encoded[digest])
		heights[digest] = below + 1
		return below + 1
	}
	visit(tree.Root)
	return levels, err
}

func (h *Host) appendPart(ctx context.Context, encoded []byte) error {
	change := ledger.SetPart(h.ID.Engine, encoded)
	result, err := h.appendChange(ctx, &change)
	if result == ledger.Stale { // it was recorded meanwhile
		return nil
	}
	return err
}
