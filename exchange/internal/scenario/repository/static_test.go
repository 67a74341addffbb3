package repository

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// purego makes a program dynamically linked even without cgo, also if only a dependency imports it.
func TestOnlyTheSDFLoaderLinksDynamically(t *testing.T) {
	t.Parallel()
	for program, want := range map[string]bool{"cmd/xinqiao": false, "cmd/xqverify": false, sdfLoader: true} {
		out, code := output(t, "../../../..", []string{"CGO_ENABLED=0", "GOOS=linux"}, "go", "list", "-deps", "./"+program)
		if got := slices.Contains(strings.Fields(out), "github.com/ebitengine/purego"); code != 0 || got != want {
			t.Errorf("%s: go list exits with %d; imports purego: %t", program, code, got)
		}
	}
}

// A released program must not obey the environment variables with which tests crash or redirect it.
func TestOnlyTestBuildsReadTestVariables(t *testing.T) {
	t.Parallel()
	if found := testVariables(t, ""); len(found) != 0 {
		t.Errorf("the plain build reads %q", found)
	}
	if found := testVariables(t, "testhooks"); !slices.Contains(found, "XINQIAO_CRASH_POINT") {
		t.Errorf("the test build reads only %q", found)
	}
}

var testVariable = regexp.MustCompile(`XINQIAO_(CRASH_POINT|DEMO_PROGRAM|GOLDEN|TEST_\w+)`)

// testVariables searches the files of this module that are compiled into the programs with the given build tags.
func testVariables(t *testing.T, tags string) (found []string) {
	t.Helper()
	const files = `{{if and .Module .Module.Main}}{{range .GoFiles}}{{$.Dir}}/{{println .}}{{end}}{{end}}`
	out, code := output(t, "../../../..", nil, "go", "list", "-deps", "-tags="+tags, "-f", files,
		"./cmd/xinqiao", "./cmd/xqverify", "./"+sdfLoader)
	if code != 0 {
		t.Fatal(out)
	}
	for line := range strings.Lines(out) {
		source, err := os.ReadFile(strings.TrimSpace(line))
		if err != nil {
			t.Fatal(err)
		}
		found = append(found, testVariable.FindAllString(string(source), -1)...)
	}
	return found
}

func TestGoLibraryStandsAlone(t *testing.T) {
	t.Parallel()
	const allowed = `exchange exchange/api exchange/cases exchange/client exchange/lang exchange/matches policy/matter
		crypto/canon crypto/gm crypto/httpsig crypto/internal/armor ledger/checkpoint ledger/merkle
		github.com/emmansun/gmsm/... github.com/tjfoc/gmsm/... golang.org/x/crypto/... golang.org/x/text/...
		github.com/fxamacker/cbor/... github.com/x448/float16 github.com/standard-webhooks/...`
	out, code := output(t, "../../../..", nil, "go", "list", "-deps", "-f", "{{if .Module}}{{.ImportPath}}{{end}}",
		"./exchange/client")
	if code != 0 || !strings.Contains(out, "xinqiao/exchange/client") {
		t.Fatalf("go list exits with %d: %s", code, out)
	}
	for pkg := range strings.FieldsSeq(out) {
		if !matches(strings.TrimPrefix(pkg, module), allowed) {
			t.Errorf("the Go library depends on %s", pkg)
		}
	}
}
