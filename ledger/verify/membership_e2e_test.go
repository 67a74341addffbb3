//go:build e2e

package verify

import (
	"os/exec"
	"testing"
)

func TestMembershipHistoryInPython(t *testing.T) {
	t.Parallel()
	vectors, want := membershipVectors(t)
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Skip("python3 is not installed: testdata/verify.py is not compared")
	}
	for i, line := range judgedByPython(t, python, vectors) {
		if verdictIn(line) != want[i] {
			t.Errorf("%s: verify.py: %s, want %s", vectors[i].what, line, want[i])
		}
	}
}
