package node_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/index"
)

// BenchmarkConsole requests each page from a running node whose search index holds 1,000,000 generated accesses after
// 50 real ones. It is the worst case for counting: all of them are open, this department's and today's. scans/op is
// a page's time over that of one count of the whole index.
func BenchmarkConsole(b *testing.B) {
	c := nodetest.New(b)
	c.Start(b, c.All()...)
	c.Ready(b)
	var last exchange.Answer
	for i := range 50 {
		number := exchange.Case(fmt.Sprint("ZJ-", i))
		consent, err := c.Clients[demodata.Zhujian].Register(b.Context(), fmt.Sprint("bench-consent-", i),
			form(demo.Wife(), number, 1))
		if err != nil {
			b.Fatal(err)
		}
		last, err = c.Clients[demodata.Zhujian].Ask(b.Context(), fmt.Sprint("bench-ask-", i),
			question(demo.Wife(), number, consent.ID))
		if err != nil {
			b.Fatal(err)
		}
	}
	c.Sync(b, demodata.Zhujian)
	var flags api.FlagPage
	wait.Until(b, "50 cases about one person are flagged", func() bool {
		flags, _ = c.Clients[demodata.Zhujian].Flags(b.Context(), exchange.FlagQuery{})
		return len(flags.Flags) > 0
	})
	x := node.SearchIndex(c.Nodes[demodata.Zhujian])
	addAccesses(x, 1_000_000)
	start := time.Now()
	for range 10 {
		x.Count(exchange.LedgerQuery{})
	}
	scan := time.Since(start) / 10

	auditor, security := openConsole(b, c, exchange.AuditAdmin), openConsole(b, c, exchange.SecurityAdmin)
	person := auditor(b, "/console/ledger", url.Values{"q": {demo.Wife().ID}})
	review := auditor(b, "/console/reviews", url.Values{"flag": {flags.Flags[0].ID}})
	for _, page := range []struct{ name, address string }{
		{"today", "/console/"}, {"search", "/console/ledger"}, {"search-all-kinds", "/console/ledger?kind=all"},
		{"search-filtered", "/console/ledger?department=minzheng&outcome=denied&item=civil/item-3"},
		{"search-with-details", "/console/ledger?operator=op-0417"},
		{"entry", fmt.Sprint("/console/entries/", last.Receipt.Index)}, {"person", person},
		{"operators", "/console/operators"}, {"operator", "/console/operators?operator=op-7"},
		{"report", "/console/report"}, {"flags", "/console/flags"}, {"sample", "/console/sample"},
		{"reviews", "/console/reviews"}, {"emergencies", "/console/emergencies"}, {"approvals", "/console/approvals"},
		{"flag", "/console/flags/" + flags.Flags[0].ID}, {"review", review}, {"watchlist", "/console/watchlist"},
	} {
		b.Run(page.name, func(b *testing.B) {
			get := auditor
			if page.name == "approvals" || page.name == "watchlist" {
				get = security
			}
			var slowest time.Duration
			for b.Loop() {
				start := time.Now()
				get(b, page.address, nil)
				slowest = max(slowest, time.Since(start))
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N)/float64(scan), "scans/op")
			b.ReportMetric(float64(slowest.Milliseconds()), "max-ms")
		})
	}
}

// addAccesses adds accesses by 2,000 operators about 300,000 subjects, three to a case. One in ten is denied.
func addAccesses(x *index.Index, n int) {
	holders := []exchange.Dept{demodata.Gongan, demodata.Minzheng, demodata.Renshe, demodata.Shuiwu, demodata.Weijian}
	first, now := x.Next(), time.Now()
	for i := range n {
		row := exchange.LedgerRow{Index: first + uint64(i), Entry: fmt.Sprintf("%032x", i+1), Kind: "access",
			Result: "committed",
			Time:   now, Author: holders[i%5], Holder: holders[i%5], Requester: demodata.Zhujian,
			Outcome: exchange.Allowed}
		d := index.Detail{Subject: fmt.Sprint(i / 3 * 7919 % 300_000), Item: exchange.Item(fmt.Sprint("civil/item-",
			i%37)),
			Purpose: demodata.StoryPurpose, Case: exchange.Case(fmt.Sprint("C-", i/3)), Authority: fmt.Sprintf("%032x",
				i),
			Operator: exchange.Operator(fmt.Sprint("op-", i/3%2000))}
		if i%10 == 1 {
			row.Outcome, d.Reasons = exchange.Refused, []exchange.Reason{{Code: exchange.DenyPurpose}}
		}
		x.Add(row)
		x.Open(row.Author, row.Entry, d)
	}
}

// openConsole logs in at the housing department. The function that it returns gets a page, or posts a form to it, and
// returns the address at which it arrives.
func openConsole(b *testing.B, c *nodetest.Cluster, role exchange.AdminRole) func(*testing.B, string,
	url.Values) string {
	link, err := c.Site(demodata.Zhujian).LogIn(b.Context(), c.HTTP, role)
	if err != nil {
		b.Fatal(err)
	}
	return enterConsole(b, c, link)
}

func enterConsole(b *testing.B, c *nodetest.Cluster, link string) func(*testing.B, string, url.Values) string {
	site := c.Site(demodata.Zhujian)
	jar, _ := cookiejar.New(nil)
	client := &http.Client{Transport: c.HTTP.Transport, Jar: jar}
	request := func(b *testing.B, address string, form url.Values) string {
		method := http.MethodGet
		if form != nil {
			method = http.MethodPost
		}
		req, _ := http.NewRequestWithContext(b.Context(), method, site.URL+address, strings.NewReader(form.Encode()))
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		resp, err := client.Do(req)
		if err != nil {
			b.Fatal(err)
		}
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		if err != nil || resp.StatusCode != http.StatusOK || strings.Contains(string(body), `role="alert"`) {
			b.Fatalf("%s: status %d, %v\n%s", address, resp.StatusCode, err, body)
		}
		return resp.Request.URL.RequestURI()
	}
	_, code, _ := strings.Cut(link, "code=")
	request(b, "/console/login", url.Values{"code": {code}})
	return request
}
