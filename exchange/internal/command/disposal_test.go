//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// certifiesDisposal: who got data certifies that it is gone.
func certifiesDisposal(t *testing.T, c nodetest.Processes, answer exchange.Answer) {
	t.Helper()
	at := fmt.Sprint(answer.Receipt.Index)
	as := func(dept exchange.Dept, want int, args ...string) string {
		t.Helper()
		code, out := exits(t, "xinqiao", append([]string{"disposal", args[0], "--config", c.Site(dept).Config}, args[1:]...)...)
		if code != want {
			t.Fatalf("%s, disposal %v: exit code %d, want %d: %s", dept, args, code, want, out)
		}
		return out
	}
	as(demodata.Renshe, cli.ExitUsage, "certify", at)
	as(demodata.Renshe, cli.ExitUsage, "certify", at, "--how", "lost")
	as(demodata.Shuiwu, cli.ExitFailed, "certify", at, "--how", "destroyed")
	var certified exchange.Certified
	if err := json.Unmarshal([]byte(as(demodata.Renshe, 0, "certify", at, "--how", "destroyed", "-o", "json")), &certified); err != nil || certified.By.IsZero() {
		t.Fatalf("%+v %v", certified, err)
	}
	if list := as(demodata.Renshe, 0, "list"); strings.Contains(list, string(answer.Item)) {
		t.Errorf("what is gone is due:\n%s", list)
	}
}
