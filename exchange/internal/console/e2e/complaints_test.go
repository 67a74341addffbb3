//go:build e2e

package e2e

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

func TestComplaintsInConsole(t *testing.T) {
	t.Parallel()
	defer failOnPanic(t)
	b := newBrowser(t)
	c := &city{world: newWorld(t)}
	c.PublishMatters(t, demodata.Zhujian)
	housing := c.Clients[demodata.Zhujian]
	plan := demo.HousingPlan("ZJ-1")
	plan.Parties, plan.Materials = plan.Parties[:1], plan.Materials[:1]
	filed := must(housing.SubmitCase(t.Context(), demo.SignOnPaper(must(housing.PlanCase(t.Context(), plan)))))
	must(housing.CloseCase(t.Context(), filed.ID, clerk))
	must(c.Clients[demodata.Renshe].Ask(t.Context(), rand.Text(), exchange.Question{Holder: demodata.Minzheng,
		Item: demodata.MarriageRecord, Subject: demo.Wife(), Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter,
		Case: "RS-1", Operator: clerk, Views: []exchange.View{{Field: "marital_status", Mode: exchange.Value}}}))

	wife := c.session(fields{"method": "demo", "subject": demo.Wife().ID})
	accesses := data[citizen.AccessList](c, wife, "/accesses", nil).Accesses
	complain := func(a citizen.Access) string {
		filed := data[citizen.Complaint](c, wife, "/accesses/"+a.ID+"/complaint", fields{"text": markup})
		return "/console/complaints/" + filed.ID
	}
	household := accesses[slices.IndexFunc(accesses,
		func(a citizen.Access) bool { return a.Holder == demodata.Gongan })]
	sealed, readable := complain(accesses[0]), complain(household)
	rated := data[citizen.CaseList](c, wife, "/cases", nil).Cases[0].ID
	data[citizen.Rating](c, wife, "/cases/"+rated+"/rating", fields{"level": "2", "comment": "等了太久"})

	b.open(c.Portal + "/login")
	b.fill("#subject", demo.Wife().ID)
	b.click("#demo")
	b.click(`a[href="/complaints"]`)
	b.wants("已加密封存") // the sharing authority has not received it yet
	b.lacks("转交")
	b.inspectBoth("portal-complaint-sealed")

	c.login(b, demodata.Zhujian, exchange.AuditAdmin).lacks("/console/complaints")
	c.login(b, demodata.Renshe, exchange.OwnerAdmin).lacks("/console/complaints")
	if b.open(readable); b.status() != http.StatusForbidden {
		t.Errorf("an owner opens a complaint: %d", b.status())
	}
	c.login(b, demodata.Renshe, exchange.SecurityAdmin).wants("答复对", "回访对", "转交密封的投诉")
	b.click(`nav a[href="/console/complaints"]`)
	b.inspectBoth("complaints")

	b.click("tbody a") // the follow-up has the earliest deadline
	b.wants("不满意", "等了太久", "ZJ-1")
	b.inspect("complaint-followup")
	b.fill("#answer-text", "已增开窗口")
	b.confirm("#answer")
	b.wants("已回访", "已增开窗口")

	b.open(sealed)
	b.wants("xinqiao complaint export")
	b.lacks("我没有申请过", "#answer")
	b.inspect("complaint-sealed")

	b.open(readable)
	b.wants(markup)
	b.lacks(demo.Wife().ID, demo.WifeName)
	c.askDepartments(b, readable, household)
	b.inspectBoth("complaint-open")
	b.fill("#upheld-yes", "")
	b.fill("#answer-text", "属实 "+demo.Wife().ID)
	b.confirm("#answer")
	b.wants("文字中含有身份证号码")
	b.fill("#answer-text", "属实")
	b.confirm("#answer")
	b.wants("投诉成立", "xinqiao roster suspend")
	b.inspect("complaint-upheld")
	b.open("/console/complaints?state=closed")
	b.wants("投诉成立", "已回访")

	c.recallInConsole(b)
}

// askDepartments has the centre ask both parties of an access. Only the holder may learn which access it is.
func (c *city) askDepartments(b *tab, page string, a citizen.Access) {
	const question, reply = "<i>为何查询</i>", "<i>为审核公租房申请</i>"
	b.fill(fmt.Sprintf("[name=to][value=%s]", a.Requester), "")
	b.fill("#question", demo.Wife().ID)
	b.confirm("#ask")
	b.require(".alert + #question:not(:empty)")
	b.fill("#question", question)
	b.confirm("#ask")
	for to, want := range map[exchange.Dept]int{a.Requester: http.StatusSeeOther, a.Holder: http.StatusSeeOther,
		demodata.Weijian: http.StatusConflict} {
		form := url.Values{"to": {string(to)}, "text": {question}}
		if status, _ := c.fetch(b, http.MethodPost, page, form); status != want {
			c.t.Errorf("a question to %s: %d, want %d", to, status, want)
		}
	}
	for _, dept := range []exchange.Dept{a.Requester, a.Holder} {
		c.login(b, dept, exchange.AuditAdmin).await("/console/", "问询")
		b.click(`main a[href^="/console/complaints/"]`)
		b.wants(question)
		b.lacks("我没有申请过", demo.Wife().ID, page)
		if dept == a.Requester {
			b.lacks("/console/entries/")
		} else {
			b.require(fmt.Sprintf(`a[href^="/console/entries/%d"]`, a.Index))
			b.inspectBoth("complaint-question")
		}
		b.fill("#answer-text", reply+strings.ToUpper(string(dept)))
		b.confirm("#answer")
		b.open("/console/")
		b.lacks("问询") // the repeated question made no second task
	}
	c.login(b, demodata.Renshe, exchange.SecurityAdmin).await(page, reply+strings.ToUpper(string(a.Requester)))
	b.await(page, reply+strings.ToUpper(string(a.Holder)))
}
