package console_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestEveryActHasAName reads the routes from the source, because only a whole node has them all.
func TestEveryActHasAName(t *testing.T) {
	t.Parallel()
	read := func(pattern string) (all string) {
		names, _ := filepath.Glob(pattern)
		for _, name := range names {
			raw, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			} else if !strings.HasSuffix(name, "_test.go") {
				all += string(raw)
			}
		}
		return all
	}
	messages, unrecorded := readCatalogue(t), read("../node/adminlog.go")
	routes := regexp.MustCompile(`(?:"POST |a\.Form\("|declare\[.*\]\(")(/[^"]+)",`).FindAllStringSubmatch(
		read("*/*.go")+read("../admin/*.go"), -1)
	if len(routes) < 80 {
		t.Fatalf("found only %d routes", len(routes))
	}
	for _, m := range routes {
		listed := regexp.MustCompile(`\W` + regexp.QuoteMeta(m[1]) + "[\\s`]")
		if messages["act."+m[1]].EN == "" && !listed.MatchString(unrecorded) {
			t.Errorf("add the text act.%s to i18n/adminlog", m[1])
		}
	}
}
