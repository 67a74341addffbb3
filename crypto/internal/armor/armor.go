// Package armor removes the text encodings in which other tools write keys, certificates and signatures.
package armor

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"slices"
	"unicode/utf16"
)

// ErrPKCS12 explains how to convert a PKCS #12 file.
var ErrPKCS12 = errors.New("it is a PKCS #12 (PFX) file; extract the key with " +
	"`openssl pkcs12 -in FILE -nocerts -noenc -out key.pem` and the certificates with " +
	"`openssl pkcs12 -in FILE -nokeys -out certs.pem` (add -legacy for an old file)")

// Text returns a text file as UTF-8 without byte order marks. UTF-16 is recognised by its mark.
// The result is a copy, and is meaningless for binary input.
func Text(file []byte) []byte {
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if len(file) < 2 || len(file)%2 != 0 || order.Uint16(file) != 0xfeff {
			continue
		}
		units := make([]uint16, len(file)/2)
		for i := range units {
			units[i] = order.Uint16(file[2*i:])
		}
		file = []byte(string(utf16.Decode(units)))
	}
	return bytes.ReplaceAll(file, []byte("\ufeff"), nil) // concatenated files have several
}

// Decode decodes hexadecimal or base64 text, ignoring white space. It returns any other input unchanged, with false.
// Text of hexadecimal digits alone is never read as base64.
func Decode(file []byte) (data []byte, encoded bool) {
	text := slices.DeleteFunc(Text(file), func(b byte) bool { return b == ' ' || '\t' <= b && b <= '\r' })
	defer clear(text)
	digits := bytes.ReplaceAll(bytes.TrimPrefix(text, []byte("0x")), []byte(":"), nil)
	defer clear(digits)
	switch data, err := hex.AppendDecode(nil, digits); {
	case err == nil:
		return data, true
	case errors.Is(err, hex.ErrLength):
		return file, false
	}
	for _, encoding := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
		if data, err := encoding.AppendDecode(nil, bytes.TrimRight(text, "=")); err == nil {
			return data, true
		}
	}
	return file, false
}

// IsPKCS12 reports whether ber starts like a PFX (RFC 7292): version 3, then a sequence.
func IsPKCS12(ber []byte) bool { return bytes.HasPrefix(sequenceBody(ber), []byte{2, 1, 3, 0x30}) }

// IsPKCS7 reports whether ber starts like a ContentInfo (RFC 2315, GM/T 0010): with an object identifier.
func IsPKCS7(ber []byte) bool { return bytes.HasPrefix(sequenceBody(ber), []byte{6}) }

// sequenceBody skips the header of a SEQUENCE. The length may be indefinite, as Java libraries write it.
func sequenceBody(ber []byte) []byte {
	if len(ber) < 2 || ber[0] != 0x30 {
		return nil
	}
	lengthBytes := max(0, int(ber[1])-0x80)
	return ber[min(len(ber), 2+lengthBytes):]
}
