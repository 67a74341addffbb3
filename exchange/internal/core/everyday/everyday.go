// Package everyday matches the words that people search for, such as 社保, with official names, such as 社会保险.
//
// The public site has no server, so its search.js repeats Parse over the same Synonyms.
package everyday

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"xinqiao/exchange"
)

//go:embed words.txt
var table string

// These limits bound the work of a search.
const (
	maxWords = 10 // further ones are ignored
	maxSplit = 20 // characters; a longer word is taken literally
)

// Synonyms returns the terms that each everyday word finds, itself included.
func Synonyms() map[string][]string {
	synonyms := map[string][]string{}
	for line := range strings.Lines(table) {
		words, official, isEntry := strings.Cut(line, ":")
		if !isEntry {
			continue
		}
		terms := strings.Fields(words + official)
		for word := range strings.FieldsSeq(words) {
			synonyms[word] = terms
		}
	}
	return synonyms
}

// A Search has parts that must all occur. Each part lists its alternatives. An empty Search matches everything.
type Search [][]string

// Parse reads a search. Letter case, character width and invisible characters do not matter.
func Parse(text string) (s Search) {
	words := strings.FieldsFunc(strings.Map(fold, text), func(r rune) bool {
		return unicode.IsSpace(r) || strings.ContainsRune(",;、。", r)
	})
	if len(words) == 0 {
		return nil
	}
	synonyms := Synonyms()
	for _, word := range words[:min(len(words), maxWords)] {
		s = append(s, split([]rune(word), synonyms)...)
	}
	return s
}

// filler matches what people say around an everyday word, as in 我要查社保 and 低保证明.
var filler = regexp.MustCompile(`^(我要|我想|我的|查询|查|办理|证明|信息|记录|材料|情况)+$`)

// split cuts a word around the longest everyday word in it, since Chinese has no spaces: 社保缴费 is 社保 and 缴费.
// A single character beside it is dropped, as in 户口本, and so is the word for an office, as in 民政局.
func split(word []rune, synonyms map[string][]string) Search {
	for size := len(word); size > 1 && len(word) <= maxSplit; size-- {
		for at := 0; at+size <= len(word); at++ {
			terms := synonyms[string(word[at:at+size])]
			if terms == nil {
				continue
			}
			s := Search{terms}
			for _, rest := range [][]rune{word[:at], word[at+size:]} {
				if len(rest) > 1 && !filler.MatchString(string(rest)) {
					s = append(s, split(rest, synonyms)...)
				}
			}
			return s
		}
	}
	if last := len(word) - 1; last > 1 && strings.ContainsRune("局厅委", word[last]) {
		word = word[:last]
	}
	return Search{{string(word)}}
}

func fold(r rune) rune {
	switch {
	case r < utf8.RuneSelf:
	case '一' <= r && r <= '龥': // spares most of a catalogue the tables below
		return r
	case '！' <= r && r <= '～':
		r -= '！' - '!'
	case unicode.Is(unicode.Cf, r):
		return -1
	}
	return unicode.ToLower(r)
}

// Without returns the parts that occur in none of the texts.
func (s Search) Without(texts ...string) Search {
	if len(s) == 0 {
		return nil
	}
	text := strings.Map(fold, strings.Join(texts, "\n"))
	occurs := func(terms []string) bool {
		return slices.ContainsFunc(terms, func(term string) bool { return strings.Contains(text, term) })
	}
	if !slices.ContainsFunc(s, occurs) {
		return s
	}
	return slices.DeleteFunc(slices.Clone(s), occurs)
}

// WithoutItem returns the parts that are not in an item's names or keywords.
func (s Search) WithoutItem(item *exchange.CatalogueItem) Search {
	return s.Without(item.Title, item.TitleEN, string(item.Item)).Without(item.Keywords...)
}

// WithoutFields returns the parts that are in no field's names.
func (s Search) WithoutFields(fields ...exchange.CatalogueField) Search {
	for _, f := range fields {
		s = s.Without(f.Title, f.TitleEN, string(f.Name))
	}
	return s
}
