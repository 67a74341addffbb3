//go:build e2e

package e2e

import (
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// releaseWithheld has the owner confirm a corrected value and dismiss a refused licence row, both from Today.
func releaseWithheld(w workbench) {
	defer failOnPanic(w.t)
	b, ctx, node := w.b, w.t.Context(), w.Admin(w.t, demodata.Minzheng)
	answer := w.lookUp(clerk, demo.Wife(), "ZJ-2026-0951")
	filed := must(w.Clients[demodata.Zhujian].FileCorrection(ctx, exchange.CorrectionForm{Exchange: answer.ID,
		Field: "marital_status", Value: "离异", Wish: "已办理离婚", Evidence: []string{strings.Repeat("ab", 32)}}))
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.await("/console/corrections/"+filed.ID, "已办理离婚")
	b.wants("住建申请更正“婚姻登记信息”的“婚姻状况”", "离异", "ZJ-2026-0951", strings.Repeat("ab", 32))
	b.inspectBoth("correction-department")
	wait.For(w.t, "the holder answers the correction", func() error {
		done := exchange.CorrectionRuling{State: exchange.CorrectionDone}
		_, err := w.Clients[demodata.Minzheng].AnswerCorrection(ctx, filed.ID, done)
		return err
	})
	licensee := strangers(w.t, 1)[0]
	form := exchange.LicenceForm{Item: demodata.AssistanceCertificate, Subject: licensee, Serial: "2026000417"}
	must(admin.ReportImport().Call(ctx, node, admin.ImportReport{Item: form.Item, Table: "低保证.xlsx",
		Digest: strings.Repeat("cd", 32), Finished: true,
		Refused: []admin.RefusedRow{{Line: 3, Form: form, Cause: "field monthly_amount: the value is not a number"}}}))

	const tasks = `#tasks a[href^="/console/withheld?`
	w.as(demodata.Minzheng, exchange.SecurityAdmin)
	b.open("/console/withheld")
	if b.has("main button.primary") {
		w.t.Error("somebody other than the owner is offered a decision")
	}
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.open("/console/")
	b.lacks(licensee.ID, demo.Wife().ID)
	b.inspectBoth("withheld-today")
	for _, task := range []struct {
		query, name string
		shown       []string
	}{
		{"id", "withheld-field", []string{demo.Wife().ID, "婚姻状况", "离异"}},
		{"item", "withheld-row", []string{licensee.ID, "低保证.xlsx", "2026000417"}},
	} {
		b.open("/console/")
		b.click(tasks + task.query + `="]`)
		b.wants(task.shown...)
		b.inspectBoth(task.name)
		b.click("main button.primary")
		b.wants("您确认已核对")
		b.inspect(task.name + "-confirm")
		b.click("#confirmed")
		b.lacks(task.shown[0])
		b.inspect(task.name + "-decided")
	}
	b.wants("没有暂停提供的数据")
	b.open("/console/")
	if left := must(admin.ListWithheld().Call(ctx, node, admin.None{})); len(left) > 0 || b.has(tasks+`"]`) {
		w.t.Errorf("still withheld: %+v", left)
	}
	if again := w.lookUp(clerk, demo.Wife(), "ZJ-2026-0952"); again.Outcome != answer.Outcome {
		w.t.Errorf("after the confirmation: %+v", again)
	}
}
