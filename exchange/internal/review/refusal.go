package review

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"xinqiao/exchange/normalize"
)

// A Refusal is why an officer's step was not taken. The console explains it in the officer's language.
type Refusal string

// The refusals.
const (
	ErrOwnAct       Refusal = "own_act"
	ErrRole         Refusal = "role"
	ErrSamePerson   Refusal = "same_person"
	ErrStale        Refusal = "stale"
	ErrState        Refusal = "state"
	ErrTooManySteps Refusal = "too_many_steps"
	ErrNoDetail     Refusal = "no_detail"
	ErrNoText       Refusal = "no_text"
	ErrLongText     Refusal = "long_text"
	ErrCharacters   Refusal = "characters"
	ErrIdentifier   Refusal = "identifier"
	ErrVerdict      Refusal = "verdict"
	ErrDeadline     Refusal = "deadline"
	ErrOperator     Refusal = "operator"
	ErrNotServing   Refusal = "not_serving"
)

// Error names the refusal for a log.
func (r Refusal) Error() string { return "review step refused: " + string(r) }

// Key names the console's text for the refusal.
func (r Refusal) Key() string { return "review.refused." + string(r) }

// MaxText limits a question, justification or reason, in characters.
const MaxText = 2000

var identityNumber = regexp.MustCompile(`(^|\D)[1-9]\d{5}(19|20)\d\d[01]\d[0-3]\d{4}[\dXx](\D|$)`)

// narrow maps a full-width letter or digit to ASCII.
func narrow(r rune) rune {
	if r >= '！' && r <= '～' {
		return r - '！' + '!'
	}
	return r
}

// CleanText returns an officer's text with Unix line ends and without surrounding space. It refuses a text that
// would display misleadingly or that contains an identity number: texts reach log platforms and the ledger.
func CleanText(text string, limit int) (string, error) {
	text = normalize.Trim(strings.ReplaceAll(text, "\r\n", "\n"))
	hidden := func(r rune) bool { return r != '\n' && r != '\t' && unicode.In(r, unicode.Cc, unicode.Bidi_Control) }
	switch {
	case text == "":
		return "", ErrNoText
	case utf8.RuneCountInString(text) > limit:
		return "", ErrLongText
	case !utf8.ValidString(text) || strings.ContainsFunc(text, hidden):
		return "", ErrCharacters
	case identityNumber.MatchString(strings.Map(narrow, text)):
		return "", ErrIdentifier
	}
	return text, nil
}
