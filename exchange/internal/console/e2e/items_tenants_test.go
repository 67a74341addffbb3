//go:build e2e

package e2e

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
)

const tenantsTitle, rareStatus = "公租房承租人名册", "亲属代住"

// tenants writes a register of 302 tenants, of whom the first few are cancelled. Another then has rareStatus.
func (w workbench) tenants(cancelled int) string {
	statuses := slices.Concat(slices.Repeat([]string{"已注销"}, cancelled), slices.Repeat([]string{"在保"}, 255-cancelled),
		slices.Repeat([]string{"已退出"}, 30), slices.Repeat([]string{"暂停"}, 12), slices.Repeat([]string{"已清退"}, 5))
	rows := [][]string{{"承租人姓名", "身份证号码", "月租金（元）", "保障状态", "备注"}}
	for i, status := range statuses {
		digits := fmt.Sprintf("99010219800101%03d", i+1)
		id := digits + "X" // a synthetic number has a wrong check character
		if exchange.CitizenCheck(digits) == 'X' {
			id = digits + "1"
		}
		rows = append(rows, []string{fmt.Sprintf("王%c", '一'+rune(i)), id, fmt.Sprint(300 + i), status, ""})
	}
	if cancelled > 0 {
		rows[200][3] = rareStatus
	}
	rows[100][4] = "配偶去世，独居"
	return w.workbook(rows, "名册")
}

// correctTenants publishes December's register, corrects it after January's, and puts December's back.
func correctTenants(w workbench) {
	b, december := w.b, w.tenants(0)
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.open("/console/items/new")
	w.uploadExport(december)
	w.shareColumns("1", "3")
	w.readTenants()
	w.declareItem(tenantsTitle)
	item := w.publishItem()
	page := "/console/items/view/" + string(item)

	w.submitExport(w.tenants(12))
	w.as(demodata.Minzheng, exchange.SecurityAdmin)
	b.click(`#tasks a[href*="/uploads/"]`)
	b.click("#sign")
	w.s.sign(b, "13 名有变化")
	w.answerQuestion(page)
	w.reviseTenants()

	w.submitExport(december)
	shown := strings.Join(strings.Fields(b.shownText("main")), " ")
	for _, want := range []string{"新增的当事人 0", "移除的当事人 0", "有变化的当事人 13", "保障状态：已注销 12 0", "保障状态：在保 242 255"} {
		if !strings.Contains(shown, want) {
			w.t.Errorf("the comparison lacks %q:\n%s", want, shown)
		}
	}
	b.inspectBoth("tenants-older-file")
	b.click("#discard")
	w.submitExport(december)
	pattern := filepath.Join(filepath.Dir(w.Config(w.t, demodata.Minzheng).Catalogue), "exports",
		"*"+path.Base(page)+"*")
	copied := must(filepath.Glob(pattern))
	w.withdrawTenants(page)
	if left := must(filepath.Glob(pattern)); len(copied) != 2 || len(left) > 0 {
		w.t.Errorf("of the export's files %q, the withdrawal has left %q", copied, left)
	}

	w.login(b, demodata.Minzheng, exchange.AuditAdmin).open("/console/loads")
	b.click("#unused")
	b.wants(tenantsTitle, "签名人已放弃", "目录项已撤回", "302 行")
	b.inspectBoth("loads-unused")
	b.open("/console/ledger?kind=view")
	b.wants("查看与现行数据的差异")
}

// readTenants forgets the suspended tenants at first, which the control total shows.
func (w workbench) readTenants() {
	b := w.b
	b.click("#next")
	if b.has("#questions :checked") {
		w.t.Error("an answer is preselected")
	}
	b.inspectBoth("tenants-opening")
	w.answer(openingQuestion, "“保障状态”列", "都不是")
	b.wants("互相矛盾")
	b.inspect("tenants-contradiction")
	w.answer(openingQuestion, "都不是")
	w.answer("请看“保障状态”列", "已退出", "已清退")
	for _, count := range []string{"255", "267", "302"} {
		if shown := b.shownText("main"); strings.Contains(shown, count) {
			w.t.Errorf("the page shows %s before the control total:\n%s", count, shown)
		}
	}
	b.inspectBoth("tenants-total")
	w.giveTotal("255")
	b.wants("您给出的总数是 255，节点统计的是 267")
	if b.has("#next") {
		w.t.Error("a reading with another total can be confirmed")
	}
	b.inspectBoth("tenants-differs")
	w.answer("请看“保障状态”列", "暂停")
	b.click("#next")
}

// submitExport gives a file its first signature, from its item's page.
func (w workbench) submitExport(path string) {
	w.b.click("#replace")
	w.uploadExport(path)
	w.b.lacks("有变化的当事人")
	w.b.click("#next")
	w.s.sign(w.b, "更换数据文件")
}

// answerQuestion has the security administrator answer what January's register has raised, and the owner agree.
func (w workbench) answerQuestion(page string) {
	b, task := w.b, `#tasks a[href="`+page+`"]`
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.require(task)
	w.as(demodata.Minzheng, exchange.SecurityAdmin)
	b.click(task)
	b.wants("已注销，该行计入吗")
	b.lacks("in_force", "告知系统管理员")
	b.inspectBoth("tenants-question")
	w.tick("已注销", "稍后")
	w.tick("第 201 行", "稍后")
	b.click("#answer")
	b.wants("没有需要签名的内容")
	w.tick("已注销", "否")
	b.click("#answer")
	w.s.sign(b, "修改已发布的目录项", "已注销")
	b.open(page)
	b.fill("#keywords", "公租房")
	b.click("#rename")
	w.s.sign(b)
	b.wants("修改目录项：已过时") // the entry has changed since the first signature
	w.tick("已注销", "否")
	w.tick("第 201 行", "稍后")
	b.click("#answer")
	w.s.sign(b)
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.click(`#tasks a[href*="/uploads/"]`)
	b.inspectBoth("tenants-answer")
	b.click("#sign")
	w.s.sign(b, "已注销")
	b.open("/console/")
	b.wants("有 1 个问题等待回答") // about rareStatus
	b.click(task)
}

// reviseTenants lets the suspended tenants count, and shares the rent only for comparison.
func (w workbench) reviseTenants() {
	b := w.b
	b.click("#revise")
	b.require(`[name="shared-3"]:checked`)
	b.wantsValue("#name-column", "1")
	b.inspectBoth("tenants-revise-columns")
	eval[bool](b, `document.querySelector('[name="modes-3"][value="value"]').checked = false`)
	b.click("#next")
	w.answer(openingQuestion, "“保障状态”列")
	w.answer("请看“保障状态”列", "已退出", "已清退", "已注销")
	w.giveTotal("255")
	b.lacks("独居", rareStatus)
	b.inspectBoth("tenants-revise-reading")
	b.click("#next")
	b.wantsValue("#title", tenantsTitle)
	b.inspect("tenants-revise-declare")
	w.signRevision("tenants-revision", "“暂停”，该行计入", "月租金（元）”：数字 · 比对结果、原值")
	b.lacks("数字 · 比对结果、原值")
}

// signRevision has the owner sign the open declarations, and the security administrator agree.
func (w workbench) signRevision(screenshot string, edits ...string) {
	b := w.b
	b.fill("#noStateSecret input", "")
	b.click("#publish")
	w.s.sign(b, edits...)
	w.as(demodata.Minzheng, exchange.SecurityAdmin)
	b.click(`#tasks a[href*="/uploads/"]`)
	b.wants(edits...)
	b.inspect(screenshot)
	b.click("#sign")
	w.s.sign(b, edits...)
	b.wants("未发现影响查询的问题")
}

// withdrawTenants withdraws the item while the catalogue's file has an unpublished edit.
func (w workbench) withdrawTenants(page string) {
	b, catalogue := w.b, w.Config(w.t, demodata.Minzheng).Catalogue
	w.editFile(catalogue, tenantsTitle, tenantsTitle+"（修订）")
	b.open("/console/items/withdraw/" + string(demodata.MarriageRecord))
	b.wants("规则 minzheng-marriage-01", "的授权")
	b.inspectBoth("items-withdraw")
	b.open(page)
	b.click("#withdraw")
	b.wants("都不受影响")
	b.click("#withdraw")
	w.s.sign(b, "撤回目录项", tenantsTitle)
	b.lacks(tenantsTitle)
	must(admin.PublishCatalogue().Call(w.t.Context(), w.Admin(w.t, demodata.Minzheng), admin.None{}))
	b.open("/console/items")
	b.lacks(tenantsTitle)
}
