//go:build e2e

package e2e

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"net/http"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// markup must come back as text wherever a person has typed it.
const markup = `<b id="injected">我没有申请过</b>`

// TestCitizenPortal follows the wife through the portal on a phone. The steps share one cluster and build on each
// other.
func TestCitizenPortal(t *testing.T) {
	t.Parallel()
	defer failOnPanic(t)
	b := newBrowser(t)
	c := newCity(t)
	c.checkKeyExchanges()
	b.base = c.Portal
	b.do(chromedp.EmulateViewport(375, 800))
	c.PublishMatters(t, demodata.Zhujian)
	housing := c.Clients[demodata.Zhujian]
	filed := must(housing.SubmitCase(t.Context(),
		demo.SignOnPaper(must(housing.PlanCase(t.Context(), demo.HousingPlan("ZJ-2026-0416"))))))

	b.open("/accesses") // leads to the login
	b.lacks("/login/key")
	b.inspectPhone("login")
	b.unfold("#verify details")
	b.wants("xinqiao-verify.html", "运行本门户的人社", "不要使用出示人提供的")
	b.click(`a[href="/login/oidc/city"]`)
	b.fill("#number", demo.Wife().ID)
	b.click("button")
	b.wants("您想看什么", demo.Wife().ID[14:])
	b.lacks(demo.Wife().ID)
	b.inspectPhone("home")

	b.click(`a[href="/accesses"]`)
	b.inspectPrint()
	b.unfold("details")
	for _, d := range demodata.Departments() {
		if d.Dept != demodata.Weijian {
			b.wants(d.Name)
		}
	}
	b.wants("所有部门都已答复", "暂缓告知", "只问是否符合条件", "统一身份认证")
	if status, file := c.fetch(b, http.MethodGet, "/my-accesses.zip", nil); !bytes.HasPrefix(file, []byte("PK")) {
		t.Errorf("the download: %d %s", status, file)
	}

	c.withdrawConsent(b)
	c.complain(b)
	c.readLongList(b)
	c.rateCase(b, filed.ID)
	c.showDeposit(b)
	c.wrongName(b)
	c.proposeTopic(b)
	c.hideOthersCase()
	c.ownRecords(b)
	b.click("#logout")
	b.wants("您已退出登录")
	c.otherLogins(b)
	c.refuseLogins(b)
	for _, personal := range []string{demo.Wife().ID, demo.Elder().ID, demo.Widow().ID, "我没有申请过", c.secret,
		demo.Child().ID, "离异", "已婚", "我没有离婚"} {
		if bytes.Contains(c.Log.Bytes(), []byte(personal)) {
			t.Errorf("the log contains %s", personal)
		}
	}
}

// inspectPhone inspects a page in both languages, and returns to the width of a phone.
func (b *tab) inspectPhone(name string) {
	b.t.Helper()
	b.inspectBoth("portal-" + name)
	b.do(chromedp.EmulateViewport(375, 800))
}

// inspectPrint checks the list of accesses as a counter prints it.
func (b *tab) inspectPrint() {
	must(chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"}))
	b.wants("查询时间", "证件号码尾号", "暂缓告知", "只问是否符合条件", "统一身份认证")
	if text := b.text(); strings.Contains(text, "我要投诉") || strings.Contains(text, "退出登录") {
		b.t.Errorf("the printed page has buttons:\n%s", text)
	}
	b.inspect("portal-print")
	must(chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "screen"}))
	b.do(chromedp.EmulateViewport(375, 800))
}

func counterConsent() (channel string, officers []exchange.Operator, evidence []string) {
	return "window", []exchange.Operator{clerk, "op-0502"}, demo.NewScan()
}

func (c *city) withdrawConsent(b *tab) {
	const number = "ZJ-2026-0417"
	form := exchange.ConsentForm{Notice: demo.ShownNotice(), Covered: exchange.Covered{Provider: demodata.Minzheng,
		Subject: demo.Wife(), Matter: demo.StoryMatter, Case: number,
		Purposes: []exchange.Purpose{demodata.StoryPurpose},
		NotAfter: time.Now().Add(72 * time.Hour), MaxReads: 5, Views: []exchange.ItemView{
			{Item: demodata.MarriageRecord, View: exchange.View{Field: "marital_status", Mode: exchange.Value}}}}}
	form.Channel, form.Officers, form.Evidence = counterConsent()
	consent := must(c.Clients[demodata.Zhujian].Register(c.t.Context(), rand.Text(), form))
	if a := c.ask(clerk, demo.Wife(), number, consent.ID); a.Outcome != exchange.Allowed {
		c.t.Fatalf("before the withdrawal: %s %v", a.Outcome, a.Reasons)
	}
	b.open("/consents")
	confirm := `form[action="/consents/` + consent.ID + `/withdrawal"] button`
	b.inspectBoth("portal-consent-cases")
	b.unfold("article > details:has(" + confirm + ")")
	if eval[bool](b, "document.querySelector("+quote(confirm)+").checkVisibility()") {
		c.t.Error("one tap withdraws the consent")
	}
	b.unfold("details details:has(" + confirm + ")")
	b.wants("确定撤回吗")
	b.inspect("portal-withdraw")
	b.click("details details[open] a") // keep it
	b.lacks("已撤回或已终止")
	b.click(confirm)
	b.wants("撤回已经生效", "不能再凭这份同意书")
	b.require("article:first-of-type .withdrawn")
	b.inspectPhone("consents")
	if a := c.ask(clerk, demo.Wife(), number, consent.ID); a.Outcome != exchange.Refused ||
		a.Reasons[0].Code != exchange.DenyWithdrawn {
		c.t.Errorf("after the withdrawal: %s %v", a.Outcome, a.Reasons)
	}
	b.open("/accesses")
	b.require("article:first-of-type .denied")
}

func (c *city) complain(b *tab) {
	b.click("article a")
	b.inspectPhone("complain")
	if eval[bool](b, `document.querySelector("#complain").checkVisibility()`) {
		c.t.Error("one tap sends the complaint")
	}
	b.unfold("form details")
	b.wants("确定提交吗")
	b.inspect("portal-complain-confirm")
	c.refuseComplaints(b)
	b.fill("#text", markup)
	b.click("#complain")
	b.wants("已收到您的投诉", "正在处理", markup)

	const answer = "经核查，这次查询已被拒绝，没有提供任何信息。"
	desk := c.login(b.newTab(), demodata.Renshe, exchange.AuditAdmin)
	desk.open("/console/complaints")
	desk.click("tbody a")
	b.wants("投诉编号\n" + path.Base(eval[string](desk, "location.pathname")))
	desk.fill("#upheld-yes", "")
	desk.fill("#answer-text", answer)
	desk.confirm("#answer")

	b.open("/complaints")
	b.wants("投诉成立", answer)
	b.lacks(markup)
	b.inspectPhone("complaints")
}

func (c *city) rateCase(b *tab, id string) {
	b.open("/cases")
	b.wants("申请公共租赁住房", "办理中", "不需要交材料")
	b.inspectPhone("cases")
	must(c.Clients[demodata.Zhujian].CloseCase(c.t.Context(), id, clerk))
	b.click("article a")
	b.inspectPhone("case")
	b.fill(`[name=level][value="2"]`, "")
	b.refuses("#comment", "护照 E12345678", "#rate", "请删去") // and keeps the level
	b.fill("#comment", markup)
	b.click("#rate")
	b.wants("已收到您的评价", "不满意", "答复您", markup)
	b.inspectPhone("rated")
}

func (c *city) showDeposit(b *tab) {
	const scan = "%PDF-1.7 a scanned lease"
	keeper := c.Clients[demodata.Minzheng]
	file := must(keeper.SendFile(c.t.Context(), demo.Wife(), demodata.Lease, strings.NewReader(scan), int64(len(scan))))
	year := c.Now().Year() + 1
	newYear := time.Date(year+1, time.January, 1, 0, 0, 0, 0, exchange.Zone())
	form := exchange.DepositForm{Item: demodata.Lease, Subject: demo.Wife(), Provenance: exchange.OriginalSeen,
		KeepUntil: newYear, Fields: []exchange.LicenceField{{Field: "address", Value: "示例路 1 号"},
			{Field: "ends_on", Value: "2031-05-31"}, {Field: "scan", Value: file}}}
	form.Consent.Channel, form.Consent.Officers, form.Consent.Evidence = counterConsent()
	must(keeper.Deposit(c.t.Context(), rand.Text(), form))
	b.open("/deposits")
	b.wants("留存的房屋租赁合同", "已核对原件", fmt.Sprint(year, "年12月31日"))
	b.inspectPhone("deposits")
}

// proposeTopic has another person, with the demo's login, ask for a disclosure and comment on the published answer.
func (c *city) proposeTopic(b *tab) {
	const title = "公租房轮候名单多久更新一次"
	b.open("/login")
	b.fill("#subject", demo.Widow().ID)
	b.click("#demo")
	b.click(`a[href="/topics"]`)
	b.fill("#text", markup)
	b.refuses("#title", "a\u202eb", "#propose", "看不见")
	b.fill("#title", title)
	b.click("#propose")
	b.wants("已收到您的点题", "等待处理", markup)

	desk := c.login(b.newTab(), demodata.Renshe, exchange.OwnerAdmin)
	desk.open("/console/disclosures/new")
	for field, value := range map[string]string{"#title": "公租房轮候规则", "#audience": "全体居民", "#form": "门户网站",
		"#content": "轮候名单每月更新一次。\n可在服务中心查阅。", "#feedback": "群众门户",
		"#until": time.Now().AddDate(0, 6, 0).Format(time.DateOnly)} {
		desk.fill(field, value)
	}
	desk.click("#save")
	draft := eval[string](desk, "location.pathname")
	c.login(desk, demodata.Renshe, exchange.SecurityAdmin).open(draft)
	desk.fill("#review", "同意公开")
	desk.confirm("#approve")
	item := data[struct{ Items []citizen.Disclosure }](c, "", "/disclosures", nil).Items[0]
	desk.open("/console/disclosures/topics")
	desk.click("tbody a")
	topic := eval[string](desk, "location.pathname")
	desk.click("#accept")
	desk.open(topic)
	desk.fill("#answer", item.ID)
	desk.confirm("#send")

	b.open("/disclosures")
	b.inspectPhone("disclosures")
	b.open("/topics")
	b.wants(title, "已答复")
	b.click("article a")
	b.wants("轮候名单每月更新一次")
	b.inspectPhone("disclosure")
	b.refuses("#text", " ", "#comment", "请填写")
	b.fill("#text", "希望也在社区张贴。")
	b.click("#comment")
	b.wants("对《公租房轮候规则》的意见")
	b.inspectPhone("topics")
}

func (c *city) hideOthersCase() {
	wife := c.session(fields{"method": "demo", "subject": demo.Wife().ID})
	stranger := c.session(fields{"method": "demo", "subject": demo.Elder().ID})
	for path, id := range map[string]string{
		"/cases/":    data[citizen.CaseList](c, wife, "/cases", nil).Cases[0].ID,
		"/accesses/": data[citizen.AccessList](c, wife, "/accesses", nil).Accesses[0].ID,
	} {
		data[any](c, wife, path+id, nil)
		status, others := c.call(stranger, path+id, nil)
		if _, missing := c.call(stranger, path+"missing", nil); status != http.StatusNotFound ||
			!bytes.Equal(others, missing) {
			c.t.Errorf("%s: another person's is %d %s, a missing one %s", path, status, others, missing)
		}
	}
}

func (c *city) otherLogins(b *tab) {
	b.open("/login/key")
	b.inspectPhone("login-key")
	own := c.wifesKey()
	c.refuseFiles(b, own)
	b.choose("#signature", c.signStatement(b, own)[0])
	b.choose("#certificates", c.citizenFile("wife.pem"))
	b.click("#enter")
	b.wants("您想看什么", demo.Wife().ID[14:])

	b.open("/login/counter")
	b.inspectPhone("login-counter")
	c.refuseOfficers(b)
	for i, file := range c.signStatement(b, c.officers[:]...) {
		n := "12"[i : i+1]
		b.fill("#officer"+n, "counter-"+n)
		b.choose("#signature"+n, file)
	}
	b.click("#enter")
	b.click(`a[href="/accesses"]`)
	b.unfold("details")
	b.wants(demo.Elder().ID[14:], "共有 0 次查询", "服务窗口")
	b.open("/records")
	b.wants("不能用来查看登记信息")
	b.click("#logout")
}

func (c *city) refuseLogins(b *tab) {
	b.open("/login/oidc/city")
	b.open("/login/oidc/city/callback?code=stolen&state=foreign")
	b.lacks("did not begin")
	if b.wants("登录没有成功"); b.status() != http.StatusUnauthorized {
		c.t.Errorf("a callback with another state: %d", b.status())
	}
	b.inspect("portal-problem")

	credentials := func(client string) fields {
		begun := data[struct{ Challenge, Nonce string }](c, "", "/login/challenge", fields{})
		return fields{"method": "oidc", "challenge": begun.Challenge,
			"idToken": c.idToken(client, begun.Nonce, demo.Husband())}
	}
	refused := func(f fields, why string) {
		c.t.Helper()
		if status, body := c.call("", "/login", f); status != http.StatusUnauthorized ||
			!bytes.Contains(body, []byte(why)) {
			c.t.Errorf("%d %s, want 401 with %q", status, body, why)
		}
	}
	used, unused := credentials("portal"), credentials("portal")
	token := c.session(used)
	data[citizen.ConsentList](c, token, "/consents", nil)
	refused(used, "used before")
	refused(fields{"method": "oidc", "challenge": unused["challenge"], "idToken": used["idToken"]}, "another login")
	refused(credentials("another-site"), "another client")
	c.Skew.Store(int64(11 * time.Minute)) // the provider's tokens last ten
	refused(unused, "ID token has expired")
	if status, _ := c.call(token, "/consents", nil); status != http.StatusUnauthorized {
		c.t.Errorf("a session after its token has expired: %d", status)
	}
}
