package audit

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"xinqiao/exchange/internal/core/normalize"
)

// A TextFault is why an officer's text is refused.
type TextFault string

// The faults.
const (
	NoText     TextFault = "no_text"
	LongText   TextFault = "long_text"
	Characters TextFault = "characters"
	Identifier TextFault = "identifier"
)

// identityNumber matches a citizen number, also with separators between its digits.
var identityNumber = regexp.MustCompile(strings.ReplaceAll(
	`(^|\D)[1-9]_(\d_){5}(1_9|2_0)_(\d_){2}[01]_\d_[0-3]_(\d_){4}[\dXx](\D|$)`, "_", `[\s\pZ\p{Pd}\p{Cf}]{0,2}`))

// documentNumber matches the numbers of other documents that have a form of their own: Chinese passports, permits of
// Hong Kong and Macao residents, birth certificates and foreign residents' cards. Any other needs its document's name.
var documentNumber = regexp.MustCompile(`(?i)(^|[^\w-]|TEST)([EGHM]\d{8}|E[A-Z]\d{7}|[A-Z]\d{9}|[A-Z]{3}\d{12})\b|` +
	`(passport|_permit|护照|通行证|回乡证|台胞证)(号码?)?[\s:]*([A-Z]{3}:)?[A-Z0-9]*\d{5}`)

// narrow maps a full-width letter or digit to ASCII.
func narrow(r rune) rune {
	if r >= '！' && r <= '～' {
		return r - '！' + '!'
	}
	return r
}

// CleanText returns an officer's text with Unix line ends and without surrounding space, or a fault. It refuses more
// than limit characters, characters that would display misleadingly, and identity numbers: such texts reach log
// platforms, and may outlast an erasure.
func CleanText(text string, limit int) (string, TextFault) {
	text = normalize.Trim(strings.ReplaceAll(text, "\r\n", "\n"))
	hidden := func(r rune) bool { return r != '\n' && r != '\t' && unicode.In(r, unicode.Cc, unicode.Bidi_Control) }
	switch {
	case text == "":
		return "", NoText
	case utf8.RuneCountInString(text) > limit:
		return "", LongText
	case !utf8.ValidString(text) || strings.ContainsFunc(text, hidden):
		return "", Characters
	case identityNumber.MatchString(strings.Map(narrow, text)), documentNumber.MatchString(strings.Map(narrow, text)):
		return "", Identifier
	}
	return text, ""
}
