//go:build compat

package compat

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var releaseDir = flag.String("release", "", "source tree of the release, with its programs in bin")

// A tree is the absolute path of one version's source, with its programs in bin.
type tree string

func trees(t *testing.T) (release, current tree) {
	t.Helper()
	if *releaseDir == "" {
		t.Fatal("-release is missing: run make compat")
	}
	root, err := filepath.Abs("../../..")
	check(t, err)
	return tree(*releaseDir), tree(root)
}

func (v tree) path(name string) string { return filepath.Join(string(v), name) }

// A shell runs one version's programs in a directory.
type shell struct {
	t       *testing.T
	version tree
	dir     string
	env     []string
}

// command splits line at spaces. Its first word names the program.
func (s shell) command(line string) *exec.Cmd {
	args := strings.Fields(line)
	cmd := exec.CommandContext(s.t.Context(), s.version.path("bin/"+args[0]), args[1:]...)
	cmd.Dir, cmd.Env = s.dir, append(os.Environ(), s.env...)
	return cmd
}

// try returns the standard output of a command. Its error includes all output.
func (s shell) try(format string, args ...any) (string, error) {
	cmd := s.command(fmt.Sprintf(format, args...))
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s%s", cmd, err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}

func (s shell) run(format string, args ...any) string {
	s.t.Helper()
	out, err := s.try(format, args...)
	check(s.t, err)
	return out
}

func (s shell) write(name, content string) {
	s.t.Helper()
	check(s.t, os.WriteFile(filepath.Join(s.dir, name), []byte(content), 0o600))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	check(t, err)
	return string(b)
}

func decode[T any](t *testing.T, text string) (v T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		t.Fatalf("decode %q: %v", text, err)
	}
	return v
}

// requireKept reports every released name that current lacks.
func requireKept(t *testing.T, what string, released, current map[string]bool) {
	t.Helper()
	if len(released) == 0 {
		t.Fatalf("found no %s in the release", what)
	}
	for name := range released {
		if !current[name] {
			t.Errorf("%s removed or changed: %s", what, name)
		}
	}
	t.Logf("%s: %d compared", what, len(released))
}

// requireSameJSON reports every value of released that current lacks or changes. Objects may gain fields.
func requireSameJSON(t *testing.T, what, released, current string) {
	t.Helper()
	requireKept(t, what, jsonValues(t, released), jsonValues(t, current))
}

// jsonValues returns the scalars of a document in the form ".fields[0].mode = value".
func jsonValues(t *testing.T, text string) map[string]bool {
	t.Helper()
	values := map[string]bool{}
	var walk func(path string, v any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case map[string]any:
			for key, field := range v {
				walk(path+"."+key, field)
			}
		case []any:
			for i, element := range v {
				walk(fmt.Sprintf("%s[%d]", path, i), element)
			}
		default:
			values[fmt.Sprintf("%s = %v", path, v)] = true
		}
	}
	walk("", decode[any](t, text))
	return values
}
