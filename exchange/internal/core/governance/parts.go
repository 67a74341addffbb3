package governance

import (
	"errors"
	"fmt"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/policy/rule"
)

// MaxOrder bounds an order, in bytes: a frame, and the parts of a baseline.
const MaxOrder = ledger.MaxFrame + 2*rule.MaxBaseline

// newBundle returns an unsigned bundle: in parts, if it is large enough for that. It refuses one that could not
// be published with its two signatures.
func newBundle(e gm.Engine, m rule.Manifest, files map[string][]byte) (rule.Signed, error) {
	if m.Kind.Divisible() && rule.TextSize(files) > rule.MaxUndivided {
		return rule.NewSignedInParts(e, m, files)
	}
	bundle, err := rule.NewSigned(e, m, files)
	if err != nil {
		return bundle, err
	}
	trial := bundle
	trial.Signatures = slices.Repeat([]rule.Signature{{Key: fmt.Sprintf("%x", [gm.PublicKeySize]byte{})}}, 2)
	if _, err := trial.Encode(); err != nil || !rule.FitsOneEntry(files) {
		return bundle, exchange.Errorf("%w: %s: %d bytes do not fit into one ledger entry",
			rule.ErrTooLarge, m.Kind, rule.TextSize(files))
	}
	return bundle, nil
}

// splitBaseline returns a change with the root of a baseline's parts in place of its content, if it is large enough for
// that. Any other change stays as it is.
func splitBaseline(e gm.Engine, c ledger.FactChange) (ledger.FactChange, [][]byte) {
	if c.Type != ledger.FactBaseline {
		return c, nil
	}
	files, _ := rule.DecodeBundle(c.Content) // nothing to split if it is malformed
	if len(files[rule.BaselineFile]) <= rule.MaxUndivided {
		return c, nil
	}
	tree := parts.OfText(e, files[rule.BaselineFile])
	c.Content = nil
	c.Commitment = tree.Root
	return c, tree.Parts
}

// BaselineContent returns a baseline as rule.EncodeBundle writes it, whether or not its fact stands in parts.
func BaselineContent(src parts.Source, f *ledger.Fact) ([]byte, error) {
	if len(f.Content) > 0 {
		return f.Content, nil
	}
	files, err := decision.BaselineFiles(src, f)
	if err != nil {
		return nil, err
	}
	return rule.EncodeBundle(files)
}

// SplitOrder returns an order's frame, and the parts that must be on the ledger before it. They follow the frame in the
// file and are not signed: the root in the frame proves them.
func SplitOrder(order []byte) (frame []byte, attached [][]byte, err error) {
	if len(order) > MaxOrder {
		return nil, nil, fmt.Errorf("%w: the file is too large", ErrOrder)
	}
	rest, err := canon.UnmarshalFirst(order, &ledger.Frame{})
	if err == nil && len(rest) > 0 {
		err = canon.Unmarshal(rest, &attached)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("%w: the file is of another kind, or damaged", ErrOrder)
	}
	return order[:len(order)-len(rest)], attached, nil
}

// BaselineTree returns the attached parts as the tree of the baseline that the entries set, or the zero tree if they
// set none in parts. It refuses parts that are damaged or incomplete.
func BaselineTree(e gm.Engine, entries []ledger.Entry, attached [][]byte) (parts.Tree, error) {
	for _, entry := range entries {
		if c := entry.Fact; c != nil && c.Type == ledger.FactBaseline && c.Commitment != (gm.Digest{}) {
			tree := parts.Tree{Root: c.Commitment, Parts: attached}
			if _, err := tree.Source(e).Text(tree.Root); err != nil {
				return parts.Tree{}, errors.Join(fmt.Errorf("%w: the file is damaged or cut short", ErrOrder), err)
			}
			return tree, nil
		}
	}
	return parts.Tree{}, nil
}
