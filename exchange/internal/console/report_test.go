package console_test

import (
	"context"
	"fmt"
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console"
	"xinqiao/exchange/internal/console/oversight"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/ledger/index"
)

// history counts two months of accesses in a real search index. Its rows and proofs are those of a replica.
type history struct {
	view.Audit
	*replica
	index   *index.Index
	missing exchange.Missing
}

// work is some accesses of one operator, on the first days of a month. The rig's clock is on 23 November.
type work struct {
	month    time.Month
	operator exchange.Operator // empty if the detail was erased
	count    int
	noCase   bool
}

func newHistory(t *testing.T, cosigners int, list ...work) (*history, *rig) {
	h := &history{replica: newReplica(t, cosigners), index: index.New(func(string) index.Tag { return index.Tag{} })}
	for _, w := range list {
		for range w.count {
			n := h.index.Next()
			row := exchange.LedgerRow{Index: n, Entry: fmt.Sprintf("%032x", n+1), Kind: "access", Result: "committed",
				Time: time.Date(2026, w.month, 2, 2, 0, 0, 0, time.UTC), Author: "minzheng", Holder: "minzheng",
				Requester: "zhujian", Outcome: exchange.Allowed}
			h.index.Add(row)
			if w.operator != "" {
				detail := index.Detail{Item: "civil/marriage-record", Operator: w.operator, NoCase: w.noCase}
				h.index.Open(row.Author, row.Entry, detail)
			}
		}
	}
	g := newRig(t, h.replica, func(c *console.Config) {
		c.Ledger = h
		c.Audit = h
		c.Flags = noFlags{}
	})
	g.enter(t)
	return h, g
}

func (h *history) Count(_ context.Context, q exchange.LedgerQuery) (exchange.LedgerCounts, error) {
	return h.index.Count(q), nil
}

func (h *history) Histogram(q exchange.LedgerQuery, p audit.Periods) ([]audit.Counts, error) {
	return audit.Histogram(h.index.WithTables(nil), q, p), nil
}

func (h *history) Usage(_ context.Context, _ string, q exchange.LedgerQuery, _ map[string]string) (audit.Usage, error) {
	usage := audit.Tally(h.index.Matches(q))
	usage.Missing = h.missing
	return usage, nil
}

func (h *history) Breakdown(q exchange.LedgerQuery) (index.Breakdown, error) {
	return h.index.WithTables(nil).Breakdown(q), nil
}

func (h *history) Sorted(context.Context, string, exchange.LedgerQuery, audit.Order) ([]exchange.LedgerRow, error) {
	return nil, nil
}

func (h *history) Names(context.Context) (audit.Names, error)        { return audit.Names{}, nil }
func (h *history) Summary(exchange.LedgerRow) (audit.Summary, error) { return audit.Summary{}, nil }

func (h *history) Span(q exchange.LedgerQuery) (first, last time.Time, err error) {
	first, last = h.index.WithTables(nil).Span(q)
	return first, last, nil
}

type (
	anyFlags = oversight.Flags
	noFlags  struct{ anyFlags }
)

func (noFlags) Count(context.Context, exchange.FlagQuery) (detect.Counts, error) {
	return detect.Counts{}, nil
}

func TestReportFindings(t *testing.T) {
	t.Parallel()
	usual := []work{{9, "li", 30, false}, {9, "wu", 10, false}, {10, "li", 35, false}, {10, "wu", 29, false}}
	for name, test := range map[string]struct {
		work      []work
		month     string
		cosigners int
		prepare   func(*history)
		want      []string
	}{
		"clean": {usual, "10", 4, nil, []string{"未发现问题。以下 4 项检查", `"ledger" class="clear"`, "已有 4 个部门签名",
			"没有查无办件的", "（2026-09-01 至 2026-09-30）相比，没有明显变化"}},
		"misuse": {append(usual, work{10, "wu", 2, true}), "10", 4, nil, []string{"4 项检查中，有 2 项需要关注",
			"66 次查询中，有 2 次查无办件", "wu：31 次查询中有 2 次", "有 1 处明显变化", "wu 的查询从 10 次变为 31 次"}},
		"a fall": {[]work{{9, "li", 50, false}, {10, "li", 25, false}}, "10", 4, nil, []string{"查询总数从 50 次变为 25 次"}},
		"a running month": {usual, "11", 4, nil,
			[]string{"（2026-10-01 至 2026-10-23）相比，没有明显变化", "本部门当月没有发起查询"}},
		"the first month": {usual, "09", 4, nil, []string{"已完成的检查未发现问题", `"changes" class="unchecked"`}},
		"erased details": {[]work{{9, "", 40, false}, {10, "li", 40, false}}, "10", 4, nil,
			[]string{`"changes" class="unchecked"`, "未比较各经办人和目录项"}},
		"after a restore": {usual, "10", 4, func(h *history) { h.missing.Awaited = []exchange.Dept{"minzheng"} },
			[]string{"另有 3 项未能检查", `"no-case" class="unchecked"`, `"flags" class="unchecked"`}},
		"no quorum":       {usual, "10", 1, nil, []string{`"ledger" class="unchecked"`}},
		"a changed entry": {usual, "10", 4, func(h *history) { h.bytes[9] = []byte("other") }, []string{"台账核验未通过"}},
	} {
		t.Run(name, func(t *testing.T) {
			h, g := newHistory(t, test.cosigners, test.work...)
			if test.prepare != nil {
				test.prepare(h)
			}
			body := g.do(t, "GET", "/console/report?month=2026-"+test.month, nil).Body.String()
			for _, want := range test.want {
				if !strings.Contains(body, want) {
					t.Errorf("the report lacks %q:\n%s", want, body)
				}
			}
			followFindings(t, g, body)
		})
	}
}

// followFindings checks that each count in a finding's link is that of the search behind it.
func followFindings(t *testing.T, g *rig, body string) {
	_, body, _ = strings.Cut(body, `class="findings"`)
	body, _, _ = strings.Cut(body, "<h2>")
	for _, link := range regexp.MustCompile(`href="(/console/ledger[^"]*)">\D*(\d+)`).FindAllStringSubmatch(body, -1) {
		page := g.do(t, "GET", html.UnescapeString(link[1]), nil).Body.String()
		if !strings.Contains(page, "共 "+link[2]+" 条") {
			t.Errorf("%s does not find %s accesses", link[1], link[2])
		}
	}
}

// A count by operator must keep the department that was asked for, although "department" then means the operator's.
func TestOperatorCountsKeepTheHolder(t *testing.T) {
	t.Parallel()
	_, g := newHistory(t, 4, work{10, "li", 3, false}, work{10, "", 2, false})
	page := g.do(t, "GET", "/console/ledger?department=minzheng&period=last-month", nil)
	body := html.UnescapeString(page.Body.String())
	for _, want := range []string{`?department=zhujian&holder=minzheng&operator=li&period=last-month">li <span>3<`,
		"其中 2 条访问的明细", `id="keep" href="/console/ledger?department=minzheng&period=last-month"`} {
		if !strings.Contains(body, want) {
			t.Errorf("the page lacks %q:\n%s", want, body)
		}
	}
	if body := g.do(t, "GET", "/console/ledger?operator=li", nil).Body.String(); strings.Contains(body, `id="keep"`) {
		t.Error("a search for an operator is offered as a link to keep")
	}
	typed := url.Values{"q": {"上个月 拒绝"}, "from": {"2026-01-01"}}
	if got := g.do(t, "POST", "/console/ledger", typed).Header().Get("Location"); got !=
		"/console/ledger?outcome=denied&period=last-month" {
		t.Errorf("everyday words lead to %s", got)
	}
}
