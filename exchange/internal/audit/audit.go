// Package audit declares what the console reads about accesses beyond ledger rows.
package audit

import "strings"

// Mask hides the birth date or registration number in a subject's identifier.
func Mask(id string) string {
	const shown = 4
	if len(id) <= 2*shown {
		return strings.Repeat("*", len(id))
	}
	return id[:shown] + strings.Repeat("*", len(id)-2*shown) + id[len(id)-shown:]
}
