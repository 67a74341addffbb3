package rule

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

// TestHostileFilesAreCheap: other departments' nodes read what a department has signed. A file
// made to be slow is refused before the parser sees it, and one made of mistakes gets a short
// answer.
func TestHostileFilesAreCheap(t *testing.T) {
	t.Parallel()
	for name, src := range map[string]string{"lists in a line": strings.Repeat("- ", MaxFile/2),
		"mappings in a line": strings.Repeat("a: ", MaxFile/3),
		"brackets":           strings.Repeat("[", MaxFile)} {
		if _, err := parse("a.yaml", []byte(src)); err == nil || len(err.Error()) > 200 {
			t.Errorf("%s: %.300v", name, err)
		}
	}
	_, err := ParseRestrictions(RestrictionsFile, []byte(manyKeys()), Vocabulary{})
	var one *Error
	if !errors.As(err, &one) || strings.Count(err.Error(), "\n") > maxProblems {
		t.Errorf("%d bytes of answer", len(err.Error()))
	}
}

// manyKeys is a file of unknown keys, as large as one may be.
func manyKeys() string {
	var b strings.Builder
	for i := 0; b.Len() < MaxFile-10; i++ {
		fmt.Fprintf(&b, "k%d: 1\n", i)
	}
	return b.String()
}

// BenchmarkHostile reads the slowest files that get past the limits.
func BenchmarkHostile(b *testing.B) {
	wide := strings.Repeat(strings.Repeat("- ", maxLine/2)+"\n", MaxFile/maxLine)
	var deep strings.Builder
	for i := 0; deep.Len()+i+3 < MaxFile; i++ {
		deep.WriteString(strings.Repeat(" ", i) + "a:\n")
	}
	for name, src := range map[string]string{"wide": wide, "deep": deep.String(), "keys": manyKeys()} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				_, _ = ParseRestrictions(RestrictionsFile, []byte(src), Vocabulary{})
			}
		})
	}
}
