//go:build e2e

package e2e

import (
	"os"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/heirtest"
)

// counterHeir takes the application of an heir, whose own sheet an appointed guardian signs.
func counterHeir(w workbench) {
	b := w.b
	heirtest.Publish(w.t, w.Cluster, "../../demo/rules/baseline.yaml")
	w.as(demodata.Zhujian, exchange.OwnerAdmin)
	b.open("/console/matters")
	b.click(`section a[href$="` + string(demo.StoryMatter) + `"]`)
	b.wantsValue("#need-2-basis", "deceased")
	b.fill("#need-1-basis", "deceased")
	b.click("#preview")
	b.require("#need-1-basis[aria-invalid]")
	b.wants("已故当事人无法签字")

	w.asClerk(demodata.Zhujian, firstClerk)
	b.click(`a[href$="/new/` + string(demo.StoryMatter) + `"]`)
	b.fillPerson("applicant-1", demo.HusbandName, demo.Husband())
	b.fillPerson("tenant-1", demo.ElderName, demo.Elder())
	b.click("#plan")
	b.fillSheet("applicant")
	b.fill("#witness", secondClerk)
	b.fill("#applicant-number", demo.Wife().ID)
	b.click("#submit")
	b.require("#applicant-proof[aria-invalid]") // nobody is an adult's guardian by default
	b.fill("#applicant-capacity", "guardian")
	b.choose("#applicant-proof", writeTemp(w.t, "判决书.pdf", scanOf("appointment")))
	b.choose("#tenant-death", writeTemp(w.t, "死亡证明.pdf", scanOf("death")))
	b.fill("#tenant-relative", "applicant")
	b.fill("#tenant-interest", "inheritance")
	b.click("#submit")
	b.require("#tenant-kinship[aria-invalid]")
	b.inspect("counter-heir")
	b.fill("#tenant-kinship", "child")
	b.choose("#tenant-kinship-proof", writeTemp(w.t, "户口簿.pdf", scanOf("kinship")))
	b.click("#submit")
	w.s.untilShown("#sign:enabled")
	w.s.press("#sign")
	w.s.untilShown("#outcome.done")
	w.s.unlock(w.clerkKey(demodata.Zhujian, secondClerk), passphraseOf(secondClerk), b.base)
	w.s.sign(b, "成年人监护人", "已故当事人", "继承", "死亡证明.pdf")
	b.require("#need-applicant-household[data-status=fetched]")
	b.wants("正在核实死亡事实")
	b.inspectBoth("counter-heir-waiting")

	police := w.Clients[demodata.Gongan]
	list, _, err := police.Inquiries(w.t.Context(), exchange.Page{})
	for _, q := range must(list, err) {
		if q.Subject == demo.Elder() {
			must(police.Confirm(w.t.Context(), q.ID, exchange.Reply{Given: true, Channel: "sms"}))
		}
	}
	b.await(eval[string](b, "location.pathname"), "材料齐备")
	w.closeCase()
	original := must(os.ReadFile("../../demo/matters/zhujian/" + heirtest.File))
	w.WriteMatter(w.t, demodata.Zhujian, heirtest.File, string(original))
	w.PublishMatters(w.t, demodata.Zhujian)
}
