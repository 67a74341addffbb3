//go:build e2e

package repository

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestDeployRules checks the alerts and runs their tests.
func TestDeployRules(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("promtool is not installed (Debian: prometheus)")
	}
	for _, args := range [][]string{
		{"check", "rules", "xinqiao.rules.yml"},
		{"test", "rules", "xinqiao.rules.test.yml"},
		{"check", "config", "--syntax-only", "prometheus.yml"},
	} {
		if out, code := output(t, "../../../../deploy/prometheus", nil, "promtool", args...); code != 0 {
			t.Errorf("promtool %q exits with %d:\n%s", args, code, out)
		}
	}
}

// TestDeployRulesMutated holds that the tests of the alerts notice a changed
// condition, so that they do not pass whatever the rules say.
func TestDeployRulesMutated(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("promtool is not installed (Debian: prometheus)")
	}
	rules, err := os.ReadFile("../../../../deploy/prometheus/xinqiao.rules.yml")
	if err != nil {
		t.Fatal(err)
	}
	tests, err := os.ReadFile("../../../../deploy/prometheus/xinqiao.rules.test.yml")
	if err != nil {
		t.Fatal(err)
	}
	var mutants []string
	for _, c := range [][2]string{
		{`expr: up{job="xinqiao"} == 0`, "expr: up == 0"},
		{"expr: >-\n          max by (job, member)", "expr: >-\n          min by (job, member)"},
		{"raft_leader == 0", "raft_leader == 1"},
		{"raft_leader == 0\n        for: 1m", "raft_leader == 0"},
		{"xinqiao_ledger_cosigned_lag_entries > 0\n          and ", ""},
		{"\n          and time() - xinqiao_ledger_checkpoint_timestamp_seconds > 60", ""},
		{"verification_failures_total > 0", "verification_failures_total > 1"},
		{"split_views_total > 0", "split_views_total > 1"},
		{"ledger_halted > 0", "ledger_halted > 1"},
		{"engine_mismatch_total > 0", "engine_mismatch_total > 1"},
		{"fork_files > 0", "fork_files > 1"},
		{"contradictions_total > 0", "contradictions_total > 1"},
		{"refused_heads_total > 0", "refused_heads_total > 1"},
		{"set_backs_total > 0", "set_backs_total > 1"},
		{"given_up_entries_total[10m]) > 0", "given_up_entries_total[10m]) > 3"},
		{"backdated_entries_total[10m]) > 0", "backdated_entries_total[10m]) > 3"},
		{"late_frames_total[10m]) > 0", "late_frames_total[10m]) > 3"},
		{`{side!="others"} > 0`, " > 0"},
		{"right_suspended > 0", "right_suspended > 1"},
		{"      - alert: XinqiaoVerificationFailed\n", "      - alert: XinqiaoVerificationFailed\n        for: 5m\n"},
	} {
		changed := bytes.Replace(rules, []byte(c[0]), []byte(c[1]), 1)
		if bytes.Equal(changed, rules) {
			t.Errorf("the rules do not say %q any more", c[0])
			continue
		}
		dir := t.TempDir()
		for name, b := range map[string][]byte{"xinqiao.rules.yml": changed, "xinqiao.rules.test.yml": casesFor(t, rules, tests, c[0])} {
			if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		mutants = append(mutants, filepath.Join(dir, "xinqiao.rules.yml"))
		if out, code := output(t, dir, nil, "promtool", "test", "rules", "xinqiao.rules.test.yml"); code == 0 || !strings.Contains(out, "got:") {
			t.Errorf("no test notices %q for %q:\n%s", c[1], c[0], out)
		}
	}
	if out, code := output(t, ".", nil, "promtool", append([]string{"check", "rules"}, mutants...)...); code != 0 {
		t.Errorf("a changed rule is invalid:\n%s", out)
	}
}

// casesFor reduces a promtool test file to the cases of the alert in which text first appears.
func casesFor(t *testing.T, rules, tests []byte, text string) []byte {
	t.Helper()
	alerts := regexp.MustCompile(`- alert: (\w+)`).FindAllSubmatch(rules[:bytes.Index(rules, []byte(text))+len(text)], -1)
	alert, separator := alerts[len(alerts)-1][1], []byte("\n  - name:")
	parts := bytes.Split(tests, separator)
	cases := slices.DeleteFunc(parts[1:], func(c []byte) bool { return !bytes.Contains(c, alert) })
	return bytes.Join(parts[:1+len(cases)], separator)
}

// TestDeployUnit holds that the systemd units stay shut.
func TestDeployUnit(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Skip("systemd-analyze is not installed (Debian: systemd)")
	}
	for _, unit := range []string{"xinqiao.service", "xinqiao-keyring.service"} {
		out, code := output(t, "../../../../deploy/systemd", nil, "systemd-analyze", "security", "--offline=true", "--threshold=20", "--no-pager", unit)
		if code != 0 {
			t.Errorf("%s: systemd-analyze exits with %d:\n%s", unit, code, out)
		}
	}
}

// TestCIVulnerabilities puts a go of its own before the real one, and looks at
// what is made of each way in which govulncheck can end. The fake one has two
// words: for the first database, and for that made from the module of reports,
// which it has when that word is not empty.
func TestCIVulnerabilities(t *testing.T) {
	t.Parallel()
	const unreachable = "govulncheck: fetching vulnerabilities: Get \"https://db.example/index\": dial tcp: no such host"
	for name, c := range map[string]struct {
		says   string
		exit   int
		module string
		code   int
		want   string
	}{
		"clean":              {"No vulnerabilities found.", 0, "", 0, "No vulnerabilities found."},
		"finding":            {"Vulnerability #1: GO-2026-0001", 3, "", 1, "GO-2026-0001"},
		"neither":            {unreachable, 1, "", 77, "skipped: govulncheck: NOT CHECKED: neither"},
		"module, clean":      {unreachable, 1, "No vulnerabilities found.", 0, "No vulnerabilities found."},
		"module, finding":    {unreachable, 1, "Vulnerability #1: GO-2026-0002", 1, "GO-2026-0002"},
		"no tool":            {"go: golang.org/x/vuln: no such module", 1, "No vulnerabilities found.", 1, "no such module"},
		"code does not load": {"govulncheck: loading packages: p.go:1: undefined: x", 1, "No vulnerabilities found.", 1, "undefined: x"},
	} {
		dir := t.TempDir()
		script := fmt.Sprintf(`#!/bin/sh
module='%s'
case "$*" in
"mod edit -json") echo '  "Toolchain": "go1.99.1"' ;;
"mod download"*) [ -n "$module" ] && echo '  "Dir": "/reports",' ;;
*file://*) echo "$module"; case "$module" in Vuln*) exit 3 ;; esac ;;
*govulncheck*) [ "$3" = "env GOTOOLCHAIN=go1.99.1" ] || exit 9; echo '%s'; exit %d ;;
*) exit 8 ;;
esac
`, c.module, c.says, c.exit)
		if err := os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o700); err != nil {
			t.Fatal(err)
		}
		out, code := output(t, "../../../..", []string{"PATH=" + dir + ":" + os.Getenv("PATH")}, "/bin/sh", ".ci/vulncheck")
		if code != c.code || !strings.Contains(out, c.want) {
			t.Errorf("%s: exit %d, want %d; says:\n%s", name, code, c.code, out)
		}
	}
}
