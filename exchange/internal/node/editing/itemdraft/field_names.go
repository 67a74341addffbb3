package itemdraft

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/mozillazg/go-pinyin"

	"xinqiao/exchange"
)

// usualNames has field names for common column titles.
var usualNames = map[string]string{
	"姓名": "name", "企业名称": "name", "性别": "sex", "民族": "ethnicity", "出生日期": "birth_date", "住址": "address",
	"地址": "address", "联系电话": "phone", "婚姻状况": "marital_status", "登记日期": "registered_on",
	"登记机关": "registry_office", "法定代表人": "legal_representative", "状态": "status", "金额": "amount", "备注": "remarks",
}

// homophones respells the common words that are not read as their single characters usually are.
var homophones = strings.NewReplacer("银行", "银杭", "户行", "户杭", "行业", "杭业", "长期", "常期", "时长", "时常",
	"调整", "条整", "还款", "环款", "已还", "已环", "会计", "快计", "重新", "虫新", "便民", "变民")

// defaultName returns the name of a column's field, which may not be usable. A replaced item keeps its names.
func (d *draft) defaultName(c *column) exchange.Field {
	name := strings.NewReplacer(" ", "_", "/*", "", "/", "_", "@", "").Replace(c.title())
	usual := exchange.Field(cmp.Or(usualNames[c.title()], strings.ToLower(name)))
	if usableName(usual) {
		return usual
	}
	for _, f := range d.old.Fields {
		if f.Title == c.title() {
			return f.Name
		}
	}
	if d.spellsNames {
		return spell(c.title())
	}
	return usual
}

// spell returns a title in pinyin, without a unit in brackets: yue_zu_jin for 月租金（元）.
func spell(title string) exchange.Field {
	const maxSyllables = 8
	if at := strings.IndexAny(title, "(（"); at > 0 {
		title = title[:at]
	}
	options := pinyin.NewArgs()
	options.Fallback = func(r rune, _ pinyin.Args) []string {
		if r < unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r)) {
			return []string{strings.ToLower(string(r))}
		}
		return nil
	}
	syllables := pinyin.LazyPinyin(homophones.Replace(title), options)
	return exchange.Field(strings.Join(syllables[:min(len(syllables), maxSyllables)], "_"))
}

// unusedName returns the wanted name if no field has it, and otherwise one with the column's position.
func (d *draft) unusedName(c *column, wanted exchange.Field) exchange.Field {
	if usableName(wanted) && !slices.ContainsFunc(d.fields, func(f *field) bool { return f.Name == wanted }) {
		return wanted
	}
	return exchange.Field(fmt.Sprint("column_", slices.Index(d.columns, c)+1))
}

func usableName(name exchange.Field) bool {
	return name.Valid() && name != subjectAlias && name != exchange.ECertField
}

// englishTitleOf returns a field's English title. Pinyin is none, so such a field keeps its Chinese title.
func englishTitleOf(f *field) string {
	chinese := strings.ContainsFunc(f.Title, func(r rune) bool { return r > unicode.MaxASCII })
	if chinese && f.Name == spell(f.column.title()) {
		return f.Title
	}
	return englishTitle(string(f.Name))
}

// englishTitle turns a valid item or field name into words.
func englishTitle(name string) string {
	words := strings.NewReplacer("_", " ", "-", " ").Replace(name)
	return strings.ToUpper(words[:1]) + words[1:]
}
