package verify

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
)

// Limits of an evidence file. A reader allocates no more than they say.
const (
	maxArchive = 256 << 20 // bytes, but for files of parts, which are read piece by piece
	maxFiles   = 20_000
)

// fileName holds names to plain paths that mean the same on every system.
var fileName = regexp.MustCompile(`^([a-z]+/)?[a-z0-9][a-z0-9-]*\.[a-z]+$`)

// inParts reports whether a file may be larger than memory.
func inParts(name string) bool { return strings.HasSuffix(name, ".parts") }

// The zip structures of APPNOTE 4.3 in the one form used here: stored, no
// flags, no extra fields, no comments, dated 1980-01-01.
const (
	zipLocal, zipCentral, zipEnd = 0x04034b50, 0x02014b50, 0x06054b50

	zipVersion     = 20
	zipDate        = 1<<5 | 1
	zipCentralSize = 46 // without the name
	zipEndSize     = 22
)

// errTooLarge reports files that no evidence file can hold.
var errTooLarge = errors.New("the evidence file would exceed the limit of 4 GiB")

// member is a file of an archive, whose content is asked for when its turn comes.
type member struct {
	name  string
	size  uint32
	crc   uint32
	write func(io.Writer) error
}

func (m member) common() []byte {
	le := binary.LittleEndian
	b := le.AppendUint16(nil, zipVersion)
	b = le.AppendUint16(b, 0) // flags
	b = le.AppendUint16(b, 0) // stored
	b = le.AppendUint16(b, 0) // time
	b = le.AppendUint16(b, zipDate)
	b = le.AppendUint32(b, m.crc)
	b = le.AppendUint32(b, m.size)
	b = le.AppendUint32(b, m.size)
	b = le.AppendUint16(b, uint16(len(m.name)))
	return le.AppendUint16(b, 0) // extra field
}

// local is what stands in front of the content.
func (m member) local() []byte {
	b := append(binary.LittleEndian.AppendUint32(nil, zipLocal), m.common()...)
	return append(b, m.name...)
}

// central is the member's entry in the directory.
func (m member) central(offset uint32) []byte {
	b := binary.LittleEndian.AppendUint32(nil, zipCentral)
	b = append(binary.LittleEndian.AppendUint16(b, zipVersion), m.common()...)
	b = append(b, make([]byte, 2+2+2+4)...) // comment, disk, attributes
	return append(binary.LittleEndian.AppendUint32(b, offset), m.name...)
}

// zipTail is the end record.
func zipTail(members, central int, offset uint32) []byte {
	le := binary.LittleEndian
	b := le.AppendUint32(nil, zipEnd)
	b = append(b, 0, 0, 0, 0) // disks
	b = le.AppendUint16(b, uint16(members))
	b = le.AppendUint16(b, uint16(members))
	b = le.AppendUint32(b, uint32(central))
	b = le.AppendUint32(b, offset)
	return le.AppendUint16(b, 0) // comment
}

// WriteZip returns the canonical archive of files: sorted by name, stored. The
// same files give the same bytes with every version of this program, which is
// why it does not use archive/zip.
func WriteZip(files map[string][]byte) []byte {
	var out bytes.Buffer
	var members []member
	for name, b := range files {
		members = append(members, inMemory(name, b))
	}
	_ = writeZip(&out, members) // memory takes it
	return out.Bytes()
}

func inMemory(name string, b []byte) member {
	return member{name, uint32(len(b)), crc32.ChecksumIEEE(b), func(w io.Writer) error { _, err := w.Write(b); return err }}
}

// writeZip writes the canonical archive.
func writeZip(w io.Writer, members []member) error {
	slices.SortFunc(members, func(a, b member) int { return strings.Compare(a.name, b.name) })
	whole := uint64(zipEndSize)
	for _, m := range members {
		whole += uint64(len(m.local())+len(m.name)+zipCentralSize) + uint64(m.size)
	}
	if whole > math.MaxUint32 {
		return errTooLarge
	}
	var central []byte
	offset := uint32(0)
	for _, m := range members {
		head := m.local()
		if _, err := w.Write(head); err != nil {
			return err
		}
		if err := m.write(w); err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
		central = append(central, m.central(offset)...)
		offset += uint32(len(head)) + m.size
	}
	_, err := w.Write(append(central, zipTail(len(members), len(central), offset)...))
	return err
}

// archive is an evidence file taken apart.
type archive struct {
	files map[string][]byte
	parts map[string]*io.SectionReader // see inParts
}

// names lists all files, in order.
func (a archive) names() []string {
	return slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(a.files)), maps.Keys(a.parts))))
}

func (a archive) has(name string) bool {
	_, whole := a.files[name]
	_, parts := a.parts[name]
	return whole || parts
}

// openZip takes a canonical archive apart. Anything that is a zip and not canonical is
// ReasonContainer; anything without a zip's first or last signature is ErrNotZip.
func openZip(r io.ReaderAt, size int64) (a archive, err error) {
	if zip, err := looksLikeZip(r, size); err != nil || !zip {
		return a, errors.Join(err, ErrNotZip)
	}
	members, err := readDirectory(r, size)
	if err != nil {
		return a, err
	}
	a = archive{map[string][]byte{}, map[string]*io.SectionReader{}}
	at := int64(0)
	for _, m := range members {
		head := m.local()
		if same, err := hasAt(r, at, head); err != nil || !same {
			return a, errors.Join(err, uncanonical())
		}
		at += int64(len(head))
		content := io.NewSectionReader(r, at, int64(m.size))
		at += int64(m.size)
		sum, b := crc32.NewIEEE(), []byte(nil)
		if inParts(m.name) {
			a.parts[m.name] = content
			_, err = io.Copy(sum, io.NewSectionReader(content, 0, content.Size()))
		} else {
			b = make([]byte, m.size)
			_, err = io.ReadFull(content, b)
			_, _ = sum.Write(b)
			a.files[m.name] = b
		}
		if err != nil {
			return a, fail(ReasonContainer, m.name, "%w", err)
		}
		if sum.Sum32() != m.crc {
			return a, fail(ReasonContainer, m.name, "checksum mismatch")
		}
	}
	return a, nil
}

func uncanonical() error {
	return fail(ReasonContainer, "", "the archive is not in canonical form: it was repacked or modified")
}

// readDirectory returns what an archive says that it holds, when it says so in the one form and
// that fills the file.
func readDirectory(r io.ReaderAt, size int64) ([]member, error) {
	if size < zipEndSize || size > math.MaxUint32 {
		return nil, fail(ReasonContainer, "", "invalid archive size: %d bytes", size)
	}
	le, end := binary.LittleEndian, make([]byte, zipEndSize)
	if err := readAt(r, size-zipEndSize, end); err != nil {
		return nil, err
	}
	count, length, offset := int(le.Uint16(end[10:])), int64(le.Uint32(end[12:])), int64(le.Uint32(end[16:]))
	if !bytes.Equal(end, zipTail(count, int(length), uint32(offset))) || offset+length+zipEndSize != size {
		return nil, uncanonical()
	}
	if count > maxFiles || length > maxArchive {
		return nil, fail(ReasonContainer, "", "%d files exceed the limit of %d", count, maxFiles)
	}
	central := make([]byte, length)
	if err := readAt(r, offset, central); err != nil {
		return nil, err
	}
	var members []member
	at, whole := uint64(0), size
	for len(central) > 0 {
		if len(members) == count || len(central) < zipCentralSize || len(central) < zipCentralSize+int(le.Uint16(central[28:])) {
			return nil, uncanonical()
		}
		m := member{name: string(central[zipCentralSize:][:le.Uint16(central[28:])]), crc: le.Uint32(central[16:]), size: le.Uint32(central[20:])}
		want := m.central(uint32(at))
		if !bytes.HasPrefix(central, want) || len(members) > 0 && members[len(members)-1].name >= m.name {
			return nil, uncanonical()
		}
		if !fileName.MatchString(m.name) {
			return nil, fail(ReasonContainer, "", "the archive contains an invalid file name")
		}
		members, central = append(members, m), central[len(want):]
		if at += uint64(len(m.local())) + uint64(m.size); at > uint64(offset) {
			return nil, uncanonical()
		}
		if inParts(m.name) {
			whole -= int64(m.size)
		}
	}
	if len(members) != count || at != uint64(offset) {
		return nil, uncanonical()
	}
	if whole > maxArchive {
		return nil, fail(ReasonContainer, "", "%d bytes exceed the limit of %d", whole, maxArchive)
	}
	return members, nil
}

func readAt(r io.ReaderAt, at int64, b []byte) error {
	if n, err := r.ReadAt(b, at); n < len(b) {
		return fail(ReasonContainer, "", "%w", err)
	}
	return nil
}

func hasAt(r io.ReaderAt, at int64, want []byte) (bool, error) {
	have := make([]byte, len(want))
	err := readAt(r, at, have)
	return bytes.Equal(have, want), err
}

// looksLikeZip reports whether a file begins with a zip's first signature or ends
// with its last record: one flipped byte does not make a zip something else.
func looksLikeZip(r io.ReaderAt, size int64) (bool, error) {
	for at, want := range map[int64]uint32{0: zipLocal, size - zipEndSize: zipEnd} {
		if at < 0 || size < 4 {
			continue
		}
		if is, err := hasAt(r, at, binary.LittleEndian.AppendUint32(nil, want)); err != nil || is {
			return is, err
		}
	}
	return false, nil
}
