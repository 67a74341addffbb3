package rfc3161

import (
	"bytes"
	"encoding/asn1"
	"errors"
)

const (
	maxDepth    = 32
	constructed = 0x20
	indefinite  = 0x80
)

var errBER = errors.New("not ASN.1, or truncated")

// toDER rewrites one BER value with definite lengths and unsplit octet strings. Package pkcs7 reads BER too, but must
// not see unchecked input: it lets an element overrun its parent, which can take exponential time.
func toDER(ber []byte) ([]byte, error) {
	if len(ber) > MaxSize {
		return nil, failure(ErrInvalid, "larger than %d KiB", MaxSize>>10)
	}
	value, rest, err := readBER(ber, 0)
	if err != nil || len(rest) > 0 {
		return nil, failure(ErrInvalid, "%v", errBER)
	}
	return asn1.Marshal(value)
}

func readBER(in []byte, depth int) (value asn1.RawValue, rest []byte, err error) {
	if len(in) < 2 || in[0]&0x1f == 0x1f || depth > maxDepth {
		return value, nil, errBER
	}
	value = asn1.RawValue{Class: int(in[0] >> 6), Tag: int(in[0] & 0x1f), IsCompound: in[0]&constructed != 0}
	open := value.IsCompound && in[1] == indefinite
	body := in[2:]
	if !open {
		if body, rest, err = splitDefinite(in[1], body); err != nil {
			return value, nil, err
		}
	}
	if !value.IsCompound {
		value.Bytes = body
		return value, rest, nil
	}
	value.IsCompound = in[0] != constructed|asn1.TagOctetString
	for open || len(body) > 0 {
		if open && bytes.HasPrefix(body, []byte{0, 0}) {
			return value, body[2:], nil
		}
		var child asn1.RawValue
		if child, body, err = readBER(body, depth+1); err != nil {
			return value, nil, err
		}
		part := child.Bytes
		if value.IsCompound {
			if part, err = asn1.Marshal(child); err != nil {
				return value, nil, err
			}
		}
		value.Bytes = append(value.Bytes, part...)
	}
	return value, rest, nil
}

// splitDefinite returns an element's content, given the first byte of its length and what follows that byte.
func splitDefinite(first byte, in []byte) (body, rest []byte, err error) {
	length := int(first)
	if first >= indefinite {
		size := length - indefinite
		if size == 0 || size > len(in) {
			return nil, nil, errBER
		}
		length = 0
		for _, b := range in[:size] {
			length = min(length<<8|int(b), MaxSize+1)
		}
		in = in[size:]
	}
	if length > len(in) {
		return nil, nil, errBER
	}
	return in[:length], in[length:], nil
}
