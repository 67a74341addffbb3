package reading

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

const endingCharacters = "销废删效止消退停禁迁离辞除亡世故逝殁已刑狱搬"

// These have a character of all the Chinese that hasEndingWord and soundsLikeStatus find. Each is one that is rare in
// names and other ordinary text.
var (
	endCharacters    = newCharacterSet(endingCharacters)
	statusCharacters = newCharacterSet(endingCharacters + "断缓冻封锁期届束聘减休毕肄出移让过灭回闭歇踪冲拒历" +
		"下未不非待暂转改曾原前龄谋异复误超失火完候")
)

var (
	// partners has, for each of the statusCharacters, the characters with which it can form a word of the patterns.
	partners = findPartners(statusEndingWord, statusForm, leavingWord)
	// unpairedCharacters need no partner. Each is a word by itself, or part of a harmlessForm, whose removal gives
	// other characters new neighbours.
	unpairedCharacters = newCharacterSet("停殁非未已不退")
)

func findPartners(patterns ...*regexp.Regexp) map[rune][]rune {
	found := map[rune][]rune{}
	for _, pattern := range patterns {
		for words := range strings.SplitSeq(pattern.String(), "|") {
			for _, r := range words {
				if statusCharacters.has(r) {
					found[r] = append(found[r], []rune(words)...)
				}
			}
		}
	}
	return found
}

// A characterSet spares the cells without any of its characters the slow patterns. It has none of ASCII.
type characterSet [1 << 16]bool

func newCharacterSet(text string) *characterSet {
	var set characterSet
	for _, r := range text {
		set[r] = r > unicode.MaxASCII
	}
	return &set
}

func (set *characterSet) has(r rune) bool { return int(r) < len(set) && set[r] }

// mayFormWordIn is false only if the patterns find no Chinese word in a cell, as in 汽车销售公司. A word needs one of the
// set's characters beside one of its partners, or at an end of the cell.
func (set *characterSet) mayFormWordIn(cell string) bool {
	if !set.occursIn(cell) {
		return false
	}
	var last rune
	for _, r := range cell {
		switch {
		case isPlainHan(r), '0' <= r && r <= '9':
		case unicode.IsPunct(r), r == ' ': // fold drops these
			continue
		case last == 0, r > unicode.MaxASCII, !unicode.IsLetter(r): // an English word may begin, or fold may change r
			return true
		}
		if set.has(last) && slices.Contains(partners[last], r) {
			return true
		}
		if set.has(r) && (last == 0 || slices.Contains(partners[r], last)) || unpairedCharacters.has(r) {
			return true
		}
		last = r
	}
	return set.has(last)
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
