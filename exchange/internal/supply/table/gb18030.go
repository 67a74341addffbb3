package table

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/exchange"
)

// pairBalance is negative for a single-byte encoding. In Chinese text most bytes above ASCII come in pairs.
func pairBalance(data []byte) int {
	balance := 0
	for i := 0; i+1 < len(data); i++ {
		if data[i] < utf8.RuneSelf {
			continue
		}
		if i++; data[i] >= utf8.RuneSelf {
			balance += 2
		} else if data[i] < '0' || data[i] > '9' { // a digit belongs to a four-byte character
			balance--
		}
	}
	return balance
}

// decodeGB18030 decodes character by character, because x/text returns U+FFFD for user-defined characters and
// invalid bytes alike.
func decodeGB18030(data []byte, line int) (string, error) {
	const replacement = "\x84\x31\xa4\x37" // U+FFFD itself
	decoder := simplifiedchinese.GB18030.NewDecoder()
	var text strings.Builder
	text.Grow(len(data) + len(data)/2)
	var buf [16]byte
	for len(data) > 0 {
		size := 2
		switch {
		case data[0] < utf8.RuneSelf:
			text.WriteByte(data[0])
			data = data[1:]
			continue
		case data[0] == 0x80 || len(data) == 1:
			size = 1
		case len(data) >= 4 && '0' <= data[1] && data[1] <= '9':
			size = 4
		}
		n, _, err := decoder.Transform(buf[:], data[:size], true)
		r, _ := utf8.DecodeRune(buf[:n])
		if r == utf8.RuneError && size == 2 {
			r = privateUse(rune(data[0]), rune(data[1]))
		}
		if err != nil || r == utf8.RuneError && string(data[:size]) != replacement {
			return "", exchange.Errorf("line %d: the text is neither UTF-8 nor GB 18030: "+
				"export the file again as UTF-8",
				line+countLines(text.String()))
		}
		text.WriteRune(r)
		data = data[size:]
	}
	return text.String(), nil
}

// privateUse returns the private-use code point that GB 18030 assigns to a two-byte code, or U+FFFD.
func privateUse(lead, trail rune) rune {
	switch {
	case trail < 0x40 || trail == 0x7f || trail == 0xff:
		return utf8.RuneError
	case 0xaa <= lead && lead <= 0xaf && trail >= 0xa1:
		return 0xe000 + (lead-0xaa)*94 + trail - 0xa1
	case 0xf8 <= lead && lead <= 0xfe && trail >= 0xa1:
		return 0xe234 + (lead-0xf8)*94 + trail - 0xa1
	case 0xa1 <= lead && lead <= 0xa7 && trail < 0xa1:
		if trail > 0x7f {
			trail--
		}
		return 0xe4c6 + (lead-0xa1)*96 + trail - 0x40
	}
	code := lead<<8 | trail
	for _, gap := range reservedCodes {
		if gap.first <= code && code <= gap.last {
			return gap.to + code - gap.first
		}
	}
	return utf8.RuneError
}

// reservedCodes are the codes outside the three user-defined areas that GB 18030-2000 maps to private use.
var reservedCodes = []struct{ first, last, to rune }{
	{0xa2ab, 0xa2b0, 0xe766}, {0xa2e4, 0xa2e4, 0xe76d}, {0xa2ef, 0xa2f0, 0xe76e}, {0xa2fd, 0xa2fe, 0xe770},
	{0xa4f4, 0xa4fe, 0xe772}, {0xa5f7, 0xa5fe, 0xe77d}, {0xa6b9, 0xa6c0, 0xe785}, {0xa6d9, 0xa6df, 0xe78d},
	{0xa6ec, 0xa6ed, 0xe794}, {0xa6f3, 0xa6f3, 0xe796}, {0xa6f6, 0xa6fe, 0xe797}, {0xa7c2, 0xa7d0, 0xe7a0},
	{0xa7f2, 0xa7fe, 0xe7af}, {0xa896, 0xa8a0, 0xe7bc}, {0xa8bc, 0xa8bc, 0xe7c7}, {0xa8c1, 0xa8c4, 0xe7c9},
	{0xa8ea, 0xa8fe, 0xe7cd}, {0xa958, 0xa958, 0xe7e2}, {0xa95b, 0xa95b, 0xe7e3}, {0xa95d, 0xa95f, 0xe7e4},
	{0xa997, 0xa9a3, 0xe7f4}, {0xa9f0, 0xa9fe, 0xe801}, {0xd7fa, 0xd7fe, 0xe810}, {0xfe51, 0xfe53, 0xe816},
	{0xfe59, 0xfe59, 0xe81e}, {0xfe61, 0xfe61, 0xe826}, {0xfe66, 0xfe67, 0xe82b}, {0xfe6c, 0xfe6d, 0xe831},
	{0xfe76, 0xfe76, 0xe83b}, {0xfe7e, 0xfe7e, 0xe843}, {0xfe90, 0xfe91, 0xe854}, {0xfea0, 0xfea0, 0xe864},
}
