//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
)

// workbook writes a file in which each of the sheets has the rows, and returns its path.
func (w workbench) workbook(rows [][]string, sheets ...string) string {
	book := excelize.NewFile()
	defer book.Close()
	for _, sheet := range sheets {
		_, err := book.NewSheet(sheet)
		for i, row := range rows {
			err = errors.Join(err, book.SetSheetRow(sheet, fmt.Sprint("A", i+1), &row))
		}
		if err != nil {
			w.t.Fatal(err)
		}
	}
	return writeTemp(w.t, "名册.xlsx", must(book.WriteToBuffer()).Bytes())
}

func (w workbench) anHourAgo() string {
	return w.Now().Add(-time.Hour).In(exchange.Zone()).Format("2006-01-02T15:04")
}

// uploadExport submits the open upload page.
func (w workbench) uploadExport(path string) {
	w.b.fill("#as-of", w.anHourAgo())
	w.b.choose("#file", path)
	w.b.click("#upload")
}

// shareColumns ticks columns of the open mapping, by their numbers.
func (w workbench) shareColumns(numbers ...string) {
	for _, n := range numbers {
		w.b.fill(`[name="shared-`+n+`"]`, "")
	}
}

// tick chooses answers to the question with a text, by the beginnings of their labels.
func (w workbench) tick(question string, answers ...string) {
	w.t.Helper()
	for _, answer := range answers {
		if !eval[bool](w.b, fmt.Sprintf(`[...document.querySelectorAll(".question, .answers fieldset")].
			filter(q => q.textContent.includes(%s)).flatMap(q => [...q.querySelectorAll("label.choice")]).
			filter(l => l.textContent.trim().startsWith(%s)).slice(0, 1).some(l => (l.control.click(), true))`,
			quote(question), quote(answer))) {
			w.t.Fatalf("no question %q with the answer %q:\n%s", question, answer, w.b.text())
		}
	}
}

// answer ticks answers in the wizard, and goes on to the next question.
func (w workbench) answer(question string, answers ...string) {
	w.t.Helper()
	w.tick(question, answers...)
	w.b.click("#check")
}

// Parts of the wizard's questions.
const (
	openingQuestion = "下列哪些内容"
	totalField      = `#questions input[type="text"]`
)

func (w workbench) giveTotal(total string) {
	w.t.Helper()
	w.b.lacks("节点怎样读这份数据")
	w.b.fill(totalField, total)
	w.b.click("#check")
}

// confirmReading leaves the open mapping of a register in which all rows count, and confirms the reading.
func (w workbench) confirmReading() {
	w.t.Helper()
	w.b.click("#next")
	if !w.b.has(totalField) {
		w.answer(openingQuestion, "都不是")
	}
	w.answer("", "不知道")
	w.b.wants("节点怎样读这份数据")
	w.b.click("#next")
}

// declareItem fills in the open declarations, for all purposes.
func (w workbench) declareItem(title string) {
	for id, value := range map[string]string{"title": title, "class": "社会救助", "grade": "general",
		"approval": "民发〔2026〕7号", "privacyAssessment": "PIA-7", "noStateSecret input": ""} {
		w.b.fill("#"+id, value)
	}
	eval[bool](w.b, `[...document.querySelectorAll("#conditions input")].every(e => e.checked = true)`)
	w.b.choose("#privacyReport", writeTemp(w.t, "评估.txt", []byte("评估报告")))
}

// publishItem signs the open declarations, and returns the item's code.
func (w workbench) publishItem(shown ...string) exchange.Item {
	w.b.click("#publish")
	w.s.sign(w.b, shown...)
	w.b.wants("已列入共享目录")
	return exchange.Item(strings.TrimPrefix(eval[string](w.b, "location.pathname"), "/console/items/view/"))
}

func (w workbench) items() {
	b, rows := w.b, [][]string{{"身份证号", "姓名", "性别", "月收入", "登记日期", "状态"}}
	for _, person := range strangers(w.t, 12) {
		rows = append(rows, []string{person.ID, "测试员", "1", "1234.50", "03/04/2017", "有效"})
	}
	rows[9][3], rows[11][0] = "一千多", "９"+rows[11][0][1:]
	rows[12][5] = "已注销"
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.open("/console/items/new")
	b.inspectBoth("items-new")
	w.uploadExport(w.workbook(rows, "去年", "今年"))
	b.fill("#table", "今年")
	b.click("#next")
	if b.has(`[name^="shared-"]:checked`) {
		w.t.Error("a column is shared before anybody has chosen it")
	}
	w.shareColumns("2", "3", "4", "5")
	b.fill("#codes-3", "1=男")
	b.click("#next")
	b.wants("“登记日期”列的日期分不清日和月")
	b.fill("#date-order", "dmy")
	b.fill("#measure-4", "元")
	if b.has("main details.item-more[open]") {
		w.t.Error("an optional section has opened")
	}
	b.inspectBoth("items-mapping")
	b.click("#next")
	b.click("#check")
	b.wants("请先回答此问题")
	w.answer("工作表“去年”", "否")
	w.answer(openingQuestion, "“状态”列")
	w.answer("请看“状态”列", "已注销")
	w.giveTotal("11")
	b.wants("计入：有效（11 行）", "其姓名在“姓名”列")
	b.lacks(rows[1][0])
	b.inspectBoth("items-reading")
	b.click("#next")
	b.wants("第 10 行", "该当事人的这一项无法查询") // also for an officer who has skipped the check
	b.inspectBoth("items-declare")
	w.declareItem("临时救助名册")
	b.fill("#grade", "important")
	b.click("#publish")
	b.wants("“风险评估编号”未填写", "已收到报告")
	b.fill("#grade", "general")
	item := w.publishItem("临时救助名册", "1=男", "敏感：金融账户", "日/月/年", "名册.xlsx 今年",
		"月收入（元）", "“已注销”，该行不计入")

	b.click("#replace")
	w.uploadExport(w.workbook(rows[:4], "今年"))
	b.wants("数据源从 12 行缩减到 3 行")
	b.inspectBoth("items-replace")
	b.click("#next")
	w.s.sign(b, "更换数据文件")
	hash := w.countersignUpload()
	b.open("/console/")
	b.click(`a[href="/console/items/view/` + string(item) + `"]`)
	b.inspectBoth("items-held")
	eval[string](b, `document.querySelector("[name=difference]").value = "上一次装载的差异"`)
	b.click("#accept")
	w.s.sign(b, "上一次装载的差异")
	b.wants("数据又有变化")
	b.open("/console/items/view/" + string(item))
	b.click("#accept")
	w.s.sign(b, "确认数据完整", "数据源从 12 行缩减到 3 行")
	b.wants("未发现影响查询的问题")
	b.open("/console/items")
	b.lacks("没有数据源")
	b.inspectBoth("items")
	w.auditLoads(item, hash)
}

// monthSheets shares a workbook with a sheet for each month as a list, and opens it again for a revision.
func (w workbench) monthSheets() {
	b, rows := w.b, [][]string{{"身份证号", "姓名", "金额"}}
	for i, person := range strangers(w.t, 12) {
		rows = append(rows, []string{person.ID, fmt.Sprintf("王%c", '一'+rune(i)), fmt.Sprint(100 + i)})
	}
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.open("/console/items/new")
	w.uploadExport(w.workbook(rows, "1月", "2月", "3月"))
	b.fill("#table", "3月")
	b.click("#next")
	w.shareColumns("3")
	b.click("#next")
	w.answer("工作表", "1月", "2月")
	w.answer(openingQuestion, "都不是")
	w.giveTotal("12")
	b.inspectBoth("months-reading")
	b.click("#next")
	w.declareItem("高龄津贴发放表")
	w.publishItem("工作表")
	b.wants("未发现影响查询的问题")
	b.click("#revise")
	b.wantsValue("#key", "4")
	b.inspectBoth("months-revise-columns")
	w.shareColumns("2")
	w.confirmReading()
	w.signRevision("months-revision", "提供“姓名”")
}

// countersignUpload gives the open upload its second signature, and returns its hash.
func (w workbench) countersignUpload() string {
	b := w.b
	b.wants("待第二人签名")
	if b.has("#sign") {
		w.t.Error("the first signer is offered the second signature too")
	}
	w.as(demodata.Minzheng, exchange.SecurityAdmin)
	b.open("/console/approvals")
	b.inspect("approvals-uploads")
	b.click("#uploads a")
	b.wants("临时救助名册", "暂扣")
	b.inspectBoth("approvals-upload")
	hash := b.shownText("main code")
	b.click("#sign")
	w.s.sign(b, hash, "将被暂扣")
	return hash
}

func (w workbench) auditLoads(item exchange.Item, hash string) {
	b := w.b
	b.open("/console/loads?item=" + string(item))
	b.click(`#loads a[href$="#load"]`)
	b.fill("#reason", "导出不全")
	b.click("#recall")
	b.wants("无需召回") // nothing was answered from it
	b.inspect("items-recall-load")
	w.dropDraft()

	w.login(b, demodata.Minzheng, exchange.AuditAdmin).open("/console/adminlog")
	b.wants("临时救助名册 " + hash[:4])
	b.require(`#events [title^="` + string(item) + `"]`)
	b.open("/console/loads")
	b.inspectBoth("loads")
	b.click("#loads a")
	b.wants("在控制台上传", "暂扣", "确认数据完整", hash)
	b.lacks("交付到节点目录")
	b.inspectBoth("loads-item")
	b.click("#loads a")
	b.wants("临时救助名册", "该目录项的全部装载")
	b.inspectBoth("entry-load")
}

func (w workbench) recallItem() {
	b, address := w.b, "/console/items/view/"+string(demodata.MarriageRecord)
	w.lookUp(clerk, strangers(w.t, 40)[39], "ITEMS-RECALL-1")
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.open(address)
	eval[bool](b, `document.querySelector("main details").open = true`)
	b.fill("#from", w.anHourAgo())
	b.fill("#reason", "导出缺少两个区")
	b.click("#recall")
	w.s.sign(b, "数据召回", "导出缺少两个区")
	if b.wants("召回等待第二个签名"); b.has("#second") {
		w.t.Error("the owner is offered the second signature too")
	}
	w.as(demodata.Minzheng, exchange.SecurityAdmin)
	b.open("/console/")
	b.click(`a[href="` + address + `"]`)
	b.click("#second")
	w.s.sign(b, "导出缺少两个区")
	b.wants("ITEMS-RECALL-1")
}
