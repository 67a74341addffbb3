// Package canon gives every signed or hashed object one byte form:
// deterministic CBOR (RFC 8949 section 4.2.1) with integer keys, decoded
// strictly.
//
// The rule of the house is: hash what was signed, store what was hashed. Bytes
// that were signed are kept and passed on as they are; Marshal is called once,
// by their author.
package canon

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/fxamacker/cbor/v2"
)

// Errors of Unmarshal.
var (
	// ErrMalformed reports bytes that are no value of the type that is asked for.
	ErrMalformed = errors.New("not an encoding of such an object")
	// ErrNotCanonical reports bytes that decode, but are not the one form that
	// Marshal gives their value.
	ErrNotCanonical = errors.New("not the canonical encoding of its value")
)

// MaxSize bounds what Unmarshal looks at, in bytes.
const MaxSize = 4 << 20

// modes are the one way to write objects and the one way to read them. To make these anew each
// time cost more than most objects do.
var modes = struct {
	encoding        cbor.EncMode
	decoding, known cbor.DecMode
}{must(cbor.CoreDetEncOptions().EncMode()), decoding(cbor.ExtraDecErrorUnknownField), decoding(cbor.ExtraDecErrorNone)}

func decoding(extra cbor.ExtraDecErrorCond) cbor.DecMode {
	return must(cbor.DecOptions{
		DupMapKey:         cbor.DupMapKeyEnforcedAPF,
		IndefLength:       cbor.IndefLengthForbidden,
		TagsMd:            cbor.TagsForbidden,
		ExtraReturnErrors: extra,
		MaxNestedLevels:   16,
		MaxArrayElements:  1 << 17,
		MaxMapPairs:       1 << 12,
		UTF8:              cbor.UTF8RejectInvalid,
	}.DecMode())
}

// must is for the options above, which are right or wrong for good.
func must[M any](mode M, err error) M {
	if err != nil {
		panic(err)
	}
	return mode
}

// Marshal returns the canonical bytes of v. Struct fields carry
// `cbor:"N,keyasint"` tags.
func Marshal(v any) ([]byte, error) { return modes.encoding.Marshal(v) }

// MustMarshal is Marshal for values of this module's own types, which always
// have an encoding; it panics otherwise.
func MustMarshal(v any) []byte {
	b, err := Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("canon: %T has no encoding: %v", v, err))
	}
	return b
}

// Unmarshal decodes canonical bytes into v. It refuses unknown and duplicate
// keys, indefinite lengths, tags, trailing bytes and more than MaxSize bytes with
// ErrMalformed, and any encoding but the one Marshal gives with ErrNotCanonical.
// After an error v may hold a part of what was decoded: do not use it.
func Unmarshal(b []byte, v any) error {
	if len(b) > MaxSize {
		return fmt.Errorf("%w: %d bytes, the limit is %d", ErrMalformed, len(b), MaxSize)
	}
	if err := modes.decoding.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return checkCanonical(b, v)
}

func checkCanonical(b []byte, v any) error {
	again := comparison{rest: b}
	if err := modes.encoding.NewEncoder(&again).Encode(v); err != nil {
		return err
	}
	if again.differs || len(again.rest) > 0 {
		return ErrNotCanonical
	}
	return nil
}

// UnmarshalFirst is Unmarshal for the first value of a sequence (RFC 8742), and returns the rest. MaxSize does not
// apply: the caller bounds b.
func UnmarshalFirst(b []byte, v any) (rest []byte, err error) {
	rest, err = modes.decoding.UnmarshalFirst(b, v)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return rest, checkCanonical(b[:len(b)-len(rest)], v)
}

// UnmarshalKnown decodes the fields that v has, and skips the others. It does not check that b is canonical, so the
// caller must authenticate b itself, for example by its hash.
func UnmarshalKnown(b []byte, v any) error {
	if err := modes.known.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return nil
}

// comparison is a writer that compares what it is given with what is expected,
// so that the second encoding is not kept.
type comparison struct {
	rest    []byte // still expected
	differs bool
}

// Write implements io.Writer.
func (c *comparison) Write(p []byte) (int, error) {
	if !bytes.HasPrefix(c.rest, p) {
		c.differs = true
	}
	if !c.differs {
		c.rest = c.rest[len(p):]
	}
	return len(p), nil
}
