package table

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/width"
)

// All patterns but datePattern apply to folded text.
var (
	datePattern = regexp.MustCompile(`\b(19|20)\d\d[-/.]\d\d?[-/.]\d\d?\b|\b\d\d?[-/.]\d\d?[-/.](19|20)\d\d\b`)
	// A citizen number or credit code anywhere in a cell, even if masked, grouped or rounded.
	longIdentifier = regexp.MustCompile(`\d[\d*#x._-]{14}|\d{6}[0-9a-z]{9}\d|\d\*{3}|\*{3}\d|\d[.,]\d+e\+?\d\d`)
	// A whole cell that is an organisation code or a truncated identifier.
	shortIdentifier = regexp.MustCompile(`^[='"‘’]*([0-9a-z]{2}\d[0-9a-z]{5}-?[\dx]|ma[0-9a-z]{6}-?[\dx]|` +
		`[0-9a-z]*\d{9}[0-9a-z]*|[0-9a-z]{2}\d{6}[0-9a-z]+)['"‘’]*$`)

	rowCount = regexp.MustCompile(`(?:共|[共合总]计|已选择):? *(\d[\d,]*)[条行]|(?:记录总?数|总[条行]数|^rows):? *(\d[\d,]*)|` +
		`^\(?(\d+)(?:rows?|records?|行受影响|行记录)`)
	phoneLabel = regexp.MustCompile(`(电话|手机号?|联系方式|tel|phone):$`)
)

func isVisible(r rune) bool {
	if r < unicode.MaxASCII {
		return r > ' '
	}
	if r >= 0x4e00 && r <= 0x9fff { // most of the rest are Chinese characters, and the tables are slow
		return true
	}
	return !unicode.In(r, unicode.Z, unicode.Cc, unicode.Cf, unicode.Variation_Selector)
}

// fold removes differences of white space, invisible characters, width and letter case.
func fold(s string) string {
	return strings.Map(func(r rune) rune {
		if !isVisible(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, width.Fold.String(s))
}

func foldAll(cells []string) []string {
	keys := make([]string, len(cells))
	for i, cell := range cells {
		keys[i] = fold(cell)
	}
	return keys
}

func rowKey(cells []string) string { return strings.TrimRight(strings.Join(foldAll(cells), " "), " ") }

func isBlank(cells []string) bool {
	return !slices.ContainsFunc(cells, func(cell string) bool { return strings.ContainsFunc(cell, isVisible) })
}

// hasIdentifier reports whether a cell could identify a person or an organisation. It errs towards true.
func hasIdentifier(cells []string) bool {
	// Clean citizen numbers and credit codes both have digits in these places; they need no pattern.
	for _, cell := range cells {
		if len(cell) == 18 && !strings.ContainsFunc(cell[2:8], func(r rune) bool { return r < '0' || r > '9' }) {
			return true
		}
	}
	previous := ""
	for _, cell := range cells {
		if isIdentifier(cell) && (!phoneLabel.MatchString(fold(previous)) || longIdentifier.MatchString(fold(cell))) {
			return true
		}
		previous = cmp.Or(cell, previous)
	}
	return false
}

func isIdentifier(cell string) bool {
	if len(cell) < 7 || !strings.ContainsFunc(cell, unicode.IsDigit) {
		return false
	}
	key := fold(cell)
	if shortIdentifier.MatchString(key) {
		return true
	}
	return longIdentifier.MatchString(key) && longIdentifier.MatchString(fold(datePattern.ReplaceAllString(cell, "/")))
}

// isFullIdentifier is isIdentifier without prose, telephone numbers and short codes.
func isFullIdentifier(cell string) bool {
	key := fold(cell)
	return len(key) >= 15 && shortIdentifier.MatchString(key)
}
