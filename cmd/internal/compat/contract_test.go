//go:build compat

package compat

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const (
	contractFile = "exchange/api/openapi.yaml"
	// draftFile is an earlier contract that 0.1.0 kept in its source and also promised.
	draftFile = "exchange/api/testdata/promised.yaml"
	// waiverFile lists the accepted differences from the draft and from 0.1.0. Later releases have none.
	waiverFile = "exchange/api/testdata/accepted-changes.txt"
)

func TestAPIContract(t *testing.T) {
	t.Parallel()
	releases, current := trees(t)
	compare := func(contract string, flags ...string) {
		args := append([]string{"breaking", contract, current.path(contractFile), "--fail-on", "ERR"}, flags...)
		out, err := exec.CommandContext(t.Context(), filepath.Join(current.bin(), "oasdiff"), args...).CombinedOutput()
		if err != nil {
			t.Errorf("oasdiff against %s: %v\n%s", contract, err, out)
		}
	}
	for _, contract := range []string{draftFile, contractFile} {
		compare(releases[0].path(contract), "--err-ignore", current.path(waiverFile))
	}
	for _, release := range releases[1:] {
		compare(release.path(contractFile))
	}
}

// TestWaiversNeverGrow also checks comments, because oasdiff finds a waiver anywhere in a line.
func TestWaiversNeverGrow(t *testing.T) {
	t.Parallel()
	releases, current := trees(t)
	lines := func(v tree) []string { return strings.Split(readFile(t, v.path(waiverFile)), "\n") }
	for _, release := range releases[1:] {
		for _, line := range without(lines(current), lines(release)) {
			t.Errorf("%s may only lose lines, but has gained this one since %s: %s", waiverFile, release.version, line)
		}
	}
}
