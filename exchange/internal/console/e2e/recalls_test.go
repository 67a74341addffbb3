//go:build e2e

package e2e

import (
	"net/http"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
)

// recallInConsole needs a case ZJ-1 in which housing has read a marriage history.
func (w world) recallInConsole(b *tab) {
	form := exchange.RecallForm{Item: demodata.MarriageHistory, From: w.Now().Add(-time.Hour), To: w.Now(),
		Reason: "<b>导出</b>缺少两个区的记录"}
	signed := w.SignRecall(w.t, demodata.Minzheng, form, exchange.OwnerAdmin, exchange.SecurityAdmin)
	page := "/console/recalls/" +
		must(admin.PublishRecall().Call(w.t.Context(), w.Admin(w.t, demodata.Minzheng), signed)).ID

	w.login(b, demodata.Minzheng, exchange.OwnerAdmin).wants("尚未确认", "1 份答复")
	w.login(b, demodata.Renshe, exchange.OwnerAdmin).lacks("召回")
	w.login(b, demodata.Zhujian, exchange.AuditAdmin)
	if status, _ := w.fetch(b, http.MethodPost, page, nil); status != http.StatusForbidden {
		w.t.Errorf("an auditor confirms: %d", status)
	}
	w.login(b, demodata.Zhujian, exchange.SecurityAdmin).wants("召回了")
	b.inspect("recall-today")
	b.click(`a[href="` + page + `"]`)
	b.wants(form.Reason, "ZJ-1", "尚未确认")
	b.inspectBoth("recall")
	b.fill("#examined", "")
	b.click("#confirm")
	b.wants("由 security 确认")
	w.login(b, demodata.Minzheng, exchange.OwnerAdmin).lacks("尚未确认")
}
