package cli

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"xinqiao/policy"
)

// Visible returns untrusted text, quoted if it has unprintable characters.
func Visible[S ~string](text S) string {
	if !policy.Printable(string(text)) {
		return strconv.Quote(string(text))
	}
	return string(text)
}

// OneLine replaces line breaks, tabs and other control characters in untrusted text.
func OneLine(s string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return ' '
		}
		return SafeRune(r)
	}, s)
}

// OneCell keeps a user's text on one line of one column.
func OneCell(text string) string {
	return Dash(strings.Map(SafeRune, strings.Join(strings.Fields(text), " ")))
}

// Dash returns text, or "-" if it is empty.
func Dash[S ~string](text S) string { return cmp.Or(string(text), "-") }

// SafeRune replaces control characters, except newline and tab, so that untrusted text cannot drive a terminal.
func SafeRune(r rune) rune {
	if unicode.IsControl(r) && r != '\n' && r != '\t' {
		return unicode.ReplacementChar
	}
	return r
}

// CommaList returns names separated by commas.
func CommaList[S ~string](names []S) string { return strings.Join(ConvertAll[string](names), ", ") }

// ConvertAll converts a list of strings to another string type.
func ConvertAll[To, From ~string](list []From) (converted []To) {
	for _, s := range list {
		converted = append(converted, To(s))
	}
	return converted
}

// Filter returns the elements that keep accepts. The result is never nil, so JSON shows an empty list.
func Filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(append([]T{}, list...), func(v T) bool { return !keep(v) })
}
