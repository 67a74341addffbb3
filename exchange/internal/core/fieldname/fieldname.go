// Package fieldname shows the names of unknown fields in errors.
package fieldname

import (
	"strconv"
	"unicode"
)

// Quote quotes a name that the caller chose, after its parent's path. Callers log errors, so the name is cut short,
// and its digits are masked if there are enough for an identifier.
func Quote(parent, name string) string {
	const maxRunes, maxDigits = 64, 4
	runes := []rune(name)
	if len(runes) > maxRunes {
		runes = append(runes[:maxRunes], '…')
		name = string(runes)
	}
	digits := 0
	for i, r := range runes {
		if unicode.IsNumber(r) {
			runes[i] = '*'
			digits++
		}
	}
	if digits > maxDigits {
		name = string(runes)
	}
	return strconv.Quote(parent + name)
}
