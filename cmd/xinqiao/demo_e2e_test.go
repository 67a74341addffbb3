//go:build e2e

package main

import (
	"os/exec"
	"path/filepath"
	"testing"

	"xinqiao/exchange/nodetest"
)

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
