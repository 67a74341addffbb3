//go:build e2e

package e2e

import (
	"crypto/rand"
	"fmt"
	"hash/crc32"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/fetch"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// nothingToType lists the templates whose form has only buttons, and at most a tick to confirm.
var nothingToType = []string{"batch", "confirm", "disclosure", "items_withdraw", "recall", "withheld"}

// A mistake makes the server refuse a form.
type mistake struct {
	template string
	open     func(workbench)
	button   string
	field    string // the one at fault
	typed    typed  // the wrong value, and those that must be valid for the server to get to it
}

// typed holds values by field name.
type typed map[string]string

func mistakes() []mistake {
	const owner, security, auditor = exchange.OwnerAdmin, exchange.SecurityAdmin, exchange.AuditAdmin
	const marriages = string(demodata.MarriageRecord)
	number := "号" + demo.Wife().ID // free text must not contain one
	totalName := fmt.Sprint("meaning-", crc32.ChecksumIEEE([]byte("total\x00"))>>1)
	reversed := typed{"from": "2026-02-02", "to": "2026-02-01"}
	return []mistake{
		{"counter_new", workbench.newCaseForm, "#plan", "applicant-1-number",
			typed{"applicant-1-document": "", "applicant-1-number": "9901"}},
		{"counter_draft", workbench.draftCaseForm, "#submit", "applicant-agreed", nil}, // both all and nothing
		{"counter_case", workbench.openCaseForm, "#close", "result", typed{"result": ""}},
		{"counter_inquiry", workbench.inquiryForm, "#submit", "number", typed{"document": "", "number": "9901"}},

		{"catalogue_apply", at(demodata.Gongan, owner, "/console/catalogue/minzheng/"+marriages+"/apply"), "#submit",
			"scenario", typed{"scenario": number}},
		{"approvals_share", workbench.shareForm, "#refuse", "article", typed{"article": number}},
		{"approvals_share", workbench.grantForm, "#submit", "filing", typed{"filing": number}},
		{"rules_form", at(demodata.Minzheng, owner, "/console/rules/edit/minzheng-marriage-01"), "#preview", "per_case",
			typed{"per_case": "1001"}},
		{"roster_form", at(demodata.Zhujian, owner, "/console/roster/edit"), "#preview", "id", typed{"id": firstClerk}},
		{"matters_form", at(demodata.Zhujian, owner, matterForm), "#preview", "title", typed{"title": number}},
		{"approvals_change", workbench.returnForm, "#return", "reason", typed{"reason": strings.Repeat("长", 5000)}},
		{"items_new", at(demodata.Minzheng, owner, "/console/items/new"), "#upload", "file",
			typed{"code-1": "civil/forms"}},
		{"items_draft", workbench.mappingForm, "#next", "name-2", typed{"role-1": "subject", "name-2": "?"}},
		{"items_reading", workbench.readingForm, "#check", totalName, typed{totalName: "很多"}},
		{"items_declare", workbench.declarationForm, "#publish", "title", typed{"title": ""}},
		{"approvals_upload", workbench.uploadForm, "#return", "reason", typed{"reason": number}},
		{"items_view", at(demodata.Minzheng, owner, "/console/items/view/"+marriages), "#recall", "from",
			typed{"from": ""}},

		{"entry", workbench.entryForm, "#reveal", "reason", typed{"reason": number}},
		{"entry", workbench.entryForm, "#evidence", "evidence-reason", typed{"evidence-reason": number}},
		{"ledger", workbench.evidenceForm, "#evidence", "evidence-reason", typed{"evidence-reason": number}},
		{"ledger", at(demodata.Zhujian, auditor, "/console/ledger"), "#search", "q", typed{"q": "nowhere"}},
		{"ledger", at(demodata.Zhujian, auditor, "/console/ledger"), "#apply", "item",
			typed{"q": "", "item": "no such item"}},
		{"flags", at(demodata.Zhujian, auditor, "/console/flags"), "#apply", "to", reversed},
		{"adminlog", at(demodata.Zhujian, auditor, "/console/adminlog"), "main form button", "to", reversed},
		{"report", at(demodata.Zhujian, auditor, "/console/report"), "main form button", "month",
			typed{"month": "2999-01"}},
		{"flags_sample", at(demodata.Zhujian, auditor, "/console/sample"), "#show", "day", typed{"day": "2020-01-01"}},
		{"flags_watchlist", at(demodata.Minzheng, security, "/console/watchlist"), "#watch", "subject",
			typed{"subject": "9901"}},
		{"flags_detail", workbench.muteForm, "#mute", "until", typed{"until": "2020-01-01"}},
		{"review", workbench.reviewForm, "#propose", "propose-text", typed{"propose-text": number}},
		{"emergency", workbench.emergencyForm, "#review", "text", typed{"text": number}},

		{"complaint", workbench.complaintForm, "#answer", "answer-text", typed{"answer-text": number}},
		{"topic", workbench.topicForm, "#accept", "title", typed{"title": number}},
		{"disclosure_edit", at(demodata.Zhujian, owner, registerPage+"/new"), "#save", "content",
			typed{"content": number}},
		{"disclosure_draft", workbench.disclosureForm, "#approve", "review", typed{"review": number}},
	}
}

// refuseEveryForm has every form of the console refused, and finds its input kept.
func refuseEveryForm(w workbench) {
	w.PublishMatters(w.t, demodata.Zhujian)
	// matchRoll has the first two refused, and correctRows the third.
	covered := append([]string{"match", "match_new", "correction"}, nothingToType...)
	for _, m := range mistakes() {
		covered = append(covered, m.template)
		w.job(m.template+" "+m.field, m.refuse)
	}
	w.job("double click", planWithDoubleClick)
	w.job("large upload", uploadTooMuch)

	templates := must(filepath.Glob("../*/templates/*.html"))
	if len(templates) == 0 {
		w.t.Fatal("there are no templates")
	}
	for _, path := range append(templates, must(filepath.Glob("../templates/*.html"))...) {
		name := strings.TrimSuffix(filepath.Base(path), ".html")
		if strings.Contains(string(must(os.ReadFile(path))), `id="page"`) && !slices.Contains(covered, name) {
			w.t.Errorf("the form of %s is never refused: add it to mistakes", path)
		}
	}
}

func (m mistake) refuse(w workbench) {
	defer failOnPanic(w.t)
	b := w.b
	m.open(w)
	b.changeAll(m.button)
	for name, value := range m.typed {
		b.fill("#"+name, value)
	}
	before := b.inputOf(m.button)
	b.click(m.button)
	if b.has("#confirmed") {
		b.click("#confirmed")
	}
	if status := b.status(); status/100 != 4 {
		w.t.Fatalf("the status is %d, want 4xx:\n%s", status, b.text())
	}
	if b.shownText("#"+m.field+"-why") == "" {
		w.t.Errorf("no message is shown beside %s; the page says %q", m.field, b.shownText("#refusals"))
	}
	b.wantsInput(m.button, before)
	if b.has("#page #" + m.field + "-why") {
		m.translate(b, before)
	}
	w.dropDraft()
}

// translate finds the message in English after a press of the language button, and the input still there.
func (m mistake) translate(b *tab, input map[string]string) {
	b.click("#language")
	defer b.click("#language")
	message := strings.ReplaceAll(b.shownText("#"+m.field+"-why"), demo.WifeName, "")
	if message == "" || strings.ContainsFunc(message, func(r rune) bool { return unicode.Is(unicode.Han, r) }) {
		b.t.Errorf("the English page has the message %q beside %s", message, m.field)
	}
	b.wantsInput(m.button, input)
}

// dropDraft keeps the open page's input from turning up in a later job.
func (w workbench) dropDraft() {
	address := eval[string](w.b, "location.pathname + location.search")
	w.fetch(w.b, http.MethodPost, "/console/form/clear", url.Values{"_page": {address}})
}

// shownText returns an element's text, or "" if it is missing or folded away.
func (b *tab) shownText(selector string) string {
	b.t.Helper()
	return eval[string](b,
		`(e => e?.checkVisibility() ? e.innerText : "")(document.querySelector(`+quote(selector)+`))`)
}

// fieldsOf returns an expression for the fields of a button's form, also folded ones. It omits files.
func fieldsOf(button string) string {
	return `[...document.querySelector(` + quote(button) + `).form.querySelectorAll("input, select, textarea")].filter(
		e => e.name && !e.disabled && !e.readOnly && !["hidden", "file", "submit"].includes(e.type))`
}

// changeAll gives every field of a button's form another value, so that a default cannot pass for kept input. It also
// turns off the browser's own checks. It removes no party, need or view of a matter: other rows refer to those.
func (b *tab) changeAll(button string) {
	b.t.Helper()
	b.require(button)
	eval[bool](b, fieldsOf(button)+`.forEach((e, n) => {
		const inDays = days => new Date(Date.now() + days * 864e5).toISOString();
		e.form.noValidate = true;
		if (/^(party|need)-.*-remove$/.test(e.name)) return;
		switch (e.type) {
		case "checkbox": e.checked = /^need-.*-views$/.test(e.name) || !e.checked; break;
		case "radio": e.checked ||= !e.defaultChecked; break;
		case "select-one": e.selectedIndex = (e.selectedIndex + 1) % e.length; break;
		case "number": e.value = Number(e.value) + 1; break;
		case "month": e.value = inDays(-40).slice(0, 7); break;
		case "date": e.value = inDays(2 + n).slice(0, 10); break;
		case "datetime-local": e.value = inDays(-1).slice(0, 16); break;
		case "textarea": e.value = '</textarea> "第一行"\n第二行 ' + n; break;
		default: e.value = "typed" + n;
		}
	}), true`)
}

// inputOf returns the state of each field of a button's form, without surrounding space.
func (b *tab) inputOf(button string) map[string]string {
	b.t.Helper()
	b.require(button)
	return eval[map[string]string](b, `Object.fromEntries(`+fieldsOf(button)+`.map(
		e => ["checkbox", "radio"].includes(e.type) ? [e.name + "=" + e.value, e.checked ? "ticked" : ""] :
			[e.name, e.value.trim()]))`)
}

func (b *tab) wantsInput(button string, want map[string]string) {
	b.t.Helper()
	got := b.inputOf(button)
	for name, value := range want {
		if got[name] != value {
			b.t.Errorf("the field %s has %q, want %q", name, got[name], value)
		}
	}
}

func planWithDoubleClick(w workbench) {
	const number = "ZJ-FORMS-TWICE"
	b := w.b
	w.newCaseForm()
	b.fillPerson("applicant-1", demo.ElderName, demo.Elder())
	b.fill("#case", number)
	b.navigate(func() { b.doubleClick("#plan") })
	b.require("#applicant-agreed")
	b.open("/console/counter")
	if n := strings.Count(b.text(), number); n != 1 {
		w.t.Errorf("there are %d drafts, want 1:\n%s", n, b.text())
	}
}

// doubleClick presses the mouse twice on a button. It withholds the first response, so that both presses submit.
func (b *tab) doubleClick(selector string) {
	b.t.Helper()
	must(chromedp.Call(b.ctx, page.BringToFront, cdp.Empty{}))
	centre := eval[[2]float64](b, `(e => { e.scrollIntoView(); const r = e.getBoundingClientRect();
		return [r.x + r.width / 2, r.y + r.height / 2] })(document.querySelector(`+quote(selector)+`))`)
	var responses atomic.Int64
	must(0, chromedp.Listen(b.ctx, func(event any) {
		if e, ok := event.(*fetch.EventRequestPaused); ok && e.Request.Method == http.MethodPost {
			responses.Add(1)
		}
	}))
	must(chromedp.Call(b.ctx, fetch.Enable,
		fetch.EnableParams{Patterns: []*fetch.RequestPattern{{RequestStage: fetch.RequestStageResponse}}}))
	for n := int64(1); n <= 2; n++ {
		b.do(chromedp.MouseClickXY(centre[0], centre[1], chromedp.ClickCount(int(n))))
		wait.Until(b.t, "the response to a click", func() bool { return responses.Load() == n })
	}
	must(chromedp.Call(b.ctx, fetch.Disable, cdp.Empty{}))
}

func uploadTooMuch(w workbench) {
	b := w.b
	w.draftCaseForm()
	b.changeAll("#submit")
	scan := writeTemp(w.t, "large.pdf", scanOf("large"))
	must(0, os.Truncate(scan, 65<<20))
	b.choose("#applicant-scan", scan)
	before := b.inputOf("#submit")
	b.click("#submit")
	b.wants("超过 64 MB")
	b.require("[name=child-1-agreed]:checked") // it follows the file
	b.wantsInput("#submit", before)
}

// The functions below each open a form. None needs another row to have run.

func at(dept exchange.Dept, role exchange.AdminRole, address string) func(workbench) {
	return func(w workbench) { w.login(w.b, dept, role).open(address) }
}

func (w workbench) newCaseForm() {
	w.asClerk(demodata.Zhujian, firstClerk)
	w.b.open("/console/counter/new/" + string(demo.StoryMatter))
}

func (w workbench) draftCaseForm() {
	w.newCaseForm()
	w.b.fillPerson("applicant-1", demo.WifeName, demo.Wife())
	w.b.fillPerson("child-1", demo.ChildName, demo.Child())
	w.b.click("#plan")
}

func (w workbench) openCaseForm() {
	w.openCase(demo.StoryMatter, "ZJ-FORMS-1", "李别名", demo.Husband()) // the wrong name adds fields
}

func (w workbench) inquiryForm() {
	w.asClerk(demodata.Renshe, firstClerk)
	w.b.open("/console/inquiry")
}

func (w workbench) shareForm() {
	address := w.requestShare(demodata.Renshe)
	w.login(w.b, demodata.Minzheng, exchange.OwnerAdmin).open(address)
}

func (w workbench) grantForm() {
	w.login(w.b, demodata.Minzheng, exchange.OwnerAdmin)
	w.b.open("/console/grants?tab=given&q=" + url.QueryEscape("住建 婚姻登记信息"))
	w.b.click("tbody a")
	w.b.click("#end")
}

func (w workbench) returnForm() {
	w.as(demodata.Renshe, exchange.OwnerAdmin)
	w.b.open("/console/roster/edit?id=" + usherClerk)
	w.b.click("#remove")
	w.signPreview()
	w.login(w.b, demodata.Renshe, exchange.SecurityAdmin).open(rosterPage)
}

func (w workbench) mappingForm() {
	w.login(w.b, demodata.Minzheng, exchange.OwnerAdmin).open("/console/items/new")
	w.uploadExport(writeTemp(w.t, "a.csv", []byte("身份证号,Status\n"+demo.Elder().ID+",在册\n")))
}

func (w workbench) readingForm() {
	w.login(w.b, demodata.Minzheng, exchange.OwnerAdmin).open("/console/items/new")
	w.uploadExport(writeTemp(w.t, "a.csv", []byte("身份证号,金额\n"+demo.Elder().ID+",500\n")))
	w.shareColumns("2")
	w.b.click("#next")
}

func (w workbench) declarationForm() {
	w.mappingForm()
	w.shareColumns("2")
	w.confirmReading()
}

func (w workbench) uploadForm() {
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	w.declarationForm()
	w.declareItem("待更换名册")
	w.publishItem()
	w.b.click("#replace")
	w.uploadExport(writeTemp(w.t, "a.csv", []byte("身份证号,Status\n"+demo.Elder().ID+",迁出\n")))
	w.b.click("#next")
	w.s.sign(w.b)
	address := eval[string](w.b, "location.pathname")
	w.login(w.b, demodata.Minzheng, exchange.SecurityAdmin).open(address)
}

func (w workbench) entryForm() {
	answer := w.lookUp("op-0502", demo.Widow(), "ZJ-FORMS-2")
	w.Sync(w.t, demodata.Zhujian)
	w.login(w.b, demodata.Zhujian, exchange.AuditAdmin).open(fmt.Sprint("/console/entries/", answer.Receipt.Index))
}

func (w workbench) evidenceForm() {
	w.entryForm()
	w.b.open("/console/ledger?case=ZJ-FORMS-2")
}

func (w workbench) reviewForm() {
	w.entryForm()
	w.b.click(openCase)
}

func (w workbench) muteForm() {
	b := w.login(w.b, demodata.Minzheng, exchange.SecurityAdmin)
	watched := strangers(w.t, 71)[70]
	w.fetch(b, http.MethodPost, "/console/watchlist", url.Values{"subject": {watched.ID}, "note": {"曾受到骚扰"}})
	w.lookUp(clerk, watched, "ZJ-FORMS-3")
	b.await("/console/flags?department=zhujian&operator="+string(clerk), "关注名单上的当事人")
	b.click("#flags a")
}

func (w workbench) emergencyForm() {
	name := exchange.ItemView{Item: demodata.HouseholdRecord, View: exchange.View{Field: "name", Mode: exchange.Value}}
	declared := must(w.Clients[demodata.Zhujian].Declare(w.t.Context(), rand.Text(), exchange.EmergencyForm{
		Covered: exchange.Covered{Provider: demodata.Gongan, Subject: demo.Husband(), Matter: "000723009000",
			Case: "ZJ-FORMS-4", Purposes: []exchange.Purpose{"emergency-care"}, NotAfter: w.Now().Add(time.Hour),
			MaxReads: 1, Views: []exchange.ItemView{name}},
		Incident: "120-2026-0078", Reason: "unconscious", Officer: clerk, Second: "op-0601"}))
	w.Sync(w.t, w.Running()...)
	w.login(w.b, demodata.Minzheng, exchange.SecurityAdmin).open("/console/emergencies/" + declared.ID)
}

func (w workbench) complaintForm() {
	w.readAt(demodata.Gongan, demodata.HouseholdRecord, "name")
	w.Sync(w.t, w.Running()...)
	c := &city{world: w.world}
	person := c.session(fields{"method": "demo", "subject": demo.Husband().ID})
	access := data[citizen.AccessList](c, person, "/accesses", nil).Accesses[0]
	filed := data[citizen.Complaint](c, person, "/accesses/"+access.ID+"/complaint", fields{"text": "我没有申请过"})
	w.login(w.b, demodata.Renshe, exchange.SecurityAdmin).open("/console/complaints/" + filed.ID)
}

func (w workbench) topicForm() {
	c := &city{world: w.world}
	person := c.session(fields{"method": "demo", "subject": demo.Husband().ID})
	filed := data[citizen.Topic](c, person, "/topics", fields{"title": "停车费标准", "text": "请公开"})
	w.login(w.b, demodata.Renshe, exchange.OwnerAdmin).open(registerPage + "/topics/" + filed.ID)
}

func (w workbench) disclosureForm() {
	p := publisher{city: &city{world: w.world}, b: w.login(w.b, demodata.Zhujian, exchange.OwnerAdmin)}
	p.draft("公租房房源", firstText)
	address := registerPage + "/drafts/" + p.pageID()
	w.login(w.b, demodata.Zhujian, exchange.SecurityAdmin).open(address)
}
