package reading

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

const endingCharacters = "销废删效止消退停禁迁离辞除亡世故逝殁已刑狱搬"

// These have a character of all the Chinese that hasEndingWord and soundsLikeStatus find. Each is one that is rare in
// names and other ordinary text.
var (
	endCharacters    = newCharacterSet(endingCharacters, endingWord, leavingWord)
	statusCharacters = newCharacterSet(endingCharacters+"断缓冻封锁期届束聘减休毕肄出移让过灭回闭歇踪冲拒历"+
		"下未不非待暂转改曾原前龄谋异复误超失火完候", statusEndingWord, statusForm, leavingWord)
)

// unpairedCharacters need no partner. Each forms a word alone or with any character, or is part of a harmlessForm,
// whose removal gives other characters new neighbours.
var unpairedCharacters = newCharacterSet("停殁减非未已不待暂转改退")

// A characterSet spares most cells the slow patterns. It has no character of ASCII.
type characterSet struct {
	members [1 << 16]bool
	// partners has, for each member, the characters with which it can form a word of the patterns.
	partners map[rune][]rune
}

func newCharacterSet(text string, patterns ...*regexp.Regexp) *characterSet {
	set := &characterSet{partners: map[rune][]rune{}}
	for _, r := range text {
		set.members[r] = r > unicode.MaxASCII
	}
	for _, pattern := range patterns {
		for words := range strings.SplitSeq(pattern.String(), "|") {
			for _, r := range words {
				if set.has(r) {
					set.partners[r] = append(set.partners[r], []rune(words)...)
				}
			}
		}
	}
	return set
}

func (set *characterSet) has(r rune) bool { return int(r) < len(set.members) && set.members[r] }

// mayFormWordIn is false only if the patterns find no Chinese word in a cell, as in 汽车销售公司. A word needs one of the
// set's characters beside one of its partners, or the two at the ends of the cell, as in 原租户.
func (set *characterSet) mayFormWordIn(cell string) bool {
	if !set.occursIn(cell) {
		return false
	}
	var first, last rune
	for _, r := range cell {
		switch {
		case isPlainHan(r), '0' <= r && r <= '9':
		case unicode.IsPunct(r), r == ' ': // fold drops these
			continue
		case last == 0, r > unicode.MaxASCII, !unicode.IsLetter(r): // an English word may begin, or fold may change r
			return true
		}
		if set.pairs(last, r) || set.pairs(r, last) || unpairedCharacters.has(r) {
			return true
		}
		first = cmp.Or(first, r)
		last = r
	}
	return set.pairs(first, last)
}

// pairs reports whether r is in the set, and can form a word with the other character.
func (set *characterSet) pairs(r, other rune) bool {
	return set.has(r) && slices.Contains(set.partners[r], other)
}

func isPlainHan(r rune) bool { return '\u4e00' <= r && r <= '\u9fff' }

func (set *characterSet) occursIn(cell string) bool {
	for _, r := range cell {
		if set.has(r) {
			return true
		}
	}
	return false
}
