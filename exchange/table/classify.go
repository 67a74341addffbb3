package table

import (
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

	totalsLabel = regexp.MustCompile(`^[(\[【]?((本页)?(合计|总计|小计|共计|累计|汇总|总数|总人数|记录数)|` +
		`(grand|sub)?totals?|sum|rows|((合计|总计|共计|共|第)?\d+(条|行|人|户|家|项|页)(记录|数据)?[,/]?)+|` +
		`\d+(rows?|records?)(selected|affected)?|以下空白)([:(].*|[)\]】.。]*)$`)
	noteLabel = regexp.MustCompile(`^(注|备注|说明|(数据)?来源|(制表|填表|填报|审核|负责|导出|打印)(人|单位|日期|时间)?|` +
		`notes?|source|(exported|generated|printed)(on|at|by)?):`)
	rowCount = regexp.MustCompile(`(?:共|[共合总]计):? *(\d[\d,]*)[条行]|(?:记录总?数|总[条行]数|^rows):? *(\d[\d,]*)|` +
		`^\(?(\d+)(?:rows?|records?)`)
	ruleLine = regexp.MustCompile(`^[-=+]{2,}$`)
)

func isVisible(r rune) bool {
	if r < unicode.MaxASCII {
		return r > ' '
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
	return slices.ContainsFunc(cells, isIdentifier)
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

// isFooter reports whether a row without an identifier is a total, a note or a horizontal rule.
func isFooter(cells []string) bool {
	keys := slices.DeleteFunc(foldAll(cells), func(key string) bool { return key == "" })
	switch {
	case len(keys) == 0:
		return false
	case noteLabel.MatchString(keys[0]):
		for i := 1; i < len(keys); i++ {
			if !strings.Contains(keys[i], ":") && !strings.HasSuffix(keys[i-1], ":") {
				return false
			}
		}
		return true
	case totalsLabel.MatchString(keys[0]):
		// Beside the label there are only figures. A word could be somebody's name.
		return !slices.ContainsFunc(keys[1:], func(key string) bool {
			return strings.ContainsFunc(key, unicode.IsLetter) && !strings.ContainsFunc(key, unicode.IsDigit)
		})
	}
	return ruleLine.MatchString(strings.Join(keys, "")) && len(keys[0]) > 2
}
