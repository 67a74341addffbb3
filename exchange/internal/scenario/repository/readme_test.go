package repository

import (
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	english   = "README.md"
	devGuide  = "deploy/docs/develop.md"
	ofChinese = ".zh-CN.md" // how the names of Chinese pages end
)

// TestReadmeLanguages holds each Chinese page in step with the English one beside it: the same
// sections, commands, packages and links, in the same order.
func TestReadmeLanguages(t *testing.T) {
	t.Parallel()
	files := repository(t)
	parts := map[string]func(string) []string{
		"fenced blocks": func(s string) []string { return regexp.MustCompile("(?s)```.*?```").FindAllString(s, -1) },
		"headings": func(s string) []string {
			return regexp.MustCompile(`(?m)^#+ `).FindAllString(s, -1)
		},
		"list items": func(s string) []string { return regexp.MustCompile(`(?m)^(- |[0-9]+\. )`).FindAllString(s, -1) },
		"links": func(s string) []string { // a translated heading has another anchor
			return links(regexp.MustCompile(`#[^\s)]+\)`).ReplaceAllString(s, "#)"))
		},
		"code": func(s string) []string {
			found := regexp.MustCompile("`[^`\n]+`").FindAllString(s, -1)
			slices.Sort(found)
			return found
		},
	}
	for chinese, text := range files {
		page, ok := strings.CutSuffix(chinese, ofChinese)
		if !ok {
			continue
		}
		own := path.Base(page) + ".md"
		for _, l := range links(string(text)) {
			at, is := strings.CutSuffix(path.Join(path.Dir(chinese), l), ".md")
			if _, there := files[at+ofChinese]; is && there && l != own {
				t.Errorf("%s leads to %s, which there is in Chinese", chinese, l)
			}
		}
		for name, part := range parts {
			english := part(string(files[page+".md"]))
			zh := part(strings.NewReplacer(".zh-CN.", ".").Replace(string(text)))
			if name == "links" { // each names the other
				other := func(l string) bool { return l == own || l == path.Base(chinese) }
				english, zh = slices.DeleteFunc(english, other), slices.DeleteFunc(zh, other)
			}
			if !slices.Equal(english, zh) {
				t.Errorf("%s: %s differ from the English page:\n%q\n%q", chinese, name, zh, english)
			}
		}
	}
}

// links returns the targets of a page's links.
func links(s string) []string {
	var found []string
	for _, m := range regexp.MustCompile(`\]\(([^)\s]+)\)`).FindAllStringSubmatch(s, -1) {
		found = append(found, m[1])
	}
	return found
}

// TestReadmeLinks holds that every relative link of every page leads somewhere.
func TestReadmeLinks(t *testing.T) {
	t.Parallel()
	files := repository(t)
	folders := map[string]bool{}
	for name := range files {
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			folders[dir] = true
		}
	}
	for name, b := range files {
		if path.Ext(name) != ".md" {
			continue
		}
		for _, link := range links(string(b)) {
			target, _, _ := strings.Cut(link, "#")
			if strings.Contains(link, "://") || target == "" {
				continue
			}
			at := path.Join(path.Dir(name), target)
			if _, ok := files[at]; !ok && !folders[at] {
				t.Errorf("%s links to %s, which is not there", name, link)
			}
		}
	}
}

// TestReadmeCommands holds that the README asks for no command but the two, and
// that these are what they are said to be. make test runs this; the story of
// make demo is run by the end-to-end test of cmd/xinqiao.
func TestReadmeCommands(t *testing.T) {
	t.Parallel()
	files := repository(t)
	block := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(string(files[english]), -1)
	if len(block) != 1 || block[0][1] != "make demo\nmake test\n" {
		t.Errorf("the README's commands are %q", block)
	}
	if _, err := exec.LookPath("make"); err != nil {
		t.Skip("make is not installed")
	}
	for target, want := range map[string][]string{
		"demo":      {"go build ", "./cmd/xinqiao", "./cmd/xqverify", "bin/xinqiao demo"},
		"demo-tour": {"go build ", "bin/xinqiao demo --tour"},
		"test":      {".ci/gotest ", "./..."},
		"check":     {".ci/suite check"},
		"test-all":  {".ci/gotest ", "./...", ".ci/suite race tagged trials check"},
	} {
		cmd := exec.CommandContext(t.Context(), "make", "-n", target)
		cmd.Dir = "../../../.."
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("make -n %s: %v", target, err)
		}
		for _, w := range want {
			if !strings.Contains(string(out), w) {
				t.Errorf("make %s does not run %q:\n%s", target, w, out)
			}
		}
	}
}

func TestMapHasEveryFolder(t *testing.T) {
	t.Parallel()
	entries, err := os.ReadDir("../..")
	if err != nil {
		t.Fatal(err)
	}
	guide := string(repository(t)[devGuide])
	for _, e := range entries {
		if !strings.Contains(guide, "](../../exchange/internal/"+e.Name()+") |") {
			t.Errorf("the map in %s lacks exchange/internal/%s", devGuide, e.Name())
		}
	}
}
