//go:build e2e

package e2e

import (
	"os"
	"path"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// Neither the story's matter nor its item exists at the start.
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

	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.open("/console/items/new")
	b.fill("#code-1", string(demodata.MarriageRecord))
	w.uploadExport(book)
	b.wants("“目录项代码（可不填）”未填写或")
	b.fill("#code-1", reliefItem)
	w.uploadExport(book)
	w.shareColumns("2", "3", "4")
	b.fill("#name-3", "amount")
	w.confirmReading()
	w.declareItem(title)
	b.fill("#keywords", "困难户，")
	w.publishItem(title, reliefItem, "amount", "困难户")
	b.fill("#keywords", "困难户、帮扶金")
	b.click("#rename")
	w.s.sign(b, "困难户、帮扶金")
	w.Sync(w.t, demodata.Zhujian)

	w.as(demodata.Zhujian, exchange.OwnerAdmin)
	w.find("帮扶金")
	b.wants(title)
	w.find("救助标准")
	b.wants(title, "未授权", "姓名会与“姓名”核对")
	b.click("#apply")
	b.fill(`[name=view][value="amount:value"]`, "")
	b.fill(`#purpose [value="`+string(demodata.StoryPurpose)+`"]`, "")
	request := w.submitApplication(title, "救助标准：原值")

	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	task := `#tasks a[href$="` + path.Base(request) + `"]`
	b.click(task)
	b.fill("#document", "民函〔2026〕8号")
	b.click("#approve")
	w.s.sign(b, "同意并开通", title)
	w.Sync(w.t, demodata.Zhujian)

	w.matterFromGrant(request, title)
	b.open(request)
	b.wants("事项“租房补贴”使用这项授权")
	b.click(".again")
	b.wants("租房补贴", "事项所需")
	w.enrolInBrowser()

	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.wants("尚缺规则")
	b.click(task)
	b.click("#rule")
	w.acceptRule(demodata.Minzheng, title, "住建", "“身份证号”列是当事人本人的号码", "数据共 2 行") // both see the reading
	b.open(request)
	b.lacks(`id="rule"`, "规则未全部允许")
	w.Sync(w.t, w.Running()...)

	w.openCaseAs("story-1", "story-2", subsidyMatter, "ZJ-STORY-1", demo.UnmarriedName, citizen)
	b.wants("救助标准", "核定依据", amount)
	b.lacks("不应提供")
	b.fill("#result", "rejected")
	b.click("#close")
	b.wants("不予批准", "不能撤销")
	b.click("#confirmed")
	b.require("#reason[aria-invalid]")
	b.fill("#reason", "已享受同类补贴")
	b.confirm("#close")
	b.fill("#search", "周洁")
	b.click("#find")
	b.click("tbody a")
	b.wants("ZJ-STORY-1", "不予批准", "已享受同类补贴")
	b.inspectBoth("counter-closed")
	w.login(b, demodata.Zhujian, exchange.AuditAdmin).open("/console/ledger")
	b.fill("#q", "周洁 帮扶金")
	b.click("#search")
	b.wants("ZJ-STORY-1")
	b.searchFor("周洁（story-1），帮扶金")
	b.wants("ZJ-STORY-1", "：周洁（story-1）")
	b.click(".rows .when a")
	b.wants("至 " + w.Now().In(exchange.Zone()).AddDate(1, 0, -1).Format(time.DateOnly) + "\n") // the grant's last day
	b.inspectBoth("entry-grant")
	w.citizenSees(citizen, "/accesses", title, "住建")
	w.citizenSees(citizen, "/cases", "租房补贴", "已享受同类补贴")

	w.openCaseAs("story-1", "story-2", subsidyMatter, "ZJ-STORY-2", "张三", demo.Elder())
	b.wants("姓名不符", "材料未齐")
	b.lacks(demo.ElderName, "800.5")
	w.closeCase()
}

// matterFromGrant has housing publish the story's matter, before the holder has a rule for it.
func (w workbench) matterFromGrant(grant, item string) {
	b := w.b
	w.as(demodata.Zhujian, exchange.OwnerAdmin)
	b.open(grant)
	b.wants("还没有事项使用这项授权")
	b.click("#matter")
	b.click("#add")
	b.wantsValue("#need-1-title", item)
	b.fill("#title", "租房补贴")
	b.fill("#matter", "?")
	b.fill("#need-1-material-type", "?")
	b.click("#add-field")
	b.fill("#field-1-title", "核定依据")
	b.fill("#field-1-from", "material1.amount")
	b.click("#preview")
	b.wants("请把事项名称和基本编码告知共享主管部门", "基线中没有这一材料类型")
	b.require("#refusals:target")
	b.inspectBoth("matter-form")
	b.require("#need-1-must-exist[aria-invalid]")
	b.fill("#need-1-must-exist", "true")
	b.fill("#matter", subsidyMatter)
	b.fill("#need-1-material-type", "income-certificate")
	b.click("#preview")
	b.wants("会拒绝查询", "救助标准")
	b.lacks("income-certificate)")
	w.signPreview("租房补贴", "〖救助标准〗 (amount)")
	b.inspectBoth("matter-change")
	w.countersign(demodata.Zhujian, exchange.SecurityAdmin, mattersPage, "租房补贴", "核定依据")
}

// enrolInBrowser has two clerks make their keys, and housing put them on its roster.
func (w workbench) enrolInBrowser() {
	for _, c := range []struct{ id, typed, name string }{{"story-1", "ｓｔｏｒｙ－１", "周洁"}, {"story-2", "story-2", "吴刚"}} {
		private, public := w.createKey(passphraseOf(c.id))
		must(0, os.WriteFile(w.clerkKey(demodata.Zhujian, c.id), private, 0o600))
		w.as(demodata.Zhujian, exchange.OwnerAdmin)
		w.fillPerson(exchange.Operator(c.typed), c.name, "case_handler", writeTemp(w.t, "key.pem", public))
		w.b.click("#preview")
		w.signPreview(c.id, c.name)
	}
	w.countersign(demodata.Zhujian, exchange.SecurityAdmin, rosterPage, "周洁", "吴刚")
}
