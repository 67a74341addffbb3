//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/chromedp/chromedp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
)

// roleMatrix lists the routes by the roles that may use them. ID stands for something that does not exist.
func roleMatrix(entry string) map[string][]string {
	return map[string][]string{
		"audit security owner system": {"GET /", "GET /signatures/ID", "POST /signatures/ID/cancel",
			"GET /catalogue", "GET /catalogue/ID/ID/ID", "GET /grants", "GET /grants/ID", "GET /members",
			"GET /batches/ID", "POST /batches/ID"},
		"audit": {"GET /ledger", "POST /ledger", "GET /ledger/csv", "POST /ledger/evidence", "GET /person",
			"GET /operators", "GET /adminlog", "POST /ledger/review?case=ID",
			"GET /report", "GET /sample", "GET " + entry, "GET " + entry + "/evidence", "POST " + entry + "/reveal",
			"POST " + entry + "/person", "POST " + entry + "/evidence"},
		"clerk": {"GET /counter", "POST /counter", "GET /counter/new/ID", "POST /counter/new/ID",
			"GET /counter/cases/ID", "POST /counter/cases/ID", "GET /counter/cases/ID/print/ID",
			"GET /counter/files/ID/ID", "GET /inquiry", "POST /inquiry"},
		"owner":    {"POST /corrections/ID"},
		"security": {"GET /watchlist", "POST /watchlist", "POST /watchlist/ID/remove"},
		"audit security": {"GET /flags", "GET /flags/ID", "POST /flags/ID/mute", "POST /flags/ID/unmute",
			"POST /reviews",
			"GET /emergencies", "GET /emergencies/ID", "POST /emergencies/ID",
			"GET /complaints", "GET /complaints/ID", "POST /complaints/ID"},
		"audit security owner": {"GET /reviews", "GET /reviews/ID", "POST /reviews/ID", "GET /rules", "GET /roster",
			"GET /matters", "GET /loads"},
		"security owner": {"GET /approvals", "GET /approvals/shares/ID", "POST /approvals/shares/ID",
			"GET /approvals/uploads/ID", "POST /approvals/uploads/ID", "GET /corrections", "GET /corrections/ID",
			"GET /approvals/changes/rules", "POST /approvals/changes/rules",
			"GET /catalogue/ID/ID/ID/apply", "POST /catalogue/ID/ID/ID/apply", "POST /grants/ID",
			"GET /rules/new", "POST /rules/new", "GET /rules/edit/ID", "POST /rules/edit/ID",
			"GET /roster/edit", "POST /roster/edit", "GET /matters/edit", "POST /matters/edit",
			"GET /items", "GET /items/new", "POST /items/new", "GET /items/view/ID", "POST /items/view/ID",
			"GET /items/drafts/ID", "POST /items/drafts/ID", "GET /items/drafts/ID/sign", "POST /items/drafts/ID/sign",
			"GET /disclosures", "GET /disclosures/new", "POST /disclosures/new", "GET /disclosures/items/ID",
			"POST /disclosures/items/ID", "GET /disclosures/edit/ID", "POST /disclosures/edit/ID",
			"GET /disclosures/drafts/ID", "POST /disclosures/drafts/ID", "GET /disclosures/topics",
			"GET /disclosures/topics/ID", "POST /disclosures/topics/ID"},
	}
}

// roles checks each route for each role, and that no role is offered a link that it cannot open.
func (tr traffic) roles(b *tab) {
	const links = `[...document.querySelectorAll(".menu a, main a")].map(a => a.getAttribute("href"))`
	for _, role := range []exchange.AdminRole{exchange.AuditAdmin, exchange.SecurityAdmin, exchange.OwnerAdmin,
		exchange.SystemAdmin} {
		tr.login(b, demodata.Zhujian, role).inspect("today-" + string(role))
		b.do(chromedp.EmulateViewport(1366, 640)) // what a browser leaves of a screen of 768 pixels
		if eval[float64](b, `document.querySelector(".menu a:last-child").getBoundingClientRect().bottom`) > 640 {
			b.t.Errorf("the menu of %s does not fit the screen", role)
		}
		for _, address := range eval[[]string](b, links) {
			if status, _ := tr.fetch(b, "GET", address, nil); status != http.StatusOK {
				b.t.Errorf("%s is offered %s, which has status %d", role, address, status)
			}
		}
		for roles, routes := range roleMatrix(fmt.Sprint("/entries/", tr.consented)) {
			for _, route := range routes {
				method, address, _ := strings.Cut(route, " ")
				status, _ := tr.fetch(b, method, "/console"+address, nil)
				if (status == http.StatusForbidden) == strings.Contains(roles, string(role)) || status >= 500 {
					b.t.Errorf("%s: %s has status %d", role, route, status)
				}
			}
		}
	}
	b.lacks("op-0417")
	b.open("/console/ledger")
	b.wants("您的角色无权", "您是系统管理员，此页面仅限审计管理员使用")
	b.inspectBoth("forbidden")
}
