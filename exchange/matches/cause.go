package matches

import "xinqiao/exchange/lang"

// Cause says why a line is not on the roll.
type Cause string

// The causes.
const (
	Malformed     Cause = "malformed"
	Struck        Cause = "struck"
	NoID          Cause = "no_id"
	DamagedID     Cause = "damaged_id"
	RoundedID     Cause = "rounded_id"
	OtherDocument Cause = "other_document"
	RealID        Cause = "real_id"
	NoName        Cause = "no_name"
	DamagedName   Cause = "damaged_name"
	NamesDiffer   Cause = "names_differ"
	NotInForce    Cause = "not_in_force"
	OpenQuestion  Cause = "open_question"
)

var causeTexts = map[Cause]lang.Text{
	Malformed: {ZH: "单元格数量与表头不符，或引号位置有误", EN: "the line has too few or too many cells, or a misplaced quote"},
	Struck:    {ZH: "该行带有删除线", EN: "the line is struck through"},
	NoID:      {ZH: "没有公民身份号码", EN: "the citizen number is missing"},
	DamagedID: {ZH: "公民身份号码不完整、被遮盖或有误", EN: "the citizen number is incomplete, masked or mistyped"},
	RoundedID: {ZH: "号码可能被电子表格舍入；请将该列按文本导出",
		EN: "a spreadsheet may have rounded the number; export the column as text"},
	OtherDocument: {ZH: "比对只接受公民身份号码；请单独查询", EN: "a match takes only citizen numbers; send a single request"},
	RealID: {ZH: "本环境只接受虚构号码，而该号码可能是真实的",
		EN: "this exchange has synthetic people only, and the number could be real"},
	NoName:      {ZH: "没有姓名", EN: "the name is missing"},
	DamagedName: {ZH: "姓名过长或无法识别", EN: "the name is too long or unreadable"},
	NamesDiffer: {ZH: "同一号码在另一行的姓名不同", EN: "another line has the same number with a different name"},
	NotInForce:  {ZH: "按您的回答，该行不计入", EN: "you have said that such a line does not count"},
	OpenQuestion: {ZH: "该行可能不应计入；请回答提醒中的问题",
		EN: "the line may not count; answer the question in the warnings"},
}

// Text describes the cause to a person.
func (c Cause) Text() lang.Text { return causeTexts[c] }
