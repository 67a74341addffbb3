package exchange

import (
	"bytes"
	"fmt"
	"unicode"
	"unicode/utf8"
)

// EncodingError reports a text document that is not UTF-8.
type EncodingError struct {
	Line  int  // the first line that shows it, from 1
	UTF16 bool // otherwise a legacy encoding such as GBK
}

// Error returns the line and the reason.
func (e *EncodingError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Reason()) }

// Reason names the likely encoding and how to convert the file.
func (e *EncodingError) Reason() string {
	name, charset := "GBK", "GB18030"
	if e.UTF16 {
		name, charset = "UTF-16", "UTF-16"
	}
	return fmt.Sprintf("not UTF-8 (it looks like %s): save the file as UTF-8, or convert it with "+
		"`iconv -f %s -t UTF-8`", name, charset)
}

// CheckUTF8 returns nil if a document is UTF-8, with or without a byte order mark. Call it before decoding JSON or
// YAML: the decoders silently replace invalid bytes with U+FFFD.
func CheckUTF8(file []byte) *EncodingError {
	if head := string(file[:min(2, len(file))]); head == "\xff\xfe" || head == "\xfe\xff" ||
		len(head) == 2 && (head[0] == 0) != (head[1] == 0) {
		return &EncodingError{Line: 1, UTF16: true}
	}
	n := 0
	for line := range bytes.Lines(file) {
		if n++; !utf8.Valid(line) {
			return &EncodingError{Line: n}
		}
	}
	if at := ambiguousGBK(string(file)); at >= 0 {
		return &EncodingError{Line: 1 + bytes.Count(file[:at], []byte("\n"))}
	}
	return nil
}

// ambiguousGBK returns the offset of GBK text that happens to be valid UTF-8, or -1. This occurs when a document's
// only Chinese text is a short name: 谢伟 reads as a Cyrillic and a Greek letter. It requires that every non-ASCII
// character is also a GB 2312 code, and that two are adjacent of which one is outside the European Latin letters
// and which cannot be part of one word.
func ambiguousGBK(text string) int {
	const firstTrailByte, lastLatin = 0xa1, 0x17f
	found, previous := -1, rune(0)
	for i, r := range text {
		if r >= utf8.RuneSelf && (utf8.RuneLen(r) != 2 || text[i+1] < firstTrailByte) {
			return -1
		}
		if found < 0 && min(r, previous) >= utf8.RuneSelf && max(r, previous) > lastLatin &&
			!inOneWord(previous, r) {
			found = i
		}
		previous = r
	}
	return found
}

func inOneWord(a, b rune) bool {
	for _, script := range []*unicode.RangeTable{unicode.Cyrillic, unicode.Greek, unicode.Arabic, unicode.Armenian} {
		if unicode.Is(script, a) && unicode.Is(script, b) {
			return !unicode.IsLower(a) || !unicode.IsUpper(b)
		}
	}
	return a == '·' || b == '·'
}
