package table

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

const bom = "\ufeff"

// decode converts data to UTF-8. Invalid bytes are an error, never a replacement character.
func decode(data []byte, encoding string) (string, error) {
	order := utf16Order(data)
	switch {
	case encoding != "" && encoding != "utf-8" && encoding != "utf-16" && encoding != "gb18030":
		return "", fmt.Errorf("unknown encoding %q: use utf-8, utf-16 or gb18030", encoding)
	case bytes.HasPrefix(data, []byte("\xff\xfe\x00\x00")), bytes.HasPrefix(data, []byte("\x00\x00\xfe\xff")):
		return "", errors.New("the file is in UTF-32: save it as UTF-8")
	case order != nil && (encoding == "" || encoding == "utf-16"):
		return decodeUTF16(data, order)
	case order != nil:
		return "", fmt.Errorf("the file is in UTF-16, not %s: remove the encoding setting", encoding)
	case encoding == "utf-16":
		return "", errors.New("the file is not in UTF-16: remove the encoding setting")
	case utf8.Valid(data):
		if encoding == "gb18030" && utf8.RuneCount(data) != len(data) {
			return "", errors.New("the file is in UTF-8, not gb18030: remove the encoding setting")
		}
		return string(data), nil
	}
	first, invalid, long := surveyUTF8(data)
	damaged := bytes.HasPrefix(data, []byte(bom)) || long > invalid
	if encoding == "" {
		damaged = damaged || 3*long >= invalid || hasUTF8Line(data) || !resemblesGB(data)
	}
	if damaged || encoding == "utf-8" {
		return "", fmt.Errorf("line %d: invalid UTF-8: the file is damaged or in another encoding; "+
			"export it again as UTF-8, or set encoding to gb18030 if all of it is in GBK or GB 18030",
			1+countLines(string(data[:first])))
	}
	return decodeGB18030(data)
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
	data = data[:min(len(data), 1<<16)]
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

func decodeUTF16(data []byte, order binary.ByteOrder) (string, error) {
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
		return "", fmt.Errorf("line %d: invalid UTF-16: export the file again", 1+countLines(text.String()))
	}
	return text.String(), nil
}
