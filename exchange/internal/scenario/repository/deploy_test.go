package repository

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// output runs a program in dir and returns what it says and its exit code.
func output(t *testing.T, dir string, env []string, name string, args ...string) (string, int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	b, err := cmd.CombinedOutput()
	exit := (*exec.ExitError)(nil)
	if err != nil && !errors.As(err, &exit) {
		t.Fatalf("%s %q: %v", name, args, err)
	}
	return string(b), cmd.ProcessState.ExitCode()
}

// TestDeployRunbooks holds that each alert has its page, each page its alert,
// and that rules and pages speak of metrics that deploy/docs/reference/metrics.md has.
func TestDeployRunbooks(t *testing.T) {
	t.Parallel()
	files := repository(t)
	const rulesFile = "deploy/prometheus/xinqiao.rules.yml"
	metrics := metricNames(string(files["deploy/docs/reference/metrics.md"]))
	if len(metrics) < 20 {
		t.Fatalf("deploy/docs/reference/metrics.md has %d metrics", len(metrics))
	}
	var alerts []string
	for _, m := range regexp.MustCompile(`(?m)^      - alert: (\w+)$`).FindAllStringSubmatch(string(files[rulesFile]), -1) {
		page := "deploy/runbooks/" + m[1] + ".md"
		alerts = append(alerts, page)
		for _, in := range []string{page, strings.Replace(page, ".md", ofChinese, 1)} {
			if !bytes.HasPrefix(files[in], []byte("# "+m[1]+"\n")) {
				t.Errorf("alert %s has no page %s with its name on top", m[1], in)
			}
		}
		if n := strings.Count(string(files[rulesFile]), "runbook: "+page+"\n"); n != 1 {
			t.Errorf("%d alerts name the page %s", n, page)
		}
	}
	for name, b := range files {
		page := strings.HasPrefix(name, "deploy/runbooks/")
		if page && !slices.Contains(alerts, strings.Replace(name, ofChinese, ".md", 1)) {
			t.Errorf("%s belongs to no alert", name)
		}
		if !page && name != rulesFile && name != "deploy/docs/reference/benchmarks.md" {
			continue
		}
		for _, metric := range regexp.MustCompile(`xinqiao_[a-z_]+`).FindAllString(string(b), -1) {
			if !slices.Contains(metrics, strings.TrimSuffix(metric, "_bucket")) {
				t.Errorf("%s speaks of %s, which deploy/docs/reference/metrics.md does not have", name, metric)
			}
		}
	}
}

// metricNames reads the first column of the table of metrics.
func metricNames(page string) []string {
	var names []string
	for _, m := range regexp.MustCompile("(?m)^\\| `(xinqiao_[a-z_]+)` \\|").FindAllStringSubmatch(page, -1) {
		names = append(names, m[1])
	}
	return names
}
