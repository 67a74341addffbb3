package table

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
)

var markup = regexp.MustCompile(
	`(?i)^\s*(<(!doctype|!--|\?xml|html|head|meta|body|table|style|div)[\s>]|mime-version:)`)

func unsupported(format string) error {
	return fmt.Errorf("the file is %s: save it as .xlsx or CSV", format)
}

func isZip(data []byte) bool { return bytes.HasPrefix(data, []byte("PK\x03\x04")) }

func isCompound(data []byte) bool {
	return bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"))
}

func isWorkbook(data []byte) bool { return isZip(data) || isCompound(data) }

// checkBinaryFormat names the unsupported formats that are commonly mistaken for a table.
func checkBinaryFormat(data []byte) error {
	switch {
	case isCompound(data):
		// An encrypted .xlsx is a compound file with a stream "EncryptedPackage", named in UTF-16.
		if bytes.Contains(data, []byte("E\x00n\x00c\x00r\x00y\x00p\x00t\x00e\x00d\x00P\x00")) {
			return errors.New("the workbook is encrypted: save it without a password")
		}
		return unsupported("an Excel 97-2003 (.xls) or WPS (.et) workbook")
	case bytes.HasPrefix(data, []byte("%PDF-")):
		return unsupported("a PDF document")
	case bytes.HasPrefix(data, []byte("\x1f\x8b\x08")):
		return errors.New("the file is compressed with gzip: unpack it")
	}
	return nil
}
