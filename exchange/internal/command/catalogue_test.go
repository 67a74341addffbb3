//go:build e2e

package command

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/testkit/wait"
)

// TestCatalogueByHand: a department checks its catalogue, everybody reads it, and the
// authority takes an item out of force and puts it back; all by the commands.
func TestCatalogueByHand(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	h.run("catalogue", "check", "minzheng/catalogue.json")
	writeFile(t, filepath.Join(h.dir, "catalogue.json"), "[\n{\"item\": \"civil/marriage-record\"}]\n")
	h.refused(cli.ExitFailed, "catalogue", "check", "catalogue.json")

	const item = "civil/marriage-record"
	stands := func(state governance.CatalogueState, reviewed bool) {
		t.Helper()
		wait.For(h.t, fmt.Sprintf("%s, reviewed: %v", state, reviewed), func() error {
			said, err := h.try("catalogue", "show", item, "--config", "zhujian/node.yaml", "-o", "json")
			var list []governance.CatalogueEntry
			if err := errors.Join(err, json.Unmarshal([]byte(said), &list)); err != nil {
				return err
			}
			if len(list) != 1 || list[0].State != state || (list[0].Review == nil) != reviewed {
				return errors.New(said)
			}
			return nil
		})
	}
	review := func(args ...string) {
		t.Helper()
		writeFile(t, filepath.Join(h.dir, "standing.json"), h.run("catalogue", "standing", "--config", "zhujian/node.yaml"))
		h.run(append([]string{"catalogue", "review", "minzheng", "--standing", "standing.json", "--keyring", "authority/keys.xq", "--out", "order.xq"}, args...)...)
		h.run("member", "submit", "--config", "zhujian/node.yaml", "order.xq")
	}
	wanted := "provider: minzheng\nitem: " + item + "\nviews: [registered_on:value]\npurposes: [housing-eligibility]\n" +
		"scenario: 公租房资格复核\nbasis: 政务数据共享条例 第二十条\nfrom: 2025-08-01T00:00:00+08:00\nto: 2126-01-01T00:00:00+08:00\n"
	writeFile(t, filepath.Join(h.dir, "wanted.yaml"), wanted)

	stands(governance.ItemInForce, false)
	text, err := os.ReadFile(filepath.Join(h.dir, "minzheng", "catalogue.json"))
	if err != nil {
		t.Fatal(err)
	}
	h.run("catalogue", "check", "minzheng/catalogue.json", "--config", "minzheng/node.yaml")
	changed := strings.Replace(string(text), `"updated":"realtime"`, `"updated":"daily"`, 1)
	writeFile(t, filepath.Join(h.dir, "catalogue.json"), changed)
	h.refused(cli.ExitFailed, "catalogue", "check", "catalogue.json", "--config", "minzheng/node.yaml")
	writeFile(t, filepath.Join(h.dir, "catalogue.json"), strings.Replace(changed, `"version":1`, `"version":2`, 1))
	h.run("catalogue", "check", "catalogue.json", "--config", "minzheng/node.yaml")
	if list := h.run("catalogue", "list", "minzheng", "--config", "zhujian/node.yaml"); !strings.Contains(list, item) {
		t.Errorf("not listed:\n%s", list)
	}
	review("--object", item, "--text", "使用条件没有依据", "--article", "第十五条")
	stands(governance.ItemObjected, true)
	h.refused(cli.ExitFailed, "share", "request", "wanted.yaml", "--document", "住建函〔2026〕12号", "--config", "zhujian/node.yaml")
	if shown := h.run("catalogue", "show", item, "--config", "zhujian/node.yaml"); !strings.Contains(shown, "使用条件没有依据") {
		t.Errorf("it is not said why:\n%s", shown)
	}
	review()
	stands(governance.ItemObjected, true)
	review("--lift", item)
	stands(governance.ItemInForce, true)
	h.run("share", "request", "wanted.yaml", "--document", "住建函〔2026〕12号", "--config", "zhujian/node.yaml")
	h.refused(cli.ExitFailed, "catalogue", "review", "gongan", "--lift", item, "--standing", "standing.json", "--keyring", "authority/keys.xq", "--out", "order.xq")
}
