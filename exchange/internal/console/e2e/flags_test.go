//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"strconv"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/policy/misuse"
)

// TestFlags follows the officers of a new cluster from a snooping run to the next day's sample.
func TestFlags(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	w := world{nodetest.New(t), t}
	w.Configure = func(c *host.Config) {
		if c.Department != demodata.Minzheng {
			c.Flags.Disabled = []misuse.Rule{misuse.OffHours} // tests run at any hour
		}
	}
	// All accesses fall on one day, and their duties outlast it.
	if left := untilChinaMidnight(time.Now()); left < 20*time.Minute {
		w.Skew.Store(int64(left))
	}
	addNightShift(w)
	w.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Renshe, demodata.Zhujian)
	w.Ready(t)

	w.login(b, demodata.Zhujian, exchange.AuditAdmin).open("/console/flags")
	b.wants("没有待处理的预警")
	people := strangers(t, 13)
	for _, subject := range people[:12] {
		w.lookUp(clerk, subject, "ZJ-SNOOP")
	}
	b.await("/console/", "查询了 12 个不同的当事人")
	b.open("/console/flags")
	b.wants("待处理 1", "批量查询", string(clerk))
	b.inspectBoth("flags")
	b.open("/console/flags?from=2026-12-02&to=2026-12-01")
	b.wants("起始时间晚于截止时间")
	b.open("/console/flags?department=renshe&operator=" + string(clerk))
	b.wants("没有符合条件的预警")
	b.open("/console/flags?department=zhujian&operator=" + string(clerk))
	b.click("#flags a")
	b.wants("阈值：1 分钟内 12 个", "在同一个办件中查询了 12 个", "共 12 条", "ZJ-SNOOP")
	b.lacks(people[0].ID)
	b.wants("12 个不同的当事人", "当时本节点没有使用此编号的办件", "公共租赁住房管理办法 第七条", "与本人以往和同事比较")
	b.inspectBoth("flag")
	b.click("#groups .head a")
	b.wants("只列出了其中一组", "本页 12 条")
	b.click("#rows p a")

	muteAndUnmute(b)
	watchList(w, b.newTab(), people[12])
	revealInBulk(w, b)
	b.open("/console/flags?rule=bulk-reads")
	b.click("#flags a")
	b.click("#open-review")
	b.await("/console/flags?state=in_review", "核查中 1")
	b.click("#flags a")
	b.wants("该预警正在核查中")
	dailySample(w, b, 13)
	ranksFlags(w, b, strangers(t, 15)[13:])
}

func untilChinaMidnight(now time.Time) time.Duration {
	year, month, day := now.In(exchange.Zone()).Date()
	return time.Date(year, month, day+1, 0, 0, 0, 0, exchange.Zone()).Sub(now)
}

func muteAndUnmute(b *tab) {
	const reason = `年度复核 <b>"已报备"</b>`
	until := eval[string](b, `document.querySelector("#until").max`)
	eval[bool](b, `document.querySelector("#mute").form.noValidate = true`)
	b.fill("#reason", reason)
	b.fill("#until", "2020-01-01")
	b.click("#mute")
	b.wants("未静默：请选择从今天起 90 天以内的日期")
	if kept := eval[string](b, `document.querySelector("#reason").value`); kept != reason || b.status() != 400 {
		b.t.Errorf("the refused form has status %d and the reason %q", b.status(), kept)
	}
	b.inspect("flag-refused")
	b.fill("#until", until)
	b.click("#mute")
	b.wants("已静默", reason, "audit 于", "至 "+until)
	b.inspect("flag-muted")
	b.click("#unmute")
	b.wants("待处理", "取消")
}

// watchList has the holder's security administrator watch a subject.
func watchList(w world, b *tab, subject exchange.Subject) {
	w.login(b, demodata.Minzheng, exchange.SecurityAdmin).open("/console/watchlist")
	b.wants("名单上还没有任何人")
	b.fill("#subject", subject.ID[1:])
	b.fill("#note", "曾受到骚扰")
	b.click("#watch")
	b.wants("未加入：这不是有效的身份证号")
	b.fill("#subject", " "+subject.ID[:6]+" "+subject.ID[6:]) // the note was kept
	b.click("#watch")
	b.wants("已加入名单", "曾受到骚扰", subject.ID[:4]+"**********")
	b.lacks(subject.ID)
	b.inspectBoth("watchlist")

	w.lookUp(clerk, subject, "ZJ-WATCHED")
	b.await("/console/flags", "查询了关注名单上的当事人")
	b.wants("待处理 1") // the same operator went on, so the incident grew
	b.click("#flags a")
	b.wants("只有需求部门能够核实", "法定职责", "日均查询次数")
	b.lacks(subject.ID, "/console/entries/", "/console/operators")
	b.inspectBoth("flag-security")
	b.open("/console/watchlist")
	b.confirm("#watched button")
	b.wants("已移出名单", "名单上还没有任何人")
	if b.open("/console/sample"); b.status() != http.StatusForbidden {
		w.t.Errorf("the security administrator gets the sample with status %d", b.status())
	}
}

// revealInBulk has the auditor reveal ten subjects, and checks that they cannot silence the flag about themself.
func revealInBulk(w world, b *tab) {
	w.login(b, demodata.Zhujian, exchange.AuditAdmin).open("/console/ledger?case=ZJ-SNOOP")
	for _, entry := range eval[[]string](b, `[...document.querySelectorAll(".rows .when a")].map(a => a.href)`)[:10] {
		b.open(entry)
		b.fill("#reason", "核对投诉")
		b.click("#reveal")
	}
	b.await("/console/flags?rule=bulk-reveals", "10 次查看当事人的完整号码")
	b.click("#flags a")
	b.wants("该预警涉及您本人", "核对投诉")
	b.lacks(`id="mute"`, `id="open-review"`)
	own := eval[string](b, "location.pathname")
	b.open("/console/")
	b.require(`a[href^="/console/flags/"]`)
	b.lacks(own)
	if b.open("/console/watchlist"); b.status() != http.StatusForbidden {
		w.t.Errorf("the audit administrator gets the watch list with status %d", b.status())
	}
}

// dailySample moves to the next day, and repeats the draw as the manual describes it.
func dailySample(w world, b *tab, accesses int) {
	now := time.Now().Add(time.Duration(w.Skew.Load()))
	b.open("/console/sample?day=" + now.In(exchange.Zone()).Format(time.DateOnly))
	b.wants("将在当天结束后抽取")
	b.open("/console/sample?day=2020-01-01")
	b.wants("请选择")
	b.open("/console/ledger?department=zhujian")
	indices := `[...document.querySelectorAll(".rows .when a")].map(a => a.pathname.split("/").pop()).reverse()`
	all := eval[[]string](b, indices)

	w.Skew.Add(int64(untilChinaMidnight(now) + time.Hour))
	w.login(b, demodata.Zhujian, exchange.AuditAdmin)
	b.await("/console/", fmt.Sprintf("抽中 5 条访问，共 %d 条", accesses))
	b.await("/console/sample", "抽取依据")
	b.inspectBoth("sample")
	root, want := eval[string](b, `document.querySelector("#root").textContent`), map[string]bool{}
	for round := 0; len(want) < 5; round++ {
		sum := gm.Emmansun().Sum(fmt.Appendf(nil, "xinqiao/sample/v1 %s zhujian %d", root, round))
		number, _ := strconv.ParseInt(fmt.Sprintf("%x", sum[:7]), 16, 64)
		want[all[number%int64(len(all))]] = true
	}
	for _, index := range eval[[]string](b, indices) {
		delete(want, index)
	}
	if len(want) > 0 {
		w.t.Errorf("the sample lacks the entries %v:\n%s", want, b.text())
	}
	b.fill(`[name=entry]`, "")
	b.click("#open-review")
	b.until(`location.pathname.startsWith("/console/reviews/")`)
}
