//go:build e2e

package e2e

import (
	"encoding/json"
	"maps"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// signPreview gives the first signature from the preview of an edit. The signer page must show the texts.
func (w workbench) signPreview(texts ...string) {
	w.t.Helper()
	w.b.click("#sign")
	w.s.sign(w.b, texts...)
	w.b.wants("已签名")
}

// countersign follows the task on Today to a change, which must show the texts, and publishes it.
func (w workbench) countersign(dept exchange.Dept, role exchange.AdminRole, page string, texts ...string) {
	w.t.Helper()
	w.as(dept, role)
	w.b.click(`main a[href="` + page + `"]`)
	w.b.wants(texts...)
	w.b.click("#sign")
	w.s.sign(w.b)
	w.b.wants("版已发布")
	w.Sync(w.t)
}

// acceptRule has the owner, who is on a rule's form, and then the security administrator sign it as it is.
func (w workbench) acceptRule(dept exchange.Dept, texts ...string) {
	w.t.Helper()
	w.b.click("#preview")
	w.b.wants(texts...)
	w.signPreview()
	w.countersign(dept, exchange.SecurityAdmin, rulesPage, texts...)
}

// fillPerson fills in the form for a new operator. keyFile may be empty.
func (w workbench) fillPerson(id exchange.Operator, name string, role exchange.Role, keyFile string) {
	w.t.Helper()
	w.b.open("/console/roster")
	w.b.click("#add")
	w.b.fill("#id", string(id))
	w.b.fill("#name", name)
	w.b.fill(`#roles [value="`+string(role)+`"]`, "")
	if keyFile != "" {
		w.b.choose("#file", keyFile)
	}
}

func (w workbench) nodeFile(dept exchange.Dept, name string) string {
	text, _ := os.ReadFile(filepath.Join(w.NodeDir(dept), name)) // empty if there is none
	return string(text)
}

// editOwnRule changes a rule that has no roles.
func editOwnRule(w workbench) {
	b := w.b
	w.as(demodata.Gongan, exchange.OwnerAdmin)
	b.open("/console/rules/edit/gongan-own-household-01")
	b.fill(`#logins [value=key]`, "")
	b.fill(`#representatives [value=ethnicity]`, "")
	b.click("#preview")
	b.wants("只能勾选上面已允许的字段")
	b.inspect("rule-own")
	b.press(`#representatives [value=ethnicity]`)
	b.press(`#representatives [value=sex]`)
	b.click("#preview")
	b.unfold("#exact")
	b.wants("logins: [key]", "representatives: [birth_date, name]")
	w.signPreview("本人每次查询", "代办人可以查看")
	w.countersign(demodata.Gongan, exchange.SecurityAdmin, rulesPage, "本人数字证书")
}

func editRules(w workbench) {
	const file, form = "rules/civil-marriage-record.yaml", "/console/rules/edit/minzheng-marriage-01"
	const signed = "rules/rules.signed"
	b, original := w.b, w.nodeFile(demodata.Minzheng, file)
	backedUp := w.nodeFile(demodata.Minzheng, signed)
	w.lookUp(clerk, demo.Wife(), "ZJ-RULES-1")
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.open("/console/rules")
	b.click(`a[href="` + form + `"]`)
	b.lacks(" open=")
	b.inspectBoth("rule-form")
	w.refusedRules(form)

	// The change contradicts most of the rule's examples.
	b.open(form)
	b.unfold(".form-part:not([open])")
	b.press(`#field-marital_status [value=value]`)
	b.fill(`#field-marital_status [value=compare]`, "")
	b.click("#preview")
	b.click("#edit")
	b.require("#changed:target + #part-fields[open]")
	b.require("#part-why:not([open])")
	b.click("#preview")
	eval[string](b, `document.querySelector("#edit").value = "further"`) // a busier ledger has this button
	b.click("#edit")
	b.require("#replay .denied")
	b.wantsChinese()
	b.unfold("#exact")
	b.wants("marital_status: compare", "最近 30 天")
	b.inspect("rule-preview")
	if w.nodeFile(demodata.Minzheng, file) != original {
		w.t.Fatal("a session alone has changed the file")
	}
	w.signPreview("只能核对：", "〗 (marital_status)")
	b.inspectBoth("rule-change")
	b.require("#replay .denied")
	b.open("/console/rules")
	b.require("#drafts ins")
	b.lacks("(zhujian)", "marital_status")
	b.wantsChinese()
	b.inspectBoth("rules")

	// A file edit overtakes a change that waits in the signer page.
	b.open(form)
	b.click("#remove")
	b.wants("都须重新签名", "待移除")
	b.click("#sign")
	w.edit(file, w.nodeFile(demodata.Minzheng, file), original)
	w.s.sign(b)
	b.wants("内容已发生变化")

	b.open("/console/rules/new?request=" + path.Base(w.requestShare(demodata.Gongan)))
	b.wants("请勾选允许办理的事项")
	b.fill(`#matters-0 [value="`+string(demo.StoryMatter)+`"]`, "")
	w.acceptRule(demodata.Minzheng, "待新增", "公安", "只能核对")
	b.open("/console/rules")
	const added = `#in-force a[href$="civil-marriage-record-01"]`
	b.click(added)
	b.click("#remove")
	w.signPreview()
	if w.nodeFile(demodata.Minzheng, "rules/civil-marriage-record-01.yaml") != "" {
		w.t.Error("the removed rule's file is still there")
	}
	b.lacks(`id="outdated"`)
	undoRestore := w.editFile(filepath.Join(w.NodeDir(demodata.Minzheng), signed), w.nodeFile(demodata.Minzheng,
		signed),
		backedUp)
	b.open(rulesPage)
	b.require("#outdated")
	undoRestore()
	b.open("/console/rules") // it is in force until the second signature, and can be taken back
	b.click(added)
	b.click("#preview")
	w.s.sign(b, "改回此前已签名的内容")
	b.require(added)
	b.lacks(`id="pending"`)

	w.login(b, demodata.Gongan, exchange.OwnerAdmin).open("/console/rules")
	b.wants("≥ 18")
	b.lacks("age&gt;=18")
}

// draftMatchRule previews the first rule of an item about rolls.
func draftMatchRule(w workbench) {
	b := w.b
	file := w.Config(w.t, demodata.Minzheng).Catalogue
	items, _, err := governance.ReadCatalogue(file, demodata.Minzheng)
	if err != nil {
		w.t.Fatal(err)
	}
	item := items[0]
	item.Item = "civil/draft-match"
	item.About = []exchange.SubjectKind{exchange.Roll}
	item.Version = 1
	item.NameField = ""
	item.MaterialType = ""
	item.Documents = nil
	item.Fields = []exchange.CatalogueField{{Name: exchange.MatchField, Title: "姓名", TitleEN: "Name", Type: "text",
		Modes: []exchange.Mode{exchange.Exists}}}
	publish := func() {
		must(admin.PublishCatalogue().Call(w.t.Context(), w.Admin(w.t, demodata.Minzheng), admin.None{}))
	}
	restore := w.editFile(file, "[", "["+string(must(json.Marshal(item)))+",")
	defer publish()
	defer restore()
	publish()

	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.open("/console/catalogue/minzheng/" + string(item.Item))
	b.wants("比对名单", "只答复名单上的人是否在册")
	b.open("/console/rules/new?item=" + string(item.Item))
	b.wants("看不到任何数据值")
	b.lacks(`id="per_case"`)
	b.fill("#dept-0", string(demodata.Zhujian))
	b.fill(`#matters-0 [value="`+string(demo.StoryMatter)+`"]`, "")
	b.fill(`#roles-0 [value=case_handler]`, "")
	b.fill(`#purposes input`, "")
	b.fill("#statute", "社会保险经办条例 第二十六条")
	b.fill("#matches", "4")
	b.click("#preview")
	b.wants("每份名单最多 1000000 人，三十天内最多 4 次")
}

// breakAndRepair has a holder drop a purpose that another department is granted, and permit it again.
func breakAndRepair(w workbench) {
	const fault = "没有规则允许为用途 “住房保障资格核定”"
	b := w.b
	replacePurpose := func(from, to string) {
		w.as(demodata.Minzheng, exchange.OwnerAdmin)
		b.open("/console/rules/edit/minzheng-marriage-01")
		b.unfold(".form-part:not([open])")
		b.press(`#purposes [value=` + from + `]`)
		b.fill(`#purposes [value=`+to+`]`, "")
		b.click("#preview")
	}
	replacePurpose("housing-eligibility", "social-subsidy")
	b.wants(fault)
	b.wantsChinese()
	b.inspect("rule-breaks")
	w.signPreview()
	w.countersign(demodata.Minzheng, exchange.SecurityAdmin, rulesPage, fault)
	b.open("/console/")
	b.wants(fault)
	b.inspectBoth("today-broken")

	replacePurpose("social-subsidy", "housing-eligibility")
	b.lacks(`id="breaks"`)
	signRevival := func() { // each signer must confirm that the purpose comes back
		b.require("#revives")
		b.wants("minzheng-marriage-01：设置项 purposes 将恢复以前的取值")
		b.click("#sign")
		b.wants("请先勾选确认")
		if b.has("#back") {
			b.click("#back")
		}
		b.fill("[name=revived]", "")
		b.inspect("rule-revives")
		b.click("#sign")
		w.s.sign(b)
	}
	signRevival()
	w.as(demodata.Minzheng, exchange.SecurityAdmin)
	b.open(rulesPage)
	b.inspectBoth("rule-revives-second")
	signRevival()
	b.wants("版已发布")
	w.Sync(w.t)
	b.open("/console/")
	b.lacks(fault)
}

// refusedRules submits the open form with one fault at a time.
func (w workbench) refusedRules(address string) {
	valid := must(url.ParseQuery(eval[string](w.b,
		`new URLSearchParams(new FormData(document.querySelector("main form"))).toString()`)))
	refused := func(address, fault, want string) {
		form := maps.Clone(valid)
		maps.Copy(form, must(url.ParseQuery(fault)))
		if status, page := w.fetch(w.b, "POST", address, form); status != 400 || !strings.Contains(string(page), want) {
			w.t.Errorf("%q: status %d, want 400 and %q", fault, status, want)
		}
	}
	for fault, want := range map[string]string{
		"": "与已保存的相同", "revision=old": "有人改动", "dept-0=": "需求部门：", "dept-1=zhujian": "只能选一次",
		"matters-0=unknown": "办理的事项：", "statute=": "法律依据：", "to=2001-01-01": "须晚于", "from=soon": "生效日期：",
		"per_case=1001": `value="1001"`, "statute=" + demo.Wife().ID: "不能含有身份证号码",
		"field-marital_status=&field-spouse_name=&field-registered_on=&field-spouse_id_no=": "至少勾选一项",
	} {
		refused(address, fault, want)
	}
	fresh := "/console/rules/new?item=" + string(demodata.MarriageRecord)
	w.b.open(fresh)
	refused(fresh, "revision="+eval[string](w.b, `document.querySelector("[name=revision]").value`), "已有另一条规则")
	w.b.open(address)
}

func editRoster(w workbench) {
	const id, form = "op-0861", "/console/roster/edit?id=op-0861"
	b := w.b
	serves := func(number exchange.Case, want bool) {
		w.t.Helper()
		if a := w.lookUp(id, demo.Wife(), number); (a.Outcome == exchange.Allowed) != want {
			w.t.Fatalf("%s is %s: %v", number, a.Outcome, a.Reasons)
		}
	}
	w.as(demodata.Zhujian, exchange.OwnerAdmin)
	w.fillPerson(id, "王芳", "case_handler", writeTemp(w.t, "wrong.pem", []byte("a secret")))
	b.click("#preview")
	b.wants("这不是 PEM 格式")
	b.lacks("a secret")
	b.choose("#file", writeTemp(w.t, "key.pem",
		gm.MarshalPublicPEM(must(keyring.Generate(gm.Emmansun())).SignPublic())))
	b.click("#preview")
	b.wants("新增", "密钥指纹")
	w.signPreview(id)
	w.countersign(demodata.Zhujian, exchange.SecurityAdmin, rosterPage, "王芳（op-0861）")
	serves("ZJ-STAFF-1", true)

	must(w.Nodes[demodata.Zhujian].Components().Publisher.Suspend(w.t.Context(),
		admin.Suspension{Operators: []exchange.Operator{id}}))
	b.open(form)
	b.inspectBoth("roster-form")
	b.fill("#name", "王<b>芳")
	b.fill("#unit", "城关镇")
	b.click("#preview")
	w.s.sign(b, "王<b>芳", "城关镇", "暂停不解除")
	b.wants("王<b>芳（op-0861）", "已暂停", "已登记")
	b.lacks(`id="pending"`)
	b.inspectBoth("roster-list")
	serves("ZJ-STAFF-2", false)

	b.open(form)
	b.click("#reinstate")
	w.signPreview("将恢复权限：〖", id)
	w.countersign(demodata.Zhujian, exchange.OwnerAdmin, rosterPage, "解除暂停")
	serves("ZJ-STAFF-3", true)
	b.open(form)
	b.click("#remove")
	w.signPreview()
	b.open("/console/roster")
	b.wants("待移除")
	b.open(form)
	b.fill("#name", "王芳")
	b.click("#preview")
	w.s.sign(b)
	b.lacks(`id="pending"`, "待移除")

	w.login(b, demodata.Zhujian, exchange.AuditAdmin).open("/console/ledger?operator=" + id)
	b.wants("王芳（op-0861）")
	b.open("/console/rules")
	b.wants("不得查询")
	b.lacks("case_handler", "/console/rules/edit/")
}
