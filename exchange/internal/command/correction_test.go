//go:build e2e

package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// correctsByHand: a value that 人社 got of 税务 is corrected by the commands alone, and the
// sharing authority sees that it was.
func correctsByHand(t *testing.T, c nodetest.Processes, answer exchange.Answer, q exchange.Question) {
	t.Helper()
	dir := t.TempDir()
	value, scan := filepath.Join(dir, "value"), filepath.Join(dir, "scan")
	writeFile(t, value, "58000.00\n")
	writeFile(t, scan, "a document")
	as := func(dept exchange.Dept, want int, args ...string) string {
		t.Helper()
		code, out := exits(t, "xinqiao", append([]string{"correction", args[0], "--config", c.Site(dept).Config}, args[1:]...)...)
		if code != want {
			t.Fatalf("%s, correction %v: exit code %d, want %d: %s", dept, args, code, want, out)
		}
		return out
	}
	read := func(text string) (c exchange.Correction) {
		t.Helper()
		if err := json.Unmarshal([]byte(text), &c); err != nil {
			t.Fatalf("%v: %s", err, text)
		}
		return c
	}
	file := []string{"file", answer.ID, "taxable_income", "--value-file", value, "--evidence", scan, "--wish", "put it right", "-o", "json"}
	as(demodata.Gongan, cli.ExitFailed, file...)
	as(demodata.Renshe, cli.ExitUsage, file[:3]...)
	filed := read(as(demodata.Renshe, 0, file...))
	if filed.State != exchange.CorrectionAsked || filed.Holder != demodata.Shuiwu ||
		filed.Access != answer.Receipt.Index {
		t.Errorf("filed: %+v", filed)
	}
	var detail exchange.Correction
	wait.Until(t, "the holder has the details", func() bool {
		if code, out := exits(t, "xinqiao", "correction", "show", filed.ID, "--config", c.Site(demodata.Shuiwu).Config, "-o", "json"); code == 0 {
			detail = read(out)
		}
		return detail.Value != ""
	})
	if detail.Value != "58000.00" || detail.Subject == nil || detail.Subject.ID != q.Subject.ID || len(detail.Evidence) != 1 {
		t.Fatalf("the holder is shown %+v", detail)
	}
	as(demodata.Shuiwu, cli.ExitUsage, "answer", filed.ID, "kept")
	as(demodata.Renshe, cli.ExitFailed, "answer", filed.ID, "corrected")
	as(demodata.Shuiwu, 0, "answer", filed.ID, "kept", "--reason", "seen the return")
	as(demodata.Shuiwu, cli.ExitFailed, "answer", filed.ID, "corrected")
	for _, dept := range []exchange.Dept{demodata.Renshe, demodata.Shuiwu} {
		table := as(dept, 0, "list")
		rest := strings.ReplaceAll(table, filed.ID, "") // a random ID can contain the value's digits
		if !strings.Contains(table, filed.ID) || !strings.Contains(table, string(q.Case)) ||
			strings.Contains(table, q.Subject.ID) || strings.Contains(rest, "58000") {
			t.Errorf("%s lists\n%s", dept, table)
		}
	}
	code, standing := exits(t, "xinqiao", "share", "standing", "--config", c.Site(demodata.Shuiwu).Config)
	if code != 0 {
		t.Fatal(standing)
	}
	name := filepath.Join(dir, "standing.json")
	if err := os.WriteFile(name, []byte(standing), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, table := exits(t, "xinqiao", "correction", "list", "--standing", name); code != 0 || !strings.Contains(table, filed.ID) || !strings.Contains(table, "kept") || strings.Contains(table, string(q.Case)) {
		t.Errorf("the authority reads, exit code %d:\n%s", code, table)
	}
}
