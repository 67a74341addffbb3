package normalize

import "regexp"

var (
	dateTitle = regexp.MustCompile(`(?i)(?:日期|时间|年月日?|月份|月度|期间|生日|(?:有效|所属)期限?|(?:期|期限|时间)[自至起止]|` +
		`(?:到期|起始|开始|起算|截止|终止|结束|生效|失效|登记|发放|停发)[日月]|(?:^|[_ ])(?:date|month|period)|_(?:at|on))` +
		`\s*(?:[(（][^小分秒天元]*)?$`)
	// amountTitle matches the titles that end like a date's, and measure something.
	amountTitle = regexp.MustCompile(`(?i)累计|总时间|per[_ ]`)
	serialTitle = regexp.MustCompile(`(?i)^(?:.*序\s*号|(?:户|家庭|人员)?编\s*号|[户行]号|序|#|no\.?|s/n|seq|serial(?: no\.?)?)` +
		`\s*(?:[(（].*)?$`)
)

// IsDateTitle reports whether a column's title says that it has days or months.
func IsDateTitle(title string) bool {
	return dateTitle.MatchString(title) && !amountTitle.MatchString(title)
}

// IsSerialTitle reports whether a column's title says that it numbers rows or households, as 序号 does.
func IsSerialTitle(title string) bool { return serialTitle.MatchString(title) }
