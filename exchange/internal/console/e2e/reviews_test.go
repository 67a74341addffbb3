//go:build e2e

package e2e

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

const openCase = `[formaction="/console/reviews"]`

// awaitFlag returns the ID of the newest flag at a department.
func (w world) awaitFlag(dept exchange.Dept) (id string) {
	w.t.Helper()
	wait.Until(w.t, "a flag at "+string(dept), func() bool {
		page, err := w.Clients[dept].Flags(w.t.Context(), exchange.FlagQuery{})
		if err == nil && len(page.Flags) > 0 {
			id = page.Flags[0].ID
		}
		return id != ""
	})
	return id
}

// readAt has the housing clerk read a field of the demo's husband under a new statutory duty.
func (w world) readAt(holder exchange.Dept, item exchange.Item, field exchange.Field) exchange.Answer {
	w.t.Helper()
	view, housing := exchange.View{Field: field, Mode: exchange.Value}, w.Clients[demodata.Zhujian]
	duty, err := housing.RegisterDuty(w.t.Context(), rand.Text(), exchange.DutyForm{
		Covered: exchange.Covered{Provider: holder, Subject: demo.Husband(), Matter: demo.StoryMatter, Case: "ZJ-2",
			Purposes: []exchange.Purpose{demodata.StoryPurpose}, NotAfter: time.Now().Add(time.Hour), MaxReads: 1,
			Views: []exchange.ItemView{{Item: item, View: view}}},
		Statutes: []exchange.Statute{{Act: "公共租赁住房管理办法", Article: "第七条", Duty: "审核申请人的情况"}}})
	if err != nil {
		w.t.Fatal(err)
	}
	answer, err := housing.Ask(w.t.Context(), rand.Text(), exchange.Question{Holder: holder, Item: item,
		Subject: demo.Husband(), Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter, Case: "ZJ-2",
		Operator:  clerk,
		Authority: duty.ID, Views: []exchange.View{view}})
	if err != nil {
		w.t.Fatal(err)
	}
	return answer
}

func (w world) wantAtTwoHolders(want exchange.Outcome) {
	w.t.Helper()
	for _, a := range []exchange.Answer{w.readAt(demodata.Minzheng, demodata.MarriageRecord, "marital_status"),
		w.readAt(demodata.Gongan, demodata.HouseholdRecord, "name")} {
		if a.Outcome != want || want == exchange.Refused && a.Reasons[0].Code != exchange.DenyOperator {
			w.t.Errorf("got %v %v, want %v", a.Outcome, a.Reasons, want)
		}
	}
}

func TestReviewCase(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	w := newWorld(t)
	w.wantAtTwoHolders(exchange.Allowed)
	people := strangers(t, 16)
	var last exchange.Answer
	for _, s := range people {
		last = w.lookUp(clerk, s, "ZJ-1")
	}
	flag := "/console/flags/" + w.awaitFlag(demodata.Zhujian)

	signer := w.loginWithSigner(b, demodata.Zhujian, exchange.SecurityAdmin)
	b.open("/console/reviews")
	b.wants("没有进行中的核查")
	b.open(flag)
	b.click(openCase)
	address := eval[string](b, "location.pathname")
	b.wants("核查中", string(clerk))
	b.lacks(people[0].ID)
	b.inspectBoth("review-open")

	b.fill("#ask-text", "为何查询 "+people[0].ID+"？")
	b.click("#ask")
	b.wants("文字中含有身份证号码")
	if got := eval[string](b, `document.querySelector("#ask-text").value`); !strings.HasPrefix(got, "为何查询") {
		t.Errorf("the refused form has %q", got)
	}
	b.fill("#ask-text", "为何在一个办件中查询这么多人？")
	overtaken := b.newTab()
	overtaken.open(address)
	b.click("#ask")
	b.wants("等待说明")
	overtaken.fill("#record-text", "late")
	overtaken.click("#record")
	overtaken.wants("核查已有变化")

	b.open("/console/")
	b.wants("的情况说明")
	b.open("/console/reviews")
	b.inspectBoth("reviews")
	b.wantsUnclipped()
	b.open(address)
	b.fill("#record-text", "<b>帮朋友查的</b>")
	b.click("#record")
	b.wants("<b>帮朋友查的</b>")

	b.fill("#suspend-text", "查询与工作无关的人")
	b.click("#suspend")
	signer.cancel(b)
	b.wantsValue("#suspend-text", "查询与工作无关的人")
	b.click("#suspend")
	signer.sign(b, string(clerk), "查询与工作无关的人")
	b.wants("op-0417 已无法查询", "专门签名")
	w.wantAtTwoHolders(exchange.Refused)

	propose := func(verdict, reason string) {
		b.fill("#verdict-"+verdict, "")
		b.fill("#propose-text", reason)
		b.click("#propose")
		signer.cancel(b)
		b.wantsValue("details[open] #propose-text", reason)
		b.require("#verdict-" + verdict + ":checked")
		b.click("#propose")
		signer.sign(b, reason, "<b>帮朋友查的</b>")
		b.wants("等待第二人签署")
		b.lacks(`id="confirm"`)
	}
	propose("procedural_lapse", "未登记事由")

	// The owner is about to sign second when the auditor sends the verdict back.
	w.switchUser(signer, b, demodata.Zhujian, exchange.OwnerAdmin)
	b.open(address)
	b.click("#confirm")
	b.pause()
	waiting := eval[string](b, "location.pathname")

	w.login(b, demodata.Zhujian, exchange.AuditAdmin)
	b.open(fmt.Sprint("/console/entries/", eval[string](overtaken,
		`document.querySelector(".rows .when small").textContent.match(/\d+/)[0]`)))
	b.click(openCase)
	if got := eval[string](b, "location.pathname"); got != address {
		t.Errorf("a row of the case leads to %s, want %s", got, address)
	}
	b.fill("#return-text", "不只是手续问题")
	b.click("#return")

	w.login(b, demodata.Zhujian, exchange.OwnerAdmin).open(waiting)
	signer.sign(b, "程序瑕疵")
	b.wants("该结论已不再等待第二人签署")
	b.click("#back")
	b.wants("可能已由他人签署或退回")

	w.switchUser(signer, b, demodata.Zhujian, exchange.AuditAdmin)
	b.open(address)
	propose("misuse", "与任何办件都无关")

	w.switchUser(signer, b, demodata.Zhujian, exchange.OwnerAdmin)
	b.open(address)
	b.lacks(`id="suspend"`, `id="propose"`)
	b.inspectBoth("review-second")
	b.click("#confirm")
	b.pause()
	b.lacks("zhujian/", "〖")
	signer.untilShown("#sign:enabled")
	signer.inspectOffline("verdict-signer")
	signer.lacks("zhujian/")
	b.click("#continue")
	signer.sign(b, "违规使用", "与任何办件都无关", "〖住建〗 (zhujian) "+string(clerk), "〖民政〗 (minzheng)", "查看序号")
	b.wants("违规使用", "两人的签名有效，结论与台账一致", "不只是手续问题")
	b.inspectBoth("review-closed")
	if f, err := w.Clients[demodata.Zhujian].Flag(t.Context(), flag[len("/console/flags/"):]); err != nil ||
		f.State != exchange.FlagClosed {
		t.Errorf("the flag of the closed case is %q: %v", f.State, err)
	}
	showsDecisions(w, b, last.Receipt.Index)
	listsLoginsAndActs(w, b, people[0])
	reviewAtHolder(w, b, last.Receipt.Index)
}

// reviewAtHolder checks that the holder can review the same access, but cannot suspend.
func reviewAtHolder(w world, b *tab, entry uint64) {
	t := w.t
	w.login(b, demodata.Minzheng, exchange.AuditAdmin)
	b.open(fmt.Sprint("/console/entries/", entry))
	b.click(openCase)
	b.wants("只能由其所在部门暂停", "修改共享规则")
	b.lacks(`id="suspend"`)
	b.inspect("review-holder")

	// The auditor's own viewing of that entry is not theirs to review.
	w.Sync(t, demodata.Minzheng)
	rows, _, err := w.Clients[demodata.Minzheng].Search(t.Context(), exchange.LedgerQuery{Operator: "audit"})
	if err != nil || len(rows) == 0 {
		t.Fatalf("the auditor's viewings: %v, %v", rows, err)
	}
	b.open(fmt.Sprint("/console/entries/", rows[0].Index))
	b.wants("查阅人")
	b.lacks(`action="/console/reviews"`)
}
