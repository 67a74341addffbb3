//go:build e2e

package e2e

import (
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// declareAndRead has the health department read the demo's husband at public security in an emergency.
func (w world) declareAndRead() (id string) {
	w.t.Helper()
	name := exchange.View{Field: "name", Mode: exchange.Value}
	covered := exchange.Covered{Provider: demodata.Gongan, Subject: demo.Husband(), Matter: "000723009000",
		Case:     "JJ-0120",
		Purposes: []exchange.Purpose{"emergency-care"}, NotAfter: time.Now().Add(time.Hour), MaxReads: 2,
		Views: []exchange.ItemView{{Item: demodata.HouseholdRecord, View: name},
			{Item: demodata.HouseholdRecord, View: exchange.View{Field: "birth_date", Mode: exchange.Value}}}}
	health := w.Clients[demodata.Weijian]
	info, err := health.Declare(w.t.Context(), rand.Text(), exchange.EmergencyForm{Covered: covered,
		Incident: "120-2026-0077", Reason: "unconscious", Officer: clerk, Second: "op-0601"})
	if err != nil {
		w.t.Fatal(err)
	}
	a, err := health.Ask(w.t.Context(), rand.Text(), exchange.Question{Holder: demodata.Gongan,
		Item:    demodata.HouseholdRecord,
		Subject: covered.Subject, Purpose: "emergency-care", Matter: covered.Matter, Case: covered.Case,
		Operator:  clerk,
		Authority: info.ID, Views: []exchange.View{name}})
	if err != nil || a.Outcome != exchange.Allowed {
		w.t.Fatalf("read in an emergency: %v %v, %v", a.Outcome, a.Reasons, err)
	}
	w.Sync(w.t, w.Running()...)
	return info.ID
}

// wantNothingGreen fails if an element has the colour of success.
func (b *tab) wantNothingGreen() {
	b.t.Helper()
	if green := eval[[]string](b, `[...document.querySelectorAll("main *")].filter(
		e => getComputedStyle(e).color === "rgb(11, 107, 58)").map(e => e.outerHTML)`); len(green) > 0 {
		b.t.Errorf("green elements: %q", green)
	}
}

func TestEmergencyReview(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	w := newWorld(t, demodata.Weijian)
	id := w.declareAndRead()
	address := "/console/emergencies/" + id
	details := []string{"当事人意识不清", "120-2026-0077", string(clerk), "op-0601", "姓名", "出生日期", "准予", "复核期限",
		"院前医疗急救"}

	signer := w.loginWithSigner(b, demodata.Minzheng, exchange.SecurityAdmin)
	b.open("/console/")
	b.require(`a[href="` + address + `"]`)
	b.open("/console/emergencies")
	b.inspectBoth("emergencies")
	b.wantsUnclipped()
	b.click(`a[href="` + address + `"]`)
	b.wants(details...)
	b.wants("有效期结束后才能认定为正当")
	b.lacks(demo.Husband().ID, "JJ-0120", "unconscious")
	b.wantsChinese()
	b.inspectBoth("emergency-open")
	w.Sync(t, demodata.Gongan)
	views, _, err := w.Clients[demodata.Gongan].Search(t.Context(), exchange.LedgerQuery{Kind: "view",
		Dept: demodata.Gongan})
	if err != nil || !slices.ContainsFunc(views, func(r exchange.LedgerRow) bool {
		return r.Viewing.By == "department:minzheng" && r.Viewing.For["authority"] == id
	}) {
		t.Errorf("the provider did not audit the reviewer's read: %v", err)
	}

	condemn := func(reason string) {
		b.fill("#unjustified", "")
		b.fill("#text", reason)
		b.click("#review")
		signer.sign(b, id, reason)
		b.wants(reason, "由 security 签署，签名与台账核对一致")
		b.lacks(`id="review"`)
		b.wantNothingGreen()
	}
	b.fill("#unjustified", "")
	b.fill("#text", "患者 "+demo.Husband().ID+" 清醒")
	b.click("#review")
	b.wants("文字中含有身份证号码")
	b.fill("#text", "再想想")
	b.click("#review")
	b.pause()
	b.lacks(">weijian<", ">gongan<", ">minzheng<")
	signer.cancel(b)
	b.wantsValue("#text", "再想想")
	b.require("#unjustified:checked")
	b.wantsUnclipped()
	condemn("患者清醒，可以征得同意")
	b.wants("一个部门认定不正当")

	w.Sync(t, w.Running()...)
	w.switchUser(signer, b, demodata.Renshe, exchange.SecurityAdmin)
	b.open(address)
	condemn("事件档案中没有急救记录")
	b.wants("患者清醒，可以征得同意", "不能发起新的应急访问")
	b.inspectBoth("emergency-unjustified")

	w.Sync(t, w.Running()...)
	w.login(b, demodata.Weijian, exchange.AuditAdmin).open(address)
	b.wants(append(details, "须由其他部门复核")...)
	b.open("/console/emergencies")
	b.require("#blocked")
	b.open("/console/ledger?authority=" + id)
	b.wants("认定不正当")
	b.wantNothingGreen()
	w.login(b, demodata.Gongan, exchange.AuditAdmin).open(address)
	b.wants(append(details, "须由第三方部门复核")...)

	// Without the provider, the requester supplies the details, and the page says so.
	w.Start(t, demodata.Shuiwu) // for the checkpoints
	w.Ready(t)
	w.Stop(t, demodata.Gongan)
	w.lookUp(clerk, demo.Wife(), "ZJ-1") // waits for a leader
	w.Sync(t, w.Running()...)
	w.login(b, demodata.Zhujian, exchange.AuditAdmin).open(address)
	b.wants(append(details, "的节点取得明细")...)
}
