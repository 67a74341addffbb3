package reading

import (
	"regexp"
	"strings"
	"testing"
	"unicode"

	"pgregory.net/rapid"

	"xinqiao/exchange/internal/core/normalize"
)

// Most cells are spared the patterns. That must never happen to one in which they would find a Chinese word, so a word
// that is added to a pattern must have one of the characters that a load looks for first.
func TestNoCellWithAWordIsSparedThePatterns(t *testing.T) {
	t.Parallel()
	isChinese := func(r rune) bool { return unicode.Is(unicode.Han, r) }
	harmless := rapid.StringMatching(harmlessForm.String())
	around := rapid.OneOf(harmless, rapid.SampledFrom([]string{"", "", "张", "12", "A", "销售", "人", "（", "）", "，"}))
	inside := rapid.OneOf(harmless, rapid.SampledFrom([]string{"", " ", "-", "+", "（", "、", "\u3000", "\u200b"}))
	for pattern, set := range map[*regexp.Regexp]*characterSet{
		endingWord: endCharacters, leavingWord: endCharacters,
		statusEndingWord: statusCharacters, statusForm: statusCharacters, announcement: statusCharacters,
	} {
		words := rapid.StringMatching(pattern.String())
		for seed := range 3000 {
			word := words.Example(seed)
			if !strings.ContainsFunc(word, isChinese) {
				continue
			}
			if !set.mayFormWordIn(word) {
				t.Errorf("%q is spared the patterns", word)
			}
			spaced := strings.Join(strings.Split(word, ""), inside.Example(seed+1))
			cell := around.Example(seed) + spaced + around.Example(-seed)
			if pattern.MatchString(harmlessForm.ReplaceAllString(fold(cell), "")) && !set.mayFormWordIn(cell) {
				t.Errorf("%q is spared the patterns", cell)
			}
		}
	}
	for _, cell := range []string{"示例汽车销售公司", "示例消防器材销售部（有限合伙）", "太原街A座12号", "前进路12号", "故城县示例镇"} {
		if mayShowEnd(cell, false) || maySoundLikeStatus(cell) {
			t.Errorf("%q meets the patterns", cell)
		}
	}
}

func FuzzNoteBehind(f *testing.F) {
	for _, cell := range []string{"张三（已故）", "张三(2020年3月迁出)", "张三（2020年）", "张三（）", "（已故）", "张三）", "甲（乙）丙）",
		"甲（乙（丙）", "甲（乙）（丙）", "甲（1" + strings.Repeat("乙", 20) + "）", "甲（" + strings.Repeat("乙", 21) + "）"} {
		f.Add(cell)
	}
	note := regexp.MustCompile(`(?s).[(（][\d\s./\-年月日份初底于]*([^()（）]{1,20})[)）]$`)
	f.Fuzz(func(t *testing.T, cell string) {
		var want string
		if m := note.FindStringSubmatch(cell); m != nil && len(cell) <= longestCell {
			want = m[1]
		}
		if got := noteBehind(cell); got != want {
			t.Errorf("noteBehind(%q) = %q, want %q", cell, got, want)
		}
	})
}

// A tally takes short cuts in a column of many values. They must change no verdict.
func TestTallyAgreesWithItsRule(t *testing.T) {
	t.Parallel()
	const day = "2020-06-15"
	parts := strings.Split("张 工程师 已 注销 （ ） ( ) 故 不在 原 员 停车 减 12 - left 是 否 以下 示例市示例销售有限公司 "+
		"（户主） （本人） （配偶） （父） （母） （妻） （子） （女） （男） （已故） （外出） (left) （有限合伙）", " ")
	cells := rapid.SliceOfN(rapid.SampledFrom(parts), 0, 4)
	for _, title := range []string{"C9", "姓名", "工作单位", "类别", "备注", "有效", "婚姻状况", "有效期至"} {
		rule := NewRule(title, Answers{}, normalize.Format{})
		tally := NewTally(rule, day)
		for seed := range 1500 {
			cell := strings.Join(cells.Example(seed), "")
			if got, want := tally.Add(cell, seed), rule.Evaluate(cell, day); got.Force != want.Force {
				t.Errorf("%s %q: got %v, want %v", title, cell, got, want)
			}
		}
		if !tally.many {
			t.Errorf("%s has few values", title)
		}
	}
}
