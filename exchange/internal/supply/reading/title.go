package reading

import (
	"strings"
	"unicode"

	"xinqiao/exchange/internal/core/normalize"
)

// fold keeps the letters and digits of a title or a value, in lower case and half width.
func fold(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, normalize.Fold(text))
}

// lastName returns the last part of a service's path, such as /person/@id. A title that is no path stays whole.
func lastName(title string) string {
	if strings.ContainsFunc(title, func(r rune) bool { return r > unicode.MaxASCII }) {
		return title
	}
	return title[strings.LastIndexAny(title, "/@")+1:]
}

// headword folds a title without the note in brackets that may follow it, as in 状态（1正常，2停发）.
func headword(title string) string {
	title = normalize.Fold(lastName(title))
	if at := strings.IndexAny(title, "([【"); at > 0 {
		title = title[:at]
	}
	return fold(title)
}
