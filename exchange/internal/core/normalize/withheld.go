package normalize

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"xinqiao/exchange"
)

var (
	// One asterisk is a mask only in a short name or for a house number: elsewhere it multiplies or marks a note.
	// Asterisks after a sentence close the text of a licence.
	maskedText = regexp.MustCompile(`(?:^|[^*。)])\*\*|[*)]\*\*[^*]|[×●•■]{3}|\p{Han}(?:××|●●)|` +
		`\p{Han}[*×][号室栋幢]|\w\*@|^(?:\*|[Xx]{3,}|\p{Han}[Xx]{2}|\d{3,}[-Xx# ]{4,}[\dXx]*|` +
		`\p{Han}{1,2}\*\p{Han}?|\p{Han}×\p{Han}?|\*\p{Han}{1,2})$`)
	notMasked = regexp.MustCompile(`^(?:[长宽高][*×][长宽高厚]|\d\d?\*\*\d)$`)
	// standIn matches what replication tools, database clients and redaction write in place of a value.
	standIn = regexp.MustCompile(`(?i)^(?:__debezium_\w+|[(\[<{【«]+ ?(?:(?:(?:tiny|medium|long|huge|ora|n)?[bc]?lob|` +
		`(?:var)?binary(?: data)?|bytea|(?:wide)?memo|long text)(?:[-:,)\] ]+[\d.,]+ ?(?:[kmg]i?b|b|bytes?)?)?|` +
		`redacted|masked|hidden|filtered|encrypted|truncated|omitted|(?:value )?unavailable|unreadable data|` +
		`已?(?:脱敏|加密|隐藏|屏蔽)|二进制(?:数据)?) ?[)\]>}】»]*|<(?:memory|[\w.]+ object) at 0x\w+>)$`)
)

// isMasked reports whether all or part of a text is replaced by asterisks or the like.
func isMasked(s string) bool {
	for i, r := range s { // most text needs no pattern
		switch r {
		case 'X', 'x', '#':
			if i == 0 || s[i-1] != s[i] {
				continue
			}
			fallthrough
		case '*', '＊', '×', '●', '•', '■':
			s = fold(s)
			return maskedText.MatchString(s) && !notMasked.MatchString(s)
		}
	}
	return false
}

// isStandIn reports whether a text says that the value was left out.
func isStandIn(s string) bool {
	switch s {
	case "已脱敏", "脱敏", "脱敏数据", "数据已脱敏", "脱敏处理", "无权查看", "无权限查看", "REDACTED", "unchanged-toast-datum",
		"X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==": // Debezium's, in a binary column
		return true
	}
	switch first, _ := utf8.DecodeRuneInString(s); first {
	case '_', '(', '[', '<', '{', '（', '【', '«':
		return len(s) < 80 && standIn.MatchString(fold(s))
	}
	return false
}

// checkWithheld fails for a masked value or a stand-in, unless the catalogue says that the field has such values.
func checkWithheld(field *exchange.CatalogueField, s string) error {
	switch {
	case slices.Contains(field.Values, s):
	case isStandIn(s):
		return &Error{Cause: "the value is a tool's stand-in for data that it left out",
			Remedy: "have the source write out each value in full"}
	case isMasked(s) && !strings.Contains(field.Pattern, `\*`):
		return &Error{Cause: "all or part of the value is masked",
			Remedy: `export it unmasked; if it is meant so, list it in the field's values, or put \* in its pattern`}
	}
	return nil
}
