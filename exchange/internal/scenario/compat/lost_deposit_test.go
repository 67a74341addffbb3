//go:build compat

package compat

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// TestDepositLostByRelease has the last release lose a deposit that an open case reuses. It left no mark of it, so
// the upgraded node cannot name it. The case must stop showing it all the same.
func TestDepositLostByRelease(t *testing.T) {
	t.Parallel()
	release, current := lastRelease(t)
	c := runDemo(t, release, current)
	r := &records{snapshot: snapshot{demoCluster: c}}
	c.shell(release).run("xinqiao backup --config %s/node.yaml --out %[1]s.xqb", centre)
	keeper := c.system(release, centre)
	keeper.write("wife.txt", demo.Wife().ID)
	keeper.write("lease.pdf", "%PDF-1.4\n%%EOF\n")
	keeper.run(`xinqiao deposit add --item deposit/lease --subject-file wife.txt --provenance original_seen
		--until 365d --field address=示例路9号 --field ends_on=%s --file scan=lease.pdf --evidence lease.pdf
		--officer op-0417 --officer op-0502`, time.Now().AddDate(1, 0, 0).Format(time.DateOnly))
	plan := demo.HousingPlan("LOST-1")
	plan.Parties, plan.Materials = plan.Parties[:1], plan.Materials[:1]
	plan.Deposits = []cases.Deposited{{Ref: cases.Ref{Party: "applicant", Need: "lease"}, Holder: centre}}
	open := r.submit("zhujian", r.plan("zhujian", plan))
	awaitShown := func(want bool) {
		t.Helper()
		wait.For(t, fmt.Sprint("the case shows the deposit: ", want), func() error {
			status, body, err := c.request("zhujian", "/api/v1/cases/"+open.ID, c.token("zhujian"))
			if err == nil && (status != http.StatusOK || strings.Contains(body, "示例路9号") != want) {
				err = fmt.Errorf("the case: %s", body)
			}
			return err
		})
	}
	c.restoreBackup(release, centre)
	awaitShown(true)

	c.stop(demoDepts...)
	c.upgradeInTurn(func() {})
	awaitShown(false)
	c.stop(centre)
	c.start(current, centre)
	for _, dept := range []string{centre, "zhujian"} {
		list := c.shell(current).run("xinqiao recall list --config %s/node.yaml -o json", dept)
		recalls := decode[exchange.RecallList](t, list).Recalls
		if len(recalls) != 1 || recalls[0].Item != demodata.Lease || recalls[0].Recipients[0].Department != "zhujian" {
			t.Errorf("the recalls at %s: %s", dept, list)
		}
	}
}
