//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// correctRows has the husband dispute two rows of a list, and their holder answer both in its console.
func (c *city) correctRows(b *tab) {
	b.open("/login")
	b.fill("#subject", demo.Husband().ID)
	b.click("#demo")
	b.inspectResult("record-rows", func() { b.askFor(demodata.Contributions) })
	var months []string
	for row := range 2 {
		b.askFor(demodata.Contributions)
		months = append(months, eval[string](b, fmt.Sprintf(`document.querySelector("#row-%d + dl b").innerText`, row)))
		eval[string](b, fmt.Sprintf(`document.querySelector("#row-%d").target = ""`, row))
		b.click(fmt.Sprintf("#row-%d + dl dd:last-child button", row))
		b.inspectPhone("correction-row")
		b.wants("所指记录：缴费月份 "+months[row], "有误的内容：个人缴费额")
		b.refuses("#text", "\u3000", "#correct", "请填写")
		b.fill("#text", markup)
		b.click("#correct")
		b.wants("已收到您的更正申请", "缴费月份 "+months[row])
	}
	b.inspectPhone("corrections-rows")

	desk := b.newTab()
	const task = `#tasks a[href^="/console/corrections/"]`
	c.login(desk, demodata.Renshe, exchange.SecurityAdmin).click(task)
	desk.wants("业务负责人答复")
	address := eval[string](desk, "location.pathname")
	if status, _ := c.fetch(desk, "POST", address, url.Values{"state": {"corrected"}}); status != http.StatusForbidden {
		c.t.Errorf("the security administrator's answer has status %d", status)
	}
	c.login(desk, demodata.Renshe, exchange.OwnerAdmin).wants("当事人申请更正“社会保险逐月缴费记录”的“个人缴费额”")
	desk.lacks(demo.Husband().ID)
	desk.inspectBoth("corrections-today")
	desk.click(`nav a[href="/console/corrections"]`)
	desk.inspectBoth("corrections")
	desk.click("tbody a") // the oldest
	desk.wants(demo.Husband().ID, "缴费月份 "+months[0], markup)
	desk.inspectBoth("correction")
	desk.fill("#state-kept", "")
	desk.confirm("#answer")
	desk.require("#reason[aria-invalid]")
	desk.fill("#reason", "与单位申报一致")
	desk.confirm("#answer")
	desk.wants("记录无误，不予更正", "与单位申报一致")

	desk.open("/console/")
	desk.click(task)
	desk.wants("缴费月份 " + months[1])
	desk.fill("#state-corrected", "")
	desk.confirm("#answer")
	desk.inspectBoth("correction-answered")
	desk.click("#withheld a") // the source has not changed
	desk.confirm("main button.primary")
	desk.open("/console/")
	if desk.has(task) {
		c.t.Error("an answered request is still a task")
	}
	c.Sync(c.t, c.All()...)
	c.login(desk, demodata.Renshe, exchange.AuditAdmin).open("/console/ledger?kind=view")
	if text := desk.text(); !strings.Contains(text, address[len("/console/corrections/"):]) {
		c.t.Errorf("the ledger lacks the reads of the request:\n%s", text)
	}

	b.await("/corrections", "登记部门已更正记录")
	for row, state := range []string{"kept", "corrected"} {
		got := eval[string](b, `document.querySelector("article:has(.`+state+`) .row b").innerText`)
		if got != months[row] {
			c.t.Errorf("the row %s is %s, want %s", got, state, months[row])
		}
	}
}
