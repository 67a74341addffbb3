package material

import "strings"

// Mask returns what mode Mask shows of a value: enough for an officer to see that
// the right thing lies before them, and no more. Of up to four characters that is the
// first, of a longer value a quarter at each end, at most four characters; the rest
// are asterisks, so that the length shows. An empty value stays empty.
func Mask(value string) string {
	runes := []rune(value)
	first, last := 1, 0
	if len(runes) > 4 {
		first = min(4, len(runes)/4)
		last = first
	}
	if len(runes) <= 1 {
		return strings.Repeat("*", len(runes))
	}
	return string(runes[:first]) + strings.Repeat("*", len(runes)-first-last) + string(runes[len(runes)-last:])
}
