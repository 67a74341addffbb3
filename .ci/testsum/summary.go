package main

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
)

// event is one line of go test -json; see go doc test2json.
type event struct {
	Action     string
	Package    string
	ImportPath string
	Test       string
	Output     string
	Key        string // of an attribute
	Elapsed    float64
}

// summary counts tests and subtests, and keeps what each has said until it is
// known whether anyone wants to read it.
type summary struct {
	out                     io.Writer
	verbose                 bool
	said                    map[string][]string
	passed, failed, skipped int
	broken                  bool // a package failed, or its build
	skips                   []string
	used                    map[string]*usage // by package
}

func (s *summary) line(line string) {
	var e event
	if err := json.Unmarshal([]byte(line), &e); err != nil || e.Action == "" {
		fmt.Fprint(s.out, line) // what go itself says
		return
	}
	key := e.Package + "\x00" + e.Test
	if s.used[e.Package] == nil {
		s.used[e.Package] = &usage{starts: map[string]int{}}
	}
	s.used[e.Package].record(e)
	switch e.Action {
	case "output":
		s.said[key] = append(s.said[key], e.Output)
	case "build-output":
		s.broken = true
		fmt.Fprint(s.out, e.Output)
	case "pass", "fail", "skip":
		s.end(e, s.said[key])
		delete(s.said, key)
	}
}

// end handles the end of a test, or of a package when Test is empty.
func (s *summary) end(e event, said []string) {
	if e.Test == "" {
		s.endPackage(e, said)
		return
	}
	name := e.Package + " " + e.Test
	said, later := cutAtResult(said)
	packageKey := e.Package + "\x00"
	s.said[packageKey] = append(s.said[packageKey], later...)
	switch e.Action {
	case "pass":
		s.passed++
		if s.verbose {
			fmt.Fprint(s.out, strings.Join(said, ""))
		}
	case "fail":
		s.failed++
		fmt.Fprintf(s.out, "--- FAIL: %s (%.2fs)\n%s", name, e.Elapsed, strings.Join(said, ""))
	case "skip":
		s.skipped++
		s.skips = append(s.skips, name+": "+reason(said))
	}
}

// cutAtResult splits a test's output after the line with its result. The rest is not the test's own: go test gives it
// the stack traces of a timeout, if it was the last test to end.
func cutAtResult(said []string) (own, later []string) {
	for i, line := range said {
		if strings.HasPrefix(line, "--- PASS: ") || strings.HasPrefix(line, "--- SKIP: ") {
			return said[:i+1], said[i+1:]
		}
	}
	return said, nil
}

// endPackage prints a package's closing line. A package that fails outside its
// tests, by a panic or a timeout, shows everything that was left unsaid in it.
func (s *summary) endPackage(e event, said []string) {
	switch e.Action {
	case "pass":
		fmt.Fprintf(s.out, "ok   %s %.1fs%s\n", e.Package, e.Elapsed, s.used[e.Package].cost())
	case "fail":
		s.broken = true
		for key, left := range s.said {
			if strings.HasPrefix(key, e.Package+"\x00") && key != e.Package+"\x00" {
				fmt.Fprint(s.out, strings.Join(left, ""))
			}
		}
		fmt.Fprintf(s.out, "%sFAIL %s %.1fs\n", strings.Join(said, ""), e.Package, e.Elapsed)
	}
}

// reason is the last thing that a skipped test has said.
func reason(said []string) string {
	for i := len(said) - 1; i >= 0; i-- {
		if text := strings.TrimSpace(said[i]); text != "" && !strings.HasPrefix(text, "---") {
			return text
		}
	}
	return "no reason given"
}
