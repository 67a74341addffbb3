package normalize

import (
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"xinqiao/exchange"
)

// Error says why a value cannot be read and how to fix it.
type Error struct {
	Cause  string
	Remedy string
	// CauseKey is Cause in translatable form. A fixed text needs none.
	CauseKey *exchange.Message
}

// Error returns the cause and the remedy.
func (e *Error) Error() string { return e.Cause + ": " + e.Remedy }

// Format holds what cannot be seen from a value itself. The zero value uses China time.
type Format struct {
	DateOrder DateOrder
	Zone      *time.Location
}

var (
	formulaError = regexp.MustCompile(`^#(?:N/A|REF!|VALUE!|DIV/0!|NAME\?|NUM!|NULL!|SPILL!|CALC!|#{3,})$`)
	roundedText  = regexp.MustCompile(`^[1-9](?:(?:\.\d+)?[Ee]\+[1-9]\d|\.\d+E\+?\d\d?)$`)
)

// A Column reads the values of one field. It examines the field's title only once, because that is slower than reading
// a value.
type Column struct {
	format Format
	field  exchange.CatalogueField
	dated  bool // by its title
}

// Column returns a reader for a field whose values are written in this format.
func (f Format) Column(field exchange.CatalogueField) *Column {
	return &Column{format: f, field: field, dated: IsDateTitle(field.Title)}
}

// Value reads a single value as Column.Value does.
func (f Format) Value(field exchange.CatalogueField, raw string) (string, error) {
	return f.Column(field).Value(raw)
}

// Value returns the canonical form of a value for the field's type; "" is no value. It does not enforce the field's
// list of values or its pattern. Errors are of type *Error.
func (c *Column) Value(raw string) (string, error) {
	field := &c.field
	if bad := MarkerError(raw); bad != nil {
		return "", bad
	}
	switch {
	case field.Type == "date":
		return c.format.plausibleDate(raw)
	case c.dated && IsDayNumber(raw):
		return "", dayNumber()
	case field.Type == "number":
		return Number(raw)
	case slices.Contains(field.Values, raw):
		return raw, nil
	}
	s := Text(raw)
	if bad := MarkerError(markerFor(s)); bad != nil {
		return "", bad
	}
	switch {
	case !utf8.ValidString(s) || slices.ContainsFunc([]byte(s), binary) ||
		s == "" && strings.ContainsFunc(raw, binaryFlag):
		return "", &Error{Cause: "the value is binary data or not in the source's encoding",
			Remedy: "convert it to text in the query or export"}
	case strings.Contains(s, "\ufffd"):
		return "",
			&Error{Cause: "the value has lost a character (U+FFFD)", Remedy: "export it again in UTF-8 or GB 18030"}
	case garbled(s), s != raw && garbled(raw): // trimming can remove a garbled character's last byte
		return "", &Error{Cause: "the text is garbled by a wrong character encoding",
			Remedy: "correct the encoding of the column, the connection or the export"}
	case strings.HasPrefix(s, "#") && formulaError.MatchString(s):
		return "", &Error{Cause: "the value is a spreadsheet error",
			Remedy: "fix the formula or the column width and export again"}
	case len(s) > 4 && strings.Contains(".Ee", s[1:2]) && roundedText.MatchString(s):
		return "", roundedValue()
	case len(s) == longID && s[longID-1] == 'x' && wellFormed(exchange.Person, strings.ToUpper(s)):
		return strings.ToUpper(s), nil
	}
	if err := checkWithheld(field, s); err != nil {
		return "", err
	}
	return s, nil
}

func binary(b byte) bool { return b < '\t' }

// binaryFlag finds a byte such as 0x01, which must not be trimmed to "no value". Zero bytes are padding.
func binaryFlag(r rune) bool { return r != 0 && r < '\t' }

// noValue reports whether s stands for a missing date or number. In a text field these are ordinary values.
func noValue(s string) bool {
	switch strings.ToUpper(s) {
	case "", "-", "--", "/", "N/A", "NA", "NAN", "NAT", "NONE", "NULL", "无", "空":
		return true
	}
	return false
}
