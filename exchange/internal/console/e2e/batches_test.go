//go:build e2e

package e2e

import (
	"net/http"
	"net/url"
	"path"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
)

// confirmBatch has a supervisor confirm flagged requests afterwards.
func confirmBatch(w workbench) {
	const by, list = "counter-batch", "/console/flags?state=all&department=zhujian&operator=counter-batch"
	b := w.b
	for _, subject := range strangers(w.t, 60)[51:] {
		w.lookUp(by, subject, "ZJ-BATCH", func(q *exchange.Question) { q.Supervisor = chiefClerk })
	}
	w.login(b, demodata.Minzheng, exchange.AuditAdmin).await(list, "9 个")
	b.click("#flags a")
	b.wants("9 次查询写明由 " + chiefClerk + " 批准")

	w.asClerk(demodata.Zhujian, chiefClerk)
	b.await("/console/counter", "9 次查询写明由您批准")
	b.click(`main a[href^="/console/batches/"]`)
	b.wants("ZJ-BATCH × 9", by+" × 9")
	b.inspectBoth("batch")
	address := eval[string](b, "location.pathname")
	w.login(b, demodata.Zhujian, exchange.SecurityAdmin)
	if _, page := w.fetch(b, "POST", address, nil); !strings.Contains(string(page), `id="settled"`) {
		w.t.Error("another person can confirm the batch")
	}
	w.asClerk(demodata.Zhujian, chiefClerk)
	b.open(address)
	b.click("#confirm")
	w.s.sign(b, "均经我批准", "ZJ-BATCH × 9")
	b.require("#settled")
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		w.login(b, dept, exchange.AuditAdmin).open(list)
		b.click("#flags a")
		b.wants("签名确认其中 9 次查询")
		b.lacks(`id="mute"`)
	}
	b.inspectBoth("flag-confirmed")
	b.open("/console/report")
	b.wants(by + "：9 次查询中有 9 次")
	if got := eval[string](b, `document.querySelector("#no-case").innerText`); strings.Contains(got, firstClerk) {
		b.t.Errorf("a clerk who works in cases is listed: %s", got)
	}
}

// declareTies declares that an operator has a relative and is also the audit administrator.
func declareTies(w workbench) {
	const by = "counter-batch"
	b, relative := w.b, strangers(w.t, 61)[60]
	w.as(demodata.Zhujian, exchange.SecurityAdmin)
	b.open("/console/roster/edit?id=" + by)
	b.fill("#relatives", relative.ID+"，12345")
	b.fill("#administrator", "audit")
	b.click("#preview")
	b.wants("不是有效号码", "保留第 1 个号码")
	b.lacks(relative.ID)
	b.inspect("roster-ties")
	b.fill("#relatives", " ")
	b.click("#preview")
	w.s.sign(b, "亲属号码的标记", "audit")
	if config := w.nodeFile(demodata.Zhujian, "node.yaml"); strings.Contains(config, relative.ID) {
		w.t.Error("the configuration has the number")
	}

	w.lookUp(by, relative, "ZJ-KIN")
	w.login(b, demodata.Zhujian, exchange.AuditAdmin).await("/console/flags?rule=own-record", "申报的亲属")
	b.click("#flags a")
	b.wants("该预警涉及您本人")
	form := url.Values{"flag": {path.Base(eval[string](b, "location.pathname"))}}
	if status, _ := w.fetch(b, "POST", "/console/reviews", form); status != http.StatusForbidden {
		w.t.Errorf("opening a review of one's own act has status %d", status)
	}
}
