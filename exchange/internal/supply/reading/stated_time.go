package reading

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange/internal/core/normalize"
)

// The patterns apply to the result of foldNote.
var (
	// statedDate captures a year, and any of a quarter, a month, a day, an hour and a minute.
	statedDate = regexp.MustCompile(`((?:19|20)\d\d)(?:年第?([1-4])季度|` +
		`(?:年(?:\d\d?月?[-~至到])?|[-/.])(\d\d?)(?:月份?(?:(\d\d?)[日号])?|[-/.](\d\d?))?|(\d\d)(\d\d)?|年度?[底末])` +
		`(?: ?t?(\d\d?)[:时](\d\d)?)?`)
	// cutOffLabel precedes the last day that the data covers, and madeLabel the day on which the file was made.
	cutOffLabel = regexp.MustCompile(`(?:(?:数据|统计|本表|信息)\p{Han}{0,4}(?:截[至止]|日期|时[间点]|月份|期间|[区范][间围])|` +
		`(?:^|[^\p{Han}])(?:截止|时点|基准日|报表日期|所属[期月]份?)|截至|数据更新至|(?:以上|本表)[为是]|\bas (?:of|at)|\bdata.date)` +
		`(?:日期|时间|[到至为于])*[: ]*(?:[\d年月日./-]+ ?[-~至到] ?)?$`)
	madeLabel = regexp.MustCompile(`(?:(?:导出|打印|制表|填[表报]|报[出送]|生成|更新|提取|查询|下载)(?:日期|时间|于)|` +
		`(?:^|[^\p{Han}])(?:日期|时间)|\b(?:exported|generated|printed|updated)(?: on| at)?)[: ]*$`)
	// cellStart precedes a date that has a cell of its own, without a label.
	cellStart   = regexp.MustCompile(`^$|[^:期间至止] $`)
	remarkStart = regexp.MustCompile(`^(?:备?注|(?:填表|填报)?说明|\d\d?[.、]|notes?\b)`)
	// aboutData precedes a date in a remark that is about all of the data, and not about one figure or another file.
	aboutData = regexp.MustCompile(`(?:^|[^\p{Han}\d])(?:以上|本表|本?名[单册]|数据|统计|导出|data)[^,。;]*$`)
	listTitle = regexp.MustCompile(`名[单册录]|[表册]|台[账帐]|清单|明细|信息|数据|情况`)
	// cohortTitle and otherUse show that a date selects the rows, or is that of a rule or a document.
	cohortTitle = regexp.MustCompile(`有效期|到期|出生|入[学伍职党]|毕业|[洪受]灾|批次`)
	otherUse    = regexp.MustCompile(`(?:[依根]据|号)[: ]?\x00|\x00[底末]?(?:[以之]?[前后来]|起|至今|开始|版|发布|实?施|有效|提标|调整)`)

	spacedUnit = regexp.MustCompile(` *([年月]) *| +(日)`)
	shortYear  = regexp.MustCompile(`(^|\D)([12]\d年\d\d?月)`)
	// distantYear matches a year that stands apart from its month, as in 2026年低保名册(截至6月30日).
	distantYear = regexp.MustCompile(`((?:19|20)\d\d年)(度|\D{2,30}?)(\d\d?月)`)

	// timeColumn applies to the result of fold.
	timeColumn = regexp.MustCompile(`^(?:(?:数据|统计)(?:截[至止])?|截至|导出)(?:日期|时间|时点|月份)$|^(?:data_?date|as_?of)$`)
)

// IsDataTimeTitle reports whether a column says when the data was taken, and not when something happened to its row.
func IsDataTimeTitle(title string) bool { return timeColumn.MatchString(fold(title)) }

// StatedTime returns the time that a table's titles and notes state for its data, or the zero time. A label such as
// 截至 decides. Otherwise the data is no newer than the period in the title, and than the day on which the file was made.
func StatedTime(notes []string, zone *time.Location) time.Time {
	var cutOff, period, made time.Time
	for _, note := range notes {
		text := foldNote(note)
		isRemark := remarkStart.MatchString(text)
		for _, at := range statedDate.FindAllStringSubmatchIndex(text, -1) {
			first, last := readStatedDate(text, at, zone)
			before, after := text[:at[0]], text[at[1]:]
			isDay := last.Sub(first) < 25*time.Hour
			switch {
			case first.IsZero(), otherUse.MatchString(before + "\x00" + after):
			case isRemark && !aboutData.MatchString(before):
			case cutOffLabel.MatchString(before):
				cutOff = later(cutOff, last)
			case madeLabel.MatchString(before) && isDay:
				made = later(made, first)
			case !isRemark && listTitle.MatchString(text) && !cohortTitle.MatchString(text):
				period = later(period, last)
			case cellStart.MatchString(before) && (after == "" || after[0] == ' ') && isDay:
				made = later(made, first)
			case before == "" && after == "" && strings.Contains(text, "月"):
				period = later(period, last)
			}
		}
	}
	if period.IsZero() || !made.IsZero() && made.Before(period) {
		period = made
	}
	if !cutOff.IsZero() {
		return cutOff
	}
	return period
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// foldNote also writes dates with digits and a whole year, as for 二〇二三年六月三十日 and 23年6月.
func foldNote(note string) string {
	text := spacedUnit.ReplaceAllString(strings.ToLower(normalize.Fold(note)), "$1$2")
	text = strings.NewReplacer("二十日", "20日", "三十日", "30日", "十月", "10月", "十日", "10日", "二十", "2", "三十", "3",
		"十", "1", "〇", "0", "○", "0", "零", "0", "一", "1", "二", "2", "三", "3", "四", "4", "五", "5", "六", "6", "七", "7",
		"八", "8", "九", "9", "上半年", "6月", "下半年", "12月").Replace(text)
	return distantYear.ReplaceAllString(shortYear.ReplaceAllString(text, "${1}20$2"), "$2$1$3")
}

// readStatedDate returns the first and the last second of a match of statedDate. They are zero if it is no date.
func readStatedDate(text string, at []int, zone *time.Location) (first, last time.Time) {
	group := func(n int) int {
		value, _ := strconv.Atoi(text[max(at[2*n], 0):max(at[2*n+1], 0)]) // 0 if the group is absent
		return value
	}
	year, quarter, month, day := group(1), group(2), cmp.Or(group(3), group(6)), cmp.Or(group(4), group(5), group(7))
	first = time.Date(year, time.Month(cmp.Or(month, 3*quarter, 12)), max(day, 1), group(8), group(9), 0, 0, zone)
	hasMonth := at[2*3] >= 0 || at[2*6] >= 0
	hasTime := at[2*8] >= 0
	isDigit := func(i int) bool { return i >= 0 && i < len(text) && text[i] >= '0' && text[i] <= '9' }
	switch {
	case month > 12 || hasMonth && month == 0 || day > 31 || isDigit(at[0]-1) || isDigit(at[1]):
		return time.Time{}, time.Time{}
	case hasTime:
		return first, first
	case day == 0:
		return first, first.AddDate(0, 1, 0).Add(-time.Second)
	}
	return first, first.AddDate(0, 0, 1).Add(-time.Second)
}
