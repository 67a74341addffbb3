//go:build e2e

package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/matches"
)

const (
	matchItem = "civil/married-match"
	matchForm = "/console/matches/new/minzheng/married-match"
	matchRule = `rule: married-match
item: civil/married-match
provider: minzheng
to: [{dept: zhujian, matters: [000725001000], roles: [case_handler]}]
purposes: [housing-eligibility]
basis: [statutory_duty]
statute: ["公共租赁住房管理办法 第七条"]
fields: {name: exists}
limits: {batch: 4, matches: 4}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {name: exists}}
  - allow: {people: 4, views: {name: exists}}
  - deny: {people: 5, views: {name: exists}}
    because: roll_size
  - deny: {matches: 4, views: {name: exists}}
    because: matches
  - deny: {role: reviewer, views: {name: exists}}
    because: operator
`
	formulaName = "=1+测"
)

func registered() string {
	return fmt.Sprintf("%s,%s\n%s,%s\n", demo.Wife().ID, demo.WifeName, demo.Husband().ID, demo.HusbandName)
}

func (w workbench) writeRegister(rows string) {
	file := filepath.Join(w.NodeDir(demodata.Minzheng), "married.csv")
	text := []byte("id,name\n" + rows)
	must(0, os.WriteFile(file, text, 0o600))
	must(0, os.WriteFile(file+".sm3", fmt.Appendf(nil, "%x\n", gm.Emmansun().Sum(text)), 0o600))
	must(admin.ReloadSources().Call(w.t.Context(), w.Admin(w.t, demodata.Minzheng), admin.None{}))
}

// offerMatch gives civil affairs a register to match against, and lets housing's rolls out.
func (w workbench) offerMatch() {
	ctx := w.t.Context()
	cfg := w.Config(w.t, demodata.Minzheng)
	item := demodata.Catalogue(demodata.Minzheng)[0]
	item.Item = matchItem
	item.Title = "在婚人员比对"
	item.TitleEN = "Married people"
	item.About = []exchange.SubjectKind{exchange.Roll}
	item.NameField = ""
	item.MaterialType = ""
	item.Documents = nil
	item.Keywords = nil
	item.Fields = []exchange.CatalogueField{{Name: exchange.MatchField, Title: "姓名", TitleEN: "Name", Type: "text",
		Modes: []exchange.Mode{exchange.Exists}}}
	w.editFile(cfg.Catalogue, "[", "["+string(must(json.Marshal(item)))+",")
	w.writeRegister(registered())
	sources := "sources:\n"
	if len(cfg.Sources) == 0 {
		w.editFile(w.Site(demodata.Minzheng).Config, "", sources)
	}
	w.editFile(w.Site(demodata.Minzheng).Config, sources, sources+"  married: {tables: {dir: ., items: {"+matchItem+
		": {file: married.csv, about: roll, subject: id, fields: {name: name}}}}}\n")
	must(admin.PublishCatalogue().Call(ctx, w.Admin(w.t, demodata.Minzheng), admin.None{}))
	w.Sync(w.t, w.Running()...)

	must(0, os.WriteFile(filepath.Join(cfg.Rules, "married-match.yaml"), []byte(matchRule), 0o600))
	w.editFile(filepath.Join(w.Config(w.t, demodata.Zhujian).Rules, "restrictions.yaml"), "\nlimit:",
		"\nrolls: ["+matchItem+"]\nlimit:")
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		snapshot := must(admin.Snapshot().Call(ctx, w.Admin(w.t, dept), admin.SnapshotQuery{Rules: true}))
		must(0, w.Site(dept).SignRules(snapshot, w.Now()))
		must(admin.PublishRules().Call(ctx, w.Admin(w.t, dept), admin.None{}))
	}

	w.as(demodata.Zhujian, exchange.OwnerAdmin)
	w.b.open("/console/catalogue/minzheng/" + matchItem + "/apply")
	eval[bool](w.b, `[...document.querySelectorAll("[name=view], #purpose input")].every(e => e.checked = true)`)
	request := w.submitApplication()
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	w.b.open(request)
	w.b.fill("#document", "民函〔2026〕9号")
	w.b.click("#approve")
	w.s.sign(w.b)
	w.Sync(w.t, w.Running()...)
}

// matchRoll takes a township's roll to confirmed hits, under a supervisor of the department.
func matchRoll(w workbench) {
	defer failOnPanic(w.t)
	w.offerMatch()
	b := w.b
	rows := [][]string{{"身份证号", "姓名"}, {demo.Wife().ID, demo.WifeName}, {demo.Husband().ID, formulaName},
		{demo.Elder().ID, demo.ElderName}, {demo.Child().ID, demo.ChildName}, {"99010219", "测一"},
		{demo.Unmarried().ID, ""}, {demo.Wife().ID, demo.WifeName}}
	address := w.uploadRoll(rows)
	b.wants("有 2 行未送出", "7\t没有姓名", "<b>复核</b>")
	b.lacks("将被拒绝")
	b.inspectBoth("match-prepared")
	w.wantsSheet(address+"/not-sent", "行号|姓名|原因\n6|测一|公民身份号码不完整", "7||没有姓名\n")
	b.lacks("测一", demo.WifeName)
	w.wantsReport("#show-not-sent", "6\t测一\t公民身份号码不完整")
	w.wantsReport("#show-roll", demo.Elder().ID+"\t"+demo.ElderName)
	w.wantsSheet(address+"/roll", "|姓名\n")
	b.click("#sign")
	w.s.untilShown("#sign:enabled")
	w.s.inspectOffline("match-signer")
	w.s.sign(b, "全部 4 人", "〖在婚人员比对〗", "ZJ-MATCH")
	b.require("[data-state=prepared]")
	b.lacks(`id="sign"`)

	w.asClerk(demodata.Zhujian, townWitness) // at the same counter
	w.counterStatus("GET", address, http.StatusNotFound)
	w.counterStatus("GET", address+"/not-sent", http.StatusNotFound)
	w.counterStatus("GET", address+"/not-sent?page=1", http.StatusNotFound)
	w.counterStatus("POST", address+"/cancel", http.StatusNotFound)
	w.counterStatus("GET", matchForm, http.StatusNotFound)
	b.open("/console/matches")
	b.lacks(address, matchForm)

	w.superviseMatch(address)
	b.await(address+"?paused", "不得仅凭比对结果停发待遇")
	b.wants("在册\n1", "无法排除\n1", "不在册\n2", "只有经办人")
	w.wantsSheet(address+"/hits", "公民身份号码|姓名|", demo.Wife().ID+"|"+demo.WifeName+"|在册|2\n",
		demo.Husband().ID+"|"+formulaName+"|无法排除|3\n")
	b.lacks(demo.WifeName, demo.Wife().ID)
	w.wantsReport("#show-hits", demo.Wife().ID+"\t"+demo.WifeName+"\t在册\t2", formulaName+"\t无法排除")
	w.wantsSheet(address+"/not-sent", "6|测一|")
	b.open(address + "/hits?page=2")
	b.lacks(demo.WifeName)
	b.require(`a[href$="/hits?page=1"]`)
	w.counterStatus("GET", address+"/confirmed?page=1", http.StatusForbidden)
	w.counterStatus("POST", address+"/confirm", http.StatusForbidden)
	w.counterStatus("GET", address+"/confirmed", http.StatusForbidden)

	w.auditMatch(address)
	w.confirmHits(address)
	w.cancelMatch(w.workbook(rows, "名册"))
	w.exceedRule(w.workbook(append(rows, []string{strangers(w.t, 1)[0].ID, "测二"}), "名册"))

	w.wantsSheet(address+"/hits", demo.Wife().ID)
	must(w.Nodes[demodata.Zhujian].Components().Publisher.Suspend(w.t.Context(),
		admin.Suspension{Operators: []exchange.Operator{matchClerk}}))
	b.open(address + "/hits")
	b.require("#enter")
}

func (w workbench) fillMatch(number, file string) {
	w.b.open(matchForm)
	w.b.fill("#case", number)
	w.b.fill("#duty", "<b>复核</b>")
	w.b.fill("#supervisor", chiefClerk)
	w.b.choose("#file", file)
}

// uploadRoll gets past a clerk's slips, and returns the address of the match.
func (w workbench) uploadRoll(rows [][]string) string {
	b := w.b
	w.asClerk(demodata.Zhujian, matchClerk)
	b.click(`.menu a[href="/console/matches"]`)
	b.click(`a[href="` + matchForm + `"]`)
	b.wants("将得知名单上全部的号码和姓名")
	b.inspectBoth("match-new")
	mistake{"match_new", func(workbench) {}, "#upload", "notAfter", typed{"notAfter": "2999-01-01"}}.refuse(w)

	large := writeTemp(w.t, "large.csv", nil)
	must(0, os.Truncate(large, matches.MaxFile+1<<20))
	book := w.workbook(rows, "去年", "今年")
	for _, slip := range []struct{ file, at, text string }{
		{large, "#refusals", "超过 128 MB"},
		{writeTemp(w.t, "a.csv", []byte("身份证号,姓名\n"+demo.Wife().ID+",\n")), "#file-why", "没有姓名"},
		{writeTemp(w.t, "a.csv", []byte("身份证号,住址\n"+demo.Wife().ID+",东街\n")), "#nameColumn-why", "姓名"},
		{writeTemp(w.t, "a.csv", []byte("身份证号,姓名,状态\n"+demo.Wife().ID+",测一,2\n")), "#inForce-why", "状态:2"},
		{book, "#sheet-why", "工作表"},
	} {
		w.fillMatch("ZJ-MATCH", slip.file)
		b.click("#upload")
		if !strings.Contains(b.shownText(slip.at), slip.text) {
			w.t.Errorf("%s lacks %q:\n%s", slip.at, slip.text, b.text())
		}
	}
	b.inspect("match-refused")
	b.fill("#sheet", "今年")
	b.choose("#file", book)
	b.navigate(func() { b.doubleClick("#upload") })
	b.require("#sign")
	return eval[string](b, "location.pathname")
}

// superviseMatch has the supervisor find a match on their first page, and sign it.
func (w workbench) superviseMatch(address string) {
	w.asClerk(demodata.Zhujian, chiefClerk)
	w.b.click(`main a[href="` + address + `"]`)
	w.b.click("#sign")
	w.s.sign(w.b, "用名单进行数据比对")
}

// wantsReport follows a link of a match's page, finds texts in the report, and returns to the match.
func (w workbench) wantsReport(link string, texts ...string) {
	w.t.Helper()
	w.b.click(link)
	w.b.wants(texts...)
	if link == "#show-roll" { // all reports share the page, and changing the language reads it again
		w.b.inspectBoth("match-" + link[1:])
	} else {
		w.b.inspect("match-" + link[1:])
	}
	w.b.click(".crumb a")
}

// wantsSheet downloads a workbook and finds texts in it, with | between the cells.
func (w workbench) wantsSheet(address string, texts ...string) {
	w.t.Helper()
	status, body := w.fetch(w.b, "GET", address, nil)
	if status != http.StatusOK {
		w.t.Fatalf("%s has status %d:\n%s", address, status, body)
	}
	book := must(excelize.OpenReader(bytes.NewReader(body)))
	defer book.Close()
	var sheet string
	for _, row := range must(book.GetRows(book.GetSheetName(0))) {
		sheet += strings.Join(row, "|") + "\n"
	}
	for _, text := range texts {
		if !strings.Contains(sheet, text) {
			w.t.Errorf("%s lacks %q:\n%s", address, text, sheet)
		}
	}
}

func (w workbench) confirmHits(address string) {
	const button, fields = "[value=minzheng-marriage-01]", "#minzheng-marriage-01-fields"
	b := w.b
	w.asClerk(demodata.Zhujian, matchClerk)
	b.open(address)
	b.lacks("spouse_id_no", "photo")
	b.inspectBoth("match-done")
	b.click(button)
	b.require(fields + "-why")
	b.fill(fields+` [value="spouse_name value"]`, "")
	b.click(button)
	b.wants("等待" + chiefClerk)
	w.s.unlock(w.clerkKey(demodata.Zhujian, chiefClerk), passphraseOf(chiefClerk), b.base)
	w.s.sign(b, "逐人查询", "配偶姓名")
	b.await(address, "已答复 2 人")
	b.inspectBoth("match-confirmed")
	b.lacks(demo.HusbandName)
	w.wantsReport("#show-confirmed", demo.WifeName, "已取得记录", demo.HusbandName)
	w.wantsSheet(address+"/confirmed", "|配偶姓名\n", "|在册|2|已取得记录|", "|"+demo.HusbandName+"\n")

	b.unfold("#confirmation details")
	b.fill(fields+` [value="marital_status value"]`, "")
	b.click(button)
	w.s.sign(b, "逐人查询", "婚姻状况")
	b.await(address, "已答复 2 人")
	w.Sync(w.t, demodata.Zhujian)
	rows, _, err := w.Clients[demodata.Zhujian].Search(w.t.Context(),
		exchange.LedgerQuery{Case: "ZJ-MATCH", Kind: "access", Subject: demo.Wife().ID})
	var named []exchange.Operator
	for _, row := range rows {
		named = append(named, row.Supervisor)
	}
	// Newest first: the two confirmations, the result and the admission.
	if want := slices.Repeat([]exchange.Operator{chiefClerk}, 4); !slices.Equal(named, want) {
		w.t.Errorf("the accesses name the supervisors %q, want %q: %v", named, want, err)
	}
}

// auditMatch finds the match as an officer and as a person on the roll, who complains about it.
func (w workbench) auditMatch(address string) {
	b := w.b
	w.Sync(w.t, w.Running()...)
	w.login(b, demodata.Zhujian, exchange.AuditAdmin).open("/console/adminlog")
	b.wants("上传比对名单", "用名单进行数据比对", "查看或下载比对报表", path.Base(address)+" 未送出的行")
	b.wantsChinese()
	if n := strings.Count(b.text(), path.Base(address)+" 命中名单"); n != 3 {
		w.t.Errorf("%d reads of the hits are recorded, want one download and two pages:\n%s", n, b.text())
	}
	b.await("/console/flags?rule=children", "共 4 行，其中 1 行")
	b.open("/console/ledger?case=ZJ-MATCH")
	b.wants("4 人的名单", "比对准入", "比对结果")
	b.inspectBoth("match-rows")
	b.click(".rows .when a")
	b.wants("沿用准入时的签名")
	b.lacks(`id="reveal"`)
	b.inspectBoth("match-entry")
	w.login(b, demodata.Minzheng, exchange.AuditAdmin).open("/console/ledger")
	b.fill("#q", demo.Husband().ID)
	b.click("#search")
	b.wants("名单已获准比对", "该当事人在册或无法排除")
	b.inspectBoth("match-person")

	b.open(w.Portal + "/login")
	b.fill("#subject", demo.Husband().ID)
	b.click("#demo")
	b.open(w.Portal + "/accesses")
	b.unfold("article details")
	b.wants("已准予比对", "与另外 3 人", "这只是线索")
	b.inspect("match-portal")
	b.click(".alike a")
	b.inspectBoth("match-complaint")
	b.click("#logout")
	c := &city{world: w.world}
	person := c.session(fields{"method": "demo", "subject": demo.Elder().ID})
	access := data[citizen.AccessList](c, person, "/accesses", nil).Accesses[0]
	if access.Roll != 4 || access.Hit {
		w.t.Errorf("an absent person's latest access is %+v, want the admission", access)
	}
	filed := data[citizen.Complaint](c, person, "/accesses/"+access.ID+"/complaint", fields{"text": "我不是租户"})
	w.login(b, demodata.Renshe, exchange.SecurityAdmin).open("/console/complaints/" + filed.ID)
	b.wants("我不是租户")
}

// startMatch has both officers sign a roll. The supervisor stays logged in.
func (w workbench) startMatch(number, file string, shown ...string) (address string) {
	w.asClerk(demodata.Zhujian, matchClerk)
	w.fillMatch(number, file)
	w.b.click("#upload")
	w.b.wants(shown...)
	address = eval[string](w.b, "location.pathname")
	w.b.click("#sign")
	w.s.sign(w.b)
	w.superviseMatch(address)
	return address + "?paused"
}

// cancelMatch ends a match that waits because the holder's export is empty.
func (w workbench) cancelMatch(file string) {
	w.writeRegister("")
	defer w.writeRegister(registered())
	w.b.await(w.startMatch("ZJ-CANCELLED", file), "节点会继续重试")
	w.b.inspectBoth("match-waiting")
	w.b.confirm("#cancel")
	w.b.wants("已取消", "没有结果")
	w.b.click("#show-not-sent")
	w.b.wants("6\t—\t公民身份号码不完整") // the name is deleted with the roll
}

func (w workbench) exceedRule(file string) {
	b := w.b
	b.await(w.startMatch("ZJ-DENIED", file, "本次比对将被拒绝"), "名单人数超过规则允许的上限")
	b.inspectBoth("match-denied")
	w.asClerk(demodata.Zhujian, matchClerk)
	b.open("/console/matches")
	b.inspectBoth("matches")
	if n := strings.Count(b.text(), "ZJ-MATCH"); n != 1 {
		w.t.Errorf("a double click has made %d matches", n)
	}
}
