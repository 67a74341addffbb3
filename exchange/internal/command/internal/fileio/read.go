// Package fileio reads and writes the files that commands name: documents, keys, certificates and results.
package fileio

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// ReadSecretFile reads a small file with a key; the caller clears it.
func ReadSecretFile(path string) ([]byte, error) {
	const limit = 64 << 10
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > limit {
		return nil, exchange.Errorf("%s must be a regular file of at most %d bytes", path, limit)
	}
	return os.ReadFile(path)
}

// ReadSubject reads a subject's identifier from a file, - for standard input.
func ReadSubject(cmd *cobra.Command, file string) (string, error) {
	in, err := OpenInput(cmd, file)
	if err != nil {
		return "", err
	}
	defer in.Close()
	b, err := io.ReadAll(io.LimitReader(in, 256))
	if err == nil {
		b, err = DecodeText(file, b)
	}
	return strings.TrimSpace(string(b)), err
}

// ReadSmall reads a file that somebody else may have made.
func ReadSmall(path string) ([]byte, error) {
	const limit = 1 << 20
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err == nil && len(b) > limit {
		err = exchange.Errorf("%s: %w: more than %d bytes", path, cert.ErrFile, limit)
	}
	return b, err
}

// HashFile returns a file's SM3 in hexadecimal.
func HashFile(cmd *cobra.Command, path string) (string, error) {
	in, err := OpenInput(cmd, path)
	if err != nil {
		return "", err
	}
	defer in.Close()
	h := gm.Emmansun().NewHash()
	if _, err := io.Copy(h, in); err != nil {
		return "", exchange.Errorf("hash %s: %w", path, err)
	}
	return fmt.Sprintf("%x", h.Sum(nil)), nil
}

// OpenInput opens a file, or standard input for "-".
func OpenInput(cmd *cobra.Command, path string) (io.ReadCloser, error) {
	if path == "-" {
		return io.NopCloser(cmd.InOrStdin()), nil
	}
	return os.Open(path)
}

// ReadInput reads a whole file, or standard input for "-", up to a limit in bytes.
func ReadInput(cmd *cobra.Command, path string, limit int) ([]byte, error) {
	in, err := OpenInput(cmd, path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	b, err := io.ReadAll(io.LimitReader(in, int64(limit)+1))
	if err != nil {
		return nil, exchange.Errorf("read %s: %w", path, err)
	}
	if len(b) > limit {
		return nil, exchange.Errorf("read %s: it is over the limit of %d bytes", path, limit)
	}
	return b, nil
}

// ReadText is ReadInput for a text document: it requires UTF-8 and removes a byte order mark.
func ReadText(cmd *cobra.Command, path string, limit int) ([]byte, error) {
	content, err := ReadInput(cmd, path, limit)
	if err != nil {
		return nil, err
	}
	return DecodeText(path, content)
}

// DecodeText checks the encoding of the document at path and removes a byte order mark.
func DecodeText(path string, content []byte) ([]byte, error) {
	if err := exchange.CheckUTF8(content); err != nil {
		return nil, exchange.Errorf("%s: %w", path, err)
	}
	return exchange.Typed(content), nil
}

// ReadTextFile reads a UTF-8 file without its byte order mark.
func ReadTextFile(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return DecodeText(path, content)
}

// ParseFile reads a file with read and parses it. An error of parse gets the path as its prefix.
func ParseFile[T any](path string, read func(string) ([]byte, error), parse func([]byte) (T, error)) (v T, err error) {
	content, err := read(path)
	if err != nil {
		return v, err
	}
	if v, err = parse(content); err != nil {
		err = exchange.Errorf("%s: %w", path, err)
	}
	return v, err
}
