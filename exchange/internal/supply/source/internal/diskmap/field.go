package diskmap

import "encoding/binary"

// Append appends a field with its length to b.
func Append[T string | []byte](b []byte, field T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(field))), field...)
}

// Cut returns the first field of b, which Append must have written, and what follows it.
func Cut(b []byte) (field, rest []byte) {
	size, n := binary.Uvarint(b)
	return b[n:][:size], b[n:][size:]
}
