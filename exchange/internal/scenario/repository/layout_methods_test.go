package repository

import (
	"bytes"
	"path"
	"regexp"
	"strings"
	"testing"
)

// A new feature gets a package, not more methods on Broker or Node.
func TestLayoutMethodLimits(t *testing.T) {
	t.Parallel()
	files := repository(t)
	for typ, limit := range map[string]int{"Broker": 85, "Node": 40} {
		method, count := regexp.MustCompile(`(?m)^func \(\w+ \*?`+typ+`\)`), 0
		for name, text := range files {
			dir, file := path.Split(name)
			if !strings.HasSuffix(file, "_test.go") && dir == "exchange/internal/"+strings.ToLower(typ)+"/" {
				count += len(method.FindAll(text, -1))
			}
		}
		if count == 0 || count > limit {
			t.Errorf("%s has %d methods, want 1 to %d", typ, count, limit)
		}
	}
}

func TestConsoleMethodLimit(t *testing.T) {
	t.Parallel()
	method := regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?(\w+)\)`)
	counts := map[string]int{}
	for name, text := range repository(t) {
		if strings.HasPrefix(name, "exchange/internal/console/") && !strings.HasSuffix(name, "_test.go") {
			for _, m := range method.FindAllSubmatch(text, -1) {
				counts[path.Dir(name)+"."+string(m[1])]++
			}
		}
	}
	if len(counts) == 0 {
		t.Fatal("the console has no methods")
	}
	for typ, count := range counts {
		if count > 70 {
			t.Errorf("%s has %d methods, want at most 70", typ, count)
		}
	}
}

// Package ledger may be larger; its design page says why.
func TestPackageSizes(t *testing.T) {
	t.Parallel()
	const limit = 8000
	lines := map[string]int{}
	for name, text := range repository(t) {
		if path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") {
			lines[path.Dir(name)] += bytes.Count(text, []byte("\n"))
		}
	}
	for pkg, n := range lines {
		if n > limit && pkg != "ledger" {
			t.Errorf("%s has %d lines, want at most %d: split it", pkg, n, limit)
		}
	}
}
