package normalize

import "strings"

// digitFor returns the digit that a Chinese numeral or the letter O stands for, or else r.
func digitFor(r rune) rune {
	switch r {
	case 'O', '〇', '○', '零':
		return '0'
	case '一', '壹':
		return '1'
	case '二', '贰':
		return '2'
	case '三', '叁':
		return '3'
	case '四', '肆':
		return '4'
	case '五', '伍':
		return '5'
	case '六', '陆':
		return '6'
	case '七', '柒':
		return '7'
	case '八', '捌':
		return '8'
	case '九', '玖':
		return '9'
	}
	return r
}

// spellsDigits reports whether a text has several Chinese numerals, or another sign for zero beside a digit.
func spellsDigits(text string) bool {
	numerals := 0
	for i, r := range text {
		digit := digitFor(r)
		if digit == r {
			continue
		}
		if r != 'O' {
			numerals++
		}
		after := text[i+len(string(r)):]
		if digit == '0' && (i > 0 && digits(text[i-1:i]) || after != "" && digits(after[:1])) {
			return true
		}
	}
	return numerals >= minDocumentDigits
}

// withDigits applies digitFor to a text, which then still passes namesDocument.
func withDigits(text string) string {
	return strings.ReplaceAll(strings.Map(digitFor, text), "PASSP0RT", "PASSPORT")
}
