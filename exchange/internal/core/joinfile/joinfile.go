// Package joinfile packs the documents that a department and the sharing authority exchange into one request file and
// one reply file, when the department joins and when it renews its certificates.
package joinfile

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"unicode/utf8"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// Kind is the format of a file.
type Kind string

// The kinds. None contains a secret.
const (
	Request        Kind = "xinqiao-join-request/1"
	Reply          Kind = "xinqiao-join-reply/1"
	RenewalRequest Kind = "xinqiao-renewal-request/1"
	RenewalReply   Kind = "xinqiao-renewal-reply/1"
)

// maxSize limits a file, in bytes. A reply for 60 members has about 1 MiB.
const maxSize = 32 << 20

// File is a set of text documents by name. Names are only looked up, never used as paths.
type File struct {
	Format    Kind              `json:"format"`
	Documents map[string]string `json:"documents"`
}

// Encode returns the file as JSON. Equal files have equal encodings.
func (f File) Encode() ([]byte, error) {
	for name, text := range f.Documents {
		if !utf8.ValidString(text) {
			return nil, fmt.Errorf("%s is not UTF-8 text", name)
		}
	}
	b, err := json.MarshalIndent(f, "", "  ")
	return append(b, '\n'), err
}

// Fingerprint returns the SM3 hash of the encoded file in hexadecimal. It survives changed line endings.
func (f File) Fingerprint() (string, error) {
	b, err := f.Encode()
	sum := gm.Emmansun().Sum(b)
	return fmt.Sprintf("%x", sum[:]), err
}

// Read reads a file of the given kind.
func Read(path string, kind Kind) (File, error) {
	in, err := os.Open(path)
	if err != nil {
		return File{}, err
	}
	defer in.Close()
	b, err := io.ReadAll(io.LimitReader(in, maxSize+1))
	if err != nil {
		return File{}, err
	}
	f, err := Decode(b, kind)
	if err != nil {
		return File{}, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

// Decode is Read for a file's content.
func Decode(b []byte, kind Kind) (f File, err error) {
	if len(b) > maxSize {
		return f, fmt.Errorf("larger than %d MiB, so not a file of format %s", maxSize>>20, kind)
	}
	if err := exchange.CheckUTF8(b); err != nil {
		return f, err
	}
	if err := json.Unmarshal(exchange.Typed(b), &f); err != nil {
		return f, fmt.Errorf("damaged, or not a file of format %s: %w", kind, err)
	}
	if f.Format != kind {
		return f, fmt.Errorf("the format is %.40q, want %s", f.Format, kind)
	}
	return f, nil
}
