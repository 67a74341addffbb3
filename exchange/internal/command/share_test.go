//go:build e2e

package command

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// share takes a step through a department's node, once that knows of the one before, and
// returns how the request stands.
func (h *handmade) share(dept exchange.Dept, args ...string) (s governance.ShareInfo) {
	h.t.Helper()
	wait.For(h.t, "share "+args[0], func() error {
		said, err := h.try(append([]string{"share", "--config", string(dept) + "/node.yaml", "-o", "json"}, args...)...)
		if err != nil {
			return err
		}
		return json.Unmarshal([]byte(said), &s)
	})
	return s
}

// sharing is standing with the share requests and emergencies.
func (h *handmade) sharing() governance.Snapshot {
	h.t.Helper()
	text := h.run("share", "standing", "--config", "minzheng/node.yaml")
	writeFile(h.t, filepath.Join(h.dir, "standing.json"), text)
	s, err := governance.ReadSnapshot([]byte(text))
	if err != nil {
		h.t.Fatal(err)
	}
	return s
}

// requestsAsTheHelpSays has two departments submit the file in the help. The holder has a rule for only one of them.
func (h *handmade) requestsAsTheHelpSays(t *testing.T) {
	_, file, _ := strings.Cut(h.run("share", "request", "--help"), "<<'EOF'\n")
	file, _, _ = strings.Cut(file, "\nEOF\n")
	writeFile(t, filepath.Join(h.dir, "example.yaml"), file)
	for dept, warned := range map[exchange.Dept]bool{demodata.Gongan: true, demodata.Zhujian: false} {
		id := h.share(dept, "request", "example.yaml", "--document", "函〔2027〕1号").ID
		h.share(demodata.Minzheng, "agree", id, "--document", "民函〔2027〕1号")
		_, told, err := runHere(t, "", "share", "provide", id, "--config", filepath.Join(h.dir, "minzheng/node.yaml"))
		if err != nil || strings.Contains(told, "no rule lets "+string(dept)+" request civil/marriage-record") != warned {
			t.Errorf("%s: %v, want a warning: %v\n%s", dept, err, warned, told)
		}
	}
}

// TestShareByHand: zhujian asks minzheng for more than the charter gave it, is told
// what is missing, gets it, and loses it by the authority's word; all by the commands.
func TestShareByHand(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	want := func(views string) string {
		name := filepath.Join(h.dir, "wanted.yaml")
		text := "provider: minzheng\nitem: civil/marriage-record\nviews: [" + views + "]\npurposes: [housing-eligibility]\n" +
			"scenario: 公租房资格复核\nbasis: 政务数据共享条例 第二十条\nfrom: 2025-08-01T00:00:00+08:00\nto: 2126-01-01T00:00:00+08:00\n"
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return "wanted.yaml"
	}
	asked := h.share(demodata.Zhujian, "request", want("registered_on:value"), "--document", "住建函〔2026〕12号")
	if asked.Turn != demodata.Minzheng || asked.Due == nil || asked.Provider != demodata.Minzheng {
		t.Fatalf("asked: %+v", asked)
	}
	id := asked.ID
	h.refused(cli.ExitFailed, "share", "agree", id, "--config", "zhujian/node.yaml", "--document", "x")
	h.refused(cli.ExitFailed, "share", "provide", id, "--config", "minzheng/node.yaml")
	h.refused(cli.ExitUsage, "share", "refuse", id, "--config", "minzheng/node.yaml", "--text", "no")
	if s := h.share(demodata.Minzheng, "missing", id, "--text", "说明复核的依据"); s.Turn != demodata.Zhujian {
		t.Errorf("told what is missing: turn of %q", s.Turn)
	}
	h.share(demodata.Zhujian, "complete", id, want("registered_on:value, registry:value"), "--document", "住建函〔2026〕13号")
	h.share(demodata.Minzheng, "agree", id, "--document", "民函〔2026〕7号")
	if s := h.share(demodata.Minzheng, "provide", id); s.State != "provided" || len(s.Items[0].Views) != 2 {
		t.Fatalf("provided: %+v", s)
	}
	wait.For(h.t, "another department sees it", func() error {
		if list := h.run("share", "list", "--config", "gongan/node.yaml"); !strings.Contains(list, id) {
			return errors.New(list)
		}
		return nil
	})

	h.sharing()
	h.run("share", "suspend", id, "--text", "用途不符", "--article", "第二十七条", "--standing", "standing.json", "--keyring", "authority/keys.xq", "--out", "order.xq")
	h.run("member", "submit", "--config", "minzheng/node.yaml", "order.xq") // where the snapshot is read next
	h.sharing()
	var after []governance.ShareInfo
	if err := json.Unmarshal([]byte(h.run("share", "list", "--standing", "standing.json", "-o", "json")), &after); err != nil {
		t.Fatal(err)
	}
	for _, s := range after {
		if s.ID == id && s.State != "suspended" || s.ID != id && s.State != "provided" {
			t.Errorf("after the suspension: %+v", s)
		}
	}
	h.refused(cli.ExitFailed, "share", "resume", id, "--config", "minzheng/node.yaml", "--text", "x")
	if s := h.share(demodata.Zhujian, "dispute", id, "--text", "用途相符"); !s.Disputed || s.Forum != "990100" {
		t.Errorf("disputed: %+v", s)
	}

	t.Run("the help's example", h.requestsAsTheHelpSays)

	text, err := os.ReadFile(filepath.Join(h.dir, "baseline.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	baseline := string(text)
	writeFile(t, filepath.Join(h.dir, "next.yaml"), baseline+"calendar:\n  - {year: 2027, notice: test, off: [2027-01-01]}\n")
	h.run("policy", "baseline", "next.yaml", "--standing", "standing.json", "--keyring", "authority/keys.xq", "--out", "order.xq")
	h.run("member", "submit", "--config", "minzheng/node.yaml", "order.xq")
	if years := h.sharing().Shares.Calendar; len(years) != 1 || years[0].Year != 2027 {
		t.Errorf("the calendar of the new baseline is %+v", years)
	}
	writeFile(t, filepath.Join(h.dir, "next.yaml"), strings.Replace(baseline, "allow: {", "allow: {dept: nobody, ", 1))
	h.refused(cli.ExitFailed, "policy", "baseline", "next.yaml", "--standing", "standing.json", "--keyring", "authority/keys.xq", "--out", "order.xq")
}
