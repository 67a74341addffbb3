//go:build compat

package compat

import (
	"regexp"
	"strings"

	"xinqiao/exchange/testkit/wait"
)

var metricLabel = regexp.MustCompile(`[{,](\w+)="`)

// metrics returns the names, types and label names that the nodes export. Some appear only on the leader.
func (c *cluster) metrics() map[string]bool {
	c.t.Helper()
	names := map[string]bool{}
	for dept := range c.processes {
		text, err := c.get(dept, "/metrics")
		check(c.t, err)
		for line := range strings.SplitSeq(text, "\n") {
			if strings.HasPrefix(line, "# TYPE xinqiao_") {
				names[strings.TrimPrefix(line, "# TYPE ")] = true
			} else if name, _, ok := strings.Cut(line, "{"); ok && strings.HasPrefix(name, "xinqiao_") {
				for _, m := range metricLabel.FindAllStringSubmatch(line, -1) {
					names[name+"{"+m[1]+"}"] = true
				}
			}
		}
	}
	return names
}

// requireMetrics waits until the nodes export every released metric. Some appear only after a survey of the members.
func (c *cluster) requireMetrics(released map[string]bool) {
	c.t.Helper()
	if len(released) == 0 {
		c.t.Fatal("found no metric in the release")
	}
	released = announcedBreaks(c.t).drop(released, metricName)
	wait.For(c.t, "the nodes export the release's metrics", func() error { return kept(released, c.metrics()) })
	c.t.Logf("metrics: %d compared", len(released))
}

// metricName strips the type or the label from an entry of metrics.
func metricName(entry string) string { return entry[:strings.IndexAny(entry, " {")] }
