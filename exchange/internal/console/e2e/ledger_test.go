//go:build e2e

package e2e

import (
	"encoding/csv"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/verify"
)

// traffic is the accesses that TestLedgerPages reads: 14 in all, of which 12 are about strangers and 1 is denied.
type traffic struct {
	world
	consented, denied uint64
}

func newTraffic(w world) traffic {
	w.t.Helper()
	view := exchange.View{Field: "marital_status", Mode: exchange.Value}
	consent, err := w.Clients[demodata.Zhujian].Register(w.t.Context(), "first-consent", exchange.ConsentForm{
		Covered: exchange.Covered{Provider: demodata.Minzheng, Subject: demo.Wife(), Matter: demo.StoryMatter,
			Case:     "000417",
			Purposes: []exchange.Purpose{demodata.StoryPurpose}, NotAfter: time.Now().Add(72 * time.Hour), MaxReads: 5,
			Views: []exchange.ItemView{{Item: demodata.MarriageRecord, View: view}}},
		Channel: "window", Officers: []exchange.Operator{clerk, "op-0502"}, Notice: demo.ShownNotice(),
		Evidence: demo.NewScan()})
	if err != nil {
		w.t.Fatal(err)
	}
	tr := traffic{world: w, consented: w.ask(clerk, demo.Wife(), "000417", consent.ID).Receipt.Index}
	tr.denied = w.ask("op-0502", demo.Wife(), "ZJ-2", "").Receipt.Index
	for _, s := range strangers(w.t, 12) {
		w.lookUp(clerk, s, "ZJ-3")
	}
	w.Sync(w.t, w.Running()...)
	return tr
}

func TestLedgerPages(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	w := newWorld(t)
	w.login(b, demodata.Zhujian, exchange.AuditAdmin)
	for address, empty := range map[string]string{"/console/ledger": "还没有任何访问记录", "/console/operators": "没有访问",
		"/console/report": "没有访问", "/console/": "目前没有待您处理的事项"} {
		b.open(address)
		b.wants(empty)
	}
	b.await("/console/report", "未发现问题。以下 7 项检查均已完成")
	b.wants("当月没有产生预警", "预警规则包括：", "台账核验通过")
	b.inspectBoth("report-clean")
	tr := newTraffic(w)
	for _, job := range []struct {
		name string
		run  func(*tab)
	}{{"today", tr.today}, {"search", tr.search}, {"why", tr.why}, {"reveal", tr.reveal}, {"person", tr.person},
		{"operator", tr.operator}, {"export", tr.export}, {"report", tr.report}, {"keyboard", tr.keyboard},
		{"roles", tr.roles}, {"review", tr.review}, {"suspended", tr.suspended}} {
		t.Run(job.name, func(sub *testing.T) {
			b.t = sub
			defer func() { b.t = t }()
			job.run(b)
		})
	}
}

func (b *tab) rows() int { return eval[int](b, `document.querySelectorAll(".rows td.when").length`) }

func (b *tab) wantsRows(n int) {
	b.t.Helper()
	if got := b.rows(); got != n {
		b.t.Errorf("%s has %d rows, want %d:\n%s", eval[string](b, "location.href"), got, n, b.text())
	}
}

// followCounts opens every link that matches, and compares the number that it shows with the rows behind it.
func (b *tab) followCounts(selector string) (sum int) {
	b.t.Helper()
	links := eval[[]struct {
		Address string
		Count   int
	}](b, `[...document.querySelectorAll(`+quote(selector)+`)].map(a => ({Address: a.getAttribute("href"),
		Count: Number((a.closest("svg") ? a.ariaLabel.match(/：(\d+)/) :
			(a.querySelector("span")?.innerText.match(/^(\d+)$/) ?? a.innerText.match(/(\d+)/)))[1])}))`)
	if len(links) == 0 {
		b.t.Errorf("the page has no %s", selector)
	}
	here := eval[string](b, "location.href")
	for _, link := range links {
		b.open(link.Address)
		b.wantsRows(link.Count)
		sum += link.Count
	}
	b.open(here)
	return sum
}

func (b *tab) searchFor(text string) {
	b.t.Helper()
	b.open("/console/ledger")
	b.fill("#q", text)
	b.click("#search")
}

func (tr traffic) today(b *tab) {
	b.open("/console/")
	b.wants("本节点可用")
	b.followCounts(".totals a")
	if got := b.followCounts(".chart:last-child .plot a"); got != 14 {
		b.t.Errorf("the chart of 30 days has %d accesses, want 14", got)
	}
	b.inspectBoth("today")
}

func (tr traffic) search(b *tab) {
	b.open("/console/ledger")
	b.wantsRows(14)
	b.wants(audit.Mask(demo.Wife().ID), audit.Mask(strangers(b.t, 1)[0].ID), "法定职责", "本人同意", "未提供")
	b.lacks(demo.Wife().ID)
	if n := eval[int](b, `new Set([...document.querySelectorAll(".alias")].map(e => e.parentNode.firstChild.innerText +
		e.innerText)).size`); n != 13 {
		b.t.Errorf("the rows look like %d subjects, want 13", n)
	}
	for _, size := range [][2]int64{{375, 667}, {1366, 600}} {
		b.do(chromedp.EmulateViewport(size[0], size[1]))
		if !eval[bool](b, `document.querySelector(".rows td.when").getBoundingClientRect().bottom <= innerHeight`) {
			b.t.Errorf("the first row is not on the first screen of %v", size)
		}
	}
	b.inspectBoth("search")
	if got := b.followCounts(".plot a"); got != 14 {
		b.t.Errorf("the histogram has %d accesses, want 14", got)
	}
	b.followCounts(".counts li a")
	tr.steer(b)
	for text, rows := range map[string]int{"民政": 14, " 住建局 ": 14, "civil affairs": 14, "税务": 0, "婚姻登记信": 14,
		"op-0502": 1, "ＺＪ－３": 12, "000417": 1, "OP-0502": 1, "zj-3": 12, "民政 婚姻登记信 op-0502": 1,
		"民政 婚姻": 14, "marriage op-0417": 13, "婚姻 登记": 14, "公安 民政": 14, "公安 税务": 0, "登记": 14, "资格": 14,
		"户籍 婚姻": 14, "公安 婚姻": 0, "security": 0} {
		b.searchFor(text)
		b.wantsRows(rows)
	}
	b.searchFor("民政 婚姻")
	b.wants("婚姻登记信息", " 或 ")
	b.open("/console/ledger?item=婚姻")
	b.fill("#operator", "op-0502")
	b.click("#apply")
	b.wantsRows(1)
	b.open("/console/ledger?department=民政&outcome=denied")
	b.wantsRows(1)
	b.click(".chips li:nth-child(2) a")
	b.wantsRows(14)
	b.searchFor("<b>nobody</b>")
	b.wants("没有名为“<b>nobody</b>”的")
	b.fill("#q", fmt.Sprint("＃", tr.denied))
	b.click("#search")
	b.wants("查询被拒绝")
	_, _ = chromedp.Run(b.ctx, chromedp.Evaluate[bool]("history.back(), true")) // the page may leave before it replies
	b.until(`document.body.innerText.includes("没有名为")`)
	b.searchFor(demo.Wife().ID[:17])
	b.wants("这不是身份证号")
	b.open("/console/ledger")
	b.fill("#from", "2026-03-02")
	b.fill("#to", "2026-03-01")
	b.click("#apply")
	if b.wants("起始时间晚于截止时间"); b.status() != http.StatusBadRequest || eval[string](b, "from.value") != "2026-03-02" {
		b.t.Errorf("a reversed range has status %d, or the form lost it", b.status())
	}
	b.inspect("search-refused")
}

// steer narrows and sorts a search without its form.
func (tr traffic) steer(b *tab) {
	b.open("/console/ledger")
	b.click(`.presets a[href$="last-7-days"]`)
	b.wants("期间：最近 7 天", "本次检索的链接", "无论导出多少条，都可能触发预警")
	b.click(`.counts a[href*="department=minzheng"]`)
	b.followCounts(".counts li a")
	operators := `[...document.querySelectorAll(".rows .who a")].map(a => a.innerText)`
	for _, last := range []exchange.Operator{"op-0502", clerk} {
		b.click(`th:nth-child(2) a`)
		if got := eval[[]string](b, operators); len(got) != 14 || !strings.Contains(got[13], string(last)) {
			b.t.Errorf("sorted by operator, the list does not end with %s: %q", last, got)
		}
	}
	b.inspectBoth("search-sorted")
	b.click(`th:first-child a`)
	b.click(".rows .when a")
	b.wants(fmt.Sprint("条目 ", tr.consented))
	b.navigate(func() { b.do(chromedp.KeyEvent("/")) })
	b.until(`document.activeElement.id === "q"`)
	eval[bool](b, "document.activeElement.blur(), true")
	if eval[bool](b, `document.body.dispatchEvent(new KeyboardEvent("keydown",
		{key: "/", bubbles: true, cancelable: true}))`) {
		b.t.Error("the slash would be typed into the box")
	}
	b.navigate(func() { b.do(chromedp.KeyEvent("last 7 days denied\r")) })
	b.wantsRows(1)
	for text, rows := range map[string]int{"最近7天民政被拒绝的查询": 1, "2020-12": 0, "查无办件 op-0417": 13,
		"op-0502，婚姻": 1} {
		b.searchFor(text)
		b.wantsRows(rows)
	}
	for text, why := range map[string]string{"2026-13": "不是有效的日期", "op-0417 op-0502": "一次只能检索一名经办人",
		"op-0417 xyz": "没有名为“xyz”", audit.Mask(demo.Wife().ID): "脱敏号码"} {
		b.searchFor(text)
		b.wants(why)
	}
}

func (tr traffic) why(b *tab) {
	b.await(fmt.Sprint("/console/entries/", tr.consented), "存证成立")
	b.wants("查询获准：已取得当事人的同意", "在窗口书面作出", "op-0417、op-0502", "个人信息查询告知书", "办件编号：000417",
		"可以看到", "minzheng-marriage-01", "使用场景", "住房保障资格核定")
	b.lacks(demo.Wife().ID)
	b.inspectBoth("entry-consent")
	b.open(fmt.Sprint("/console/entries/", tr.denied))
	b.wants("查询被拒绝", "请求中没有同意书", "如何处理")
	b.inspectBoth("entry-denied")
	b.open("/console/ledger?case=ZJ-3")
	b.click(".rows .when a")
	b.wants("履行法定职责", "由需求部门自行登记", "公共租赁住房管理办法 第七条", "审核申请人的婚姻状况")
	b.inspect("entry-duty")

	tr.login(b, demodata.Minzheng, exchange.AuditAdmin).open(fmt.Sprint("/console/entries/", tr.consented))
	b.wants("个人信息查询告知书", "op-0417、op-0502", "minzheng-marriage-01")
	tr.login(b, demodata.Gongan, exchange.AuditAdmin).open(fmt.Sprint("/console/entries/", tr.consented))
	b.wants("本节点没有该条目的明细")
	b.lacks("op-0417", audit.Mask(demo.Wife().ID))
	for address, rows := range map[string]int{"/console/ledger": 0, "/console/ledger?scope=all": 14} {
		b.open(address)
		b.wantsRows(rows)
	}
	b.base = tr.Site(demodata.Zhujian).URL
}

func (tr traffic) reveal(b *tab) {
	b.open(fmt.Sprint("/console/entries/", tr.consented))
	b.fill("#reason", " 查 ")
	b.click("#reveal")
	b.wants("请填写理由")
	b.lacks(demo.Wife().ID)
	b.inspect("reveal-refused")
	b.fill("#reason", "核实投诉人"+demo.Elder().ID)
	b.click("#reveal")
	b.wants("不要写入身份证号")
	b.fill("#reason", "核实投诉 <i>42</i>")
	b.click("#reveal")
	b.wants(demo.Wife().ID)
	b.open(fmt.Sprint("/console/entries/", tr.denied))
	b.lacks(demo.Wife().ID)
	b.await("/console/ledger?kind=view&operator=audit", "核实投诉 <i>42</i>")
	if n := strings.Count(eval[string](b, `document.querySelector(".rows").innerText`), "显示完整号码"); n != 1 {
		b.t.Errorf("%d reveals are recorded, want 1", n)
	}
	b.inspect("search-reads")
}

func (tr traffic) person(b *tab) {
	id := demo.Wife().ID
	b.searchFor(id[:6] + " " + strings.ToLower(id[6:]))
	b.wants("访问共 2 条", "本页看不到什么", "其他部门之间的查询")
	b.lacks(id)
	if address := eval[string](b, "location.href"); strings.Contains(address, id) {
		b.t.Errorf("the address %s has the identity number", address)
	}
	b.click(".timeline a")
	eval[bool](b, "history.back(), true")
	b.until(`location.pathname === "/console/person" && document.querySelector("#limits")`)
	b.wants("访问共 2 条")
	b.inspectBoth("person")
	b.click("#table")
	b.wantsRows(2)
	b.open(fmt.Sprint("/console/entries/", tr.denied))
	b.click("#timeline")
	b.wants("访问共 2 条")
	b.searchFor(demo.Elder().ID)
	b.wants("这不表示其他部门也没有查询过")
}

func (tr traffic) operator(b *tab) {
	b.open("/console/operators")
	b.followCounts("td.num a")
	b.inspectBoth("operators")
	b.click("tbody a")
	b.wants("经办人 op-0417", "同事中位数（1 人）")
	if got := eval[string](b,
		`document.querySelector(".subjects_per_case-row").innerText`); !slices.Equal(strings.Fields(got)[1:],
		[]string{"偏高", "6.5", "—", "1.0"}) {
		b.t.Errorf("subjects per case: %q", got)
	}
	b.followCounts(".ranking a")
	b.inspectBoth("operator")
}

func (tr traffic) export(b *tab) {
	b.searchFor("op-0417")
	_, file := tr.fetch(b, "GET", eval[string](b, `csv.getAttribute("href")`), nil)
	text, marked := strings.CutPrefix(string(file), "\uFEFF")
	records, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || !marked || len(records) != 14 || !strings.Contains(text,
		"\r\n") || strings.Contains(text, demo.Wife().ID) {
		b.t.Fatalf("%v:\n%s", err, file)
	}
	for column, want := range map[string]string{"办件编号": "000417\t", "当事人": audit.Mask(demo.Wife().ID) + "\t",
		"授权依据": "本人同意", "结果": "准予", "经办人": "op-0417"} {
		if got := records[13][slices.Index(records[0], column)]; got != want {
			b.t.Errorf("column %s is %q, want %q", column, got, want)
		}
	}
	address := eval[string](b, `evidence.form.getAttribute("action")`)
	if status, _ := tr.fetch(b, "POST", address, nil); status != http.StatusBadRequest {
		b.t.Errorf("evidence without a reason has status %d", status)
	}
	_, file = tr.fetch(b, "POST", address, url.Values{"reason": {"=移送纪检"}})
	raw, err := os.ReadFile(filepath.Join(tr.Dir, "trust.json"))
	if err != nil {
		b.t.Fatal(err)
	}
	trust, err := verify.ParseTrust(raw)
	if err != nil {
		b.t.Fatal(err)
	}
	if report, err := verify.Run(file, trust, rejudge.New()); err != nil || len(report.Entries) != 13 {
		b.t.Errorf("the evidence: %v\n%s", err, report.Text("en"))
	}
	b.await("/console/flags?rule=bulk-reveals", "14 次查看") // 13 subjects in the file, and the earlier reveal
	b.await("/console/ledger?kind=view&operator=audit", "=移送纪检")
	if _, file = tr.fetch(b, "GET", eval[string](b, `csv.getAttribute("href")`), nil); !strings.Contains(string(file),
		",audit,显示完整号码,所查条目 ") || !strings.Contains(string(file), "理由： =移送纪检") {
		b.t.Errorf("the list of reads lacks the reveal:\n%s", file)
	}
}

func (tr traffic) report(b *tab) {
	b.open(fmt.Sprint("/console/entries/", tr.denied)) // its month, in case that has just ended
	b.open("/console/report?month=" + eval[string](b, `document.querySelector("time").innerText.slice(0, 7)`))
	b.wants("数据共享安全月报", "婚姻登记", "op-0417", "最常见的拒绝理由", "编制人")
	b.wants("项需要关注", "批量查询", "台账核验通过", "14 次查询中，有 14 次查无办件", "当月没有记录的统计")
	b.followCounts(`.totals a, .report .two:first-of-type .ranking a, .findings a[href^="/console/ledger"]`)
	b.inspectBoth("report")
	pdf, err := chromedp.Call(b.ctx, page.PrintToPDF, page.PrintToPDFParams{PreferCSSPageSize: new(true)})
	if pages := strings.Count(string(pdf.Data), "/Type /Page\n"); err != nil || pages < 1 || pages > 2 {
		b.t.Errorf("the printed report has %d pages: %v", pages, err)
	}
	if dir := os.Getenv("XINQIAO_SCREENSHOTS"); dir != "" {
		_ = os.WriteFile(filepath.Join(dir, "report.pdf"), pdf.Data, 0o644)
	}
	for _, month := range []string{"2999-01", "december"} {
		b.open("/console/report?month=" + month)
		b.wants("请输入不晚于")
	}
}

func (tr traffic) suspended(b *tab) {
	who := admin.Suspension{Operators: []exchange.Operator{clerk}}
	if _, err := tr.Site(demodata.Zhujian).Suspend(b.t.Context(), tr.HTTP, exchange.SecurityAdmin, who); err != nil {
		b.t.Fatal(err)
	}
	denied := tr.lookUp(clerk, demo.Wife(), "ZJ-4").Receipt.Index
	tr.login(b, demodata.Minzheng, exchange.AuditAdmin).await(fmt.Sprint("/console/entries/", denied), "当时已被暂停")
}

// keyboard searches and opens a row with Tab and Enter alone.
func (tr traffic) keyboard(b *tab) {
	tabTo := func(selector string) {
		for presses := 0; !eval[bool](b, "document.activeElement.matches("+quote(selector)+")"); presses++ {
			if presses > 60 {
				b.t.Fatalf("Tab does not reach %s", selector)
			}
			b.do(chromedp.KeyEvent("\t"))
		}
	}
	b.open("/console/ledger")
	tabTo("#q")
	b.navigate(func() { b.do(chromedp.KeyEvent("op-0502\r")) })
	tabTo(".rows .when a")
	b.navigate(func() { b.do(chromedp.KeyEvent("\r")) })
	b.wants("查询被拒绝")
}
