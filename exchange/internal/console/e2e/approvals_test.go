//go:build e2e

package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/policy/rule"
)

const (
	approvalsPage = "/console/approvals"
	rulesPage     = approvalsPage + "/changes/rules"
	rosterPage    = approvalsPage + "/changes/roster"
)

func TestApprovals(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	w := newWorld(t)
	for _, role := range []exchange.AdminRole{exchange.AuditAdmin, exchange.SystemAdmin} {
		w.login(b, demodata.Minzheng, role)
		for _, address := range []string{approvalsPage, rulesPage, approvalsPage + "/shares/x"} {
			if b.open(address); b.status() != 403 {
				t.Errorf("%s gets %d for %s", role, b.status(), address)
			}
		}
	}
	s := w.loginWithSigner(b, demodata.Minzheng, exchange.OwnerAdmin)
	b.open(approvalsPage)
	b.wants("没有待办理的共享申请", "没有变更")
	answerShares(w, b, s)
	signRules(w, b, s)
	signRoster(w, b, s)
}

// requestShare has a department ask civil affairs for marriage records, and returns the request's page.
func (w world) requestShare(by exchange.Dept) string {
	w.t.Helper()
	info, err := w.Nodes[by].Components().Publisher.Share(w.t.Context(), governance.ShareAct{Kind: "request",
		Document: "函〔2026〕12号",
		Wanted: &governance.CharterGrant{Provider: demodata.Minzheng, Requester: by, Item: demodata.MarriageRecord,
			Views: []string{"marital_status:value", "spouse_id_no:compare"}, Scenario: "<b>资格审核</b>",
			Purposes: []exchange.Purpose{demodata.StoryPurpose}, Basis: "社会救助暂行办法 第五十八条",
			From: time.Now(), To: time.Now().AddDate(1, 0, 0)}})
	if err != nil {
		w.t.Fatal(err)
	}
	w.Sync(w.t)
	return approvalsPage + "/shares/" + info.ID
}

// pause stops the waiting page from reloading.
func (b *tab) pause() {
	b.t.Helper()
	b.until(`location.search === "?paused" && document.querySelector("#continue") ||
		void (location.search === "?paused" || (location.search = "?paused"))`)
}

func answerShares(w world, b *tab, s signerTab) {
	approved, refused := w.requestShare(demodata.Renshe), w.requestShare(demodata.Gongan)
	b.open("/console/")
	b.require(`a[href="` + approved + `"]`)
	b.open(approvalsPage)
	b.wants("婚姻登记信息", "截止")
	b.inspectBoth("approvals")
	b.open(approved)
	b.wants("<b>资格审核</b>", "婚姻状况\t原值", "函〔2026〕12号", "个工作日")
	b.inspectBoth("share")

	b.fill("#document", "民函〔2026〕7号")
	b.click("#approve")
	s.untilShown("#sign")
	s.inspectOffline("signer-statement")
	s.press("#decline")
	b.untilShown("#back") // the waiting page reloads itself
	b.wants("没有任何改动")
	b.click("#back")
	b.wantsValue("#document", "民函〔2026〕7号")
	b.click("#approve")
	b.pause()
	b.inspectBoth("signature")
	b.click("#cancel")
	s.untilShown("#empty")
	b.wants("待答复")
	b.wantsValue("#document", "民函〔2026〕7号")
	b.open(refused)
	b.wantsValue("#document", "")
	for field, button := range map[string]string{"#document": "#agree", "#missing": "#ask", "#reason": "#refuse",
		"#article": "#refuse"} {
		b.fill("#reason", "无关")
		b.fill("#article", "第一条")
		b.fill(field, "号"+demo.Husband().ID)
		b.click(button)
		b.wants("文字中含有身份证号码")
		b.wantsValue(field, "号"+demo.Husband().ID)
	}

	b.open(approved)
	b.click("#approve")
	s.sign(b, b.base, "同意并开通", "民函〔2026〕7号", "(renshe)", "<b>资格审核</b>", "婚姻状况：原值")
	b.wants("已开通", "同意共享", "签名：业务负责人 owner")
	b.lacks(`id="approve"`)

	b.open(refused)
	b.fill("#missing", "请提供\n使用人员范围")
	b.click("#ask")
	s.sign(b, "请提供 使用人员范围")
	b.wants("等待需求部门补充材料")
	b.lacks(`id="approve"`, `id="ask"`)
	b.fill("#reason", "与履职无关")
	b.fill("#article", " ")
	b.click("#refuse")
	b.wants("请填写")
	b.fill("#article", "政务数据共享条例 第二十一条")
	b.click("#refuse")
	s.sign(b, "不予共享", "与履职无关", "第二十一条")
	b.wants("不予共享", "与履职无关", "法律依据：政务数据共享条例 第二十一条")
}

// edit replaces a text in one of the files of the civil affairs node.
func (w world) edit(name, old, text string) {
	w.t.Helper()
	path := filepath.Join(w.NodeDir(demodata.Minzheng), name)
	content, err := os.ReadFile(path)
	if err == nil && !strings.Contains(string(content), old) {
		err = errors.New(path + " lacks " + old)
	}
	if err == nil {
		err = os.WriteFile(path, []byte(strings.Replace(string(content), old, text, 1)), 0o600)
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w world) standing() governance.Snapshot {
	w.t.Helper()
	s, err := w.Nodes[demodata.Minzheng].Components().Publisher.RuleSnapshot(w.t.Context())
	if err != nil {
		w.t.Fatal(err)
	}
	return s
}

// signAsCLI signs the changed rules as xinqiao policy sign does.
func (w world) signAsCLI(role exchange.AdminRole) {
	w.t.Helper()
	path, passphrase := w.keyOf(demodata.Minzheng, role)
	keys, err := keyring.Open(path, []byte(passphrase), gm.Emmansun())
	if err != nil {
		w.t.Fatal(err)
	}
	list, err := governance.Signings(gm.Emmansun(), demodata.Minzheng, filepath.Join(w.NodeDir(demodata.Minzheng),
		"rules"),
		w.standing(), time.Now(), time.Now().AddDate(0, 6, 0))
	if err != nil || len(list) != 1 {
		w.t.Fatalf("%d bundles to sign: %v", len(list), err)
	}
	if err := list[0].Sign(keys); err != nil {
		w.t.Fatal(err)
	}
}

func (w world) wantsVersion(kind rule.Kind, want uint64) {
	w.t.Helper()
	if held := w.standing().Rules.Bundles[kind]; held.Serial != want || held.Content == nil {
		w.t.Fatalf("the ledger has version %d of the %s, want a valid version %d", held.Serial, kind, want)
	}
}

func signRules(w world, b *tab, s signerTab) {
	const file = "rules/civil-marriage-record.yaml"
	w.edit(file, "retain: P30D", "retain: soon")
	b.open(rulesPage)
	b.wants("文件有误", "civil-marriage-record.yaml")
	b.lacks(`id="sign"`)

	// The files change after the officer has read them: before the click, and before the signature.
	w.edit(file, "retain: soon", "retain: P20D")
	b.open(rulesPage)
	w.edit(file, "P20D", "P21D")
	b.click("#sign")
	b.wants("内容已发生变化", "21 天")
	b.click("#sign")
	w.edit(file, "P21D", "P22D")
	s.sign(b, "保存期限：21")
	b.wants("内容已发生变化")
	b.click("#back")

	b.unfold("#exact")
	b.wants("retain: P30D", "retain: P22D", "改动后的规则允许什么")
	b.inspectBoth("change")
	b.click("#sign")
	s.untilShown("#sign")
	s.inspectOffline("signer-rules")
	changed := eval[[]string](s.tab,
		`[...document.querySelectorAll("del, ins")].map(e => e.tagName + " " + e.textContent)`)
	if !slices.Equal(changed, []string{"DEL 保存期限：30 天", "INS 保存期限：22 天", "DEL retain: P30D", "INS retain: P22D"}) {
		w.t.Errorf("the signer shows the changes %q", changed)
	}
	s.wants("修改 1 项", "〗 (civil/marriage-record)", "不在签名范围内")
	eval[bool](s.tab, `document.querySelector(".exact > summary").click(), true`)
	s.sign(b, "retain: P22D")
	b.wants("业务负责人 owner 已签名")
	b.lacks(`id="sign"`)
	w.wantsVersion(rule.KindRules, 1)

	// The command line signs second, and the console publishes.
	w.signAsCLI(exchange.SecurityAdmin)
	b.open(rulesPage)
	b.click("#sign")
	b.wants("第 2 版已发布")
	w.wantsVersion(rule.KindRules, 2)

	// The command line signs first.
	w.edit(file, "P22D", "P23D")
	w.signAsCLI(exchange.SecurityAdmin)
	b.open(rulesPage)
	b.click("#sign")
	s.sign(b, "保存期限：23")
	b.wants("第 3 版已发布")
	w.wantsVersion(rule.KindRules, 3)
}

func signRoster(w world, b *tab, s signerTab) {
	if _, err := w.Site(demodata.Minzheng).Suspend(w.t.Context(), w.HTTP, exchange.AuditAdmin,
		admin.Suspension{Operators: []exchange.Operator{clerk}}); err != nil {
		w.t.Fatal(err)
	}
	b.open("/console/")
	b.lacks(rosterPage) // nobody is urged to lift a suspension

	w.edit("node.yaml", "op-0502", "op-0777")
	b.open(rosterPage)
	b.wants("新增", "op-0777", "移除", "op-0502")
	b.lacks("指纹", "解除暂停", string(clerk))
	b.inspectBoth("roster")
	b.wantsUnclipped()
	b.click("#sign")
	s.untilShown("#sign")
	s.inspect("signer-roster")
	s.sign(b, "新增 1 项", "op-0777", "可以担任 〖", "op-0502")

	w.switchUser(s, b, demodata.Minzheng, exchange.SecurityAdmin)
	b.click(`a[href="` + rosterPage + `"]`)
	b.click("#sign")
	s.sign(b, "op-0777")
	b.wants("第 2 版已发布")
	w.wantsVersion(rule.KindRoster, 2)
}
