package vaultdir

import (
	"bytes"
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/supply/lookup"
)

// These end the names of the files that change: a subject's single record of an item, and their rows.
const (
	RecordSuffix = ".rec"
	RowsSuffix   = ".rows"
)

// MaxBody bounds the encrypted content of such a file.
const MaxBody = canon.MaxSize + 4096

// Such a file is
//
//	"XQV1" | version number (8) | keyed tag of name, number and SM3 of the body (32) | body
//
// or, up to release 0.3.0, only the body, which never begins with a letter. An empty body stands for a deleted record.
const (
	magic      = "XQV1"
	headerSize = len(magic) + 8 + gm.HashSize
	partial    = 0 // the number of a file under repair
)

// A Version identifies the content of a file. Its number is 0 without a header.
type Version struct {
	Number uint64
	Sum    gm.Digest // of the body
}

// Versioned reads and writes the files that change. It is safe for concurrent use.
type Versioned struct {
	Dir    *Dir
	Engine gm.Engine
	Keys   interface {
		LocalTag(purpose string, data []byte) (gm.Digest, error)
	}
}

func (f Versioned) header(name string, v Version) ([]byte, error) {
	start := binary.BigEndian.AppendUint64([]byte(magic), v.Number)
	tag, err := f.Keys.LocalTag("vault version", slices.Concat(start, v.Sum[:], []byte(name)))
	return append(start, tag[:]...), err
}

// ReadVersion returns a file's body and version. With lookup.ErrDamaged, it returns the body that it found.
func (f Versioned) ReadVersion(name string) (body []byte, v Version, err error) {
	file, err := os.Open(f.Dir.Path(name))
	if err != nil {
		return nil, v, err
	}
	defer file.Close()
	if filepath.Ext(name) == ItemSuffix { // it only has to exist
		return nil, v, nil
	}
	content, err := io.ReadAll(io.LimitReader(file, int64(headerSize+MaxBody+1)))
	if err != nil {
		return nil, v, err
	}
	damaged := fmt.Errorf("%w: %s was modified or is incomplete", lookup.ErrDamaged, Sharded(name))
	if len(content) < headerSize || len(content) > headerSize+MaxBody {
		return nil, v, damaged
	}
	if !bytes.HasPrefix(content, []byte(magic)) {
		return content, Version{Sum: f.Engine.Sum(content)}, nil
	}
	body = content[headerSize:]
	v = Version{binary.BigEndian.Uint64(content[len(magic):]), f.Engine.Sum(body)}
	header, err := f.header(name, v)
	if err == nil && (v.Number == partial || subtle.ConstantTimeCompare(header, content[:headerSize]) == 0) {
		return body, Version{}, damaged
	}
	return body, v, err
}

// WriteVersion replaces a file by one whose number is above both the file's and newest. It is durable after Dir.Sync.
func (f Versioned) WriteVersion(name string, body []byte, newest uint64) (Version, error) {
	_, old, _ := f.ReadVersion(name) // a missing or damaged file has the number 0
	// The time also puts it above the versions that a restored node has forgotten.
	return f.write(name, body, max(old.Number+1, newest+1, uint64(time.Now().UnixMicro())))
}

// WritePartial replaces a file by one that every read refuses.
func (f Versioned) WritePartial(name string, body []byte) error {
	_, err := f.write(name, body, partial)
	return err
}

func (f Versioned) write(name string, body []byte, number uint64) (Version, error) {
	v := Version{number, f.Engine.Sum(body)}
	header, err := f.header(name, v)
	if err != nil {
		return v, err
	}
	return v, f.Dir.Replace(f.Dir.Path(name), append(header, body...))
}

// Read is ReadVersion for a program that has no manifest.
func (f Versioned) Read(name string) ([]byte, error) {
	body, _, err := f.ReadVersion(name)
	return body, err
}

// Write is WriteVersion for a program that has no manifest.
func (f Versioned) Write(name string, body []byte) error {
	_, err := f.WriteVersion(name, body, 0)
	return err
}

// Names lists the records and item markers in a subdirectory, or at the top if shard is empty.
func (f Versioned) Names(shard string) (names []string, err error) {
	entries, err := os.ReadDir(filepath.Join(f.Dir.root, shard))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		name := e.Name()
		if Sharded(name) != name && slices.Contains([]string{RecordSuffix, RowsSuffix, ItemSuffix}, name[tagDigits:]) {
			names = append(names, name)
		}
	}
	return names, err
}
