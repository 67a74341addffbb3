package reading

import (
	"regexp"
	"strings"
)

var (
	// completed matches the start of anything that has happened, as 已搬 in 已搬至外县.
	completed         = regexp.MustCompile(`(?:已于.{4,12}?[月日]|已经?|不再)\p{Han}`)
	harmlessCompleted = regexp.MustCompile(`[核审复确登换补更变修缴交发领办婚抵质查解认签通完备录入纳恢续年公参脱开激实联验评鉴]$`)
	endingPhrase      = regexp.MustCompile(`未?(?:` + endingWords + `)|已(?:` + statusEndingWords + `)`)
)

// EndingIn returns the words of a free remark that may end its row, or "". The force is unknown for words that only
// say that something has happened.
func EndingIn(remark string) (words string, force Force) {
	if !strings.ContainsAny(remark, "已再销废删效止消退停禁死世故迁职除离") { // the patterns are too slow for every remark
		return "", InForce
	}
	for _, found := range endingPhrase.FindAllString(remark, -1) {
		if !strings.HasPrefix(found, "未") {
			return found, Ended
		}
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
