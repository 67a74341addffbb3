//go:build e2e

package e2e

import (
	"bytes"
	"crypto/rand"
	"net/http"
	"os"
	"path/filepath"

	"github.com/chromedp/chromedp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/rejudge"
)

// unfold opens the details elements that match.
func (b *tab) unfold(selector string) {
	b.t.Helper()
	b.require(selector)
	eval[bool](b, "document.querySelectorAll("+quote(selector+" > summary")+").forEach(e => e.click()), true")
}

// readLongList brings the wife's list to the 20 accesses in five cases that she has after the demo's tour. More of
// them are denied and one cites a law, which both take more room.
func (c *city) readLongList(b *tab) {
	c.lookUp(clerk, demo.Wife(), "ZJ-2026-0420")
	c.ask(clerk, demo.Wife(), "ZJ-2026-0420", "")
	for dept, n := range map[exchange.Dept]int{demodata.Minzheng: 2, demodata.Renshe: 10} {
		for range n {
			must(c.Clients[dept].Ask(c.t.Context(), rand.Text(), exchange.Question{Holder: demodata.Shuiwu,
				Item: "tax/income-certificate", Subject: demo.Wife(), Purpose: "social-subsidy", Matter: "000714003000",
				Case: "2026-0001", Operator: clerk,
				Views: []exchange.View{{Field: "taxable_income", Mode: exchange.Value}}}))
		}
	}
	b.open("/accesses")
	b.wants("共有 20 次查询", "申请查询 10 次")
	for _, holder := range []string{"民政", "Civil Affairs"} {
		const screen = 667
		b.do(chromedp.EmulateViewport(375, screen))
		b.wants("公共租赁住房管理办法 第七条")
		height := eval[int](b, "document.documentElement.scrollHeight")
		c.t.Logf("the list is %d pixels high", height)
		if cases := eval[int](b, `document.querySelectorAll("article").length`); cases != 5 || height > 3*screen {
			c.t.Errorf("%d cases take %d pixels, want 5 in three screens", cases, height)
		}
		b.inspect("portal-accesses")
		b.unfold("details")
		if links := eval[int](b, `document.querySelectorAll("details a").length`); links != 20 {
			c.t.Errorf("%d accesses have a link to complain", links)
		}
		b.inspect("portal-accesses-open")

		_, file := c.fetch(b, http.MethodGet, eval[string](b, `document.querySelector("a.button").pathname`), nil)
		must(rejudge.Check(bytes.NewReader(file), int64(len(file)),
			must(os.ReadFile(filepath.Join(c.Dir, "trust.json"))), nil))
		b.open("file://" + writeTemp(c.t, "my-accesses.html", file))
		b.wants(holder, "公共租赁住房管理办法 第七条")
		b.inspect("portal-statement")
		b.open("/accesses")
		b.click("#language")
	}
}
