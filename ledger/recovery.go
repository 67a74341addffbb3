package ledger

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// maxReason bounds Recovery.Reason, in bytes.
const maxReason = 1024

// Recovery is the content of a FactRecovery: the sharing authority's act by which a
// ledger goes on that has lost the majority of its voters. One node goes on as the
// only voter, from what it holds; it stands first in the frame that takes the lost
// ones' votes, and that frame is the first that this node has recorded.
//
// What was acknowledged by the lost voters alone is lost. Size and Root say from where
// the ledger goes on at least, so that everybody can see whether his own is in it.
type Recovery struct {
	Node   exchange.Dept   `cbor:"1,keyasint"` // goes on
	Size   uint64          `cbor:"2,keyasint"` // leaves that are known
	Root   gm.Digest       `cbor:"3,keyasint"` // of the tree over them
	Term   uint64          `cbor:"4,keyasint"` // of the last entry of the node's replicated log
	Index  uint64          `cbor:"5,keyasint"` // and its position
	Lost   []exchange.Dept `cbor:"6,keyasint"` // voters that are gone for good, in order of name
	Reason string          `cbor:"7,keyasint"` // as the authority writes it; public
}

// Encode returns the canonical bytes, or an error if the recovery is malformed.
func (r Recovery) Encode() ([]byte, error) {
	if err := r.check(); err != nil {
		return nil, err
	}
	return canon.Marshal(r)
}

// DecodeRecovery reads a recovery fact's content.
func DecodeRecovery(b []byte) (r Recovery, err error) {
	if err := canon.Unmarshal(b, &r); err != nil {
		return r, fmt.Errorf("%w: recovery: %w", ErrFormat, err)
	}
	return r, r.check()
}

func (r Recovery) check() error {
	bad := func(what string) error { return fmt.Errorf("%w: recovery: %s", ErrFormat, what) }
	switch {
	case !r.Node.Valid() || r.Node == exchange.Authority:
		return bad("no node that goes on")
	case r.Size == 0 || r.Index == 0 || r.Term == 0:
		return bad("its size, index or term is missing")
	case len(r.Lost) == 0 || len(r.Lost) > 16 || !slices.IsSorted(r.Lost) || len(slices.Compact(slices.Clone(r.Lost))) != len(r.Lost) || slices.Contains(r.Lost, r.Node):
		return bad("the lost voters are not listed once, in order, without the one that goes on")
	case strings.TrimSpace(r.Reason) == "" || len(r.Reason) > maxReason || strings.ContainsFunc(r.Reason, unicode.IsControl):
		return bad("no reason, or not one line")
	}
	for _, d := range r.Lost {
		if !d.Valid() || d == exchange.Authority {
			return bad("a lost voter's name is malformed")
		}
	}
	return nil
}

// RecoveryFrames returns the frames in a recovery file. The file is the recovery's frame, or, if the authority's
// certificate has expired, a list of its renewal and that frame.
func RecoveryFrames(file []byte) [][]byte {
	var frames [][]byte
	if canon.Unmarshal(file, &frames) != nil || len(frames) != 2 {
		return [][]byte{file}
	}
	return frames
}
