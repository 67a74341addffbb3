package repository

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestDocsNameExistingFiles(t *testing.T) {
	t.Parallel()
	for _, problem := range missingFiles(repository(t)) {
		t.Error(problem)
	}
}

func TestDocsAnchorsResolve(t *testing.T) {
	t.Parallel()
	for _, problem := range brokenAnchors(repository(t)) {
		t.Error(problem)
	}
}

// Messages and generated files cite the manual as `"Heading" in xinqiao manual PAGE` or `manual PAGE, "Heading"`.
func TestCitedManualSectionsExist(t *testing.T) {
	t.Parallel()
	files := repository(t)
	cited := regexp.MustCompile(`(?:"([^"\\\n]+)\\?" in[\s#/]+xinqiao )?` +
		`manual ((?:operate|govern|integrate|privacy|reference)/[a-z-]+)(?:, \\?"([A-Z][^"\\]+))?`)
	for name, text := range files {
		if strings.HasSuffix(name, "_test.go") || !strings.Contains(string(text), "manual ") {
			continue
		}
		for _, match := range cited.FindAllStringSubmatch(string(text), -1) {
			page := string(files["deploy/docs/"+match[2]+".md"])
			if !strings.Contains(page, "# "+match[1]+match[3]) {
				t.Errorf("%s cites what the manual lacks: %s", name, match[0])
			}
		}
	}
}

// The glossary gives each concept one Chinese term. Only signed texts and file formats, which are in Go source and in
// the law's profile, keep other words; the glossary names those.
func TestOneChineseTermForEachConcept(t *testing.T) {
	t.Parallel()
	preferred := map[string]string{"合法性基础": "授权依据", "授权记录": "授权依据", "使用部门": "需求部门", "账本": "台账",
		"数据主体": "当事人", "信息主体": "当事人", "比对名册": "比对名单", "底线规则": "基线", "披露方式": "提供方式",
		"批准人": "负责人", "访问详情": "访问明细", "哈希值": "杂凑值", "遮蔽": "脱敏"}
	checked := regexp.MustCompile(`zh-CN\.(md|json)$|^exchange/api/(openapi\.yaml|problems\.json|ERRORS\.md)$`)
	for name, text := range repository(t) {
		if !checked.MatchString(name) || name == "deploy/docs/concepts.zh-CN.md" {
			continue
		}
		for other, term := range preferred {
			if strings.Contains(string(text), other) {
				t.Errorf("%s says %s, want %s", name, other, term)
			}
		}
	}
}

func TestDocsChecksFindMistakes(t *testing.T) {
	t.Parallel()
	const headings = "# The `key` file (密钥)\n## Limits\n## Limits\n```sh\n# comment\n```\n"
	for _, c := range []struct {
		text  string
		valid bool
	}{
		{"`ledger/store/seal.go`, `store/seal.go`, `seal.go`, `../../ledger/store/seal.go`", true},
		{"`ledger/store`, `ledger/store/`, `ledger/store.Open`, `ledger/store/*.go`", true},
		{"`node.yaml`, `civil/marriage-record`, `/api/v1/openapi.yaml`, `.zh-CN.md`", true},
		{"```\n`gone.go`\n```", true},
		{"`gone.go`", false},
		{"`eal.go`", false},
		{"`ledger/seal.go`", false},
		{"`../seal.go`", false},
		{"`ledger/gone`", false},
		{"`ledger/gone.Open`", false},
		{"`ledger/store/*.txt`", false},
		{"[a](other.md#the-key-file-密钥) [b](other.md#limits-1) [c](https://a.example/b.md#c)", true},
		{"# Here\n[a](#here)", true},
		{"[a](#limits)", false},
		{"[a](other.md#limits-2)", false},
		{"[a](other.md#comment)", false},
	} {
		files := tree{"ledger/store/seal.go": nil, "docs/other.md": []byte(headings), "docs/page.md": []byte(c.text)}
		if problems := append(missingFiles(files), brokenAnchors(files)...); (len(problems) == 0) != c.valid {
			t.Errorf("%q: want valid = %t, got %q", c.text, c.valid, problems)
		}
	}
}

// markdownPages returns the text of every Markdown page, without its fenced blocks.
func markdownPages(files tree) map[string]string {
	fenced := regexp.MustCompile("(?s)```.*?```")
	pages := map[string]string{}
	for name, text := range files {
		if path.Ext(name) == ".md" {
			pages[name] = fenced.ReplaceAllString(string(text), "")
		}
	}
	return pages
}

// missingFiles reports code spans that name a file or package that the repository lacks. It checks source files, pages
// and paths under a top-level directory. Other names, such as node.yaml, are files on the user's machine.
func missingFiles(files tree) []string {
	span := regexp.MustCompile("`((?:\\.\\./)*(?:\\.ci/|[A-Za-z])[\\w./*-]*)`")
	checked := regexp.MustCompile(`\.(go|md|py|sh|java)$|^(\.ci|cmd|crypto|deploy|exchange|ledger|policy)/`)
	goName := regexp.MustCompile(`(\.[A-Z]\w*)+$`)
	known := pathSuffixes(files)
	var problems []string
	for page, text := range markdownPages(files) {
		for _, m := range span.FindAllStringSubmatch(text, -1) {
			if !checked.MatchString(m[1]) {
				continue
			}
			pattern := path.Clean(goName.ReplaceAllString(m[1], ""))
			if strings.HasPrefix(pattern, "../") {
				pattern = path.Join("/", path.Dir(page), pattern)
			}
			matches := func(name string) bool { ok, _ := path.Match(pattern, name); return ok }
			if !slices.Contains(known, pattern) && !slices.ContainsFunc(known, matches) {
				problems = append(problems, fmt.Sprintf("%s names %s, which does not exist", page, m[1]))
			}
		}
	}
	slices.Sort(problems)
	return problems
}

// pathSuffixes returns every way to name a file or directory. For a/b, these are /a/b, a/b, b, /a and a.
func pathSuffixes(files tree) []string {
	var suffixes []string
	for name := range files {
		for ; name != "."; name = path.Dir(name) {
			for rest := "/" + name; rest != ""; _, rest, _ = strings.Cut(rest, "/") {
				suffixes = append(suffixes, rest)
			}
		}
	}
	slices.Sort(suffixes)
	return slices.Compact(suffixes)
}

// brokenAnchors reports links to a heading that the target page lacks. TestReadmeLinks checks that the page exists.
func brokenAnchors(files tree) []string {
	pages := markdownPages(files)
	anchors := map[string][]string{}
	for page, text := range pages {
		anchors[page] = headingAnchors(text)
	}
	var problems []string
	for page, text := range pages {
		for _, link := range links(text) {
			file, anchor, hasAnchor := strings.Cut(link, "#")
			target := page
			if file != "" {
				target = path.Join(path.Dir(page), file)
			}
			if known, isPage := anchors[target]; hasAnchor && isPage && !slices.Contains(known, anchor) {
				problems = append(problems, fmt.Sprintf("%s links to %s, which is not a heading", page, link))
			}
		}
	}
	slices.Sort(problems)
	return problems
}

// headingAnchors returns the anchors that GitHub gives to a page's headings. Repeated headings are numbered.
func headingAnchors(text string) []string {
	punctuation := regexp.MustCompile(`[^\pL\pN _-]`)
	seen := map[string]int{}
	var anchors []string
	for _, m := range regexp.MustCompile(`(?m)^#+ (.+)$`).FindAllStringSubmatch(text, -1) {
		anchor := strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor = fmt.Sprintf("%s-%d", anchor, seen[anchor]-1)
		}
		anchors = append(anchors, anchor)
	}
	return anchors
}
