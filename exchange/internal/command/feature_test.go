//go:build e2e

package command

import (
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger"
)

// Enabling features on a ledger of the last release is tested in exchange/internal/scenario/compat.
func TestFeaturesOfNewLedger(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	h.standing()
	enable := strings.Fields("feature enable --standing standing.json --keyring authority/keys.xq --out order.xq")
	h.refused(cli.ExitFailed, enable...)
	h.refused(cli.ExitUsage, append(enable, "no-such-feature")...)

	buildsPublicSite(t, h)

	h.kill(demodata.Gongan)
	out := h.run("feature", "list", "--config", "minzheng/node.yaml")
	rows := []string{`minzheng +\d+\.\d+\.\d+`, `gongan +unreachable`}
	for _, f := range ledger.Features() {
		rows = append(rows, string(f)+" +enabled")
	}
	for _, row := range rows {
		if !regexp.MustCompile("(?m)^" + row).MatchString(out) {
			t.Errorf("no row matches %q:\n%s", row, out)
		}
	}
}
