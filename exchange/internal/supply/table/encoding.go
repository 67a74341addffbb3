package table

import (
	"bytes"
	"encoding/binary"
	"io"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

const bom = "\ufeff"

// decoder converts a file to UTF-8, piece by piece. Invalid bytes are an error, never a replacement character.
type decoder struct {
	chunks
	convert func(data []byte, line int) (string, error)
	line    int    // on which the next piece starts
	unread  string // by Read, of the last piece
}

// newDecoder detects the encoding, or checks the given one. head is the beginning of the file.
func newDecoder(c chunks, head []byte, encoding string) (*decoder, error) {
	c.order = utf16Order(head)
	d := &decoder{chunks: c, line: 1}
	switch {
	case encoding != "" && encoding != "utf-8" && encoding != "utf-16" && encoding != "gb18030":
		return nil, exchange.Errorf("unknown encoding %q: use utf-8, utf-16 or gb18030", encoding)
	case bytes.HasPrefix(head, []byte("\xff\xfe\x00\x00")), bytes.HasPrefix(head, []byte("\x00\x00\xfe\xff")):
		return nil, exchange.Errorf("the file is in UTF-32: save it as UTF-8")
	case c.order != nil && (encoding == "" || encoding == "utf-16"):
		d.convert = func(data []byte, line int) (string, error) { return decodeUTF16(data, c.order, line) }
		return d, nil
	case c.order != nil:
		return nil, exchange.Errorf("the file is in UTF-16, not %s: remove the encoding setting", encoding)
	case encoding == "utf-16":
		return nil, exchange.Errorf("the file is not in UTF-16: remove the encoding setting")
	}
	mislabelled := false
	for data, err := range c.remaining() {
		if err != nil {
			return nil, err
		}
		if !utf8.Valid(data) {
			d.convert = decodeGB18030
			return d, checkGB18030(c, encoding, bytes.HasPrefix(head, []byte(bom)))
		}
		mislabelled = mislabelled || encoding == "gb18030" && normalize.MislabelledUTF8(data)
	}
	if encoding == "gb18030" {
		d.convert = decodeGB18030
	}
	if mislabelled {
		return nil, exchange.Errorf("the file is in UTF-8, not gb18030: remove the encoding setting")
	}
	return d, nil
}

// checkGB18030 fails if a file that is not valid UTF-8 is more likely damaged than in GB 18030.
func checkGB18030(c chunks, encoding string, hasBOM bool) error {
	line, invalid, long, balance, mixed := 1, 0, 0, 0, false
	for data, err := range c.remaining() {
		if err != nil {
			return err
		}
		first, moreInvalid, moreLong := surveyUTF8(data)
		if moreInvalid == 0 {
			first = len(data)
		}
		if invalid == 0 {
			line += countLines(string(data[:first]))
		}
		invalid, long = invalid+moreInvalid, long+moreLong
		if encoding == "" {
			mixed, balance = mixed || hasUTF8Line(data), balance+pairBalance(data)
		}
	}
	damaged := hasBOM || long > invalid || encoding == "" && (3*long >= invalid || mixed || balance < 0)
	if damaged || encoding == "utf-8" {
		return exchange.Errorf("line %d: invalid UTF-8: the file is damaged or in another encoding; "+
			"export it again as UTF-8, or set encoding to gb18030 if all of it is in GBK or GB 18030", line)
	}
	return nil
}

// text returns the next piece as UTF-8.
func (d *decoder) text() (text string, err error) {
	data, err := d.next()
	if err != nil {
		return "", err
	}
	if d.convert == nil {
		text = string(data)
	} else if text, err = d.convert(data, d.line); err == nil {
		d.line += countLines(text)
	} else {
		d.offset -= int64(len(data)) // the error is permanent
	}
	if d.done() {
		text = strings.TrimSuffix(text, "\x1a") // DOS tools end a file with Ctrl-Z
	}
	return text, err
}

// Read returns the text as a stream.
func (d *decoder) Read(b []byte) (n int, err error) {
	if d.unread == "" && d.done() {
		return 0, io.EOF
	}
	if d.unread == "" {
		d.unread, err = d.text()
	}
	n = copy(b, d.unread)
	d.unread = d.unread[n:]
	return n, err
}

// explain returns an encoding error in the unread text if there is one, and otherwise err. A wrong encoding causes
// other errors, so it is reported first.
func (d decoder) explain(err error) error {
	for d.buf = nil; d.convert != nil && !d.done(); {
		if _, cause := d.text(); cause != nil {
			return cause
		}
	}
	return err
}

// surveyUTF8 returns the offset of the first invalid byte, the number of invalid bytes, and the number of valid
// sequences of three or four bytes. GB 18030 text contains few of those.
func surveyUTF8(data []byte) (first, invalid, long int) {
	for i := 0; i < len(data); {
		r, size := utf8.DecodeRune(data[i:])
		if size >= 3 {
			long++
		} else if r == utf8.RuneError {
			if invalid++; invalid == 1 {
				first = i
			}
		}
		i += size
	}
	return first, invalid, long
}

// hasUTF8Line reports whether a line is Chinese text in UTF-8, as when exports in two encodings are concatenated.
func hasUTF8Line(data []byte) bool {
	for line := range bytes.FieldsFuncSeq(data, isLineEnd) {
		if !utf8.Valid(line) {
			continue
		}
		han := 0
		for _, r := range string(line) {
			if unicode.Is(unicode.Han, r) {
				han++
			}
		}
		if han >= 2 {
			return true
		}
	}
	return false
}

// utf16Order returns the byte order of UTF-16 text, or nil. Without a BOM it relies on the ASCII characters that
// every table has: digits, delimiters and line endings.
func utf16Order(data []byte) binary.ByteOrder {
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe")):
		return binary.LittleEndian
	case bytes.HasPrefix(data, []byte("\xfe\xff")):
		return binary.BigEndian
	}
	data = data[:min(len(data), headSize)]
	little, big := 0, 0
	for i := 0; i+1 < len(data); i += 2 {
		if a, b := data[i], data[i+1]; a != 0 && b == 0 {
			little++
		} else if a == 0 && b != 0 {
			big++
		}
	}
	switch {
	case max(little, big) <= max(1, len(data)/16):
		return nil
	case little > big:
		return binary.LittleEndian
	}
	return binary.BigEndian
}

func decodeUTF16(data []byte, order binary.ByteOrder, line int) (string, error) {
	var text strings.Builder
	text.Grow(len(data))
	for len(data) >= 2 {
		r, size := rune(order.Uint16(data)), 2
		if utf16.IsSurrogate(r) {
			if len(data) < 4 {
				break
			}
			if r, size = utf16.DecodeRune(r, rune(order.Uint16(data[2:]))), 4; r == utf8.RuneError {
				break
			}
		}
		text.WriteRune(r)
		data = data[size:]
	}
	if len(data) > 0 {
		return "", exchange.Errorf("line %d: invalid UTF-16: export the file again", line+countLines(text.String()))
	}
	return text.String(), nil
}
