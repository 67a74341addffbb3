package e2e

import (
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/demo"
)

func TestLedgerPages(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	w := newWorld(t)
	for _, s := range strangers(t, 3) {
		w.lookUp(clerk, s, "ZJ-1")
	}
	w.login(b, demo.Zhujian, exchange.AuditAdmin)
	b.fill("#outcome", "no_record")
	b.click("#search")
	b.inspectBoth("search")
}
