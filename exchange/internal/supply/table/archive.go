package table

import (
	"archive/zip"
	"encoding/xml"
	"io"
	"math"
	"path"
	"slices"
	"strings"

	"xinqiao/exchange"
)

// archiveFile limits how much of the ZIP directory is read, and keeps read errors apart from damage.
type archiveFile struct {
	file io.ReaderAt
	left int64
}

func (a *archiveFile) ReadAt(b []byte, offset int64) (int, error) {
	if a.left -= int64(len(b)); a.left < 0 {
		return 0, tooLarge("too many ZIP entries")
	} else if offset < 0 {
		return 0, errDamaged
	}
	n, err := a.file.ReadAt(b, offset)
	if err != nil && err != io.EOF {
		err = safeError{err}
	}
	return n, err
}

// partName returns the absolute name, in lower case, of a part that is named relative to dir.
func partName(dir, name string) string {
	if name = strings.ToLower(strings.ReplaceAll(name, `\`, "/")); path.IsAbs(name) {
		return name
	}
	return path.Join(dir, name)
}

// openArchive returns the parts by name. It rejects an archive that is too large or in another format.
func openArchive(file io.ReaderAt, size int64, memory *budget) (map[string]*zip.File, error) {
	input := &archiveFile{file, maxDirectory}
	archive, err := zip.NewReader(input, size)
	if err != nil {
		return nil, redact(err)
	}
	input.left = math.MaxInt64
	parts, unpacked := map[string]*zip.File{}, uint64(0)
	for _, f := range archive.File {
		unpacked += min(f.UncompressedSize64, maxUnpacked+1)
		switch {
		case unpacked > maxUnpacked:
			return nil, exchange.Errorf("the workbook is larger than %d MiB when unpacked: export it as CSV",
				maxUnpacked>>20)
		case f.Name == "content.xml":
			return nil, unsupported("an OpenDocument (.ods) spreadsheet")
		case f.Name == "xl/workbook.bin":
			return nil, unsupported("a binary (.xlsb) workbook")
		}
		parts[partName("/", f.Name)] = f
	}
	if !slices.ContainsFunc(archive.File, func(f *zip.File) bool { return strings.Contains(f.Name, "workbook") }) {
		return nil, unsupported("a ZIP archive without a workbook")
	}
	return parts, memory.spend(400*cap(archive.File), "ZIP entries")
}

// walk calls visit for the start tags of a part from an offset on, and verifies its checksum. A nil part is empty.
func walk(part *zip.File, offset int64, visit func(*xmlReader, xml.StartElement) error) error {
	if part == nil {
		return nil
	}
	in, err := part.Open()
	if err != nil {
		return redact(err)
	}
	defer in.Close()
	if _, err := io.CopyN(io.Discard, in, offset); err != nil {
		return redact(err)
	}
	r := newXMLReader(in)
	r.raw = offset > 0
	return r.each(visit)
}
