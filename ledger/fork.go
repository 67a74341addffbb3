package ledger

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

const (
	// FormatFork names the form of a fork file.
	FormatFork = "xinqiao-fork/1"
	// MaxFork bounds a fork file, in bytes: two notes and the certificates of all
	// who signed them.
	MaxFork = 1 << 20
)

// ErrNoFork reports two heads that can both be true: nothing is wrong with whoever
// signed them.
var ErrNoFork = errors.New("the two checkpoints do not conflict")

// A Fork is two signed heads of one ledger that cannot both be true. No honest
// department signs both, whatever others have shown it: a signature under each is
// a conviction. A signature under one alone is not, for its maker may have been
// misled.
type Fork struct {
	Format   string          `json:"format"`
	Origin   string          `json:"origin"`
	Convicts []exchange.Dept `json:"convicts"` // who signed both, in order of name
	First    string          `json:"first"`    // a note, of the smaller tree where sizes differ
	Second   string          `json:"second"`
	// Where sizes differ, hashes alone show the contradiction: Prefix, hexadecimal,
	// is the root that the second tree has at the first one's size, and Path the
	// consistency proof from it to the second root. It is not the first root.
	Prefix string   `json:"prefix,omitempty"`
	Path   []string `json:"path,omitempty"`
	// Certificates of those who signed, DER, in order of bytes.
	Certificates [][]byte `json:"certificates"`
}

// Encode returns the fork file.
func (f Fork) Encode() ([]byte, error) {
	b, err := json.MarshalIndent(f, "", "  ")
	return append(b, '\n'), err
}

// ParseFork reads a fork file in its one form and returns its heads. It says
// nothing about signatures, nor whether the heads contradict each other; any
// failure is ErrFormat.
func ParseFork(b []byte) (f Fork, first, second checkpoint.Note, err error) {
	bad := func(err error) (Fork, checkpoint.Note, checkpoint.Note, error) {
		return Fork{}, checkpoint.Note{}, checkpoint.Note{}, fmt.Errorf("%w: fork: %w", ErrFormat, err)
	}
	if len(b) > MaxFork {
		return bad(fmt.Errorf("over %d bytes", MaxFork))
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&f); err != nil {
		return bad(err)
	}
	if _, err := d.Token(); err != io.EOF {
		return bad(errors.New("unexpected data after the JSON value"))
	}
	again, err := f.Encode()
	if err != nil || !bytes.Equal(again, b) {
		return bad(errors.New("not in canonical form"))
	}
	if f.Format != FormatFork {
		return bad(fmt.Errorf("format %q: want %q", f.Format, FormatFork))
	}
	if first, err = checkpoint.Parse([]byte(f.First)); err != nil {
		return bad(err)
	}
	if second, err = checkpoint.Parse([]byte(f.Second)); err != nil {
		return bad(err)
	}
	if first.Origin != f.Origin || second.Origin != f.Origin {
		return bad(errors.New("a checkpoint is from a different ledger"))
	}
	return f, first, second, nil
}

// Contradicts returns nil when hashes show that first and second, the heads of f,
// cannot both be true, ErrNoFork when they can, and ErrFormat for a proof of
// another shape.
func (f Fork) Contradicts(e gm.Engine, first, second checkpoint.Checkpoint) error {
	if first.Size == second.Size {
		switch {
		case f.Prefix != "" || len(f.Path) > 0:
			return fmt.Errorf("%w: fork: unexpected proof for checkpoints of equal size", ErrFormat)
		case first.Root == second.Root:
			return ErrNoFork
		}
		return nil
	}
	digest := func(s string) (gm.Digest, error) {
		b, err := hex.DecodeString(s)
		if err != nil || len(b) != gm.HashSize || hex.EncodeToString(b) != s {
			return gm.Digest{}, fmt.Errorf("%w: fork: a hash is malformed", ErrFormat)
		}
		return gm.Digest(b), nil
	}
	prefix, err := digest(f.Prefix)
	if err != nil {
		return err
	}
	path := make([]gm.Digest, len(f.Path))
	for i, s := range f.Path {
		if path[i], err = digest(s); err != nil {
			return err
		}
	}
	if first.Size > second.Size {
		return fmt.Errorf("%w: fork: the smaller checkpoint must come first", ErrFormat)
	}
	if err := merkle.VerifyConsistency(e, first.Size, second.Size, path, prefix, second.Root); err != nil {
		return fmt.Errorf("%w: fork: %w", ErrFormat, err)
	}
	if prefix == first.Root {
		return ErrNoFork
	}
	return nil
}

// Convicted lists who cosigned both notes, in order of name. The cosignatures must
// have been verified.
func Convicted(first, second checkpoint.Note) []exchange.Dept {
	both := []exchange.Dept{}
	for _, c := range first.Cosignatures {
		if signedBy(second, c.Name) && !slices.Contains(both, exchange.Dept(c.Name)) {
			both = append(both, exchange.Dept(c.Name))
		}
	}
	slices.Sort(both)
	return both
}

func signedBy(n checkpoint.Note, name string) bool {
	return slices.ContainsFunc(n.Cosignatures, func(c checkpoint.Cosignature) bool { return c.Name == name })
}

// newFork makes the file of two notes, the larger of which, where sizes differ,
// has prefix at the first one's size, as path shows.
func newFork(first, second checkpoint.Note, prefix gm.Digest, path []gm.Digest, certs [][]byte) Fork {
	f := Fork{Format: FormatFork, Origin: first.Origin, Convicts: Convicted(first, second), First: string(first.Encode()),
		Second: string(second.Encode()), Certificates: certs}
	if first.Size != second.Size {
		f.Prefix = hex.EncodeToString(prefix[:])
		for _, h := range path {
			f.Path = append(f.Path, hex.EncodeToString(h[:]))
		}
	}
	return f
}
