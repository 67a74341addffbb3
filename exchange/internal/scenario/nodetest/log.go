package nodetest

import (
	"bytes"
	"os"
	"slices"
	"sync"
	"testing"
)

// A Log collects the JSON log lines of all nodes, at every level.
type Log struct {
	mu       sync.Mutex
	lines    [][]byte
	expected []string
}

// Write appends one line.
func (l *Log) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, bytes.Clone(line))
	return len(line), nil
}

// Bytes returns everything logged so far.
func (l *Log) Bytes() []byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	return bytes.Join(l.lines, nil)
}

// Discard removes the lines that a test has provoked, so that they do not fail it.
func (l *Log) Discard(expected func(line []byte) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = slices.DeleteFunc(l.lines, expected)
}

// Expect permits errors that contain one of the texts, whenever they are logged. Use it instead of Discard if the test
// cannot wait for them.
func (l *Log) Expect(texts ...string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expected = append(l.expected, texts...)
}

func (l *Log) isExpected(line []byte) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.expected, func(text string) bool { return bytes.Contains(line, []byte(text)) })
}

// report fails the test for logged errors. After any failure it prints the last lines, and writes the whole log to
// the file that XINQIAO_TEST_LOG names.
func (l *Log) report(t testing.TB) {
	t.Helper()
	var shown [][]byte
	for line := range bytes.Lines(l.Bytes()) {
		failure := bytes.Contains(line, []byte(`"level":"ERROR"`)) || bytes.Contains(line, []byte("panic"))
		if failure && !l.isExpected(line) {
			t.Errorf("a node logged %s", line)
		}
		if !bytes.Contains(line, []byte(`"level":"DEBUG"`)) {
			shown = append(shown, line)
		}
	}
	if !t.Failed() {
		return
	}
	t.Logf("the end of the nodes' log:\n%s", bytes.Join(shown[max(0, len(shown)-60):], nil))
	if path := os.Getenv("XINQIAO_TEST_LOG"); path != "" {
		check(t, os.WriteFile(path, l.Bytes(), 0o600))
	}
}
