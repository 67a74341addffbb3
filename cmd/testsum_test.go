//go:build e2e

package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

// TestCISummary runs the counting of tests over what go test would print.
func TestCISummary(t *testing.T) {
	t.Parallel()
	const (
		pass = `{"Action":"run","Package":"p","Test":"TestA"}` + "\n" + `{"Action":"pass","Package":"p","Test":"TestA"}` + "\n"
		end  = `{"Action":"pass","Package":"p","Elapsed":1.5}` + "\n"
		skip = `{"Action":"output","Package":"p","Test":"TestB","Output":"    p_test.go:1: openssl is not installed\n"}` + "\n" +
			`{"Action":"skip","Package":"p","Test":"TestB"}` + "\n"
		fail = `{"Action":"output","Package":"p","Test":"TestC","Output":"    the reason\n"}` + "\n" +
			`{"Action":"fail","Package":"p","Test":"TestC"}` + "\n" + `{"Action":"fail","Package":"p"}` + "\n"
		build = `{"ImportPath":"p","Action":"build-output","Output":"p.go:1: undefined: x\n"}` + "\n" + `{"Action":"fail","Package":"p"}` + "\n"
		panic = `{"Action":"output","Package":"p","Test":"TestD","Output":"panic: it broke\n"}` + "\n" + `{"Action":"fail","Package":"p"}` + "\n"
		hang  = `{"Action":"output","Package":"p","Test":"TestA","Output":"--- PASS: TestA (0.20s)\n"}` + "\n" +
			`{"Action":"output","Package":"p","Test":"TestA","Output":"panic: test timed out\n"}` + "\n" +
			`{"Action":"pass","Package":"p","Test":"TestA"}` + "\n" + `{"Action":"fail","Package":"p"}` + "\n"
	)
	bin := buildTestsum(t)
	for i, c := range []struct {
		events, env string
		exit, code  int
		last, says  string
	}{
		{pass + end, "CI=true", 0, 0, "1 passed, 0 failed, 0 skipped", "ok   p 1.5s"},
		{pass + skip + end, "CI=", 0, 0, "1 passed, 0 failed, 1 skipped", "skipped: p TestB: p_test.go:1: openssl is not installed"},
		{pass + skip + end, "CI=true", 0, 1, "", "1 passed, 0 failed, 1 skipped"},
		{pass + fail, "CI=", 1, 1, "1 passed, 1 failed, 0 skipped", "the reason"},
		{pass + fail, "CI=", 0, 1, "1 passed, 1 failed, 0 skipped", "--- FAIL: p TestC"},
		{pass + build, "CI=", 1, 1, "1 passed, 0 failed, 0 skipped", "undefined: x"},
		{pass + panic, "CI=", 1, 1, "1 passed, 0 failed, 0 skipped", "it broke"},
		{hang, "CI=", 1, 1, "1 passed, 0 failed, 0 skipped", "panic: test timed out"},
		{pass + end, "CI=", 1, 1, "1 passed, 0 failed, 0 skipped", "ok"},
		{"", "CI=", 0, 1, "", "0 passed, 0 failed, 0 skipped"},
	} {
		file := filepath.Join(t.TempDir(), "events")
		if err := os.WriteFile(file, []byte(c.events), 0o600); err != nil {
			t.Fatal(err)
		}
		out, code := output(t, "..", []string{c.env}, bin, "sh", "-c", fmt.Sprintf("cat '%s'; exit %d", file, c.exit))
		if code != c.code || !strings.HasSuffix(strings.TrimSpace(out), c.last) || !strings.Contains(out, c.says) {
			t.Errorf("case %d: exit %d, want %d; says:\n%s", i, code, c.code, out)
		}
	}
}

func buildTestsum(t *testing.T) string {
	t.Helper()
	bin := filepath.Join(t.TempDir(), "testsum")
	if out, code := output(t, "..", nil, "go", "build", "-o", bin, "./.ci/testsum"); code != 0 {
		t.Fatal(out)
	}
	return bin
}

// TestCIBudgets runs one file of a package whose other file fails.
func TestCIBudgets(t *testing.T) {
	t.Parallel()
	bin := buildTestsum(t)
	for _, c := range []struct {
		budgets, count, want string
		code                 int
	}{
		{"# comment\ndefault 2 60\ntotal 2 60", "1", "1 passed, 0 failed", 0},
		{"default 2 60\ntotal 2 60", "3", "3 passed, 0 failed", 0},
		{"default 9 60\ncmd/testdata/budget 1 60\ntotal 9 60", "1", "2 of 1 clusters", 1},
		{"default 2 0\ntotal 2 60", "1", "cmd/testdata/budget exceeds its budget", 1},
		{"default 2 60\ntotal 1 60", "1", "total exceeds its budget", 1},
		{"default 2", "1", "budgets:1: want a package", 1},
	} {
		file := filepath.Join(t.TempDir(), "budgets")
		if err := os.WriteFile(file, []byte(c.budgets), 0o600); err != nil {
			t.Fatal(err)
		}
		out, code := output(t, ".", nil, bin, "-budget", file, "go", "test", "-json", "-vet=off", "-count="+c.count,
			"testdata/budget/costly_test.go")
		if code != c.code || !strings.Contains(out, c.want) {
			t.Errorf("budgets %q: exit %d, want %d and %q:\n%s", c.budgets, code, c.code, c.want, out)
		}
	}
}

// Kept binaries must follow their source, also in packages with the same name.
func TestKeptBinaries(t *testing.T) {
	t.Parallel()
	bin := buildTestsum(t)
	dir := t.TempDir()
	source := func(body string) []byte {
		return fmt.Appendf(nil, "package p\nimport \"testing\"\nfunc Test(t *testing.T) { %s }\n", body)
	}
	err := os.CopyFS(dir, fstest.MapFS{"go.mod": {Data: []byte("module m\n")},
		"a/p/p_test.go": {Data: source("")}, "b/p/p_test.go": {Data: source("")}})
	if err != nil {
		t.Fatal(err)
	}
	run := func(want string, wantCode int) os.FileInfo {
		out, code := output(t, dir, nil, bin, "-keep", ".kept", "go", "test", "-json", "-vet=off", "-count=1", "./...")
		unchanged, err := os.Stat(filepath.Join(dir, ".kept/1/p.test"))
		if err != nil || code != wantCode || !strings.Contains(out, want) {
			t.Fatalf("exit %d, %v; want %d and %q:\n%s", code, err, wantCode, want, out)
		}
		return unchanged
	}
	before := run("2 passed, 0 failed", 0)
	if err := os.WriteFile(filepath.Join(dir, "a/p/p_test.go"), source("t.Fail()"), 0o600); err != nil {
		t.Fatal(err)
	}
	if !os.SameFile(before, run("1 passed, 1 failed", 1)) {
		t.Error("the unchanged package was linked again")
	}
}
