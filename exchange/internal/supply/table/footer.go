package table

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

const (
	formRole = `(?:(?:制表|制单|填表|填报|编制|报送|报出|[审复校]核|[初复]审|审[批定]|[批核]准|校对|核对|签发|负责|[经承]办|经手|` +
		`录入|统计|操作|导出|打印|联系)(?:人员?|员|单位|部门|机[构关]|日期|时间|电话|方式)?|` +
		`领导|主管|主任|[局处科股所镇乡]长|会计|出纳|法人(?:代表)?|法定代表人)`
	formSeal = `(?:签字|签名|签章|盖章|公章|印章)`
)

// The patterns apply to folded text.
var (
	totalsLabel = regexp.MustCompile(`^[(\[【]?((本页)?(合计|总计|小计|共计|累计|汇总|总数|总人数|记录总?数|总[条行]数|总记录数)|` +
		`(grand|sub)?totals?|sum|rows|((合计|总计|共计|共|第)?\d+(条|行|人|户|家|项|页)(记录|数据)?[,/]?)+|` +
		`\d+(rows?|records?)(selected|affected|inset)?|\d+行受影响|已选择\d+行|以下空白)([:(].*|[)\]】.。]*)$`)
	noteLabel = regexp.MustCompile(`^(注|备注|(填表|填报)?说明|(数据)?来源|日期|电话|页[码次]|(金额|面积|计量|货币)?单位|` +
		`\p{Han}{0,10}(` + formRole + `|` + formSeal + `|意见)(\(\p{Han}+\))?|notes?|source|units?|date|signature|` +
		`(exported|generated|printed|prepared|checked|reviewed|approved|signed)(on|at|by)?):`)
	sealLabel = regexp.MustCompile(`\((章|(单位|此处)?(加盖)?(` + formSeal + `[、或并及/]?)+处?)\)|` +
		`(^|单位|部门|加盖|` + formRole + `)` + formSeal + `+处?(_|$)|` + formRole + `__`)
	bareRole = regexp.MustCompile(`^\p{Han}{0,4}(制表|填[表报]|[审复]核|审批|负责|经办|[管位]领导)人?$`)
	formDate = regexp.MustCompile(`^([\d_〇○零一二三四五六七八九十]*[年月日])+$|^\d{4}[-/.]\d\d?[-/.]\d\d?$`)
	noteItem = regexp.MustCompile(`^\d\d?[.、]\p{Han}.{5}`)
	ruleLine = regexp.MustCompile(`^[-=+]{2,}$`)
)

// filledKeys returns the cells that are not blank, folded.
func filledKeys(cells []string) []string {
	return slices.DeleteFunc(foldAll(cells), func(key string) bool { return key == "" })
}

// isFooter reports whether a row without an identifier is a total, a note, a place to sign or a horizontal rule.
func isFooter(cells []string) bool {
	keys := filledKeys(cells)
	switch {
	case len(keys) == 0:
		return false
	case isForm(keys), isLegend(keys), describesLayout(cells, len(keys) == 1):
		return true
	case totalsLabel.MatchString(keys[0]):
		// Beside the label there are only figures. A word could be somebody's name.
		word := slices.IndexFunc(keys[1:], func(key string) bool {
			return strings.ContainsFunc(key, unicode.IsLetter) && !strings.ContainsFunc(key, unicode.IsDigit)
		})
		return word < 0 || isForm(keys[1+word:])
	}
	line := strings.Join(keys, "")
	return ruleLine.MatchString(line) && len(keys[0]) > 2 || strings.ReplaceAll(line, "_", "") == "年月日"
}

// isForm reports whether a row has only labels, such as 经办人：, and what is filled in after them.
func isForm(keys []string) bool {
	labelled := false
	roles := 0
	open := false // the previous cell is a label without a value
	for i, key := range keys {
		seal := sealLabel.MatchString(key)
		role := bareRole.MatchString(key)
		switch {
		case seal, noteLabel.MatchString(key):
			labelled = true
		case role:
			roles++
		case i == 0, !open && !strings.Contains(key, ":") && !formDate.MatchString(key) && !pageNumber.MatchString(key):
			return false
		}
		open = seal || role || strings.HasSuffix(key, ":")
	}
	return labelled || roles > 1 // one role could be a person's post
}

// describesLayout reports whether a row is about pages, omitted rows or units. Words that data could also have count
// only in the first cell, or in a cell that is alone in its row.
func describesLayout(cells []string, alone bool) bool {
	text := plainText(strings.Join(cells, " "))
	switch {
	case pageNumber.MatchString(text) && (alone || pageTotal.MatchString(text)), rangeShown.MatchString(text):
		return true
	case alone:
		qualifiesName := strings.Index(text, "(") > 0
		return partShown.MatchString(text) || continues.MatchString(text) ||
			statedUnit.MatchString(text) && !qualifiesName
	}
	return partShown.MatchString(plainText(cells[0]))
}

// continuesFooter reports whether a row below a footer is the date of a signature or a further numbered note.
func continuesFooter(cells []string) bool {
	keys := filledKeys(cells)
	return len(keys) == 1 && (formDate.MatchString(keys[0]) || noteItem.MatchString(keys[0]))
}

// isUnitRow reports whether a row has only units and dashes, as the second tier of a header may.
func isUnitRow(cells []string) bool {
	return !isBlank(cells) && !slices.ContainsFunc(filledKeys(cells), func(key string) bool {
		return strings.Trim(key, "-—/") != "" && Unit(key) == ""
	})
}
