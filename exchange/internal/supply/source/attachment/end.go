package attachment

import (
	"bytes"
	"encoding/binary"
	"io"

	"xinqiao/exchange/internal/supply/source"
)

// unfinishedError is retryable, because the file may still be being copied.
func unfinishedError() error {
	return source.Heldf("a file lacks its end: it is still being copied, or was cut off")
}

// checkEnd returns ErrHeld unless a file has the mark with which its type ends. Anything may follow the mark:
// scanners and cameras append padding and data of their own.
func checkEnd(file io.ReaderAt, size int64, media string) (err error) {
	var from int64
	var marks []string
	switch media {
	case "application/pdf":
		marks = []string{"%%EOF", " 0 obj"} // each revision has an end, so no object may follow it
	case "image/png":
		marks = []string{"IEND\xae\x42\x60\x82"}
	case "image/jpeg":
		marks = []string{"\xff\xd9"}
		from, err = skipJPEGHeader(file, size)
	default:
		marks = []string{"PK\x05\x06"}
		size -= 18 // the rest of that record
	}
	if err != nil {
		return err
	}
	last, err := lastMark(file, from, size, marks)
	if err == nil && last != marks[0] {
		return unfinishedError()
	}
	return err
}

// skipJPEGHeader returns the position after the segments that precede the picture. They can contain a thumbnail, which
// has an end of its own.
func skipJPEGHeader(file io.ReaderAt, size int64) (at int64, err error) {
	const startOfScan, fill = 0xda, 0xff
	var segment [4]byte
	for at = 2; at+4 <= size; at += 2 + int64(binary.BigEndian.Uint16(segment[2:])) {
		_, err = file.ReadAt(segment[:], at)
		if err != nil || segment[0] != 0xff || segment[1] == startOfScan || segment[1] == fill {
			break
		}
	}
	return at, err
}

const searchWindow = 64 << 10

// lastMark returns the one of the marks that occurs last between two positions, or "".
func lastMark(file io.ReaderAt, from, to int64, marks []string) (last string, err error) {
	const overlap = 8 // the longest mark
	window := make([]byte, searchWindow+overlap)
	for end := to; end > from && last == ""; end -= searchWindow {
		start := max(from, end-searchWindow)
		text := window[:min(to, end+overlap)-start]
		if _, err := file.ReadAt(text, start); err != nil {
			return "", err
		}
		for _, mark := range marks {
			if at := bytes.LastIndex(text, []byte(mark)); at >= 0 {
				last = mark
				text = text[at:]
			}
		}
	}
	return last, nil
}
