package web

import (
	"cmp"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/matter"
)

// A Locale has the console's texts in one language.
type Locale struct {
	Lang     lang.Language
	messages lang.Catalogue
}

// T returns the text for a key, with arguments put into its verbs. One that ends in -withdrawn is
// that of what was withdrawn. A missing key shows itself; tests see to it that none is missing.
func (l Locale) T(key string, args ...any) string {
	if fact, withdrawn := strings.CutSuffix(key, "-withdrawn"); withdrawn && !l.messages.Has(key) {
		return l.T("withdrawn", l.T(fact))
	}
	return l.messages.Format(l.Lang, key, args...)
}

// Optional returns the text for a key, or "" if there is none.
func (l Locale) Optional(key string) string { return l.messages.Lookup(key).In(l.Lang) }

// Either returns the one of two texts that is in the language.
func (l Locale) Either(zh, en string) string { return lang.Text{ZH: zh, EN: en}.In(l.Lang) }

// Local returns a text of a matter's definition.
func (l Locale) Local(t matter.Text) string { return l.Either(t.ZH, t.EN) }

// Term returns the name of a term of the baseline.
func (l Locale) Term(t policy.Term) string { return cmp.Or(l.Either(t.ZH, t.EN), t.Code) }

// InputTime is the layout of a field for a date and time.
const InputTime = "2006-01-02T15:04"

// A Time is a moment: Local for reading, UTC as its tooltip.
type Time struct{ Local, UTC string }

// When prepares a time for the template "time".
func When(t time.Time) Time {
	return Time{Local: t.In(exchange.Zone()).Format(time.DateTime), UTC: t.UTC().Format(time.RFC3339)}
}

// Date returns the day of t in China.
func Date(t time.Time) string { return t.In(exchange.Zone()).Format(time.DateOnly) }

// Date returns the day.
func (t Time) Date() string { return t.Local[:len(time.DateOnly)] }

// Clock returns the time of day.
func (t Time) Clock() string { return t.Local[len(time.DateOnly)+1:] }
