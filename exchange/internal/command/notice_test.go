//go:build e2e

package command

import (
	"encoding/json"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// listsNotices: whoever runs the node sees that a person was not told yet, and not who.
func listsNotices(t *testing.T, c nodetest.Processes, answer exchange.Answer, q exchange.Question) {
	t.Helper()
	listsConsents(t, c)
	config := c.Site(demodata.Renshe).Config
	code, said := exits(t, "xinqiao", "notice", "list", "--config", config, "-o", "json")
	var page admin.NoticePage
	if err := json.Unmarshal([]byte(said), &page); err != nil || code != 0 || len(page.Notices) != 1 {
		t.Fatalf("exit code %d, %v: %s", code, err, said)
	}
	if n := page.Notices[0]; n.Exchange != answer.ID || n.Index != answer.Receipt.Index || n.Holder != demodata.Shuiwu || n.State != exchange.NoticeDue {
		t.Errorf("the notice about entry %d: %+v", answer.Receipt.Index, n)
	}
	if code, table := exits(t, "xinqiao", "notice", "list", "--config", config); code != 0 || !strings.Contains(table, answer.ID) || strings.Contains(said+table, q.Subject.ID) {
		t.Errorf("exit code %d: %s", code, table)
	}
	if code, _ := exits(t, "xinqiao", "notice", "list"); code != cli.ExitUsage {
		t.Errorf("without a configuration: exit code %d", code)
	}
}

// listsConsents: whoever runs the node, and the authority by its standing, see which consents
// people have denied and about which they were not asked yet.
func listsConsents(t *testing.T, c nodetest.Processes) {
	t.Helper()
	config := c.Site(demodata.Renshe).Config
	for verb, column := range map[string]string{"denied": "OF ALL", "unasked": "ASK BY"} {
		if code, said := exits(t, "xinqiao", "notice", verb, "--config", config); code != 0 || !strings.Contains(said, column) {
			t.Errorf("%s: exit code %d: %s", verb, code, said)
		}
		if code, said := exits(t, "xinqiao", "notice", verb, "--config", config, "-o", "json"); code != 0 || !json.Valid([]byte(said)) {
			t.Errorf("%s: exit code %d: %s", verb, code, said)
		}
	}
}
