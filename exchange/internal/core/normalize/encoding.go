package normalize

import (
	"bytes"
	"regexp"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/exchange"
)

// continuation matches a UTF-8 continuation byte that was read as Windows-1252.
const continuation = `[\x{a0}-¿€‚ƒ„…†‡ˆ‰Š‹ŒŽ‘’“”•–—˜™š›œžŸ]`

var (
	// readAsLatin matches UTF-8 (å·²) and GBK (ÒÑ»é) that were read as Latin-1 or Windows-1252.
	readAsLatin = regexp.MustCompile(`[\x{80}-\x{9f}]|[à-ï]` + continuation + `{2}|[ÂÃÐÑ]` + continuation +
		`|(?:^|[^A-Za-z¡-ÿ])(?:[°-÷][¡-þ])+(?:$|[^A-Za-z¡-ÿ])|(?:[°-÷][¡-þ]){2}`)
	// escaped matches Chinese characters that are still escaped for HTML, JSON or a URL.
	escaped = regexp.MustCompile(`(?i)&#(?:\d{5}|x[0-9a-f]{4});|\\u[4-9][0-9a-f]{3}|^(?:%[89a-f][0-9a-f]){2,}$`)
)

// garbled reports whether valid UTF-8 has the marks of a wrong decoding.
func garbled(s string) bool {
	var latin, extended, alphanumerics, marks bool
	firstHan := -1
	for i := 0; i < len(s); i++ {
		switch r := s[i]; { // the first byte of each character is enough, and this runs for every cell
		case r >= 0xe0:
			if firstHan < 0 && s[i:] >= "\u4e00" {
				firstHan = i
			}
			i += 2
		case r >= 0xc4:
			extended = true
		case r >= 0x80:
			latin = latin || r >= 0xc2 && !strings.HasPrefix(s[i:], "·") && !strings.HasPrefix(s[i:], "×")
		case r == '&' || r == '\\' || r == '%' || r == '?':
			marks = true
		case r >= '0':
			alphanumerics = true
		}
	}
	lost := marks && (s == "?" || strings.Contains(s, "??") && !strings.ContainsFunc(s, unicode.IsLetter))
	return lost || marks && escaped.MatchString(s) || latin && readAsLatin.MatchString(s) ||
		extended && !alphanumerics && firstHan < 0 && readAsUTF8(s) || firstHan >= 0 && readAsGBK(s[firstHan:])
}

// readAsUTF8 reports whether a text without ASCII letters is GBK that happens to be valid UTF-8: 女 becomes Ů.
func readAsUTF8(s string) bool {
	r, size := utf8.DecodeRuneInString(s)
	return exchange.CheckUTF8([]byte(s)) != nil ||
		size == len(s) && isGB2312([]byte(s)) && !unicode.In(r, unicode.Greek, unicode.Cyrillic)
}

// readAsGBK reports whether s is UTF-8 that was read as GBK: 张三 becomes 寮犱笁. Real text can be valid in both
// encodings, but then the other reading has the rarer characters.
func readAsGBK(s string) bool {
	if strings.Contains(s, "锟斤拷") { // two replacement characters
		return true
	}
	var raw []byte
	cut := false // the wrong decoding has lost a byte
	for i, r := range s {
		code, ok := gbk(r)
		if cut = !ok || r == '?'; cut {
			s = s[:i]
			break
		}
		if i == 0 && (code[0] < 0xe3 || code[0] > 0xef || code[1] > 0xbf) {
			return false // the usual case
		}
		raw = append(raw, bytes.TrimRight(code[:], "\x00")...)
	}
	whole := bytes.ToValidUTF8(raw, nil)
	if rest, ok := bytes.CutPrefix(raw, whole); !ok || len(rest) > 0 && (!cut || utf8.FullRune(rest)) ||
		len(whole) == 0 && isGB2312(raw) {
		return false
	}
	return rareCharacters(string(whole)) < rareCharacters(s)
}

// embeddedGBK is the encoder's built-in table, unpacked for lookups that do not allocate.
// The second byte of ASCII is zero.
var embeddedGBK = sync.OnceValue(func() [][2]byte {
	codes, encoder, buf := make([][2]byte, 1<<16), simplifiedchinese.GBK.NewEncoder(), make([]byte, 0, utf8.UTFMax)
	for r := range codes {
		_, _, _ = encoder.Transform(codes[r][:], utf8.AppendRune(buf, rune(r)), true) // otherwise it stays zero
	}
	return codes
})

func gbk(r rune) (code [2]byte, ok bool) {
	if codes := embeddedGBK(); int(r) < len(codes) {
		code = codes[r]
	}
	return code, code[0] != 0
}

// rareCharacters counts what is not ASCII, punctuation or among the 3,755 common characters of GB 2312.
func rareCharacters(s string) (n int) {
	for _, r := range s {
		if r < utf8.RuneSelf || unicode.IsPunct(r) {
			continue
		}
		if code, ok := gbk(r); !ok || code[0] < 0xb0 || code[0] > 0xd7 || code[1] < 0xa1 {
			n++
		}
	}
	return n
}

// isGB2312 reports whether all bytes above ASCII form two-byte codes of Chinese characters in GB 2312.
func isGB2312(data []byte) bool {
	for i := 0; i < len(data); i++ {
		if lead := data[i]; lead >= utf8.RuneSelf {
			if i++; i == len(data) || lead < 0xb0 || data[i] < 0xa1 {
				return false
			}
		}
	}
	return true
}

// MislabelledUTF8 reports whether data that is declared as GBK or GB 18030 cannot be that, and is UTF-8. Data that
// makes sense in both encodings is in the declared one.
func MislabelledUTF8(data []byte) bool {
	if !utf8.Valid(data) || isGB2312(data) {
		return false
	}
	declared, err := simplifiedchinese.GB18030.NewDecoder().Bytes(data)
	return err != nil || bytes.HasPrefix(data, []byte("\ufeff")) || bytes.ContainsRune(declared, utf8.RuneError) ||
		rareCharacters(string(data)) < rareCharacters(string(declared))
}
