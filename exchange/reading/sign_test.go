package reading

import (
	"regexp"
	"strings"
	"testing"
	"unicode"

	"pgregory.net/rapid"

	"xinqiao/exchange/normalize"
)

// A word that is added to a pattern must have one of the characters that a load looks for first.
func TestEveryWordHasACharacterOfItsSet(t *testing.T) {
	t.Parallel()
	isChinese := func(r rune) bool { return unicode.Is(unicode.Han, r) }
	for pattern, set := range map[*regexp.Regexp]*characterSet{
		endingWord: endCharacters, leavingWord: endCharacters,
		statusEndingWord: statusCharacters, statusForm: statusCharacters, announcement: statusCharacters,
	} {
		words := rapid.StringMatching(pattern.String())
		for seed := range 3000 {
			if word := words.Example(seed); strings.ContainsFunc(word, isChinese) && !set.occursIn(word) {
				t.Errorf("%q has no character of its set", word)
			}
		}
	}
}

// A tally takes short cuts in a column of many values. They must change no verdict.
func TestTallyAgreesWithItsRule(t *testing.T) {
	t.Parallel()
	const day = "2020-06-15"
	parts := strings.Split("张 工程师 已 注销 （ ） ( ) 故 不在 原 员 停车 减 12 - left 是 否 以下 示例市示例销售有限公司", " ")
	cells := rapid.SliceOfN(rapid.SampledFrom(parts), 0, 4)
	for _, title := range []string{"C9", "姓名", "工作单位", "类别", "备注", "有效", "婚姻状况", "有效期至"} {
		rule := NewRule(title, Answers{}, normalize.Format{})
		tally := NewTally(rule, day)
		for seed := range 1500 {
			cell := strings.Join(cells.Example(seed), "")
			if got, want := tally.Add(cell, seed), rule.Judge(cell, day); got.Force != want.Force {
				t.Errorf("%s %q: got %v, want %v", title, cell, got, want)
			}
		}
		if !tally.many {
			t.Errorf("%s has few values", title)
		}
	}
}
