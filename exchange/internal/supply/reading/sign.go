package reading

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

const (
	kinWords = `配偶|丈夫|妻|老伴|父|母|儿子|儿媳|女儿|女婿|子女|其[子女夫]|孙[子女]|兄|弟|姐|妹|家属|监护人|代[领办理]人|照料人|联系人`
	// longestWord is the most characters of a value that is a word, and not a sentence or a name of something.
	longestWord = 10
)

// These match folded text.
var (
	// statusForm matches what sounds like the state of a process, or like somebody's former role.
	statusForm = regexp.MustCompile(`^(?:以下|下列|[已未不非待暂转改]|曾[经任])\p{Han}|` +
		`已走|不在|减$|到龄|自谋|^[原前曾].*[户员工象人主者]$|异常|重复|错误|有误|` +
		`超标|超龄|剔除|搬[走离迁]|迁[往至走]|外迁|失联|服刑|火化|完结|轮候|^(?:former|previous|past|old|ex|not|pending)`)
	// leavingWord matches what is written in place of an address or an account when somebody has gone.
	leavingWord = regexp.MustCompile(`^人?已[^婚]|服刑|入狱|搬[去走离往]`)
	// announcement begins a heading.
	announcement = regexp.MustCompile(`^\s*(?:以下|下列)`)
	// harmlessForm matches what only sounds so.
	harmlessForm = regexp.MustCompile(`非农|非全日制|非营运|非住宅|非独生|未成年|[已未]婚|不动产|不详|未知|退役[军士]|停车|` +
		`(?:` + deathWords + `)(?:军人|职工|民警|人员)?的?(?:遗属|家属|配偶|子女|父母)`)
	// anchorWord matches the values that are only ever written in a status.
	anchorWord = regexp.MustCompile(`^(?:在[保册用岗租住营享发]|正常|有效|现势|现租户|保障中|履行中|(?:active|valid|current|normal)$)`)

	// maritalWord shows that a column titled 状况 or "status" is about a marriage.
	maritalWord = regexp.MustCompile(`^(?:[已未]婚|(?:un)?married)$`)
	kinWord     = regexp.MustCompile(kinWords)
	// elsewhere matches a remark in which a word such as 注销 may be negated, or be about somebody or something else.
	elsewhere      = regexp.MustCompile(kinWords + `|[未不拟卡]|恢复|抵押|质押|查封|预告|异议|[原旧]证`)
	wholeHousehold = regexp.MustCompile(`[整全举一][户家]|该户|家庭`)
	harmlessNote   = regexp.MustCompile(`^(?:` + kinWords + `|户主|本人|[男女子大小亲]|[\da-z])*$|^(?:曾用名|又名|原名)`)

	numbering = regexp.MustCompile(`^\s*[一二三四五六七八九十]+\s*[、.．]`)
	// heading captures what a folded heading such as 二、本年度减员（8人） says about the rows below it.
	heading = regexp.MustCompile(`^(?:以下|下列)?(?:人员|对象)?[为是]?(?:[本当上][年月季期]度?|[\d年月份度])*(.+?)` +
		`(?:的|人员|对象|名单|名册|记录|数据|情况|部分|户|共?\d+[人户名])*$`)
	place = regexp.MustCompile(`.(?:[省市县区镇乡村组局所院校行厅处委会站场园苑]|街道|公司|中心|网格|[中小大]学)$`)
)

// soundsLikeStatus reports whether a value of a describing column shows a sign of ending its row.
func soundsLikeStatus(cell string) bool {
	if utf8.RuneCountInString(cell) > longestWord {
		return hasEndingWord(cell) || strings.Contains(cell, "下") && announcement.MatchString(cell)
	}
	if !maySoundLikeStatus(cell) {
		return false
	}
	word := harmlessForm.ReplaceAllString(fold(cell), "")
	return statusEndingWord.MatchString(word) || statusForm.MatchString(word) && forceOfWord(word) != InForce
}

// maySoundLikeStatus is false only if soundsLikeStatus is. It needs no pattern.
func maySoundLikeStatus(cell string) bool {
	return statusCharacters.mayFormWordIn(cell) || isLatinWord(cell)
}

// hasEndingWord reports whether a cell has one of the words that end a row wherever they stand.
func hasEndingWord(cell string) bool {
	if len(cell) > longestCell || !endCharacters.mayFormWordIn(cell) {
		return false
	}
	word := harmlessForm.ReplaceAllString(fold(cell), "")
	return endingWord.MatchString(word) || leavingWord.MatchString(word) && forceOfWord(word) != InForce
}

// isLatinWord reports whether a cell has only ASCII letters, with spaces and hyphens after the first.
func isLatinWord(cell string) bool {
	for i, r := range cell {
		if letter := r | ' '; (letter < 'a' || letter > 'z') && (i == 0 || r != ' ' && r != '-') {
			return false
		}
	}
	return cell != ""
}

// noteBehind returns the words in brackets at the end of a cell, as in 张三（已故）, or "". It drops a date before them,
// but keeps the last character of a date that stands alone.
func noteBehind(cell string) string {
	const longestNote, dateCharacters = 20, "0123456789 \t\n\f\r./-年月日份初底于"
	if len(cell) > longestCell || !endsInBracket(cell) {
		return ""
	}
	at := strings.LastIndexFunc(cell, func(r rune) bool { return r == '(' || r == '（' })
	if at <= 0 {
		return ""
	}
	_, opening := utf8.DecodeRuneInString(cell[at:])
	_, closing := utf8.DecodeLastRuneInString(cell)
	inside := cell[at+opening : len(cell)-closing]
	_, last := utf8.DecodeLastRuneInString(inside)
	date := len(inside) - len(strings.TrimLeft(inside, dateCharacters))
	note := inside[min(date, len(inside)-last):]
	if strings.Contains(note, ")") || strings.Contains(note, "）") || utf8.RuneCountInString(note) > longestNote {
		return ""
	}
	return note
}

func endsInBracket(cell string) bool {
	return strings.HasSuffix(cell, "）") || strings.HasSuffix(cell, ")")
}

// mayShowEnd is false only if hasEndingWord, isOpenNote and isSetOff find nothing. It needs no pattern.
func mayShowEnd(cell string, isName bool) bool {
	if isFigures(cell) {
		return false
	}
	return endCharacters.mayFormWordIn(cell) || isName && isSetOff(cell) || mayBeOpenNote(noteBehind(cell), isName)
}

// mayBeOpenNote is false only if isOpenNote is. It needs no pattern.
func mayBeOpenNote(note string, behindName bool) bool {
	switch note {
	case "", "户主", "本人", "配偶", "父", "母", "妻", "子", "女", "男":
		return false
	}
	return behindName || maySoundLikeStatus(note)
}

// isSetOff reports whether a name is in brackets or after 故, as those of the dead are written.
func isSetOff(name string) bool {
	switch first, _ := utf8.DecodeRuneInString(name); first {
	case '【', '〔', '[', '（', '(', '故':
		return true
	}
	return false
}

// isOpenNote reports whether a result of noteBehind raises a question. Behind a person's name it is a remark.
func isOpenNote(note string, behindName bool) bool {
	if behindName && note != "" {
		return !harmlessNote.MatchString(fold(note)) && forceOfWord(fold(note)) != InForce
	}
	return note != "" && soundsLikeStatus(note)
}

// mentionsEnd reports whether a text of any length has a word that may end a row. It is only a reason to ask.
func mentionsEnd(text string) bool {
	return statusEndingWord.MatchString(harmlessForm.ReplaceAllString(fold(text), ""))
}

// Heading reads a text that stands alone between the rows of a table. ok is false if it may be somebody's row. section
// is what it says about the rows below it, as 减员 for 二、本年度减员（8人）. It is "" for a mere place, which may divide
// a section.
func Heading(text string) (section string, ok bool) {
	if len(text) > longestCell {
		return "", false
	}
	m := heading.FindStringSubmatch(fold(numbering.ReplaceAllString(text, "")))
	switch {
	case m == nil, isOpenNote(noteBehind(text), false) && !numbering.MatchString(text):
		return "", false
	case soundsLikeStatus(m[1]), forceOfWord(m[1]) == InForce:
		return m[1], true
	case announcement.MatchString(text) && !place.MatchString(m[1]):
		return fold(text), true // which is a sign
	case numbering.MatchString(text):
		return m[1], true
	}
	return "", place.MatchString(m[1]) && utf8.RuneCountInString(m[1]) > 2
}

// NamesAnEnd reports whether the name of a sheet sounds like that of rows which do not count.
func NamesAnEnd(name string) bool { return soundsLikeStatus(name) || mentionsEnd(name) }

var periodName = regexp.MustCompile(`^[\d一二三四五六七八九十第年月份季度批]+$`)

// IsPeriodOrPlace reports whether the name of a sheet is only that of a month, a year or a place.
func IsPeriodOrPlace(name string) bool {
	return periodName.MatchString(fold(name)) || place.MatchString(name) && !soundsLikeStatus(name)
}
