package reading

import (
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"xinqiao/exchange/internal/core/normalize"
)

// A Force says whether a row counts.
type Force int

// The forces.
const (
	UnknownForce Force = iota // a person must say
	InForce
	Ended
)

// Words that end a row wherever they stand, and those that do so only in a column about the row's status.
const (
	deathWords = `死亡|[去过逝离]世|[已病亡身]故|已亡|病逝|殁`
	// voidingWords are about the record itself. The other ending words may be what a register is about.
	voidingWords      = `注销|作废|删除|撤销|吊销|失效|无效|废止|终止|取消|退出|清退|退保|退租|停[发保用缴止]|暂停|禁用|销户|核销`
	endingWords       = voidingWords + `|迁出|离职|辞职|辞退|开除|调离|` + deathWords
	statusEndingWords = `中止|中断|断缴|缓发|停|冻结|封存|锁定|过期|到期|期满|届满|结束|解除|解聘|核减|减员|减少|退[休学回役费]|` +
		`离[休岗校任开]|休学|毕业|肄业|[转调搬移]出|转移|转让|售出|出售|过户|报废|灭失|拆除|腾退|收回|撤回|关闭|歇业|失踪|` +
		`冲正|红冲|驳回|拒绝|历史|非现势`
	englishEndingWords = `^(?:cancell?ed|deleted|void(?:ed)?|revoked|expired|inactive|invalid|historic(?:al)?|` +
		`terminated|suspended|stopped|closed|ended|disabled|left|resigned|retired|deceased|dead|withdrawn|rejected)$`
	currentWords = `在[保册用职岗编校读籍租住营业世享发役库]|健在|生存|现[势状行役]|现[租住]户|履行|当前|有效|正常|存续|开业|启用|生效|享受|保障|` +
		`供养|发放|领取|参保|缴[费存纳]|承租|入住|登[记簿]|通过|合格|符合|批准|同意|新增|延续|续[保租]|恢复|复学|转入|试用期?|(?:违法|事故)未处理|逾期未检验`
)

// These match folded text.
var (
	endingWord       = regexp.MustCompile(endingWords + `|` + englishEndingWords)
	statusEndingWord = regexp.MustCompile(endingWords + `|` + statusEndingWords + `|` + englishEndingWords)
	currentWord      = regexp.MustCompile(`^(?:已|正在?|[仍还尚]在?|继续|审[核批]|复核)?(?:` + currentWords + `)+` +
		`(?:中|条件|人员|对象|名单)?$|^(?:active|valid|current|normal|ok|enabled|inforce|approved|serving|alive)$`)
	usualEndingWord = regexp.MustCompile(`^(?:[已未不]|审[核批]不?)?(?:` + endingWords + `|` + statusEndingWords + `|` +
		currentWords + `){1,2}$|` + englishEndingWords + `|^delete$`)
	negation = regexp.MustCompile(`^(?:审[核批]|复核)?(?:不再?|未|非|无)`)
	yesWord  = regexp.MustCompile(`^(?:1|y|yes|t|true|是|有)$`)
	noWord   = regexp.MustCompile(`^(?:0|n|no|f|false|否)$`)
	// flagTitle captures what a column of yes and no asks about.
	flagTitle  = regexp.MustCompile(`^(?:是否|is|sf)?已?(.+?)(?:标[志识记]位?|状态|情况|性|flag|mark|b[zsj])?$`)
	codedTitle = regexp.MustCompile(`(?:状态|情况)$`)
	// The abbreviations in the titles of flags.
	endingFlag  = regexp.MustCompile(`^(?:del|delete|cancel|removed|zx|sc|zf)$`)
	currentFlag = regexp.MustCompile(`^(?:yx|最新)$`)
	// The codes in a table of changes.
	insertion = regexp.MustCompile(`^(?:i|u|insert|update|新增|修改|更新)$`)
	deletion  = regexp.MustCompile(`^(?:d|delete|删除)$`)

	voidingWord = regexp.MustCompile(`^已?(?:` + voidingWords + `|历史|过期|非现势)$|` +
		`^(?:d|delete|deleted|cancell?ed|void(?:ed)?|revoked|expired|inactive|invalid|historic(?:al)?|terminated)$`)
	// ownStatusTitle matches the status of the record itself. A cancelled 户口状态 may be why somebody has a row.
	ownStatusTitle = regexp.MustCompile(`^(?:保障|权属|权利|产权|登记|数据|记录|发放|享受|参保|人员|对象|当前|有效|证[书照]|业务|` +
		`租赁|供养|救助|待遇|低保|row|record|data|qs|dj|sj|jl)?(?:状态|情况|status|state|zt)(?:代?码)?$`)
	validFlag = regexp.MustCompile(`^(?:是否|is|sf)?(?:有效|现势|在[册保]|启用|享受|最新|valid|active|current|enabled|yx)` +
		`(?:标[志识记]|性|flag|b[zsj])?$`)
	voidingTitle = regexp.MustCompile(`^(?:是否|is|逻辑)?已?(?:` + voidingWords + `|del|deleted?|cancel(?:l?ed)?|revoked?|` +
		`zx|sc|zf)(?:日期|时间|年月|月份|原因|标[志识记]位?|at|on|date|time|flag|rq|sj|b[zsj])?$|^有效期[至止]?$|^validuntil$`)
)

// ForceOf says what a value means in a column about its row's status. The title tells what yes and no stand for.
func ForceOf(title, value string) Force {
	if len(value) > longestCell {
		return UnknownForce
	}
	switch word := fold(value); {
	case insertion.MatchString(word) && IsOperation(title):
		return InForce
	case deletion.MatchString(word) && IsOperation(title):
		return Ended
	case noWord.MatchString(word):
		return opposite(forceOfYes(title))
	case yesWord.MatchString(word):
		return forceOfYes(title)
	default:
		return forceOfWord(word)
	}
}

// IsUsualWord reports whether a value is only a usual word for a status, and so says nothing about one person.
func IsUsualWord(title, value string) bool {
	return ForceOf(title, value) == InForce || usualEndingWord.MatchString(fold(value))
}

func isYesOrNo(value string) bool {
	return yesWord.MatchString(fold(value)) || noWord.MatchString(fold(value))
}

// isVoidingFlag reports whether a column of yes and no is about the record itself, as 是否有效 and is_deleted are.
func isVoidingFlag(title string) bool {
	return validFlag.MatchString(headword(title)) || voidingTitle.MatchString(headword(title))
}

func forceOfWord(word string) Force {
	const longestWord = 6 // a longer text may say anything, and may be about one person
	if word != "" && word[0] >= utf8.RuneSelf && utf8.RuneCountInString(word) > longestWord {
		return UnknownForce
	}
	switch rest := negation.ReplaceAllString(word, ""); {
	case word == "无效":
		return Ended
	case rest != word:
		return opposite(forceOfWord(rest))
	case currentWord.MatchString(word):
		return InForce
	case statusEndingWord.MatchString(word) && !strings.ContainsAny(word, "0123456789"):
		return Ended
	}
	return UnknownForce
}

// forceOfYes returns what "yes" means under a title such as 是否在职 or is_deleted.
func forceOfYes(title string) Force {
	m := flagTitle.FindStringSubmatch(headword(title))
	switch {
	case m == nil:
		return UnknownForce
	case endingFlag.MatchString(m[1]):
		return Ended
	case currentFlag.MatchString(m[1]):
		return InForce
	case codedTitle.MatchString(m[0]) && !strings.HasPrefix(m[0], "是否"): // its 0 and 1 are codes
		return UnknownForce
	}
	return forceOfWord(m[1])
}

func opposite(f Force) Force {
	switch f {
	case InForce:
		return Ended
	case Ended:
		return InForce
	}
	return UnknownForce
}

var placeholder = regexp.MustCompile(`(?i)^(?:[-/—.\s]*|0|无|暂无|n/a|null|(?:000[01]|1899|19[07]0|[29]999|2099)[-/].*)$`)

// isEmpty reports whether a cell is blank, or has what people and programs write in place of a blank.
func isEmpty(cell string) bool {
	return cell == "" || len(cell) <= len(time.RFC3339Nano) && placeholder.MatchString(normalize.Fold(cell))
}
