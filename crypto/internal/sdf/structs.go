package sdf

import (
	"bytes"
	"encoding/asn1"
	"encoding/binary"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"unicode"

	"xinqiao/crypto/gm"
)

// The structures of GM/T 0018 have no padding. Integers are 32 bits in the machine's byte order. A coordinate or scalar
// is big-endian and right-aligned in a field of 64 bytes.
const (
	fieldSize  = 64
	scalarSize = 32
)

// maxPlaintext fits the smallest ciphertext buffers of libraries. A node decrypts keys of at most 48 bytes.
const maxPlaintext = 128

var errLayout = errors.New("the result is not an SM2 value in the layout of GM/T 0018, with fields of 64 bytes")

// readFields returns the two scalars at the start of b.
func readFields(b []byte) ([]byte, error) {
	const padding = fieldSize - scalarSize
	var zero [padding]byte
	if len(b) < 2*fieldSize || !bytes.HasPrefix(b, zero[:]) || !bytes.HasPrefix(b[fieldSize:], zero[:]) {
		return nil, errLayout
	}
	return slices.Concat(b[padding:fieldSize], b[fieldSize+padding:2*fieldSize]), nil
}

// parsePublicKey reads an ECCrefPublicKey: bits, x, y.
func parsePublicKey(b []byte) (gm.PublicKey, error) {
	if len(b) < 4 || binary.NativeEndian.Uint32(b) != 8*scalarSize {
		return gm.PublicKey{}, errLayout
	}
	xy, err := readFields(b[4:])
	if err != nil {
		return gm.PublicKey{}, err
	}
	return gm.ParsePublicKey(append([]byte{4}, xy...))
}

// parseSignature reads an ECCSignature: r, s.
func parseSignature(b []byte) (gm.Signature, error) {
	rs, err := readFields(b)
	if err != nil {
		return gm.Signature{}, err
	}
	return gm.Signature(rs), nil
}

// ciphertext is an SM2 ciphertext with the fields of GM/T 0009.
type ciphertext struct {
	X, Y       *big.Int
	Hash, Data []byte
}

// parseCiphertext checks what a device might not, above all that the point is on the curve.
func parseCiphertext(der []byte) (c ciphertext, err error) {
	if !gm.ValidCiphertext(der) {
		return c, gm.ErrDecrypt
	}
	if _, err := asn1.Unmarshal(der, &c); err != nil || len(c.Data) > maxPlaintext {
		return c, gm.ErrDecrypt
	}
	return c, nil
}

// marshal returns an ECCCipher: x, y, hash, length, data.
func (c ciphertext) marshal() []byte {
	b := slices.Concat(c.X.FillBytes(make([]byte, fieldSize)), c.Y.FillBytes(make([]byte, fieldSize)), c.Hash)
	return append(binary.NativeEndian.AppendUint32(b, uint32(len(c.Data))), c.Data...)
}

// describeDevice reads the vendor, model and serial number at the start of a DEVICEINFO.
func describeDevice(b []byte) (string, error) {
	if len(b) < 72 {
		return "", errLayout
	}
	text := func(field []byte) string {
		field, _, _ = bytes.Cut(field, []byte{0})
		return strings.TrimSpace(strings.Map(func(r rune) rune {
			if !unicode.IsPrint(r) {
				return -1
			}
			return r
		}, string(field)))
	}
	return fmt.Sprintf("%s, %s, %s", text(b[:40]), text(b[40:56]), text(b[56:72])), nil
}
