//go:build compat

package compat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// A shell runs one version's programs in a directory.
type shell struct {
	t       *testing.T
	version tree
	dir     string
	env     []string
}

// literalSpace stands for a space within an argument.
const literalSpace = "␣"

// command splits line at spaces. Its first word names the program.
func (s shell) command(line string) *exec.Cmd {
	args := strings.Fields(line)
	for i, arg := range args {
		args[i] = strings.ReplaceAll(arg, literalSpace, " ")
	}
	cmd := exec.CommandContext(s.t.Context(), filepath.Join(s.version.bin, args[0]), args[1:]...)
	cmd.Dir = s.dir
	cmd.Env = append(os.Environ(), "XINQIAO_CONFIG=", "XINQIAO_LANG=") // not the developer's
	cmd.Env = append(cmd.Env, s.env...)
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

// field returns the JSON value at a path of field names.
func field(t *testing.T, text string, path ...string) string {
	t.Helper()
	for _, name := range path {
		text = string(decode[map[string]json.RawMessage](t, text)[name])
	}
	return text
}
