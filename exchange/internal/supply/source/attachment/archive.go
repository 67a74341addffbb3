package attachment

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"io"
	"io/fs"
	"math"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"
)

// Bounds of an archive, as an OFD file is one. Nothing here unpacks it; its readers do.
const (
	maxEntries   = 10_000
	maxDirectory = 2 << 20
	maxUnpacked  = 1 << 30
)

// CheckArchive refuses an archive that unpacks outside of its folder or into more than anybody
// expects. Its directory is bounded before it is read.
func CheckArchive(r io.ReaderAt, size int64) error {
	bad := func(why string, args ...any) error { return Invalidf("the file's archive "+why, args...) }
	const end = 22 // the record that ends an archive, without its comment
	tail := make([]byte, min(size, end+math.MaxUint16))
	if _, err := r.ReadAt(tail, size-int64(len(tail))); err != nil {
		return err
	}
	// Readers search backwards for the end record, so the last one counts, even inside a comment.
	start := bytes.LastIndex(tail[:max(0, len(tail)-end+4)], []byte("PK\x05\x06"))
	if start < 0 {
		return bad("is cut off")
	}
	tail = tail[start:]
	le := binary.LittleEndian
	entries, length, at, comment := le.Uint16(tail[10:]), le.Uint32(tail[12:]), le.Uint32(tail[16:]), le.Uint16(tail[20:])
	if end+int(comment) != len(tail) || entries == 0 || entries > maxEntries || length > maxDirectory ||
		int64(at)+int64(length)+int64(len(tail)) != size {
		return bad("is cut off, or has too many entries or something behind them")
	}
	z, err := zip.NewReader(r, size)
	if err != nil {
		return bad("does not read")
	}
	var packed, unpacked uint64
	var nested string
	seen := map[string]bool{}
	for _, f := range z.File {
		name := strings.TrimSuffix(f.Name, "/")
		if !utf8.ValidString(name) { // Windows names entries in GBK
			name, _ = simplifiedchinese.GB18030.NewDecoder().String(name)
		}
		switch {
		case strings.Contains(f.Name, `\`):
			return bad("has backslashes in the entry %#.100q: zip it with forward slashes", name)
		case !fs.ValidPath(name) || strings.Contains(f.Name, ":") || f.Mode()&^(fs.ModeDir|fs.ModePerm) != 0:
			return bad("has the entry %#.100q, which leads out of it", name)
		case seen[name]:
			return bad("has the entry %#.100q twice", name)
		case strings.HasSuffix(name, "/OFD.xml"):
			nested = name
		}
		seen[name] = true
		if packed, unpacked = packed+f.CompressedSize64, unpacked+f.UncompressedSize64; packed > uint64(size) || unpacked > maxUnpacked {
			return bad("unpacks into more than a document has")
		}
	}
	switch {
	case seen["OFD.xml"]:
		return nil
	case nested != "":
		return bad("has %#.100q, but OFD.xml must be at the top: zip the folder's contents", nested)
	}
	return bad("is no OFD document: it has no OFD.xml")
}
