package policy

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"xinqiao/exchange"
)

// Printable reports whether a text shows whoever reads it what it says, and nothing
// else: without line ends, controls and marks that turn the direction of writing.
func Printable(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, unprintable)
}

func unprintable(r rune) bool {
	return !exchange.InRepertoire(r) || !unicode.IsPrint(r) && r != '\u3000'
}
