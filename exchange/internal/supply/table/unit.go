package table

import (
	"regexp"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// The patterns apply to the result of plainText.
const (
	unitScale   = `(?:[十百千]?[万亿]|[百千]|(?:ten )?thousands?|[mb]illions?)`
	unitMeasure = `(?:[美欧港日]?元|yuan|rmb|cny|usd|平方(?:米|公里|千米|英尺)|平米|立方米|k?m\^?[23]|sq\.? ?m|` +
		`square met(?:er|re)s?|亩|公顷|hectares?|公里|[厘毫]?米|[kc]m|吨|tonnes?|公?斤|克|kg|千瓦时?|kwh?|%|‰)`
	unitCount = `(?:人民币|人次|个月|小时|分钟|[角分人户个件套次家天月年岁])`
	unitName  = `(?:人民币 ?|rmb |cny )?(?:(?:` + unitScale + ` ?(?:of )?)?(?:` + unitMeasure + `|` + unitCount + `)|` +
		unitScale + `)(?:人民币)?(?:[/·每](?:` + unitMeasure + `|` + unitCount + `|日))*`
	unitList = `(` + unitName + `(?: ?[,、;] ?` + unitName + `)*)`
	wordEnd  = `(?:$|[^\pL\d])`
)

var (
	bareUnit   = regexp.MustCompile(`^[(\[【]?(` + unitName + `)[)\]】]?$`)
	statedUnit = regexp.MustCompile(`(?:单 ?位|币种|金额|面积|\bunits?) ?(?::|均?[为是])? ?` + unitList + wordEnd +
		`|[(\[【〔,] ?` + unitList + ` ?[)\]】〕]|[以按]` + unitList + `(?:为单位|计|填)|\bin ` + unitList + wordEnd)
	// A count is left out: 收入/月 is not in months.
	unitSuffix = regexp.MustCompile(`(?:\D[-/_:, ](` + unitScale + `?` + unitMeasure + `(?:/\pL+)?)|` +
		`[^\d 十百千万](` + unitScale + `元|万?平方米))$`)
	unitSeparator = regexp.MustCompile(`[,、;]`)
)

// plainText is like fold, but keeps a space between words and spells out signs such as ㎡.
func plainText(s string) string {
	words := strings.FieldsFunc(norm.NFKC.String(s), func(r rune) bool { return !isVisible(r) })
	return strings.ToLower(strings.Join(words, " "))
}

// Unit returns the unit in a column title such as 收入（万元） or 面积/㎡, or a bare unit, or "" if there is none.
// Synonyms give the same result: ㎡ is 平方米, and 人民币千元 is 千元.
func Unit(title string) string {
	text := plainText(title)
	for _, pattern := range []*regexp.Regexp{bareUnit, statedUnit, unitSuffix} {
		if units := findUnits(pattern, text); units != nil {
			return units[len(units)-1]
		}
	}
	return ""
}

func findUnits(pattern *regexp.Regexp, text string) (units []string) {
	for _, m := range pattern.FindAllStringSubmatch(text, -1) {
		for _, unit := range unitSeparator.Split(strings.Join(m[1:], ""), -1) {
			units = append(units, canonicalUnit(unit))
		}
	}
	return units
}

func canonicalUnit(unit string) string {
	// Pairs of a spelling and its replacement, applied in order. ¥ stands for the currency.
	synonyms := []string{" ", "", ".", "", "^", "", "of", "", "每", "/", "·", "/", "人民币", "¥", "rmb", "¥", "cny", "¥",
		"yuan", "元", "usd", "美元", "tenthousand", "万", "thousand", "千", "million", "百万", "billion", "十亿",
		"square", "平方", "meter", "米", "metre", "米", "sqm", "平方米", "km2", "平方公里", "m2", "平方米", "m3", "立方米",
		"平米", "平方米", "hectare", "公顷", "km", "公里", "千米", "公里", "cm", "厘米", "tonne", "吨", "kg", "千克",
		"公斤", "千克", "kwh", "千瓦时", "kw", "千瓦", "个月", "月", "s", ""}
	for i := 0; i < len(synonyms); i += 2 {
		unit = strings.ReplaceAll(unit, synonyms[i], synonyms[i+1])
	}
	if amount, _, _ := strings.Cut(unit, "/"); strings.Contains(amount, "¥") && !strings.ContainsAny(amount, "元角分") {
		unit = amount + "元" + unit[len(amount):]
	}
	return strings.ReplaceAll(unit, "¥", "")
}
