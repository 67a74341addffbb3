package table

import (
	"regexp"
	"slices"
	"strings"
)

// A token of a format code is literal text or a placeholder.
type token struct {
	text    string
	literal bool
}

var (
	formatToken = regexp.MustCompile(`(?is)"[^"]*"|[\\_*].|\[[^\]]*\]|general|G/通用格式|am/pm|a/p|e[+-]|.`)
	condition   = regexp.MustCompile(`\[[<>=]`)
	elapsedTime = regexp.MustCompile(`(?i)\[(h+|m+|s+)\]`)
	fixedPlaces = regexp.MustCompile(`^[#0]*\.(0+)$`)
	// Each comma after the last digit divides the number that is shown by 1,000.
	scaling     = regexp.MustCompile(`[0#?],+(?:$|[.%e])`)
	zeroPadding = regexp.MustCompile(`^(0{2,32})(\.0+)?$`)

	// These match a section's shape, in which each run of placeholders is one #.
	plainShape = regexp.MustCompile(`^[-+( ]*(?:\p{Sc}|US\$|HK\$|RMB|CNY|人民币)?[-+( ]*#?[-) ]*` +
		`(?:\p{Sc}|元|㎡|m²|m2|平方米|平米|米|亩|公顷|吨|kg|公斤|人|个|户|套|次|件|天|个月|年|岁|分)?[) ]*$`)
	quantityShape = regexp.MustCompile(`^-?#[^#\d百千万亿%‰kKM]*$`)
	dateShape     = regexp.MustCompile(`^[-#/:.,()TZ年月日号时点分秒上下午星期周 ]*$`)
)

// sections splits a format code into the formats of positive numbers, negative numbers, zero and text.
func sections(code string) [][]token {
	all := [][]token{nil}
	for _, s := range formatToken.FindAllString(code, -1) {
		t := token{strings.ToLower(s), false}
		switch {
		case s == ";":
			all = append(all, nil)
			continue
		case s[0] == '"':
			t = token{strings.Trim(s, `"`), true}
		case s[0] == '\\':
			t = token{s[1:], true}
		case strings.HasPrefix(s, "[$"): // a currency sign, then a locale
			sign, _, _ := strings.Cut(s[2:len(s)-1], "-")
			if !currencySign.MatchString(sign) {
				continue
			}
			t = token{sign, true}
		case strings.Contains("[_*", s[:1]), t.text == "am/pm", t.text == "a/p":
			continue // colour, locale and alignment
		case t.text == "general", t.text == "g/通用格式":
			t.text = "0"
		case !strings.Contains("0#?@.,%aeymdhs", t.text[:1]):
			t = token{s, true}
		}
		all[len(all)-1] = append(all[len(all)-1], t)
	}
	return all
}

// describe returns a section's placeholders and its shape.
func describe(section []token) (placeholders, shape string) {
	for i, t := range section {
		if t.literal {
			shape += t.text
		} else if placeholders += t.text; i == 0 || section[i-1].literal {
			shape += "#"
		}
	}
	return placeholders, shape
}

// isPlain reports whether a section shows only the number, with its sign, currency or unit.
func isPlain(section []token) bool {
	placeholders, shape := describe(section)
	if scaling.MatchString(placeholders) {
		return false
	}
	fraction := strings.Contains(placeholders, "?") && strings.Trim(shape, "-# /0123456789") == ""
	return fraction || plainShape.MatchString(shape) ||
		strings.ContainsAny(placeholders, ".,") && quantityShape.MatchString(shape)
}

func parseFormat(code string) (f numberFormat) {
	const maxCode = 1024 // spreadsheet programs allow 255 characters
	if len(code) > maxCode {
		return numberFormat{unknown: true}
	}
	all := sections(code)
	if last := all[len(all)-1]; slices.Contains(last, token{text: "@"}) {
		f.text, all = last, all[:max(1, len(all)-1)]
	}
	placeholders, shape := describe(all[0])
	switch {
	case strings.ContainsAny(placeholders, "ymdhs"):
		f.clock = !strings.ContainsAny(placeholders, "yd") && strings.ContainsAny(placeholders+shape, "hs:")
		f.elapsed = elapsedTime.MatchString(code)
		f.date, f.unknown = !f.clock, !dateShape.MatchString(shape)
	case !slices.ContainsFunc(all, func(section []token) bool { return !isPlain(section) }):
		if m := zeroPadding.FindStringSubmatch(placeholders); m != nil {
			f.digits = len(m[1])
		}
		if m := fixedPlaces.FindStringSubmatch(placeholders); m != nil {
			f.places = len(m[1])
		}
		f.unit = unitOfSection(all[0])
		f.unknown = slices.ContainsFunc(all[1:], func(section []token) bool {
			other := unitOfSection(section).name
			return other != f.unit.name && condition.MatchString(code)
		})
	case len(all) == 1 && placeholders != "" && strings.Trim(placeholders, "0#@") == "" && !condition.MatchString(code):
		f.number = all[0]
	default:
		f.unknown = true
	}
	return f
}

// fillDigits puts digits into a section's placeholders from the right. The first placeholder takes all that are left.
func fillDigits(section []token, digits string) (text string) {
	first := slices.IndexFunc(section, func(t token) bool { return !t.literal })
	for i, t := range slices.Backward(section) {
		switch last := len(digits) - 1; {
		case t.literal, last < 0 && t.text == "0":
			text = t.text + text
		case i == first:
			text = digits + text
		case last >= 0:
			digits, text = digits[:last], digits[last:]+text
		}
	}
	return text
}

// applyText renders a string.
func (f numberFormat) applyText(value string) (text string) {
	if len(f.text) < 2 || value == "" {
		return value
	}
	for _, t := range f.text {
		if t == (token{text: "@"}) {
			t.text = value
		}
		if text += t.text; len(text) > maxText {
			break // the row is refused
		}
	}
	return text
}
