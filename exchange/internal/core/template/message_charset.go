package template

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// withinCharset replaces the characters that a reader of GBK or GB 2312 would not know, as are common in names.
func (p *parser) withinCharset(text string, replace func(rune) string) string {
	if p.Charset == "" || strings.EqualFold(p.Charset, "gb18030") {
		return text
	}
	known := inGBK
	if strings.EqualFold(p.Charset, "gb2312") {
		known = inGB2312
	}
	var out strings.Builder
	for _, r := range text {
		if r < utf8.RuneSelf || known(twoByteCode(r)) {
			out.WriteRune(r)
		} else {
			out.WriteString(replace(r))
		}
	}
	return out.String()
}

// twoByteCode returns a character's code in GB 18030 if that has two bytes and means the same everywhere, or 0.
func twoByteCode(r rune) uint16 {
	code := encode(string(r), "GB18030")
	if len(code) != 2 || unicode.Is(unicode.Co, r) {
		return 0
	}
	return uint16(code[0])<<8 | uint16(code[1])
}

// inGBK excludes the codes that only GB 18030 has assigned, which readers of GBK refuse or take for other characters.
func inGBK(code uint16) bool {
	later := code == 0xA2E3 || code == 0xA8BC || code == 0xA8BF || 0xA989 <= code && code <= 0xA995 || code >= 0xFE50
	return code != 0 && !later && code != 0xA892 // Java reads this one as another sign
}

// inGB2312 accepts only that standard's Chinese characters. Its readers disagree about some of its signs.
func inGB2312(code uint16) bool { return 0xB0A1 <= code && code <= 0xF7FE && byte(code) >= 0xA1 }
