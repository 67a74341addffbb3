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
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"
)

const (
	maxUnpacked = 512 << 20 // all entries, which are checked and discarded
	maxXML      = 64 << 20  // the XML entries, which are kept
)

// An archive is the ZIP container of an OFD document. Its maps are keyed by foldName.
type archive struct {
	zip     *zip.Reader
	sources map[string][]byte
	changed map[string][]byte
	added   map[string]string // the names of new entries
	lastID  uint64            // the highest object ID; MaxUnitID is often too low
}

// foldName makes the spellings of one path equal: writers on Windows mix case and separators, and name entries in GBK.
func foldName(name string) string {
	if !utf8.ValidString(name) {
		name, _ = simplifiedchinese.GB18030.NewDecoder().String(name) // it replaces what it cannot decode
	}
	return strings.ToLower(resolve("", name))
}

// resolve returns the path that a location in the file from refers to.
func resolve(from, location string) string {
	location = strings.ReplaceAll(location, `\`, "/")
	if !strings.HasPrefix(location, "/") {
		location = path.Join("/", path.Dir(from), location)
	}
	return path.Clean(location)[1:]
}

// openArchive reads every entry, so that a wrong checksum shows.
func openArchive(ctx context.Context, doc []byte) (*archive, error) {
	z, err := zip.NewReader(bytes.NewReader(doc), int64(len(doc)))
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // nothing is unpacked to a disk
		return nil, err
	}
	z.File = slices.DeleteFunc(z.File, func(f *zip.File) bool { return strings.HasSuffix(f.Name, "/") })
	a := &archive{zip: z, sources: map[string][]byte{}, changed: map[string][]byte{}, added: map[string]string{}}
	ids := regexp.MustCompile(`ID(?:\s*=\s*["']|>)\s*(\d{1,9})\D`)
	var unpacked, kept uint64
	for _, f := range z.File {
		name := foldName(f.Name)
		if f.Flags&1 != 0 || name == "encryptions.xml" { // by ZIP, or by GM/T 0099
			return nil, ErrEncrypted
		}
		var content bytes.Buffer
		to, size := io.Discard, min(f.UncompressedSize64, maxUnpacked+1)
		if path.Ext(name) == ".xml" {
			to, kept = &content, kept+size
		}
		if unpacked += size; unpacked > maxUnpacked || kept > maxXML {
			return nil, ErrTooLarge
		}
		r, err := f.Open()
		if err != nil {
			return nil, err
		}
		if _, err := io.Copy(to, r); errors.Join(err, r.Close(), ctx.Err()) != nil {
			return nil, ErrDamaged
		}
		if earlier, ok := a.sources[name]; ok && !bytes.Equal(earlier, content.Bytes()) {
			return nil, ErrDamaged // readers would disagree on which entry counts
		}
		a.sources[name] = content.Bytes()
		for rest := content.Bytes(); ; {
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
	_, ok := a.sources[foldName(name)]
	return ok
}

// locate resolves a location. Some writers omit the leading slash of an absolute one.
func (a *archive) locate(from, location string) string {
	if name := resolve(from, location); a.has(name) || !a.has(location) {
		return name
	}
	return resolve("", location)
}

// parse returns an entry as it was in the original.
func (a *archive) parse(name string) (*xmlFile, error) { return parseXML(a.sources[foldName(name)]) }

func (a *archive) create(name, content string) {
	a.sources[foldName(name)], a.added[foldName(name)] = []byte(content), name
}

func (a *archive) save(name string, f *xmlFile) { a.changed[foldName(name)] = f.bytes() }

func (a *archive) saved(name string) bool { return a.changed[foldName(name)] != nil }

// bytes returns the new container. Unchanged entries are copied without recompression.
func (a *archive) bytes() ([]byte, error) {
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	write := func(h zip.FileHeader) error {
		w, err := z.CreateHeader(&zip.FileHeader{Name: h.Name, NonUTF8: h.NonUTF8, Method: zip.Deflate})
		if err == nil {
			_, err = w.Write(a.changed[foldName(h.Name)])
		}
		return err
	}
	for _, f := range a.zip.File {
		var err error
		if a.saved(f.Name) {
			err = write(f.FileHeader)
		} else {
			err = z.Copy(f)
		}
		if err != nil {
			return nil, err
		}
		if out.Len() > MaxSize+maxXML { // entries can overlap
			return nil, ErrTooLarge
		}
	}
	for _, name := range slices.Sorted(maps.Values(a.added)) {
		if err := write(zip.FileHeader{Name: name}); err != nil {
			return nil, err
		}
	}
	err := errors.Join(z.SetComment(a.zip.Comment), z.Close())
	return out.Bytes(), err
}
