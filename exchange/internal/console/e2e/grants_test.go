//go:build e2e

package e2e

import (
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// find searches the catalogue and opens the first item.
func (w workbench) find(words string) {
	w.t.Helper()
	w.b.open("/console/catalogue")
	w.b.fill("#q", words)
	w.b.click("#search")
	w.b.click("tbody a")
}

// submitApplication completes the open form, signs it, and returns the address of the request.
func (w workbench) submitApplication(shown ...string) string {
	w.t.Helper()
	w.b.fill("#scenario", "<b>资格审核</b>")
	w.b.fill("#basis", "公共租赁住房管理办法 第七条")
	w.b.fill("#document", "函〔2026〕12号")
	w.b.click("#submit")
	w.s.sign(w.b, shown...)
	w.b.wants("待答复", "个工作日", "<b>资格审核</b>")
	w.Sync(w.t, w.Running()...)
	return eval[string](w.b, "location.pathname")
}

// act takes an action on the open grant's page.
func (w workbench) act(action string, fields ...string) {
	w.t.Helper()
	w.b.click("#" + action)
	for _, field := range fields {
		w.b.fill("#"+field, "第二十七条")
	}
	w.b.click("#submit")
	w.s.sign(w.b, "第二十七条")
	w.Sync(w.t, w.Running()...)
}

func applyAndWithdraw(w workbench) {
	b := w.b
	w.as(demodata.Gongan, exchange.OwnerAdmin)
	b.open("/console/catalogue?q=" + url.QueryEscape("民政　ＳＰＯＵＳＥ"))
	b.wants("婚姻登记信息")
	b.lacks("户籍信息", "最低生活保障证")
	for word, item := range map[string]string{"社保": "参保缴费信息", "结婚证": "婚姻登记信息", "户口": "户籍信息",
		"低保": "最低生活保障证", "民政局": "婚姻登记信息"} {
		b.open("/console/catalogue?q=" + url.QueryEscape(word))
		b.wants(item)
	}
	b.open("/console/catalogue?access=own")
	b.wants("户籍信息")
	b.lacks("婚姻登记信息")
	b.open("/console/catalogue?q=" + url.QueryEscape("姓名"))
	b.require("mark")
	b.await("/console/catalogue?q="+url.QueryEscape("姓名"), "正常提供")
	b.inspectBoth("catalogue")
	w.find("参保缴费信息")
	b.wants("未授权", "有条件共享", "是否 ≥ 12")
	b.wants("数据现状")
	b.inspectBoth("catalogue-item")
	b.click("#apply")
	b.require(`[value="months_paid:exists"] + .good`)
	b.inspectBoth("apply")
	form := eval[string](b, "location.pathname")
	b.fill(`[value="months_paid:predicate:months_paid>=12"]`, "")
	b.fill(`[value="`+string(demodata.StoryPurpose)+`"]`, "")
	request := w.submitApplication("提出申请", "(renshe)", "是否 ≥ 12")

	for change, want := range map[string]string{"": "已就相同用途申请过", "view": "至少勾选一个字段", "purpose": "至少勾选一个用途",
		"view=salary:value": "内容已发生变化", "last=2020-01-01": "不能早于", "first=soon": "起止日期", "basis= ": "使用依据：请填写",
		"scenario=" + demo.Wife().ID: "使用场景：文字中含有身份证号码"} {
		values := url.Values{"view": {"months_paid:value"}, "purpose": {string(demodata.StoryPurpose)},
			"scenario": {"审核"},
			"basis":    {"第七条"}, "document": {"13号函"}, "first": {"2020-01-01"}, "last": {"2120-01-01"}}
		name, value, set := strings.Cut(change, "=")
		if values.Del(name); set {
			values.Set(name, value)
		}
		status, page := w.fetch(b, "POST", form, values)
		if status != http.StatusBadRequest || !strings.Contains(string(page), want) ||
			!strings.Contains(string(page), "13号函") {
			w.t.Errorf("%q: status %d, want 400 with %q and the typed text", change, status, want)
		}
	}

	_, err := w.Nodes[demodata.Renshe].Components().Publisher.Share(w.t.Context(),
		governance.ShareAct{Kind: "missing", Request: path.Base(request), Text: "使用人员范围"})
	if err != nil {
		w.t.Fatal(err)
	}
	w.Sync(w.t, demodata.Gongan)
	b.open("/console/")
	b.click(`#tasks a[href$="` + path.Base(request) + `"]`)
	b.click("#complete")
	b.wants("使用人员范围")
	if again := w.submitApplication("补充申请", "是否 ≥ 12"); again != request {
		w.t.Errorf("the supplement made request %s, want %s", again, request)
	}
	w.act("withdraw", "reason", "filing")
	b.wants("已撤回", "补充了材料", "签名：业务负责人")
}

// manageGrant works on a grant that nobody applied for. It moves the clock by eleven months.
func manageGrant(w workbench) {
	b := w.b
	open := func() {
		b.open("/console/grants?tab=given&q=" + url.QueryEscape("住建 婚姻登记信息"))
		b.click("tbody a")
	}
	wantOutcome := func(number exchange.Case, want exchange.Outcome) {
		w.t.Helper()
		if got := w.lookUp(clerk, demo.Wife(), number); got.Outcome != want {
			w.t.Fatalf("case %s: %v %v, want %v", number, got.Outcome, got.Reasons, want)
		}
		w.Sync(w.t, w.Running()...)
	}
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	open()
	b.lacks(`id="narrow"`, "90 天未使用")
	w.act("suspend", "reason", "article")
	wantOutcome("GRANT-1", exchange.Refused)
	w.act("resume", "reason")
	wantOutcome("GRANT-2", exchange.Allowed)

	w.Skew.Add(int64(340 * 24 * time.Hour))
	w.Ready(w.t)
	wantOutcome("GRANT-3", exchange.Allowed)
	w.as(demodata.Minzheng, exchange.SecurityAdmin)
	b.open("/console/grants")
	b.wants("个字段未使用")
	b.inspectBoth("grants")
	open()
	b.wants("共 1 次", "配偶姓名", "90 天未使用")
	b.click("#narrow")
	b.inspectBoth("grant")
	w.act("narrow", "filing")
	open()
	b.wants("婚姻状况")
	b.lacks("配偶姓名", "90 天未使用")
	wantOutcome("GRANT-4", exchange.Allowed)
	w.act("end", "reason", "filing")
	wantOutcome("GRANT-5", exchange.Refused)
	seeMembers(w)
}

// seeMembers stops a node that cosigning needs.
func seeMembers(w workbench) {
	b := w.b
	w.as(demodata.Zhujian, exchange.OwnerAdmin)
	b.wants("税务：无法连接")
	b.lacks("已就绪")
	b.inspectBoth("today-owner")
	b.open("/console/members")
	b.wants("交换网络有问题需要处理", "0 / 6", "税务\t未知\t无法连接", "从未备份", "xinqiao backup", "HTTPS 证书", "去处理",
		"民政 → 住建", "再有一个节点故障")
	b.lacks("没有待处理的问题")
	b.inspectBoth("members")
	w.Stop(w.t, demodata.Renshe)
	b.await("/console/members", "数据交换已停止")
	b.wants("人社\t未知\t无法连接")
}
