package stamp

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"

	"xinqiao/exchange/internal/core/ofd"
)

const (
	maxUnpacked = 512 << 20 // all entries, which are checked and discarded
	keptDepth   = 4         // OFD's structure lies above it, a page's drawing below
)

// An archive is the ZIP container of an OFD document. Its maps are keyed by ofd.Fold.
type archive struct {
	*ofd.Container
	sources map[string][]byte
	changed map[string][]byte
	added   map[string]string // the names of new entries
	removed map[string]bool
	lastID  uint64 // the highest object ID; MaxUnitID is often too low
}

// openArchive reads every entry, so that a wrong checksum shows.
func openArchive(ctx context.Context, doc []byte) (*archive, error) {
	c, err := ofd.Open(ctx, bytes.NewReader(doc), int64(len(doc)), maxUnpacked)
	if err != nil {
		return nil, err
	}
	a := &archive{Container: c, sources: map[string][]byte{}, changed: map[string][]byte{}, added: map[string]string{},
		removed: map[string]bool{}}
	ids := regexp.MustCompile(`ID(?:\s*=\s*["']|>)\s*(\d{1,9})\D`)
	for _, f := range c.Files {
		name := ofd.Fold(f.Name)
		if f.Flags&1 != 0 || name == "encryptions.xml" { // by ZIP, or by GM/T 0099
			return nil, ErrEncrypted
		}
		var content []byte
		if path.Ext(name) == ".xml" {
			content, err = c.Read(f)
		} else {
			err = c.Copy(io.Discard, f)
		}
		if err != nil {
			return nil, err
		}
		if earlier, ok := a.sources[name]; ok && !bytes.Equal(earlier, content) {
			return nil, ErrDamaged // readers would disagree on which entry counts
		}
		a.sources[name] = content
		for rest := content; ; {
			m := ids.FindSubmatchIndex(rest)
			if m == nil {
				break
			}
			id, _ := strconv.ParseUint(string(rest[m[2]:m[3]]), 10, 64) // nine digits fit
			a.lastID, rest = max(a.lastID, id), rest[m[1]:]
		}
	}
	return a, nil
}

func (a *archive) newID() uint64 {
	a.lastID++
	return a.lastID
}

func (a *archive) has(name string) bool {
	_, ok := a.sources[ofd.Fold(name)]
	return ok
}

// parse returns an entry as it was in the original.
func (a *archive) parse(name string) (*ofd.XML, error) {
	return ofd.ParseXML(a.sources[ofd.Fold(name)], keptDepth)
}

func (a *archive) create(name, content string) {
	a.sources[ofd.Fold(name)], a.added[ofd.Fold(name)] = []byte(content), name
}

func (a *archive) save(name string, f *ofd.XML) { a.changed[ofd.Fold(name)] = f.Bytes() }

func (a *archive) saved(name string) bool { return a.changed[ofd.Fold(name)] != nil }

// bytes returns the new container. Unchanged entries are copied without recompression.
func (a *archive) bytes() ([]byte, error) {
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	write := func(h zip.FileHeader) error {
		w, err := z.CreateHeader(&zip.FileHeader{Name: h.Name, NonUTF8: h.NonUTF8, Method: zip.Deflate})
		if err == nil {
			_, err = w.Write(a.changed[ofd.Fold(h.Name)])
		}
		return err
	}
	for _, f := range a.Files {
		var err error
		if a.saved(f.Name) {
			err = write(f.FileHeader)
		} else if !a.removed[ofd.Fold(f.Name)] {
			err = z.Copy(f)
		}
		if err != nil {
			return nil, err
		}
		if out.Len() > maxSize+ofd.MaxKept { // entries can overlap
			return nil, ErrTooLarge
		}
	}
	for _, name := range slices.Sorted(maps.Values(a.added)) {
		if err := write(zip.FileHeader{Name: name}); err != nil {
			return nil, err
		}
	}
	err := errors.Join(z.SetComment(a.Comment), z.Close())
	return out.Bytes(), err
}
