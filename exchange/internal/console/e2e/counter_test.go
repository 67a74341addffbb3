//go:build e2e

package e2e

import (
	"bytes"
	"crypto/rand"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/oversight/offline"
	"xinqiao/exchange/testkit/wait"
)

const leaseScan = "%PDF-1.7 the lease at the counter"

// counterFamily takes the application of a mother, for whom an agent signs, and her child.
func counterFamily(w workbench) {
	b, ctx, keeper := w.b, w.t.Context(), w.Clients[demodata.Minzheng]
	w.PublishMatters(w.t, demodata.Zhujian)
	file := must(keeper.SendFile(ctx, demo.Wife(), demodata.Lease, strings.NewReader(leaseScan), int64(len(leaseScan))))
	lease := exchange.DepositForm{Item: demodata.Lease, Subject: demo.Wife(), Provenance: exchange.OriginalSeen,
		KeepUntil: time.Now().AddDate(1, 0, 0), Fields: []exchange.LicenceField{{Field: "address", Value: "<b>路 1 号"},
			{Field: "ends_on", Value: "2031-05-31"}, {Field: "scan", Value: file}}}
	lease.Consent.Channel, lease.Consent.Officers, lease.Consent.Evidence = counterConsent()
	must(keeper.Deposit(ctx, rand.Text(), lease))

	w.asClerk(demodata.Zhujian, firstClerk)
	w.planFamily()
	address := eval[string](b, "location.pathname")
	w.submitFamily()
	b.wants("材料齐备", demo.HusbandName, "<b>路 1 号", "已核对原件", "18周岁")
	b.lacks("spouse_name", "original_seen")
	b.require("#need-child-1-household .badge.allowed") // being under 18 is no unmet condition
	b.wantsValue("#form-child-1-child-name", demo.ChildName)
	download := eval[string](b, `document.querySelector("#need-applicant-lease a").pathname`)
	if status, zip := w.fetch(b, "GET", download, nil); !bytes.Contains(zip, []byte(leaseScan)) {
		w.t.Errorf("the lease: status %d, %d bytes", status, len(zip))
	}
	w.Sync(w.t, demodata.Zhujian)
	rows, _, err := w.Clients[demodata.Zhujian].Search(ctx, exchange.LedgerQuery{Case: "ZJ-COUNTER-1", Kind: "access"})
	if err != nil || len(rows) != 5 {
		w.t.Errorf("the ledger has %d accesses, want 5: %v", len(rows), err)
	}
	for _, row := range rows {
		if row.Operator != firstClerk || len(row.Signed) != 2 {
			w.t.Errorf("an access is not signed by the clerk and the supervisor: %+v", row)
		}
	}
	rows, _, err = w.Clients[demodata.Zhujian].Search(ctx,
		exchange.LedgerQuery{Kind: "access", Item: "health/birth-certificate"})
	if err != nil || len(rows) != 2 {
		w.t.Errorf("%d requests to the register, want the stranger's and the mother's: %v", len(rows), err)
	}
	b.click("#applicant-print")
	b.wants("办件回执", "已同意")
	b.click("#back")
	b.fill("#form-applicant-phone", "19900000000")
	b.fill("#form-applicant-address", "路 1 号 2 室")
	b.fill("#reason", "待定")
	b.click(`[value="withdraw child-1 1"]`)
	b.inspect("confirm")
	b.click("#back")
	b.lacks("授权已撤回")
	b.confirm(`[value="withdraw child-1 1"]`) // it saves the form too
	b.require("#party-child-1:target")
	b.wantsValue("#reason", "待定")
	b.wants("授权已撤回", "材料未齐")
	b.wantsValue("#form-applicant-phone", "19900000000")
	b.wantsValue("#form-child-1-child-name", "") // saving the form has not copied it
	b.inspectBoth("counter-case")

	w.asClerk(demodata.Zhujian, usherClerk)
	b.open(address)
	b.require("#need-applicant-marriage[data-status=withheld]")
	b.lacks(demo.HusbandName, "路 1 号", download)
	_, page := w.fetch(b, "GET", address, nil)
	if bytes.Contains(page, []byte("路 1 号")) {
		w.t.Error("the usher sees the amended address")
	}
	eval[string](b, `document.querySelector("#form-applicant-phone").name = "form-applicant-address"`)
	eval[string](b, `document.querySelector("[name=shown-applicant-phone]").value = ""`)
	b.click("#save")
	b.inspect("counter-withheld")
	w.counterStatus("GET", download, http.StatusForbidden)

	w.counterGuards(address, download)
	w.asClerk(demodata.Zhujian, secondClerk)
	b.fill("#search", demo.Child().ID)
	b.click("#find")
	if strings.Contains(eval[string](b, "location.href"), demo.Child().ID) {
		w.t.Error("the identity number is in the address")
	}
	b.inspectBoth("counter")
	b.click(`a[href="` + address + `"]`)
	b.wantsValue("#form-applicant-address", "路 1 号 2 室")
	w.fetch(b, "POST", address, url.Values{"do": {"form"}, "form-applicant-phone": {"19900000001"}})
	b.fill("#form-applicant-phone", "19900000002")
	b.click("#save")
	b.wants("已被改为“19900000001”")
	b.click("#save")
	b.lacks("19900000001")
	w.closeCase()
	b.click(`a[href="` + address + `"]`)
	b.lacks(demo.HusbandName, "19900000000")
	w.counterStatus("GET", download, http.StatusForbidden)
	w.Sync(w.t, demodata.Zhujian)
	w.login(b, demodata.Zhujian, exchange.AuditAdmin)
	// The first has seen two people's materials and a file; the second, one person's and the closed case.
	for clerk, reads := range map[string]int{firstClerk: 3, secondClerk: 2} {
		b.open("/console/ledger?kind=view&operator=" + clerk)
		if got := strings.Count(b.text(), "ZJ-COUNTER-1"); got != reads {
			w.t.Errorf("%s has %d audited reads of the case, want %d:\n%s", clerk, got, reads, b.text())
		}
	}
	rows, _, err = w.Clients[demodata.Zhujian].Search(ctx, exchange.LedgerQuery{Kind: "view", Operator: secondClerk})
	if err != nil || len(rows) != 3 {
		w.t.Errorf("%v; want the second clerk's search and reads, got %+v", err, rows)
	}
	rows, _, err = w.Clients[demodata.Zhujian].Search(ctx,
		exchange.LedgerQuery{Kind: "view", Operator: firstClerk, Subject: demo.Wife().Key()})
	if err != nil || len(rows) != 2 {
		w.t.Errorf("%v; want the read and the download under the applicant, got %+v", err, rows)
	}
	w.citizenSees(demo.Wife(), "/accesses", "留存的房屋租赁合同")
	for _, private := range []string{demo.Wife().ID, demo.Husband().ID, demo.Child().ID, demo.ChildName} {
		if bytes.Contains(w.Log.Bytes(), []byte(private)) {
			w.t.Errorf("the log contains %s", private)
		}
	}
}

func (w workbench) planFamily() {
	b := w.b
	b.click(`a[href$="/new/` + string(demo.StoryMatter) + `"]`)
	b.inspectBoth("counter-new")
	b.fill("#case", "ＺＪ-COUNTER-1")
	b.fillPerson("applicant-1", demo.WifeName, exchange.Subject{ID: demo.Wife().ID[:6] + " " + demo.Wife().ID[6:]})
	b.fill("#applicant-1-deposit-lease", "minzheng")
	for number, want := range map[string]string{"9901": "子女 2：证件号码有误，应为 18 位，现为 4 位", demo.Wife().ID: "子女 2：证件号码与另一位"} {
		b.fillPerson("child-2", demo.ChildName, exchange.Subject{ID: number})
		b.click("#plan")
		b.wants(want)
		b.require("#child-2-number[aria-invalid]")
	}
	b.fill("#child-2-number", demo.Child().ID)
	b.click("#plan")
	b.inspectBoth("counter-draft")
	b.open(eval[string](b, `document.querySelector("#applicant-print").href`))
	b.wants("个人信息查询同意书", "可选材料", "签名：")
	b.inspectBoth("counter-sheet")
	b.click("#back")
}

// submitFamily makes each mistake once. The form keeps everything else, including the scans.
func (w workbench) submitFamily() {
	b := w.b
	refused := func(why string) {
		w.t.Helper()
		b.click("#submit")
		if got := eval[string](b, `document.querySelector(".alert")?.textContent ?? ""`); !strings.Contains(got, why) {
			w.t.Fatalf("the refusal is %q, want %q", got, why)
		}
	}
	day := func(after int) string {
		return w.Now().In(exchange.Zone()).AddDate(0, 0, after).Format(time.DateOnly)
	}
	b.fillSheet("applicant")
	refused(demo.ChildName + "：请照纸面")
	b.fillSheet("child-1")
	refused("见证的同事")
	b.lacks(`value="`+townClerk+`"`, `value="`+firstClerk+`"`, string(clerk))
	b.fill("#witness", secondClerk)
	refused("须由监护人签字")
	b.fill("#child-1-number", demo.Unmarried().ID)
	b.fill("#child-1-view", "agrees")
	refused("尚不能向登记部门核实")
	w.Start(w.t, demodata.Weijian) // which keeps the register of births
	defer w.Stop(w.t, demodata.Weijian)
	w.Ready(w.t)
	refused("未能确认此人可以代签")
	b.wantsValue("#child-1-number[aria-invalid]", demo.Unmarried().ID)
	b.inspect("counter-not-confirmed")
	b.fill("#child-1-number", demo.Wife().ID)
	b.choose("#child-1-proof", writeTemp(w.t, "text.jpg", []byte("a text")))
	refused("“text.jpg”不是扫描件")
	b.fill("#applicant-number", demo.Husband().ID)
	b.choose("#applicant-proof", writeTemp(w.t, "empty.jpg", nil))
	refused("代签资格证明")
	b.choose("#applicant-proof", writeTemp(w.t, "委托书.jpg", scanOf("mandate")))
	b.fill("#applicant-from", day(0))
	b.fill("#applicant-until", day(1))
	refused("委托期限须涵盖")
	b.fill("#applicant-until", day(60))
	refused("请选择负责人")
	b.fill("#supervisor", chiefClerk)
	b.click("#submit")
	w.s.untilShown("#sign")
	w.s.inspectOffline("signer-batch")
	w.signInTurn(demodata.Zhujian, []string{firstClerk, chiefClerk, secondClerk}, demo.ChildName, demo.Child().ID,
		"租赁合同")
	b.wants("材料未齐", "尚未向本部门共享", "本部门自己的记录")
	b.fill("#result", "approved")
	b.confirm("#close")
	b.wants("暂不能批准")
	b.confirm(`[value="paper applicant income"]`)
	b.confirm(`[value="paper applicant homes"]`)
}

func (w workbench) counterStatus(method, address string, want int) {
	w.t.Helper()
	if status, _ := w.fetch(w.b, method, address, url.Values{"do": {"close"}}); status != want {
		w.t.Errorf("%s %s has status %d, want %d", method, address, status, want)
	}
}

// counterGuards uses the township's clerk, who has an administrator's ID, against the department's case.
func (w workbench) counterGuards(address, download string) {
	ctx, site := w.t.Context(), w.Site(demodata.Zhujian)
	w.openCaseAs(townClerk, townWitness, demo.StoryMatter, "ZJ-TOWN-1", demo.UnmarriedName, demo.Unmarried())
	w.b.wantsValue("#form-applicant-name", demo.UnmarriedName)
	w.b.open("/console/")
	w.b.wants("窗口工作人员", "ZJ-TOWN-1")
	w.b.lacks("ZJ-COUNTER-1")
	for search, want := range map[string]string{"ZJ-COUNTER-1": "没有找到办件", demo.HusbandName: "没有找到办件",
		demo.UnmarriedName: "ZJ-TOWN-1", "王敏": "没有找到办件"} {
		w.b.fill("#search", search)
		w.b.click("#find")
		w.b.wants(want)
	}
	for _, other := range []string{address, address + "/print/applicant", download} {
		w.counterStatus("GET", other, http.StatusNotFound)
	}
	w.counterStatus("POST", address, http.StatusNotFound)
	for roles, routes := range roleMatrix("/entries/1") {
		for _, route := range routes {
			if method, path, _ := strings.Cut(route, " "); roles != "clerk" && path != "/" &&
				!strings.HasPrefix(path, "/signatures/") && !strings.HasPrefix(path, "/batches/") {
				w.counterStatus(method, "/console"+path, http.StatusForbidden)
			}
		}
	}
	keys := must(keyring.Open(w.clerkKey(demodata.Zhujian, townClerk), []byte(passphraseOf(townClerk)), gm.Emmansun()))
	who := admin.Suspension{Operators: []exchange.Operator{townClerk}}
	if _, err := node.SuspendBy(ctx, w.HTTP, site.URL, keys, who); err == nil {
		w.t.Error("a clerk has sent an admin command")
	}
	must(w.Nodes[demodata.Zhujian].Components().Publisher.Suspend(ctx, who))
	w.b.open("/console/counter")
	w.b.require("#code")
	if _, err := node.LogIn(ctx, w.HTTP, site.URL, keys); err == nil {
		w.t.Error("a suspended clerk has logged in")
	}
}

// counterSteps handles a matter in two steps, whose request the holder denies.
func counterSteps(w workbench) {
	const code = "000723009000"
	w.WriteMatter(w.t, demodata.Zhujian, code+".yaml", "matter: "+code+`
lead: zhujian
purpose: housing-eligibility
title: {zh: 两级审核, en: Two reviews}
parties: [{role: applicant, title: {zh: 申请人, en: Applicant}}]
steps:
  - {id: first, title: {zh: 初审, en: First}, department: zhujian, working_days: 2}
  - {id: second, title: {zh: 复审, en: Second}, department: zhujian, working_days: 2, after: [first]}
needs:
  - {id: one, title: {zh: 户籍, en: Household}, parties: [applicant], type: household-register, origin: exchange,
     holder: gongan, item: population/household-record, views: {name: value}, basis: consent, step: first}
  - {id: two, title: {zh: 婚姻, en: Marriage}, parties: [applicant], type: marriage-certificate, origin: exchange,
     holder: minzheng, item: civil/marriage-history, views: {event: value}, basis: consent, step: second}
`)
	w.PublishMatters(w.t, demodata.Zhujian)
	w.openCase(code, "ZJ-COUNTER-2", demo.ElderName, demo.Elder())
	w.b.wants("被拒绝", "请管理员排除原因")
	w.s.unlock(w.clerkKey(demodata.Zhujian, firstClerk), passphraseOf(firstClerk), w.b.base)
	w.b.click(`[value="retry applicant one"]`)
	w.s.sign(w.b, demo.ElderName)
	w.b.require("[data-name=pending]")
	w.b.fill("#first-report", "decided-rejected")
	w.b.confirm(`[value="step first"]`)
	w.b.wants("请填写给申请人的说明")
	w.b.inspect("counter-steps")
	w.b.confirm(`[value="paper applicant one"]`)
	w.b.fill("#applicant-witness", secondClerk)
	w.b.fill("#applicant-again", demo.Elder().ID[:6]+" "+demo.Elder().ID[6:])
	w.b.click(`[value="name applicant"]`)
	w.signInTurn(demodata.Zhujian, []string{firstClerk, secondClerk}, demo.Elder().ID, "提供部门无法比对")
	w.s.unlock(w.clerkKey(demodata.Zhujian, firstClerk), passphraseOf(firstClerk), w.b.base)
	w.b.fill("#first-report", "decided-approved")
	w.b.confirm(`[value="step first"]`)
	w.b.confirm(`[value="step second"]`)
	w.s.sign(w.b, "civil/marriage-history")
	w.b.wants("已批准", "已受理")
	w.b.require("#need-applicant-two[data-status=denied]")
	w.closeCase()
}

// counterPending withdraws a line and closes a joint case, while the other department is down.
func counterPending(w workbench) {
	const code = "000723009000"
	const need = `
  - {title: {zh: 户籍, en: Household}, parties: [applicant], type: household-register, origin: exchange,
     holder: gongan, item: population/household-record, views: {name: value}, basis: consent, `
	w.WriteMatter(w.t, demodata.Zhujian, code+".yaml", "matter: "+code+`
lead: zhujian
purpose: housing-eligibility
title: {zh: 联合审核, en: Joint review}
parties: [{role: applicant, title: {zh: 申请人, en: Applicant}}]
steps:
  - {id: first, title: {zh: 初审, en: First}, department: zhujian, working_days: 2}
  - {id: second, title: {zh: 复审, en: Second}, department: weijian, working_days: 2, purpose: birth-registration}
needs:`+need+"id: one, step: first}"+need+"id: two, step: second}\n")
	w.PublishMatters(w.t, demodata.Zhujian)
	w.openCase(code, "ZJ-COUNTER-9", demo.ElderName, demo.Elder())
	w.b.unfold("details")
	w.b.confirm(`[value="withdraw applicant 3"]`)
	w.b.wants("撤回或办结已保存")
	w.b.lacks(`value="withdraw applicant 3"`, `id="restored"`)
	w.b.unfold("details")
	w.b.inspect("counter-pending")
	w.b.fill("#result", "withdrawn")
	w.b.confirm("#close")
	w.b.wants("已办结", "撤回或办结已保存")
}

func counterInquiry(w workbench) {
	b := w.b
	w.asClerk(demodata.Renshe, firstClerk)
	b.click(`a[href="/console/inquiry"]`)
	b.inspectBoth("counter-inquiry")
	b.fill("#number", demo.Widow().ID)
	b.fill("#witness", secondClerk)
	b.click("#submit")
	w.s.press("#sign")
	b.until(`document.querySelector("h1").textContent.includes("等待赵磊")`)
	colleague := newBrowser(w.t)
	keys := must(keyring.Open(w.clerkKey(demodata.Renshe, secondClerk), []byte(passphraseOf(secondClerk)),
		gm.Emmansun()))
	colleague.open(must(node.LogIn(w.t.Context(), w.HTTP, b.base, keys)))
	colleague.click("#enter")
	colleague.wants("王敏（counter-1）请您见证")
	b.pause()
	b.click("#cancel")
	b.wants("王敏")
	b.click("#submit") // the form is as it was
	w.signInTurn(demodata.Renshe, []string{firstClerk, secondClerk}, "当面核对", demo.Widow().ID)
	link := eval[string](b, `document.querySelector("#portal").href`)
	b.open(link)
	b.inspect("counter-portal")
	b.click("#enter")
	b.inspectBoth("counter-portal-home")
	for _, page := range []string{"/corrections", "/"} {
		b.open(w.Portal + page)
		if b.has(`a[href="/records"], a[href="/acting"]`) {
			w.t.Errorf("%s offers a page that is closed to a counter", page)
		}
	}
	b.click(`a[href="/accesses"]`)
	b.unfold("details")
	b.wants(demo.Widow().ID[14:], "服务窗口")
	w.witnessedAct()
	b.open("/console/inquiry") // the next person
	b.open(w.Portal + "/accesses")
	b.require("#demo")
	b.open(link)
	if b.click("#enter"); b.status() != http.StatusUnauthorized {
		w.t.Errorf("the link's second use has status %d", b.status())
	}
}

// witnessedAct sends a form from an inquiry. The signatures cover one text, once.
func (w workbench) witnessedAct() {
	b := w.b
	propose := func(text string, want int) {
		w.t.Helper()
		b.open(w.Portal + "/topics")
		b.fill("#title", "养老金")
		b.fill("#text", text)
		b.click("#propose")
		if b.status() != want {
			w.t.Fatalf("%s has status %d, want %d:\n%s", text, b.status(), want, b.text())
		}
	}
	sign := func(text string, clerks ...string) {
		for _, clerk := range clerks {
			w.s.unlock(w.clerkKey(demodata.Renshe, clerk), passphraseOf(clerk), b.base)
			w.s.untilShown("#sign:enabled")
			w.s.wants(text, demo.Widow().ID)
			w.s.press("#sign")
			w.s.untilShown("#outcome.done")
		}
	}
	propose("发放标准", http.StatusForbidden)
	b.inspect("counter-unwitnessed")
	sign("发放标准", firstClerk)
	propose("发放标准", http.StatusForbidden)
	sign("发放标准", secondClerk)
	propose("发放时间", http.StatusForbidden)
	sign("发放时间", firstClerk, secondClerk)
	propose("发放时间", http.StatusOK)
	propose("发放时间", http.StatusForbidden)
}

// counterName confirms a changed name, and then offers that case's scan for another.
func counterName(w workbench) {
	b := w.b
	w.PublishMatters(w.t, demodata.Zhujian)
	w.openCase(demo.StoryMatter, "ZJ-NAME-1", "李新名", demo.Husband())
	scan := scanOf("applicant" + eval[string](b, "location.pathname"))
	b.wants("姓名不符", "材料未齐")
	b.lacks(demo.HusbandName, demo.WifeName)
	if eval[bool](b, `!!document.querySelector("[value^=retry]")`) {
		w.t.Error("a retry is offered beside a mismatch")
	}
	b.inspectBoth("counter-name")
	w.s.unlock(w.clerkKey(demodata.Zhujian, firstClerk), passphraseOf(firstClerk), b.base)
	b.fill("#applicant-name-reason", "changed-name")
	b.fill("#applicant-witness", secondClerk)
	b.fill("#applicant-again", demo.Husband().ID)
	b.click(`[value="name applicant"]`)
	w.signInTurn(demodata.Zhujian, []string{firstClerk, secondClerk}, "李新名", demo.Husband().ID, "已改名")
	b.wants("姓名已经两人确认", "赵磊", demo.WifeName)
	w.s.unlock(w.clerkKey(demodata.Zhujian, firstClerk), passphraseOf(firstClerk), b.base)
	b.click(`[value="retry applicant household"]`)
	w.s.sign(b, "李新名")
	b.require("#need-applicant-household[data-status=fetched]")
	w.closeCase()

	w.openCase(demo.StoryMatter, "ZJ-UNMET-1", demo.UnmarriedName, demo.Unmarried())
	b.wants("缴费月数是否不少于 12\n否，不满足条件", "“社会保险缴费”不满足条件")
	b.require("#need-applicant-contributions .unmet")
	b.wantsChinese()
	b.inspectBoth("counter-unmet")
	w.closeCase()

	b.click(`a[href$="/new/` + string(demo.StoryMatter) + `"]`)
	b.fillPerson("applicant-1", demo.ElderName, demo.Elder())
	b.click("#plan")
	b.fillSheet("applicant")
	b.choose("#applicant-scan", writeTemp(w.t, "other.pdf", scan))
	b.fill("#witness", secondClerk)
	b.click("#submit")
	b.wants("该扫描件属于另一个办件")
	b.confirm("#discard")
}

// createKey makes a key in the signer page, and returns the two files that it saves.
func (w workbench) createKey(passphrase string) (private, public []byte) {
	s := w.s
	s.openOffline(offline.Signer)
	eval[bool](s.tab, `document.querySelector("#new").open = true`)
	s.fill("#new-passphrase", passphrase)
	s.fill("#repeated", passphrase)
	s.press("#create")
	s.untilShown("#created")
	s.inspectOffline("signer-create")
	dir := w.t.TempDir()
	must(chromedp.Call(s.ctx, browser.SetDownloadBehavior,
		browser.SetDownloadBehaviorParams{Behavior: "allow", DownloadPath: dir}))
	saved := func(link string) (content []byte) {
		name := eval[string](s.tab, `(a => (a.click(), a.download))(document.querySelector("`+link+`"))`)
		wait.For(w.t, "the download of "+name, func() error {
			if content, _ = os.ReadFile(filepath.Join(dir, name)); len(content) == 0 {
				return os.ErrNotExist
			}
			return nil
		})
		return content
	}
	private = saved("#save-file")
	public = saved("#save-public")
	keys := must(keyring.Decode(private, []byte(passphrase), gm.Emmansun()))
	if !bytes.Equal(public, gm.MarshalPublicPEM(keys.SignPublic())) {
		w.t.Error("the public key is not that of the key file")
	}
	return private, public
}
