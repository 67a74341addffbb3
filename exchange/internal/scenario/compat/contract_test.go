//go:build compat

package compat

import (
	"regexp"
	"testing"
)

const contractFile = "exchange/api/openapi.yaml"

func TestAPIContract(t *testing.T) {
	t.Parallel()
	release, current := lastRelease(t)
	const breaking = 3 // oasdiff's level ERR
	type change struct {
		Level                 int
		Operation, Path, Text string
	}
	out := shell{t: t, version: current}.run("oasdiff breaking %s %s --format json",
		release.path(contractFile), current.path(contractFile))
	announced := announcedBreaks(t)
	for _, c := range decode[[]change](t, out) {
		if route := c.Operation + " " + c.Path; c.Level == breaking && !announced[route] {
			t.Errorf("%s: %s", route, c.Text)
		}
	}
}

var alertName = regexp.MustCompile(`(?m)^ *- alert: (\w+)$`)

func TestAlerts(t *testing.T) {
	t.Parallel()
	release, current := lastRelease(t)
	alerts := func(v tree) map[string]bool {
		return submatches(alertName, readFile(t, v.path("deploy/prometheus/xinqiao.rules.yml")))
	}
	requireKept(t, "alert", announcedBreaks(t).drop(alerts(release), wholeName), alerts(current))
}
