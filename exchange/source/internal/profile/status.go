package profile

import (
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange/reading"
)

// Any stands for every value that a contract does not list, and for any text around a word.
const Any = "*"

// A Status is the way in which a column's title suggests that it tells which rows are in force.
type Status int

// The kinds of status column. The titles of those from RowStatus on leave little doubt.
const (
	NoStatus    Status = iota
	Remark             // 备注
	OtherStatus        // 抵押状态: it may be about something else than the row
	RowStatus          // 权属状态
	ValidFlag          // 是否有效
	DeletedFlag        // is_deleted
	DeletedOn          // 注销日期
	Operation          // cd_operation, in a table of changes
)

// These match folded text.
var (
	// statusTitle has a group for each Status, from the last to the first.
	statusTitle = regexp.MustCompile(`^(?:` +
		`((?:cdc?|dml|data|sync|jh)?(?:op|oper|operation)(?:type|flag)?|(?:数据)?(?:操作|增量|同步)(?:类型|标[志识记]))|` +
		`((?:注销|删除|作废|撤销)(?:日期|时间|原因)|(?:deleted?|cancel(?:l?ed)?|revoked?)(?:at|on|date|time)|zx(?:rq|sj))|` +
		`((?:是否|逻辑)?已?(?:删除|注销|作废|撤销|失效|无效)(?:标[志识记]位?|状态)?|sf(?:zx|sc|zf)|(?:zx|sc|zf)b[zsj]|` +
		`(?:is)?(?:del|deleted?|cancel(?:l?ed)?|void(?:ed)?|revoked|removed)(?:flag|mark)?)|` +
		`(是否(?:有效|现势|在册|启用|最新)|有效(?:标[志识记]|性)?|yxb[zsj]|sfyx|(?:is)?(?:valid|active|current|enabled)(?:flag)?)|` +
		`((?:权属|权利|产权|登记|数据|记录|证[书照件]|有效|当前)?状态(?:代?码)?|(?:row|record|data)?status|(?:qs|dj|sj|jl)?zt)|` +
		`(.*(?:状态|状况|情况|status|state|zt))|` +
		`(备注|说明|附记|remarks?|notes?|memo|comments?|bz))$`)
	endedWord = regexp.MustCompile(`^(?:已?(?:注销|作废|删除|撤销|吊销|灭失|失效|过期|终止|废止|停用|转移|转让|转出|迁出|退费|` +
		`冲正|红冲|取消|拆除|售出|出售)|无效|历史|非现势|cancell?ed|deleted|void(?:ed)?|revoked|expired|inactive|invalid|` +
		`historic(?:al)?|terminated)$`)
	endedPhrase  = regexp.MustCompile(`已(?:注销|删除|撤销|灭失|失效|转让|出售|过户|拆迁|拆除)|作废|^注销$`)
	endedOther   = regexp.MustCompile(`(?:抵押|质押|查封|预告|异议|[原旧]证书?)权?(?:登记)?已?(?:注销|撤销|失效|作废)|未作废`)
	endedHeading = regexp.MustCompile(`(?:以下|下列).{0,6}(?:注销|作废|失效|历史|删除)|^已?(?:注销|作废|历史)(?:记录|名单|数据)`)
	currentWord  = regexp.MustCompile(`^(?:现势|现状|当前|有效|正常|在册|在用|存续|在营|启用|已?生效|已登记|已登簿|已缴费?|` +
		`active|valid|current|normal|ok)$`)
	noWord    = regexp.MustCompile(`^(?:0|n|no|f|false|否)$`)
	emptyWord = regexp.MustCompile(`^(?:[-/—]*|0|无|n/a|未.*|(?:000[01]|1899|19[07]0|[29]999)[-/].*)$`)
	shortCode = regexp.MustCompile(`^(?:-?\d{1,3}|[a-z]|是|否|yes|no|true|false|insert|update|delete|新增|修改|更新)$`)
)

// StatusOf classifies a column by its names, which may be a service's paths.
func StatusOf(names ...string) (status Status) {
	for _, name := range names {
		title := strings.ReplaceAll(Fold(name[strings.LastIndexAny(name, "/@")+1:]), "_", "")
		title, _, _ = strings.Cut(title, "(")
		for i, group := range statusTitle.FindStringSubmatch(title) {
			if i > 0 && group != "" {
				status = max(status, Operation+1-Status(i))
			}
		}
	}
	return status
}

// Cancels returns the value to ask the owner about if a trimmed cell suggests that its row is not in force, or "".
// The result is never a rare value.
func (s Status) Cancels(cell string) string {
	switch s {
	case NoStatus:
		switch strings.TrimPrefix(cell, "已") {
		case "注销", "作废", "删除", "撤销", "失效", "无效", "注销登记":
			return cell
		}
		if strings.HasSuffix(cell, "）") || strings.HasSuffix(cell, ")") { // a note after a number or a name
			return endedPhraseIn(cell)
		}
		return ""
	case Remark:
		return endedPhraseIn(cell)
	}
	word := Fold(cell)
	set := Filled(cell) && !noWord.MatchString(word) && !currentWord.MatchString(word)
	switch {
	case endedWord.MatchString(word),
		s == ValidFlag && noWord.MatchString(word),
		s == DeletedFlag && set && shortCode.MatchString(word),
		s == Operation && (word == "d" || word == "delete"):
		return cell
	case (s == DeletedFlag || s == DeletedOn) && set:
		return Any
	}
	return endedPhraseIn(cell)
}

// AboutRow returns a remark without what it says about something else, such as a cancelled mortgage.
func AboutRow(remark string) string { return endedOther.ReplaceAllString(remark, " ") }

// AnnouncesCancelled reports whether a row is a heading such as 以下为已注销记录.
func AnnouncesCancelled(cells []string) bool {
	return len(cells) > 0 && !slices.ContainsFunc(cells[1:], func(cell string) bool { return cell != "" }) &&
		endedHeading.MatchString(cells[0])
}

// Filled reports whether a cell has more than a blank or a usual stand-in for one.
func Filled(cell string) bool { return !emptyWord.MatchString(Fold(cell)) }

func endedPhraseIn(cell string) string {
	if !strings.Contains(cell, "已") && !strings.Contains(cell, "作废") && cell != "注销" {
		return "" // the pattern is too slow for every remark
	}
	phrase := endedPhrase.FindString(AboutRow(cell))
	if phrase == "" || phrase == cell {
		return phrase
	}
	return Any + phrase + Any
}

// Facts returns the column as reading.Judge needs it.
func (c *Column) Facts() reading.Column {
	facts := reading.Column{Title: c.Label(), Rows: c.Shape.Rows, Blank: c.Shape.Blank, Dates: c.dates}
	if c.Groups == nil {
		return facts
	}
	facts.Values = map[string]int{}
	if c.Shape.Blank > 0 {
		facts.Values[""] = c.Shape.Blank
	}
	for value, g := range c.Groups {
		facts.Values[value] = g.Rows
	}
	return facts
}

// Shows reports whether a value may be named. The usual words and codes of a status may, however rare they are.
func (c *Column) Shows(value string, isStatus bool) bool {
	word := Fold(value)
	if g := c.Groups[value]; g != nil && g.Common() {
		return true
	}
	return isStatus && (shortCode.MatchString(word) || currentWord.MatchString(word) || strings.Trim(word, "-/无") == "")
}

// Ordinary reports whether a value that does not cancel its row can be taken as in force without a question. share
// is its part of all rows.
func (s Status) Ordinary(value string, share float64) bool {
	word := Fold(value)
	opaque := s == RowStatus || s == Operation && countDigits(word) > 0 || s == ValidFlag && word != "1" &&
		countDigits(word) == len(word)
	return !opaque || currentWord.MatchString(word) || share >= 0.75
}
