// Package lang selects between Chinese and English, and holds texts in both: a [Catalogue] for the program's messages,
// and a [Text] for the label of a piece of data.
package lang

import (
	"strconv"
	"strings"
)

// Language is the BCP 47 tag of a supported language. The zero value behaves as ZH.
type Language string

// The supported languages.
const (
	ZH Language = "zh-CN"
	EN Language = "en"
)

// Parse returns the language of a tag such as "zh" or "en-GB". For an unsupported tag it returns ZH and false.
func Parse(tag string) (Language, bool) {
	primary, _, _ := strings.Cut(tag, "-")
	if strings.EqualFold(primary, "en") {
		return EN, true
	}
	return ZH, strings.EqualFold(primary, "zh")
}

// Of returns the language of a tag, or ZH if it is unsupported.
func Of(tag string) Language {
	l, _ := Parse(tag)
	return l
}

// Other returns the language that a page's switch leads to.
func (l Language) Other() Language {
	if l == EN {
		return ZH
	}
	return EN
}

// Negotiate returns the language preferred by the values of an Accept-Language header (RFC 9110, 12.5.4).
// Chinese is the default, wins a tie and stands for "*". Ranges with a malformed weight are ignored.
func Negotiate(header ...string) Language {
	weights := map[Language]float64{}
	for part := range strings.SplitSeq(strings.Join(header, ","), ",") {
		tag, params, _ := strings.Cut(part, ";")
		tag = strings.TrimSpace(tag)
		if l, ok := Parse(tag); ok || tag == "*" {
			weights[l] = max(weights[l], weight(params))
		}
	}
	if weights[EN] > weights[ZH] {
		return EN
	}
	return ZH
}

// weight returns the q parameter of a language range: 1 if it is absent, 0 if it is malformed.
func weight(params string) float64 {
	name, value, ok := strings.Cut(params, "=")
	if !ok || strings.TrimSpace(name) != "q" {
		return 1
	}
	if q, err := strconv.ParseFloat(strings.TrimSpace(value), 64); err == nil && q > 0 {
		return q
	}
	return 0
}

// Text is one text in both languages, such as the name of a department, a field or a state.
type Text struct{ ZH, EN string }

// In returns the text in l.
func (t Text) In(l Language) string {
	if l == EN {
		return t.EN
	}
	return t.ZH
}
