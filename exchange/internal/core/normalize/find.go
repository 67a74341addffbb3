package normalize

import (
	"strings"
	"unicode"

	"xinqiao/exchange"
)

// FindIDs returns the identifiers anywhere in a text. A hidden or rounded one is Damaged. A citizen number with a
// wrong or missing check character is returned as the number that it stands for.
func FindIDs(kind exchange.SubjectKind, text string, p exchange.Population) (found []ID) {
	if len(text) < shortOrg {
		return nil
	}
	if strings.IndexByte(text, '+') >= 0 && strings.Contains(text, "+17") {
		if id := ParseID(kind, text, p); id.Rounded() {
			return []ID{id}
		}
	}
	if kind != exchange.Organisation && (len(text) < shortCitizen-1 || possibleDigits(text) < shortCitizen-1) {
		return nil
	}
	// word holds an identifier's characters, across single spaces and hyphens. Its last part starts at part.
	word, part := make([]byte, 0, 2*longID), 0
	try := func(candidate []byte) {
		if n := len(candidate); n >= shortCitizen && n <= longID || n == shortOrg && kind == exchange.Organisation {
			found = appendID(found, kind, string(candidate), p)
		}
	}
	end := func(whole bool) {
		if try(word[part:]); whole && part > 0 {
			try(word)
		}
		if part = len(word); whole {
			word, part = word[:0], 0
		}
	}
	for _, r := range text {
		if r >= '！' && r <= '～' {
			r -= '！' - '!'
		}
		switch letter := r &^ ' '; {
		case r >= '0' && r <= '9' || r == '*':
			word = append(word, byte(r))
		case letter == 'X' && len(word) > 0, letter >= 'A' && letter <= 'Z' && kind == exchange.Organisation:
			word = append(word, byte(letter))
		case len(word) > 0 && !invisible(r):
			end(r != '-' && !unicode.IsSpace(r))
		}
	}
	end(true)
	return found
}

// possibleDigits counts digits, asterisks and full-width characters.
func possibleDigits(text string) (n int) {
	for _, b := range []byte(text) {
		if b >= '0' && b <= '9' || b == '*' || b == "０"[0] {
			n++
		}
	}
	return n
}

func appendID(found []ID, kind exchange.SubjectKind, s string, p exchange.Population) []ID {
	switch {
	case strings.Contains(s, "*"):
		if id := ParseID(kind, s, p); id.State == Damaged && (len(s) == longID || len(s) == shortCitizen) {
			return append(found, id)
		}
		return found
	case kind == exchange.Organisation:
		if !isCreditCode(s) && (len(s) != shortOrg || !wellFormed(kind, s) || !checkCharacterMatches(kind, s)) {
			return found
		}
	case len(s) >= longID-1 && citizenPrefix(s[:longID-1]):
		if len(s) < longID || p != exchange.Synthetic {
			s = s[:longID-1] + string(exchange.CitizenCheck(s))
		}
	case len(s) != shortCitizen || !wellFormed(kind, s):
		return found
	}
	return append(found, ID{State: Valid, Key: s})
}
