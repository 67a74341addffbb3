//go:build long

package policy_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// removal is one thing that a guard consists of, and where to find it.
type removal struct {
	place string
	text  string
}

// switchable returns a source file in which each guard, and each limb of a condition, can be
// switched off by its number in the variable Removed: a call that records a reason is left out,
// an operand of && holds, and one of || does not. Numbers follow those that are there already.
func switchable(t *testing.T, name string, known []removal) ([]byte, []removal) {
	t.Helper()
	src, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, src, 0)
	if err != nil {
		t.Fatal(err)
	}
	type insertion struct {
		at   int
		text string
	}
	var all []insertion
	wrap := func(n ast.Node, before, after string) {
		from, to := files.Position(n.Pos()), files.Position(n.End())
		known = append(known, removal{fmt.Sprintf("%s:%d", name, from.Line), string(src[from.Offset:to.Offset])})
		all = append(all, insertion{from.Offset, fmt.Sprintf(before, len(known))}, insertion{to.Offset, after})
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ExprStmt:
			if call, ok := n.X.(*ast.CallExpr); ok {
				if f, ok := call.Fun.(*ast.SelectorExpr); ok && slices.Contains([]string{"unless", "unlessAmong", "add", "addUnder"}, f.Sel.Name) {
					wrap(n, "if Removed != %d { ", " }")
				}
			}
		case *ast.BinaryExpr:
			for _, operand := range []ast.Expr{n.X, n.Y} {
				if same, ok := operand.(*ast.BinaryExpr); ok && same.Op == n.Op {
					continue // its own operands come by themselves
				}
				switch n.Op {
				case token.LAND:
					wrap(operand, "(Removed == %d || ", ")")
				case token.LOR:
					wrap(operand, "(Removed != %d && ", ")")
				}
			}
		}
		return true
	})
	slices.SortStableFunc(all, func(a, b insertion) int { return cmp.Compare(a.at, b.at) })
	var out strings.Builder
	done := 0
	for _, i := range all {
		out.Write(src[done:i.at])
		out.WriteString(i.text)
		done = i.at
	}
	out.Write(src[done:])
	return []byte(out.String()), known
}

// TestEveryGuardCounts removes each guard, and each limb of one, in turn: a case of the matrix has
// to be decided wrongly then. So it notices a guard that no case is about.
func TestEveryGuardCounts(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	replace := map[string]string{}
	for _, name := range []string{"removed.go", "removals_test.go"} {
		replace[filepath.Join(here, name)] = filepath.Join(here, "testdata", "removed", name)
	}
	write := func(name string, b []byte) string {
		name = filepath.Join(dir, name)
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	var guards []removal
	for _, name := range []string{"guards.go", "rule.go", "facts.go", "age.go", "own_request.go"} {
		var src []byte
		src, guards = switchable(t, name, guards)
		replace[filepath.Join(here, name)] = write(name, src)
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command("go", "test", "-vet=off", "-count=1", "-v", "-run", "^TestRemovals$", "-overlay", write("overlay.json", overlay), ".")
	c.Env = append(os.Environ(), fmt.Sprintf("GUARDS=%d", len(guards)))
	out, err := c.CombinedOutput()
	if err != nil || len(guards) < 100 {
		t.Fatalf("%d guards and limbs, %v\n%s", len(guards), err, out)
	}
	for _, line := range strings.Split(string(out), "\n") {
		var n int
		if _, err := fmt.Sscanf(line, "needless %d", &n); err == nil {
			t.Errorf("%s: no case of the matrix needs %s", guards[n-1].place, guards[n-1].text)
		}
	}
}
