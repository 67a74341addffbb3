package repository

import (
	"regexp"
	"strings"
	"testing"
)

// TestDeployAlertsNameAnInstance checks that every alert fires in some promtool test, which compares all labels, and
// that it has an instance label whenever it does.
func TestDeployAlertsNameAnInstance(t *testing.T) {
	t.Parallel()
	files := repository(t)
	tests := string(files["deploy/prometheus/xinqiao.rules.test.yml"])
	rules := string(files["deploy/prometheus/xinqiao.rules.yml"])
	for _, alert := range regexp.MustCompile(`- alert: (\w+)`).FindAllStringSubmatch(rules, -1) {
		if !strings.Contains(tests, "alertname: "+alert[1]+"\n        exp_alerts:\n") {
			t.Errorf("%s fires in no test", alert[1])
		}
	}
	for line := range strings.Lines(tests) {
		if strings.Contains(line, "exp_labels:") && !strings.Contains(line, " instance: ") {
			t.Errorf("an alert has no instance: %s", line)
		}
	}
}
