//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
)

// showsDecisions finds the requester's verdict and suspension on the pages of both parties.
func showsDecisions(w world, b *tab, entry uint64) {
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		w.login(b, dept, exchange.AuditAdmin)
		for name, address := range map[string]string{"entry": fmt.Sprint("entries/", entry), "flags": "flags?state=all",
			"operator": "operators?department=zhujian&operator=op-0417", "report": "report",
			"flag": "flags/" + w.awaitFlag(dept)} {
			b.await("/console/"+address, "结论：违规使用")
			b.wants("经办人被暂停")
			b.lacks("与任何办件都无关", "查询与工作无关的人", "未经验证")
			if b.has(".decisions a") != (dept == demodata.Zhujian) {
				b.t.Errorf("%s at %s: only the requester should have a link to the review", name, dept)
			}
			if dept == demodata.Minzheng && name == "flag" {
				b.wants("本节点已验证签名")
				b.inspect("decided-" + name)
			}
		}
	}
	b.open("/console/operators?operator=op-0417")
	b.wants("现已暂停")
	b.open("/console/operators?operator=op-0502")
	b.lacks("现已暂停", "违规使用")
}

// listsLoginsAndActs reads what TestReviewCase has done, as the audit administrator.
func listsLoginsAndActs(w world, b *tab, subject exchange.Subject) {
	for range 7 {
		w.fetch(b, "POST", "/console/login", url.Values{"code": {"WRONG-CODE"}})
	}
	w.fetch(b, "GET", "/console/watchlist", nil)
	w.fetch(b, "POST", "/console/signatures/"+subject.ID+"/cancel", nil)
	b.open("/console/adminlog")
	b.lacks(subject.ID, "WRONG-CODE", "与任何办件都无关")
	b.inspect("adminlog")
	b.wants("发起核查")
	for query, texts := range map[string][]string{
		"kind=login&outcome=refused":                    {"身份不明", "一小时内 7 次"},
		"kind=login&who=OWNER":                          {"以密钥申请登录", "登录控制台"},
		"kind=console&outcome=refused&who=audit":        {"打开关注名单页面"},
		"kind=console&outcome=failed&who=security":      {"办理核查"},
		"kind=signature&outcome=succeeded&who=security": {"暂停经办人", string(clerk)},
		"kind=signature&outcome=failed&who=owner":       {"核查结论"},
		"who=system":                    {"没有符合条件的事件"},
		"to=2020-01-01":                 {"没有符合条件的事件"},
		"from=2020-01-02&to=2020-01-01": {"起始时间晚于截止时间"},
	} {
		b.open("/console/adminlog?" + query)
		b.wants(texts...)
	}
	w.login(b, demodata.Renshe, exchange.AuditAdmin).click("#logout")
	w.login(b, demodata.Renshe, exchange.AuditAdmin).open("/console/adminlog?kind=logout")
	b.wants("退出控制台")
}

// review opens one review of a search with two operators.
func (tr traffic) review(b *tab) {
	tr.login(b, demodata.Zhujian, exchange.AuditAdmin)
	var addresses [2]string
	for i := range addresses {
		b.open("/console/ledger?item=婚姻")
		b.click("#review-search")
		addresses[i] = eval[string](b, "location.pathname")
	}
	b.wantsRows(14)
	b.require(`#operator [value="op-0417"]`)
	b.require(`#operator [value="op-0502"]`)
	if addresses[0] != addresses[1] {
		b.t.Errorf("one search has two reviews: %v", addresses)
	}
	for kind, refusal := range map[string]string{"view": "涉及您本人的行为", "roster": "没有这些条目的明细"} {
		b.open("/console/ledger?kind=" + kind)
		b.click("#review-search")
		b.wants(refusal)
	}
}

// addNightShift puts two more case handlers on the housing roster, before its node starts.
func addNightShift(w world) {
	site := w.Site(demodata.Zhujian)
	text, readErr := os.ReadFile(site.Config)
	changed := strings.Replace(string(text), "operators:\n",
		"operators:\n- {id: night-1, role: case_handler}\n- {id: night-2, role: case_handler}\n", 1)
	snapshot, err := governance.GenesisSnapshot(w.Config(w.t, demodata.Zhujian).Genesis)
	if err := errors.Join(readErr, err, os.WriteFile(site.Config, []byte(changed), 0o600),
		site.SignRoster(nil, snapshot, time.Now())); err != nil {
		w.t.Fatal(err)
	}
}

// ranksFlags raises night flags after a serious one. The holder's Today page must not let them bury it.
func ranksFlags(w world, b *tab, people []exchange.Subject) {
	for i, operator := range []exchange.Operator{"night-1", "night-2"} {
		w.lookUp(operator, people[i], exchange.Case("ZJ-NIGHT-"+operator))
	}
	w.login(b, demodata.Minzheng, exchange.SecurityAdmin).await("/console/", "非工作时间查询：2 条待处理")
	b.require("#tasks li:first-child .serious")
	if strings.Contains(b.text(), "night-1") {
		b.t.Errorf("a routine flag has a line of its own:\n%s", b.text())
	}
	b.inspect("today-ranked")
	b.click("#tasks li:last-child .routine + a")
	b.wants("待处理 2", "night-1", "night-2")
}
