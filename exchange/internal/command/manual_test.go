package command

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/ledger/buildinfo"
)

func TestManual(t *testing.T) {
	t.Parallel()
	for typed, file := range map[string]string{
		"start":                       "docs/start.md",
		"start --lang zh":             "docs/start.zh-CN.md",
		"keys.md#rotate":              "docs/operate/keys.md",
		"../govern/rules.zh-CN.md":    "docs/govern/rules.zh-CN.md",
		"deploy/docs/operate/keys.md": "docs/operate/keys.md",
		"XinqiaoNoLeader":             "runbooks/XinqiaoNoLeader.md",
		"config/node.yaml --lang zh":  "config/node.yaml",
		"examples/marriages.xlsx":     "examples/marriages.xlsx",
	} {
		want, err := os.ReadFile("../../../deploy/" + file)
		if err != nil {
			t.Fatal(err)
		}
		if got, _, err := runHere(t, "", strings.Fields("manual "+typed)...); err != nil || got != string(want) {
			t.Errorf("manual %s does not print %s: %v", typed, file, err)
		}
	}
	for _, name := range []string{"none", "operate", "[", ""} {
		if _, _, err := runHere(t, "", "manual", name); cli.ExitCode(err) != cli.ExitUsage {
			t.Errorf("manual %q: %v", name, err)
		}
	}
	if list, _, _ := runHere(t, "", "manual"); !regexp.MustCompile(`(?m)^start +Tutorial: `).MatchString(list) {
		t.Errorf("the list lacks the tutorial:\n%s", list)
	}
}

// TestHintsNeedNoCheckout checks that messages cite only pages that the installed program can print.
func TestHintsNeedNoCheckout(t *testing.T) {
	t.Parallel()
	cited := regexp.MustCompile(`xinqiao manual ([\w/-]*/[\w-]+(?:\.[a-z]+)?)`)
	checkout := regexp.MustCompile(`deploy/\w|go run \./`)
	comment := regexp.MustCompile(`(?m)(^|\s)// .*$`)
	count := 0
	err := filepath.WalkDir("../../..", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.Name() == "testdata" || d.IsDir() && d.Name() != ".." && strings.HasPrefix(d.Name(), ".") {
			return fs.SkipDir
		}
		source := strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go")
		if !source && !slices.Contains([]string{"zh-CN.json", "en.json", "openapi.yaml"}, d.Name()) {
			return nil
		}
		text, err := os.ReadFile(file)
		if !bytes.Contains(text, []byte("deploy/")) && !bytes.Contains(text, []byte("go run ./")) &&
			!cited.Match(text) {
			return err // removing comments is slow
		}
		text = comment.ReplaceAll(text, nil)
		if hint := checkout.Find(text); hint != nil {
			t.Errorf("%s mentions %s…, which an installed program lacks", file, hint)
		}
		for _, m := range cited.FindAllSubmatch(text, -1) {
			count++
			if _, ok := readManual(string(m[1]), false); !ok {
				t.Errorf("%s cites %s, which the manual lacks", file, m[1])
			}
		}
		return err
	})
	if err != nil || count == 0 {
		t.Errorf("found %d citations: %v", count, err)
	}
}

func TestVersion(t *testing.T) {
	t.Parallel()
	for _, typed := range []string{"version", "--version", "version -o json"} {
		out, _, err := runHere(t, "", strings.Fields(typed)...)
		if err != nil || !strings.Contains(out, buildinfo.Version) || !strings.Contains(out, buildinfo.Commit()) {
			t.Errorf("%s: %q, %v", typed, out, err)
		}
	}
}
