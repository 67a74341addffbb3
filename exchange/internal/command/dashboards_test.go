//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"xinqiao/deploy"
)

// dashboardPanel is a panel of a shipped dashboard.
type dashboardPanel struct {
	Title, Type string
	Targets     []struct{ Expr, LegendFormat string }
	FieldConfig struct {
		Defaults struct {
			Mappings []struct {
				Options map[string]struct{ Text string } // by value
			}
			Thresholds struct {
				Steps []struct {
					Color string
					Value *float64 // nil in the first step
				}
			}
		}
	}
}

// panelCase is a fault that a panel exists for. The header of testdata/panels.yaml describes the fields.
type panelCase struct {
	Fault         string
	Input         []string
	Before, After map[string]float64
}

// TestDashboardPanels has Prometheus evaluate every panel's query before and during its faults, and without data.
func TestDashboardPanels(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("promtool is not installed (Debian: prometheus)")
	}
	text, err := os.ReadFile("testdata/panels.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var cases map[string][]panelCase
	if err := yaml.UnmarshalWithOptions(text, &cases, yaml.Strict()); err != nil {
		t.Fatal(err)
	}
	var tests []object
	var withoutData []object
	panels := shippedPanels(t)
	for name, p := range panels {
		if len(cases[name]) == 0 {
			t.Errorf("%s has no case in testdata/panels.yaml", name)
		}
		for _, c := range cases[name] {
			checkColours(t, name, p, c)
			tests = append(tests, object{"name": name + ": " + c.Fault, "interval": "1m",
				"input_series":     inputSeries(t, c.Input),
				"promql_expr_test": []object{p.shows("10m", c.Before), p.shows("20m", c.After)}})
		}
		if strings.Contains(p.Targets[0].LegendFormat, "{{instance}}") {
			t.Errorf("%s shows addresses instead of departments", name)
		}
		if p.Type == "stat" {
			withoutData = append(withoutData, p.afterDeath(t, name)...)
		}
	}
	for name := range cases {
		if _, found := panels[name]; !found {
			t.Errorf("testdata/panels.yaml has a case for %s, which is no panel", name)
		}
	}
	tests = append(tests, object{"name": "a node that has died", "interval": "1m",
		"input_series": deadNode(t, cases), "promql_expr_test": withoutData})
	runPromtool(t, tests)
}

type object = map[string]any

// shippedPanels returns the panels by their dashboard and English title.
func shippedPanels(t *testing.T) map[string]dashboardPanel {
	t.Helper()
	panels := map[string]dashboardPanel{}
	names, err := fs.Glob(deploy.Manual(), "grafana/*.json")
	if err != nil || len(names) == 0 {
		t.Fatalf("there is no dashboard: %v", err)
	}
	for _, name := range names {
		var dashboard struct{ Panels []dashboardPanel }
		if err := json.Unmarshal(shippedFile(t, name), &dashboard); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, p := range dashboard.Panels {
			if len(p.Targets) != 1 {
				t.Fatalf("%s has %d queries, and a case covers one", p.Title, len(p.Targets))
			}
			title, _, _ := strings.Cut(p.Title, " / ")
			panels[strings.TrimSuffix(filepath.Base(name), ".json")+"/"+title] = p
		}
	}
	return panels
}

func shippedFile(t *testing.T, name string) []byte {
	t.Helper()
	text, err := fs.ReadFile(deploy.Manual(), name)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// query returns the panel's query, with values for Grafana's variables.
func (p dashboardPanel) query() string {
	return strings.NewReplacer("$instance", ".*", "$__rate_interval", "5m").Replace(p.Targets[0].Expr)
}

// shows is the check that the panel has exactly these legends and values.
func (p dashboardPanel) shows(at string, want map[string]float64) object {
	query := p.query()
	var parts []string
	legend := regexp.MustCompile(`\{\{(\w+)\}\}|[^{]+`)
	for i, part := range legend.FindAllStringSubmatch(p.Targets[0].LegendFormat, -1) {
		label := part[1]
		if label == "" {
			label = fmt.Sprint("text", i)
			query = fmt.Sprintf(`label_replace(%s, %q, %q, "", "")`, query, label, part[0])
		}
		parts = append(parts, strconv.Quote(label))
	}
	samples := []object{}
	for text, value := range want {
		samples = append(samples, object{"labels": fmt.Sprintf("{legend=%q}", text), "value": value})
	}
	return object{"eval_time": at, "exp_samples": samples, "expr": fmt.Sprintf(
		`round(sum by (legend) (label_join(%s, "legend", "", %s)), 0.001)`, query, strings.Join(parts, ", "))}
}

func (p dashboardPanel) colour(value float64) (colour string) {
	for _, step := range p.FieldConfig.Defaults.Thresholds.Steps {
		if step.Value == nil || value >= *step.Value {
			colour = step.Color
		}
	}
	return colour
}

// checkColours requires that a fault changes the panel, and raises a warning if the panel can be green.
func checkColours(t *testing.T, name string, p dashboardPanel, c panelCase) {
	t.Helper()
	if maps.Equal(c.Before, c.After) {
		t.Errorf("%s does not show the fault %q", name, c.Fault)
	}
	has := func(shown map[string]float64, colours ...string) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(shown)), func(value float64) bool {
			return slices.Contains(colours, p.colour(value))
		})
	}
	if has(c.Before, "red", "orange") {
		t.Errorf("%s warns before the fault %q", name, c.Fault)
	}
	if has(c.Before, "green") && !has(c.After, "red", "orange") {
		t.Errorf("%s does not warn of the fault %q", name, c.Fault)
	}
}

// afterDeath returns the checks that a status panel is not green once the only node has died, and still names it.
func (p dashboardPanel) afterDeath(t *testing.T, name string) (checks []object) {
	t.Helper()
	steps := p.FieldConfig.Defaults.Thresholds.Steps
	if steps[0].Color == "green" { // Grafana shows an empty result in this colour
		t.Fatalf("%s is green without data", name)
	}
	for i, step := range steps {
		if step.Color != "green" {
			continue
		}
		green := fmt.Sprintf("(%s) >= %v", p.query(), *step.Value)
		if i+1 < len(steps) {
			green += fmt.Sprintf(" < %v", *steps[i+1].Value)
		}
		checks = append(checks, object{"eval_time": "11m", "expr": green, "exp_samples": []object{}})
	}
	if strings.Contains(p.Targets[0].LegendFormat, "{{node}}") {
		checks = append(checks, object{"eval_time": "11m", "expr": "count by (node) (" + p.query() + ")",
			"exp_samples": []object{{"labels": `{node="minzheng"}`, "value": 1}}})
	}
	return checks
}

// inputSeries expands a case's input. A series without an instance belongs to the node of minzheng, which is up.
func inputSeries(t *testing.T, input []string) (series []object) {
	t.Helper()
	if !slices.ContainsFunc(input, func(line string) bool { return strings.HasPrefix(line, "up ") }) {
		input = append(input, "up 1 1")
	}
	for _, line := range input {
		name, before, after := parseInput(t, line)
		series = append(series, object{"series": name, "values": before + " " + after})
	}
	return series
}

// deadNode returns the series of all cases as they are before the fault. After minute 10, the scrape fails.
func deadNode(t *testing.T, cases map[string][]panelCase) []object {
	t.Helper()
	series := inputSeries(t, []string{"up 1 0"})
	seen := map[string]bool{}
	for _, panel := range slices.Sorted(maps.Keys(cases)) {
		for _, line := range cases[panel][0].Input {
			name, before, _ := parseInput(t, line)
			if !seen[name] && !strings.HasPrefix(line, "up") && !strings.Contains(line, "instance=") {
				series = append(series, object{"series": name, "values": before + " stale"})
			}
			seen[name] = true
		}
	}
	return series
}

// parseInput returns a line's series, and its samples for the minutes 0 to 10 and 11 to 20 in promtool's notation.
func parseInput(t *testing.T, line string) (series, before, after string) {
	t.Helper()
	m := regexp.MustCompile(`^(\w+)(?:\{(.*)\})? (\S+) (\S+)$`).FindStringSubmatch(line)
	if m == nil {
		t.Fatalf("malformed input %q", line)
	}
	labels := `job="xinqiao", `
	if !strings.Contains(m[2], "instance=") {
		labels += `instance="10.1.0.1:8443", department="minzheng", `
	}
	series = m[1] + "{" + labels + m[2] + "}"
	var first, second int
	if _, err := fmt.Sscanf(m[3]+" "+m[4], "%d/s %d/s", &first, &second); err == nil {
		return series, fmt.Sprintf("0+%dx10", 60*first), fmt.Sprintf("%d+%dx9", 600*first+60*second, 60*second)
	}
	words := strings.NewReplacer("absent+0x10", "_x11", "stale+0x9", "stale")
	return series, words.Replace(m[3] + "+0x10"), words.Replace(m[4] + "+0x9")
}

func runPromtool(t *testing.T, tests []object) {
	t.Helper()
	// The first group has only alerts, whose evaluation would take most of the time.
	groups := strings.Split(string(shippedFile(t, "prometheus/xinqiao.rules.yml")), "\n  - name: ")
	rules := []byte(strings.Join(slices.Delete(groups, 1, 2), "\n  - name: "))
	text, err := json.Marshal(object{"rule_files": []string{"rules.yml"}, "evaluation_interval": "1m", "tests": tests})
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, content := range map[string][]byte{"panels.json": text, "rules.yml": rules} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	promtool := exec.CommandContext(t.Context(), "promtool", "test", "rules", filepath.Join(dir, "panels.json"))
	if out, err := promtool.CombinedOutput(); err != nil {
		t.Errorf("promtool: %v\n%s", err, out)
	}
}
