// Package workbook converts a department's catalogue to and from an .xlsx workbook with Chinese headers.
package workbook

import "xinqiao/exchange"

// An Item is an entry of a catalogue file.
type Item struct {
	exchange.CatalogueItem
	Draft bool `json:"draft,omitempty"`
}

// A kind says how a cell holds a JSON value.
type kind int

const (
	text    kind = iota // one line
	exact               // as it is
	lines               // a list of texts, one a line
	code                // an identifier or one of the column's labels
	codes               // a list of those, one a line or with commas between
	number              // a whole number
	flag                // 是 or 否; empty means 否
	decided             // 是 or 否, never empty
	present             // 是 if the object exists, even without properties; it follows their columns
)

// A column holds one property.
type column struct {
	header  string
	pointer string // JSON pointer within the row's object
	kind    kind
	labels  []label
}

// A label is the Chinese word for a code.
type label struct{ code, word string }

// A sheet has one row for each item, or for each element of one of an item's lists.
type sheet struct {
	name    string
	list    string   // JSON pointer within the item; empty for the items themselves
	columns []column // the first names the item
}

func (k kind) yesOrNo() bool { return k == flag || k == decided || k == present }

const yes, no = "是", "否"

// optional reports whether the workbooks of earlier releases lack the column. Such columns come last, oldest first.
func (c column) optional() bool { return c.pointer == "/issuedCodes" || c.pointer == "/keywords" }

func sheets() []sheet {
	owner := column{"目录项代码", "", code, nil}
	return []sheet{
		{"目录项", "", itemColumns()},
		{"数据项", "/fields", append([]column{owner}, fieldColumns()...)},
		{"其他使用条件", "/conditions/terms", append([]column{owner, {"条件内容", "/text", text, nil}},
			basisColumns("/basis")...)},
		{"不予共享依据", "/denial/basis", append([]column{owner}, basisColumns("")...)},
		{"请求参数", "/params", []column{owner,
			{"参数代码", "/name", code, nil},
			{"参数名称", "/title", text, nil},
			{"英文名称", "/titleEn", text, nil},
			{"参数类型", "/type", code, []label{{"year", "年份"}, {"months", "月份区间"}}},
			{"对应数据项", "/field", code, nil}}},
	}
}

func itemColumns() []column {
	return []column{
		{"目录项代码", "/item", code, nil},
		{"目录项名称", "/title", text, nil},
		{"英文名称", "/titleEn", text, nil},
		{"版本", "/version", number, nil},
		{"提供部门", "/holder", code, nil},
		{"提供单位统一社会信用代码", "/provider", code, nil},
		{"数源部门", "/sourceDepartment", code, nil},
		{"信息主体类型", "/about", codes, []label{{"person", "自然人"}, {"organisation", "法人和其他组织"}, {"area", "行政区划"},
			{"roll", "人员名册"}}},
		{"数据格式", "/format", code, []label{{"database", "数据库"}, {"document", "电子文件"}, {"spreadsheet", "电子表格"},
			{"image", "图形图像"}, {"media", "流媒体"}}},
		{"更新频率", "/updated", code, []label{{"realtime", "实时"}, {"daily", "每日"}, {"weekly", "每周"}, {"monthly", "每月"},
			{"quarterly", "每季度"}, {"yearly", "每年"}, {"irregular", "不定期"}}},
		{"共享属性", "/sharing", code, []label{{"unconditional", "无条件共享"}, {"conditional", "有条件共享"}, {"denied", "不予共享"}}},
		{"共享方式", "/methods", codes, []label{{"interface", "服务接口"}, {"batch", "批量交换"}, {"file", "文件下载"}}},
		{"共享范围", "/conditions/scope", lines, nil},
		{"使用用途代码", "/conditions/purposes", codes, nil},
		{"不予共享理由", "/denial/reason", text, nil},
		{"数据分类", "/class", text, nil},
		{"数据分级", "/grade", code, []label{{"general", "一般数据"}, {"important", "重要数据"}}},
		{"个人信息保护影响评估文号", "/privacyAssessment/document", text, nil},
		{"个人信息保护影响评估报告SM3", "/privacyAssessment/sm3", code, nil},
		{"风险评估文号", "/riskAssessment/document", text, nil},
		{"风险评估报告SM3", "/riskAssessment/sm3", code, nil},
		{"不含国家秘密", "/noStateSecret", flag, nil},
		{"不含工作秘密", "/noWorkSecret", flag, nil},
		{"批准文号", "/approval", text, nil},
		{"姓名数据项", "/nameField", code, nil},
		{"材料类型代码", "/materialType", code, nil},
		{"其他身份证件", "/documents", codes, []label{{"passport", "护照"}, {"hk_macao_permit", "港澳居民来往内地通行证"},
			{"taiwan_permit", "台湾居民来往大陆通行证"}, {"foreign_resident", "外国人永久居留身份证"},
			{"birth_certificate", "出生医学证明"}}},
		{"列表主键数据项", "/rows/key", code, nil},
		{"列表最大行数", "/rows/max", number, nil},
		{"整表区划数据项", "/table/area", code, nil},
		{"整表人员数据项", "/table/person", code, nil},
		{"整表交付", "/table", present, nil},
		{"草稿", "/draft", flag, nil},
		{"校验位有误的已发代码", "/issuedCodes", codes, nil},
		{"检索词", "/keywords", lines, nil},
	}
}

func fieldColumns() []column {
	return []column{
		{"数据项代码", "/name", code, nil},
		{"数据项名称", "/title", text, nil},
		{"英文名称", "/titleEn", text, nil},
		{"数据类型", "/type", code, []label{{"text", "文本"}, {"date", "日期"}, {"number", "数值"}, {"code", "代码"},
			{"image", "图像"}, {"file", "文件"}}},
		{"是否敏感", "/sensitive", decided, nil},
		{"敏感类别", "/category", code, []label{{"biometric", "生物识别"}, {"belief", "宗教信仰"}, {"status", "特定身份"},
			{"medical", "医疗健康"}, {"financial", "金融账户"}, {"whereabouts", "行踪轨迹"}, {"other", "其他"}}},
		{"提供方式", "/modes", codes, []label{{"exists", "有无"}, {"compare", "比对"}, {"predicate", "判定"}, {"mask", "脱敏"},
			{"value", "原值"}}},
		{"判定条件", "/predicates", lines, nil},
		{"取值范围", "/values", lines, nil},
		{"格式正则表达式", "/pattern", exact, nil},
		{"计量单位", "/unit", text, nil},
		{"联合主键", "/keyPart", flag, nil},
	}
}

func basisColumns(under string) []column {
	return []column{
		{"依据类型", under + "/kind", code, []label{{"law", "法律"}, {"administrative-regulation", "行政法规"},
			{"state-council-decision", "国务院决定"}}},
		{"依据名称", under + "/title", text, nil},
		{"依据文号", under + "/document", text, nil},
		{"依据条款", under + "/article", text, nil},
	}
}
