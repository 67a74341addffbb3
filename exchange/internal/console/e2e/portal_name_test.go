//go:build e2e

package e2e

import (
	"bytes"
	"net/http"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// wrongName has the widow find a case in which her number was entered for somebody else's spouse.
func (c *city) wrongName(b *tab) {
	const typed = "张三"
	housing := c.Clients[demodata.Zhujian]
	plan := demo.HousingPlan("ZJ-2026-0418")
	plan.Parties = []cases.Person{{Role: "applicant", Name: demo.HusbandName, Subject: demo.Husband()},
		{Role: "spouse", Name: typed, Subject: demo.Widow()}}
	filed := must(housing.SubmitCase(c.t.Context(), demo.SignOnPaper(must(housing.PlanCase(c.t.Context(), plan)))))
	c.Sync(c.t, c.All()...)
	hidden := []string{typed, demo.HusbandName, demo.Husband().ID, "等您交材料", "还需要您交"}

	b.open("/login")
	b.fill("#subject", demo.Widow().ID)
	b.click("#demo")
	b.open("/cases")
	b.wants("姓名不符", "已暂停", "不需要交任何材料")
	b.lacks(hidden...)
	b.click("article a")
	address := eval[string](b, "location.pathname")
	b.lacks(hidden...)
	b.inspectPhone("wrong-name")
	for _, path := range []string{"/accesses", "/my-accesses.html", "/consents"} {
		status, body := c.fetch(b, http.MethodGet, path, nil)
		for _, text := range hidden {
			if status != http.StatusOK || bytes.Contains(body, []byte(text)) {
				c.t.Errorf("%s has status %d, or shows %s", path, status, text)
			}
		}
	}
	b.click("#complain")
	b.fill("#text", "这不是我申请的")
	b.click("#complain")
	b.wants("已收到您的投诉", "投诉住建")

	b.open("/consents")
	b.unfold("details")
	b.wants("姓名不符", "可能不是您签的")
	b.click(`form[action$="/withdrawal"] button`)
	b.wants("撤回已经生效", "0 份有效")
	b.inspectPhone("wrong-name-consent")
	b.open(address)
	b.wants("姓名不符", "已暂停")
	b.lacks(hidden...)

	must(housing.DecideCase(c.t.Context(), filed.ID,
		cases.Closing{Operator: clerk, Result: cases.Rejected, Reason: typed + "的号码有误"}))
	b.open(address)
	b.wants("姓名不符", "已办结", "我要投诉")
	b.lacks(append(hidden, "已暂停", "满意")...)
}
