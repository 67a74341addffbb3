package normalize

import (
	"errors"
	"math/big"
	"slices"
	"strings"
	"unicode"

	"xinqiao/exchange"
)

// errIncomparable reports two values of which nobody can say whether they are the same.
var errIncomparable = errors.New("the values cannot be compared")

// Equal compares a stored value with one that a requester states, by the field's type: numbers as decimals, dates as
// days, identifiers in their long or short form, and other text without regard to width, spacing and the kind of
// middle dot. No stored value equals nothing. The only error is errIncomparable.
func Equal(fieldType, stored, stated string) (bool, error) {
	switch {
	case stored == "":
		return false, nil
	case stored == stated:
		return true, nil
	case fieldType == "number":
		return equalBy(reducedNumber, stored, stated)
	case fieldType == "date":
		return equalBy(Format{}.Date, stored, stated)
	case nameKey(stored) == nameKey(stated):
		return true, nil
	}
	for _, kind := range [...]exchange.SubjectKind{exchange.Person, exchange.Organisation} {
		a, b := ParseID(kind, stored, exchange.Synthetic), ParseID(kind, stated, exchange.Synthetic)
		keysA, keysB := Keys(exchange.Subject{Kind: kind, ID: a.Key}), Keys(exchange.Subject{Kind: kind, ID: b.Key})
		switch {
		case b.State != Valid:
		case kind == exchange.Organisation && !isCreditCode(a.Key) && !isCreditCode(b.Key):
		case a.State == Valid && (slices.Contains(keysA, b.Key) || slices.Contains(keysB, a.Key)):
			return true, nil
		case a.State != Unidentified && a.CouldBe(keysB):
			return false, errIncomparable
		}
	}
	if unreadable(stored) || unreadable(stated) {
		return false, errIncomparable
	}
	return false, nil
}

// isCreditCode tells a credit code from other 18-character serial numbers, of which a part is not the same value.
func isCreditCode(s string) bool {
	return len(s) == longID && wellFormed(exchange.Organisation, s) && !wellFormed(exchange.Person, s) &&
		digits(s[2:8]) && (!digits(s) || checkCharacterMatches(exchange.Organisation, s))
}

func equalBy(canonical func(string) (string, error), a, b string) (bool, error) {
	a, errA := canonical(a)
	b, errB := canonical(b)
	if errA != nil || errB != nil {
		return false, errIncomparable
	}
	return a == b, nil
}

// reducedNumber returns one string for all spellings of a number.
func reducedNumber(raw string) (string, error) {
	s, err := Number(raw)
	if r, ok := new(big.Rat).SetString(s); ok {
		s = r.String()
	}
	return s, err
}

var middleDots = strings.NewReplacer(".", "·", "•", "·", "・", "·", "‧", "·", "∙", "·", "⋅", "·", "●", "·", "▪", "·")

func nameKey(s string) string { return squeeze(middleDots.Replace(fold(s))) }

// unreadable reports whether s has a private-use character, or a stand-in for a character that was lost or hidden.
func unreadable(s string) bool {
	if strings.ContainsFunc(s, func(r rune) bool { return r == '\ufffd' || unicode.Is(unicode.Co, r) }) {
		return true
	}
	const standIns = "?？*＊□■〓"
	chinese := strings.ContainsFunc(s, func(r rune) bool { return unicode.Is(unicode.Han, r) })
	return strings.ContainsAny(s, standIns) && (chinese || strings.Trim(s, standIns) == "")
}
