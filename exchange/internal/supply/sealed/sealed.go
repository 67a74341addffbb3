// Package sealed encrypts a stream of any length with a node's local keys.
//
// A stream is a sequence of encrypted chunks, each after its length. The last one is shorter than the others, so a
// stream that is cut off does not open.
package sealed

import (
	"encoding/binary"
	"errors"
	"io"
	"slices"
)

const chunkSize = 1 << 20

// Keys is the part of a keyring that a Stream needs.
type Keys interface {
	SealLocal(purpose string, aad, plaintext []byte) ([]byte, error)
	OpenLocal(purpose string, aad, sealed []byte) ([]byte, error)
}

// A Stream says what some content is. The content opens only with the same Purpose and Name.
type Stream struct {
	Keys    Keys
	Purpose string
	Name    []byte
}

func (s Stream) aad(chunk uint32) []byte {
	return binary.BigEndian.AppendUint32(slices.Clip(s.Name), chunk)
}

// Seal encrypts all of in to out.
func (s Stream) Seal(out io.Writer, in io.Reader) error {
	for n := uint32(0); ; n++ {
		plain, err := io.ReadAll(io.LimitReader(in, chunkSize))
		if err != nil {
			return err
		}
		chunk, err := s.Keys.SealLocal(s.Purpose, s.aad(n), plain)
		if err != nil {
			return err
		}
		_, err = out.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(chunk))), chunk...))
		if err != nil || len(plain) < chunkSize {
			return err
		}
	}
}

// Open returns a reader that decrypts in.
func (s Stream) Open(in io.Reader) io.Reader { return &reader{Stream: s, in: in} }

type reader struct {
	Stream
	in     io.Reader
	plain  []byte
	chunks uint32
	err    error // follows plain
}

func (r *reader) Read(b []byte) (int, error) {
	if len(r.plain) == 0 && r.err == nil {
		r.plain, r.err = r.nextChunk()
	}
	if len(r.plain) == 0 {
		return 0, r.err
	}
	n := copy(b, r.plain)
	r.plain = r.plain[n:]
	return n, nil
}

var errCutOff = errors.New("the encrypted file is cut off")

// nextChunk returns io.EOF with the last chunk.
func (r *reader) nextChunk() ([]byte, error) {
	var length uint32
	err := binary.Read(r.in, binary.BigEndian, &length)
	chunk := make([]byte, min(length, 2*chunkSize))
	if err == nil {
		_, err = io.ReadFull(r.in, chunk)
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, errCutOff
	} else if err != nil {
		return nil, err
	}
	plain, err := r.Keys.OpenLocal(r.Purpose, r.aad(r.chunks), chunk)
	r.chunks++
	if err == nil && len(plain) < chunkSize {
		return plain, io.EOF
	}
	return plain, err
}
