package reading

import (
	"regexp"
	"strings"
)

const (
	dateText = `[\d\s./\-年月日份初底于]*`
	// leavingWords may mean that somebody has left the register, or only their street.
	leavingWords = `迁[往至走居]|外迁|搬[走离至往]|失[联踪]|服刑|入狱|已不在|不在人?世|不再?享受|不再发`
	kinWords     = `配偶|丈夫|妻子?|老伴|父[亲母]?|母亲?|儿子|儿媳|女儿|女婿|子女|其[子女夫]|孙[子女]|兄弟?|弟弟?|姐[姐妹]?|妹妹?|` +
		`家属|监护人|代[领办理]人|照料人|联系人`
	// A clause about somebody else begins with kinStart, and has kinEnd.
	kinStart = `(?:^|\pP|\s)` + dateText + `[因其原]*(?:` + kinWords + `)`
	kinEnd   = `(?:` + deathWords + `|双亡|迁出|` + leavingWords + `)`
	// These have a character of all that EndingIn finds, and of each kinEnd. They spare most cells the slow patterns.
	endMarks    = "已再享销废删效止消退停禁死亡世逝故火迁搬失刑狱职除离"
	kinEndMarks = "亡世故逝迁搬失刑狱在再享"
)

var (
	// completed matches the start of anything that has happened, as 已换 in 已换卡.
	completed         = regexp.MustCompile(`(?:已于.{4,12}?[月日]|已经?|不再)\p{Han}`)
	harmlessCompleted = regexp.MustCompile(`[核审复确登换补更变修缴交发领办婚抵质查解认签通完备录入纳恢续年公参脱开激实联验评鉴]$`)
	endingPhrase      = regexp.MustCompile(`未?(?:` + endingWords + `|火化)|已(?:` + statusEndingWords + `)`)
	leavingPhrase     = regexp.MustCompile(leavingWords)
	// kinEvent matches the death or move of somebody else, also in the name of a category such as 病故军人遗属.
	kinEvent = regexp.MustCompile(kinStart + `(?:` + dateText + `(?:[已均早经]|双方|因病|意外))*` + dateText + kinEnd +
		`|(?:` + deathWords + `)(?:军人|职工|民警|人员)?的?(?:遗属|家属|配偶|子女|父母)`)
	kinClause = regexp.MustCompile(kinStart + `[\pL\d]*` + kinEnd)

	endingNote = regexp.MustCompile(`[(（]` + dateText + `(已?(?:` + endingWords + `))[)）]$`)
	// heading captures what a folded heading such as 二、本年度减员（8人） says about the rows below it.
	heading = regexp.MustCompile(`^[一二三四五六七八九十]*(?:以下|下列)?[为是]?(?:[本当上][年月季期]度?|[\d年月份度])*(.+?)` +
		`(?:的|人员|对象|名单|名册|记录|情况|部分|户|共?\d+[人户名])*$`)
	endedHeading = regexp.MustCompile(`^已?(?:` + endingWords + `|` + statusEndingWords + `)+$`)
)

// EndingIn returns the words of a free remark that may end its row, or "". The force is unknown for words that only
// say that something has happened.
func EndingIn(remark string) (words string, force Force) {
	if !strings.ContainsAny(remark, endMarks) {
		return "", InForce
	}
	remark = WithoutKin(remark)
	for _, found := range endingPhrase.FindAllString(remark, -1) {
		if !strings.HasPrefix(found, "未") {
			return found, Ended
		}
	}
	if found := leavingPhrase.FindString(remark); found != "" {
		return found, UnknownForce
	}
	for _, found := range completed.FindAllString(remark, -1) {
		if harmlessCompleted.MatchString(found) {
			continue
		}
		if strings.HasPrefix(found, "已于") { // its date may be about one person
			return "已于", UnknownForce
		}
		return found, UnknownForce
	}
	return "", InForce
}

// WithoutKin returns a remark without the deaths and moves of other people, such as 配偶去世.
func WithoutKin(remark string) string {
	if !strings.ContainsAny(remark, kinEndMarks) {
		return remark
	}
	return kinEvent.ReplaceAllString(remark, " ")
}

// IsAmbiguous reports whether a remark has a death or a move that may be the subject's or somebody else's. 家属来电已去世
// and 配偶张三去世 have the same form.
func IsAmbiguous(remark string) bool {
	return strings.ContainsAny(remark, kinEndMarks) && kinClause.MatchString(WithoutKin(remark))
}

// EndingNote returns the word in brackets that ends a row from behind a name or a number, as in 张三（已故）, or "".
func EndingNote(cell string) string {
	if !strings.HasSuffix(cell, "）") && !strings.HasSuffix(cell, ")") || !strings.ContainsAny(cell, endMarks) {
		return ""
	}
	if m := endingNote.FindStringSubmatch(cell[max(strings.LastIndexAny(cell, "(（"), 0):]); m != nil {
		return m[1]
	}
	return ""
}

// ForceOfHeading says what a heading among a table's rows means for those below it. That of a township is unknown.
func ForceOfHeading(text string) Force {
	switch m := heading.FindStringSubmatch(fold(text)); {
	case m == nil:
	case currentWord.MatchString(m[1]):
		return InForce
	case endedHeading.MatchString(m[1]):
		return Ended
	}
	return UnknownForce
}
