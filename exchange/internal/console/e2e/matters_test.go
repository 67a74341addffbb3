//go:build e2e

package e2e

import (
	"maps"
	"os"
	"path/filepath"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

const (
	mattersPage = approvalsPage + "/changes/matters"
	matterForm  = "/console/matters/edit?id=" + string(demo.StoryMatter)
)

// editMatters edits a matter that was written by hand.
func editMatters(w workbench) {
	b := w.b
	w.PublishMatters(w.t, demodata.Zhujian)
	for _, dept := range []exchange.Dept{demodata.Renshe,
		demodata.Zhujian} { // the form can say all that their files do
		w.as(dept, exchange.OwnerAdmin)
		b.open("/console/matters")
		for _, form := range eval[[]string](b, `[...document.querySelectorAll("section a")].map(a => a.href)`) {
			b.open(form)
			b.click("#preview")
			b.wants("与已保存的相同")
		}
	}
	b.open("/console/matters")
	b.inspectBoth("matters")
	b.open(matterForm)
	b.lacks(" open=")
	b.inspectBoth("matter-form")
	title := eval[string](b, `document.querySelector("#field-1-title").value`)
	b.fill("#field-1-title", "")
	b.click("#preview")
	b.require("#field-1[open] [aria-invalid]")
	b.fill("#field-1-title", title)
	b.click("#add-party")
	party := eval[string](b, "location.hash")
	b.fill(party+"-remove", "") // so its empty title is not checked
	b.fill("#source", "upload")
	b.click("#add-need")
	need := eval[string](b, "location.hash")
	got := eval[string](b, `[...document.querySelectorAll("details[open]")].map(e => "#" + e.id).join()`)
	if got != party+","+need {
		w.t.Errorf("the open rows are %s, want only the added ones", got)
	}
	b.until("document.querySelector(" + quote(need+"-title") + ").getBoundingClientRect().bottom < innerHeight")
	b.fill(need+"-title", `结婚证: "原件" #1`)
	b.fill(need+"-material-type", "marriage-certificate")
	b.click("#preview")
	b.wants("不得再让群众自带")
	b.require(need + "-material-type[aria-invalid]")
	b.inspect("matter-edit")
	b.fill(need+"-exception", "早年的登记尚未补录")
	b.fill(need+"-until", "2099-01-01")
	b.click("#preview")
	b.navigate(func() { eval[bool](b, "history.back(), true") })
	b.wantsValue(need+"-exception", "早年的登记尚未补录")
	b.navigate(func() { eval[bool](b, "history.forward(), true") })
	b.require("#sign")
	// An edit that leaves this definition alone keeps the input, and asks for another look.
	other := strings.Replace(w.nodeFile(demodata.Zhujian, "rules/matters/public-rental-housing.yaml"), "\n", "\n# x\n",
		1)
	w.WriteMatter(w.t, demodata.Zhujian, "public-rental-housing.yaml", other)
	b.click("#sign")
	b.wantsChinese()
	if strings.Contains(b.text(), "户籍信息") {
		w.t.Errorf("the preview does not fold an unchanged material:\n%s", b.text())
	}
	b.click("#sign")
	w.s.untilShown("#sign:enabled")
	w.s.inspectOffline("matter-signer")
	if strings.Contains(w.s.text(), "户籍信息") {
		w.t.Errorf("the signer page does not fold an unchanged material:\n%s", w.s.text())
	}
	w.s.require(".counts + .sentences > h3 + .diff > ins")
	w.s.unfold(".rest")
	w.s.sign(b, "早年的登记尚未补录", "户籍信息")
	w.countersign(demodata.Zhujian, exchange.SecurityAdmin, mattersPage, `结婚证: "原件" #1`)
}

// returnChanges has the second signer return each kind of change, and its author discard it.
func returnChanges(w workbench) {
	b := w.b
	w.PublishMatters(w.t, demodata.Zhujian)
	for _, c := range []struct {
		dept       exchange.Dept
		form, page string
	}{
		{demodata.Zhujian, matterForm, mattersPage},
		{demodata.Zhujian, "/console/roster/edit?id=" + firstClerk, rosterPage},
		{demodata.Minzheng, "/console/rules/edit/minzheng-marriage-01", rulesPage},
	} {
		before := w.definitions(c.dept)
		w.as(c.dept, exchange.OwnerAdmin)
		b.open(c.form)
		b.click("#remove")
		w.signPreview()
		b.lacks(`id="return"`)

		w.as(c.dept, exchange.SecurityAdmin)
		b.open(c.page)
		b.click("#return")
		b.require("#reason[aria-invalid]")
		b.fill("#reason", "<b>仍在使用")
		b.click("#return")
		w.s.sign(b, "<b>仍在使用")
		b.open("/console/")
		b.lacks(c.page)

		w.as(c.dept, exchange.OwnerAdmin)
		b.wants("已退回")
		b.click(`main a[href="` + c.page + `"]`)
		b.wants("<b>仍在使用")
		if c.page == rosterPage {
			b.wants("王敏")
			b.inspectBoth("change-returned")
		}
		b.click("#revert")
		w.s.sign(b)
		b.wants("版已发布")
		b.lacks(`id="returned"`)
		if !maps.Equal(before, w.definitions(c.dept)) {
			w.t.Errorf("%s: the files are not as before", c.page)
		}
	}
	w.asClerk(demodata.Zhujian, firstClerk)
	b.wants("王敏")
}

// definitions returns the texts of a department's rules and matters.
func (w workbench) definitions(dept exchange.Dept) map[string]string {
	texts := map[string]string{}
	for _, pattern := range []string{"rules/*.yaml", "rules/matters/*.yaml"} {
		for _, path := range must(filepath.Glob(filepath.Join(w.NodeDir(dept), pattern))) {
			texts[path] = string(must(os.ReadFile(path)))
		}
	}
	return texts
}
