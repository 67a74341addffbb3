package exchange

import (
	"unicode"

	"golang.org/x/text/unicode/rangetable"
)

// repertoireVersion is fixed because all nodes must agree on which records are valid, whereas the tables of package
// unicode grow with each release of Go. Raising it changes decisions, so it needs a ledger feature.
const repertoireVersion = "15.0.0"

// InRepertoire reports whether r may occur in case numbers, unit names and the texts of signed records. These are
// limited to the characters of Unicode 15.0.
func InRepertoire(r rune) bool {
	return r <= unicode.MaxASCII || unicode.Is(rangetable.Assigned(repertoireVersion), r)
}
