package cmd

import (
	"slices"
	"strings"
	"testing"
)

// purego makes a program dynamically linked even without cgo, also if only a dependency imports it.
func TestOnlyTheSDFLoaderLinksDynamically(t *testing.T) {
	t.Parallel()
	for program, want := range map[string]bool{"cmd/xinqiao": false, "cmd/xqverify": false, sdfLoader: true} {
		out, code := output(t, "..", []string{"CGO_ENABLED=0", "GOOS=linux"}, "go", "list", "-deps", "./"+program)
		if got := slices.Contains(strings.Fields(out), "github.com/ebitengine/purego"); code != 0 || got != want {
			t.Errorf("%s: go list exits with %d; imports purego: %t", program, code, got)
		}
	}
}
