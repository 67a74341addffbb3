package table

import (
	"bufio"
	"bytes"
	"io"
	"regexp"
	"slices"

	"xinqiao/exchange"
)

var (
	// markup matches the start of a document, or a table that has only a title or other tags before it.
	markup = regexp.MustCompile(`(?is)^\s*(<(!doctype|\?xml|html|head|meta|body|table|style|div|workbook)[\s>]|<!--|` +
		`mime-version:|([^\n<,;\t|]*\s*)(<\w.*)?<table[\s>])`)
	xmlWorkbook = regexp.MustCompile(`<(ss:)?Workbook[\s>]`)
	webArchive  = regexp.MustCompile(`(?i)^\s*mime-version:`)
)

// asciiStart returns the beginning of a file without a BOM, and with ASCII readable even if it is in UTF-16.
func asciiStart(data []byte) []byte {
	for _, mark := range []string{bom, "\xff\xfe", "\xfe\xff", "\x84\x31\x95\x33"} {
		data = bytes.TrimPrefix(data, []byte(mark))
	}
	return bytes.ReplaceAll(data[:min(len(data), headSize)], []byte{0}, nil)
}

// checkMarkupFormat names the formats that resemble HTML, but would be misread as such.
func checkMarkupFormat(start []byte) error {
	switch {
	case xmlWorkbook.Match(start):
		return unsupported("Excel 2003 XML")
	case webArchive.Match(start):
		return unsupported("MHTML")
	}
	return nil
}

func unsupported(format string) error {
	return exchange.Errorf("the file is %s: save it as .xlsx or CSV", format)
}

func isZip(data []byte) bool { return bytes.HasPrefix(data, []byte("PK\x03\x04")) }

func isCompound(data []byte) bool {
	return bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"))
}

// isPicture recognises PNG, JPEG, GIF, TIFF, BMP, WebP and HEIF.
func isPicture(data []byte) bool {
	after := func(n int) []byte { return data[min(n, len(data)):] }
	return hasPrefix(data, "\x89PNG\r\n\x1a\n", "\xff\xd8\xff", "GIF87a", "GIF89a", "II*\x00", "MM\x00*") ||
		hasPrefix(data, "BM") && hasPrefix(after(6), "\x00\x00\x00\x00") ||
		hasPrefix(data, "RIFF") && hasPrefix(after(8), "WEBP") ||
		hasPrefix(data, "\x00\x00") && hasPrefix(after(4), "ftyphei", "ftypmif1", "ftypavif")
}

func hasPrefix(data []byte, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return bytes.HasPrefix(data, []byte(prefix)) })
}

func isWorkbook(data []byte) bool { return isZip(data) || isCompound(data) }

// checkBinaryFormat names the unsupported formats that are commonly mistaken for a table. data is the
// beginning of file.
func checkBinaryFormat(data []byte, file io.Reader) error {
	switch {
	case isCompound(data):
		// An encrypted .xlsx is a compound file with a stream "EncryptedPackage", named in UTF-16.
		if at, _ := lastIndex(file, "E\x00n\x00c\x00r\x00y\x00p\x00t\x00e\x00d\x00P\x00"); at >= 0 {
			return exchange.Errorf("the workbook is encrypted: save it without a password")
		}
		return exchange.Errorf("the file is an Excel 97-2003 (.xls) or WPS (.et) workbook: save it as .xlsx or CSV")
	case bytes.HasPrefix(data, []byte("%PDF-")):
		return exchange.Errorf("the file is a PDF document: export the table as .xlsx or CSV")
	case isPicture(data):
		return exchange.Errorf("the file is a picture: export the table as .xlsx or CSV")
	case hasPrefix(data, "Rar!\x1a\x07", "7z\xbc\xaf\x27\x1c"):
		return exchange.Errorf("the file is a RAR or 7z archive: unpack it")
	case bytes.HasPrefix(data, []byte("\x1f\x8b\x08")):
		return exchange.Errorf("the file is compressed with gzip: unpack it")
	}
	return nil
}

// lastIndex returns the offset of the last occurrence of text in a stream, or -1.
func lastIndex(in io.Reader, text string) (int64, error) {
	r, last := bufio.NewReader(in), int64(-1)
	for offset := int64(0); ; {
		window, err := r.Peek(r.Size())
		if i := bytes.LastIndex(window, []byte(text)); i >= 0 {
			last = offset + int64(i)
		}
		if err == io.EOF {
			return last, nil
		} else if err != nil {
			return last, err
		}
		n, _ := r.Discard(len(window) - len(text)) // they are buffered
		offset += int64(n)
	}
}
