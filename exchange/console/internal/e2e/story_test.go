//go:build e2e

package e2e

import (
	"path"

	"xinqiao/exchange"
	"xinqiao/exchange/demo"
)

// The story's matter is published at the start. The item that it needs does not exist yet.
const (
	subsidyMatter = "000714003000"
	reliefItem    = "civil/relief"
)

// shareFromNothing takes a workbook of civil affairs to a case at housing's counter, in the browser alone.
func shareFromNothing(w workbench) {
	const title, amount = "困难家庭救助名册", "1357.9"
	b, citizen := w.b, demo.Unmarried()
	book := w.workbook([][]string{{"身份证号", "姓名", "救助标准", "备注"}, {citizen.ID, demo.UnmarriedName, amount, "不应提供"},
		{demo.Elder().ID, demo.ElderName, "800.5", "无"}}, "名册")

	w.as(demo.Minzheng, exchange.OwnerAdmin)
	b.open("/console/items/new")
	b.fill("#code-1", string(demo.MarriageRecord))
	w.uploadExport(book)
	b.wants("“目录项代码（可不填）”未填写或")
	b.fill("#code-1", reliefItem)
	w.uploadExport(book)
	w.shareColumns("2", "3", "4")
	b.fill("#name-3", "amount")
	b.click("#next")
	w.declareItem(title)
	w.publishItem(title, reliefItem, "amount")
	w.Sync(w.t, demo.Zhujian)

	w.as(demo.Zhujian, exchange.OwnerAdmin)
	w.find("救助标准")
	b.wants(title, "未授权")
	b.click("#apply")
	b.wants("租房补贴", "事项所需")
	request := w.submitApplication(title, "救助标准：原值")

	w.as(demo.Minzheng, exchange.OwnerAdmin)
	task := `#tasks a[href$="` + path.Base(request) + `"]`
	b.click(task)
	b.fill("#document", "民函〔2026〕8号")
	b.click("#approve")
	w.s.sign(b, "同意并开通", title)
	b.open("/console/")
	b.wants("尚缺规则")
	b.click(task)
	b.click("#rule")
	w.acceptRule(demo.Minzheng, title, "住建")
	b.open(request)
	b.lacks(`id="rule"`, "规则未全部允许")
	w.Sync(w.t, w.Running()...)

	w.openCase(subsidyMatter, "ZJ-STORY-1", demo.UnmarriedName, citizen)
	b.wants("救助标准", "核定依据", amount)
	b.lacks("不应提供")
	w.closeCase()
	w.citizenSees(citizen, title, "住建")
}
