package tracing

import (
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

const (
	citizenDigits    = 17 // without the check character, which may be X and then cannot be in an id
	oldCitizenDigits = 15

	// Shorter parts of a number would occur in random ids by chance.
	minNumber = 5
	minDigits = 7
)

// Reveals reports whether a hexadecimal id contains the subject's number: in its long or short form, without its check
// character, or without its letters. The subject may be invalid, and need not be in canonical form.
func Reveals(id string, subject exchange.Subject) bool {
	if subject.Kind == exchange.Area || subject.Kind == exchange.Roll {
		return false
	}
	subject = normalize.Subject(subject, exchange.Real) // only Real extends a 15-digit number
	numbers := append(normalize.Keys(subject), subject.ID)
	if len(subject.ID) > citizenDigits {
		numbers = append(numbers, subject.ID[:citizenDigits])
	}
	for _, number := range numbers {
		number = strings.ToLower(number[strings.LastIndexByte(number, ':')+1:]) // a document's key starts with its kind
		if len(number) >= minNumber && strings.Contains(id, number) {
			return true
		}
		if digits := strings.Map(keepDigit, number); len(digits) >= minDigits && strings.Contains(id, digits) {
			return true
		}
	}
	return false
}

func keepDigit(r rune) rune {
	if r < '0' || r > '9' {
		return -1
	}
	return r
}

// hasCitizenNumber reports whether an id seems to contain anybody's citizen number. A few random ids in a million do.
// The old 15-digit form would occur in one of 2,000, so it counts only if the rest of the id is padding.
func hasCitizenNumber(id string) bool {
	for i := 0; i+oldCitizenDigits <= len(id); i++ {
		if i+citizenDigits <= len(id) && isCitizenNumber(id[i:i+citizenDigits]) {
			return true
		}
		if isCitizenNumber(id[i : i+oldCitizenDigits]) {
			rest := id[:i] + id[i+oldCitizenDigits:]
			if strings.Trim(rest, rest[:1]) == "" {
				return true
			}
		}
	}
	return false
}

func isCitizenNumber(s string) bool {
	if strings.Trim(s, s[:1]) == "" { // people test with an id of ones, which has the form of a number from 1911
		return false
	}
	return s[0] != '0' && !strings.ContainsAny(s, "abcdef") && // no division code starts with 0
		len(normalize.FindIDs(exchange.Person, s, exchange.Real)) > 0
}
