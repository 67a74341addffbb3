//go:build e2e

package main

import (
	"os/exec"
	"path/filepath"
	"testing"

	"xinqiao/exchange/nodetest"
)

// TestSandbox: each question that it offers to integrators brings about what it says.
func TestSandbox(t *testing.T) {
	t.Parallel()
	nodetest.CountStart(t)
	if code, out := exits(t, "xinqiao", "sandbox", "--once", "--dir", filepath.Join(t.TempDir(), "s")); code != 0 {
		t.Errorf("it exits with %d\n%s", code, out)
	}
}

func TestDemoOnTjfoc(t *testing.T) {
	t.Parallel()
	demoOnce(t, "tjfoc")
}

// TestDemoTour: the further scenes end as they say, too.
func TestDemoTour(t *testing.T) {
	t.Parallel()
	nodetest.CountStart(t)
	dir := filepath.Join(t.TempDir(), "d")
	if out, err := exec.CommandContext(t.Context(), bin(t, "xinqiao"), "demo", "--tour", "--once", "--dir", dir).CombinedOutput(); err != nil {
		t.Fatalf("demo --tour: %v\n%s", err, out)
	}
}
