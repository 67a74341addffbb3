package table

import (
	"bufio"
	"bytes"
	"io"
	"regexp"

	"xinqiao/exchange"
)

var markup = regexp.MustCompile(
	`(?i)^\s*(<(!doctype|!--|\?xml|html|head|meta|body|table|style|div)[\s>]|mime-version:)`)

func unsupported(format string) error {
	return exchange.Errorf("the file is %s: save it as .xlsx or CSV", format)
}

func isZip(data []byte) bool { return bytes.HasPrefix(data, []byte("PK\x03\x04")) }

func isCompound(data []byte) bool {
	return bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"))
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
		return unsupported("an Excel 97-2003 (.xls) or WPS (.et) workbook")
	case bytes.HasPrefix(data, []byte("%PDF-")):
		return unsupported("a PDF document")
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
