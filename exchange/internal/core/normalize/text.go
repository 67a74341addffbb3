package normalize

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"xinqiao/exchange"
)

// Text removes padding and a spreadsheet's text guard from a cell. A database's null marker becomes "".
func Text(s string) string {
	switch s = unguard(Trim(s)); s {
	case `\N`, "NULL", "null", "(null)", "(NULL)", "(Null)", "<null>", "[NULL]":
		return ""
	}
	return s
}

// Trim removes leading and trailing white space and invisible characters.
func Trim(s string) string {
	if n := len(s); n == 0 || (graphicASCII(s[0]) || startsHan(s[0])) &&
		(graphicASCII(s[n-1]) || n > 2 && startsHan(s[n-3]) && !utf8.RuneStart(s[n-2]) && !utf8.RuneStart(s[n-1])) {
		return s // as nearly every cell of a load
	}
	return strings.TrimFunc(s, blank)
}

func graphicASCII(b byte) bool { return b > ' ' && b <= '~' }

// startsHan reports whether b is the first byte of a character from U+4000 to U+9FFF.
func startsHan(b byte) bool { return b >= 0xe4 && b <= 0xe9 }

// Case returns the canonical spelling of a case number: half-width letters, digits and parentheses, and 〔〕 for
// every kind of square bracket. A blank one stays as it is, and so stays invalid.
func Case(c exchange.Case) exchange.Case {
	return cmp.Or(exchange.Case(squeeze(brackets.Replace(unguard(fold(string(c)))))), c)
}

var brackets = strings.NewReplacer("[", "〔", "]", "〕", "【", "〔", "】", "〕", "〖", "〔", "〗", "〕")

// unguard removes ="…", and an apostrophe before a digit. Both keep a spreadsheet from reading text as a number.
func unguard(s string) string {
	if s == "" || s[0] != '=' && s[0] != '\'' {
		return s
	}
	if len(s) >= 3 && strings.HasPrefix(s, `="`) && strings.IndexByte(s[2:], '"') == len(s)-3 {
		return Trim(s[2 : len(s)-1])
	}
	if len(s) >= 2 && s[0] == '\'' && digits(s[1:2]) && !strings.ContainsAny(s[1:], "' ") {
		return s[1:]
	}
	return s
}

func blank(r rune) bool {
	return (r <= ' ' || r >= 0x7f) && (r < 0x4e00 || r > 0x9fff) && (unicode.IsSpace(r) || invisible(r))
}

func invisible(r rune) bool {
	switch {
	case r >= ' ' && r < 0x7f, r >= 0x4e00 && r <= 0x9fff, unicode.IsSpace(r):
		return false
	}
	return unicode.In(r, unicode.Cc, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point)
}

// fold applies NFKC, unifies dashes, and removes invisible characters and padding.
func fold(s string) string {
	if !strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' }) {
		return strings.TrimSpace(s)
	}
	return strings.TrimSpace(norm.NFKC.String(strings.Map(func(r rune) rune {
		switch {
		case invisible(r) || unicode.Is(unicode.Variation_Selector, r):
			return -1
		case r == '−' || unicode.Is(unicode.Pd, r):
			return '-'
		}
		return r
	}, s)))
}

// squeeze removes white space, except for one space between two ASCII characters, where it separates words.
func squeeze(s string) string {
	var out []byte
	for word := range strings.FieldsSeq(s) {
		if len(out) > 0 && out[len(out)-1] < utf8.RuneSelf && word[0] < utf8.RuneSelf {
			out = append(out, ' ')
		}
		out = append(out, word...)
	}
	return string(out)
}

func digits(s string) bool {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return false
		}
	}
	return s != ""
}

// atoi returns the value of a short string of digits.
func atoi(s string) (n int) {
	for i := range len(s) {
		n = n*10 + int(s[i]-'0')
	}
	return n
}

// Fold gives full-width letters, digits and signs their usual form, and removes padding and invisible characters.
func Fold(s string) string { return fold(s) }
