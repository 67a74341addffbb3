package normalize

import "xinqiao/exchange"

// Division returns the administrative division code in a cell, or "" if it has none. It reads the same spellings as
// ParseID does: full width, white space, a spreadsheet's text guards and number formats.
func Division(raw string) string {
	if exchange.ValidDivision(raw) {
		return raw
	}
	if code := spelling(raw); exchange.ValidDivision(code) {
		return code
	}
	return ""
}
