//go:build e2e

package command

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A guideStep is a block of commands in the manual, with the output that the page shows for it, if any.
type guideStep struct{ commands, output string }

func guideSteps(page string) []guideStep {
	var steps []guideStep
	for _, block := range regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```").FindAllStringSubmatch(page, -1) {
		if block[1] == "sh" {
			steps = append(steps, guideStep{commands: block[2]})
		} else {
			steps[len(steps)-1].output += block[2]
		}
	}
	return steps
}

// showsOutput reports whether a page's excerpt is part of the output. In the excerpt, … stands for any text. White space
// and colours are ignored.
func showsOutput(excerpt, output string) bool {
	ignored := regexp.MustCompile(`\s|\x1b\[[0-9;]*m`)
	output = ignored.ReplaceAllString(output, "")
	for part := range strings.SplitSeq(ignored.ReplaceAllString(excerpt, ""), "…") {
		_, rest, found := strings.Cut(output, part)
		if !found {
			return false
		}
		output = rest
	}
	return true
}

// follow runs the steps in one shell on a terminal, and checks that each prints what its page shows.
func (sh terminal) follow(steps []guideStep) {
	sh.t.Helper()
	const separator = "END-OF-STEP"
	script := "set -e -o pipefail\ntrap 'kill $(jobs -p) 2> /dev/null || true' EXIT\n"
	for _, step := range steps {
		script += fmt.Sprintf("%secho %s\n", step.commands, separator)
	}
	writeFile(sh.t, filepath.Join(sh.dir, "guide.sh"), script)
	outputs := strings.Split(sh.expect("script -qec 'timeout --foreground 5m bash guide.sh' /dev/null"), separator)
	for i, step := range steps {
		if !showsOutput(step.output, outputs[i]) {
			sh.t.Errorf("%sprints\n%s\nbut the page shows\n%s", step.commands, outputs[i], step.output)
		}
	}
}

// followGuides follows the first guide of each kind of user. They share the trial that setUp has created, as a reader
// of several guides would.
func (sh terminal) followGuides(setUp guideStep) {
	follow := func(t *testing.T, name string) {
		page := manualPage(t, name)
		if words := len(strings.Fields(page)); words > 1500 {
			t.Errorf("the guide has %d words, want at most 1,500", words)
		}
		steps := guideSteps(strings.ReplaceAll(page, "127.0.0.1:9190", free(t)))
		steps = slices.DeleteFunc(steps, func(step guideStep) bool { return step == setUp })
		terminal{t, sh.dir}.follow(steps)
	}
	sh.t.Run("security officer", func(t *testing.T) { follow(t, "govern/who-read") })
	sh.t.Run("developer", func(t *testing.T) {
		if !installed("curl", "jq") {
			t.Skip("curl or jq is not installed")
		}
		follow(t, "integrate/first-call")
	})
	sh.t.Run("node operator", func(t *testing.T) {
		if !installed("prometheus", "promtool", "fuser") {
			t.Skip("prometheus or fuser (Debian: psmisc) is not installed")
		}
		follow(t, "operate/monitoring")
	})
}

func installed(programs ...string) bool {
	return !slices.ContainsFunc(programs, func(name string) bool {
		_, err := exec.LookPath(name)
		return err != nil
	})
}

func TestShowsOutput(t *testing.T) {
	t.Parallel()
	const output = "{\r\n  \x1b[34;1m\"id\"\x1b[0m: \"01a2\",\r\n  \"outcome\": \"allowed\"\r\n}"
	for excerpt, want := range map[string]bool{
		`{"id": "…", "outcome": "allowed"}`: true,
		`{"id": "…", "outcome": "denied"}`:  false,
		`"outcome" … "id"`:                  false,
		`{"outcome": "allowed"}`:            false,
	} {
		if got := showsOutput(excerpt, output); got != want {
			t.Errorf("%s: got %t, want %t", excerpt, got, want)
		}
	}
}
