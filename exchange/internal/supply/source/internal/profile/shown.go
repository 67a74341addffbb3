package profile

import (
	"regexp"
	"strings"

	"xinqiao/exchange/internal/supply/reading"
)

// shortCode matches folded text.
var shortCode = regexp.MustCompile(`^(?:-?\d{1,3}|[a-z]|\pS|是|否|yes|no|true|false)$`)

// Shows reports whether a value may be named. The usual words and codes of a status may, however rare they are.
func (c *Column) Shows(value string, isStatus bool) bool {
	if g := c.Groups[value]; g != nil && g.Common() {
		return true
	}
	word := Fold(value)
	return strings.Trim(word, "-/无") == "" ||
		isStatus && (shortCode.MatchString(word) || reading.IsUsualWord(c.Label(), value))
}
