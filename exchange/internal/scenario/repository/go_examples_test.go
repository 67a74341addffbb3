package repository

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const goLibrary = "exchange/client"

var (
	goGuide     = regexp.MustCompile(`^deploy/(examples/README|docs/(integrate|govern|operate|privacy)/[a-z-]+)\.md$`)
	aboutGo     = regexp.MustCompile("\\bGo\\b|`[cC]lient\\.[A-Z]")
	goCodeSpan  = regexp.MustCompile("`(?:[cC]lient\\.)?([A-Z][\\w.]*)`")
	goFence     = regexp.MustCompile("(?s)```go\n.*?```")
	goCall      = regexp.MustCompile(`\.([A-Z]\w*)\(`)
	stableInUse = regexp.MustCompile(`^"xinqiao/(exchange(/client|/cases|/matches)?|crypto/(gm|cert|httpsig))"$`)
)

func TestGuidesHaveGoExamples(t *testing.T) {
	t.Parallel()
	for _, problem := range goExampleProblems(t, repository(t)) {
		t.Error(problem)
	}
}

func TestGoExampleChecksFindMistakes(t *testing.T) {
	t.Parallel()
	const guide = "deploy/docs/integrate/planted.md"
	const link = " See the [example](../../../exchange/client/example_test.go)."
	for _, planted := range []struct{ file, text, want string }{
		{guide, "The Go library has `Redeliver`." + link, "mentions Redeliver"},
		{guide, "Call `client.NewMutual`." + link, "mentions NewMutual"},
		{guide, "In Go, use `Sheet.Verify`." + link, "mentions Sheet.Verify"},
		{guide, "```go\nc.Discard(ctx, id)\n```\n" + link, "mentions Discard"},
		{guide, "The Go library has `Ask`.", "mentions Ask"},
		{goLibrary + "/example_planted_test.go",
			"package client_test\nimport \"xinqiao/exchange/internal/demo\"\nfunc Example_planted() {}", "imports"},
	} {
		files := repository(t)
		files[planted.file] = []byte(planted.text)
		found := slices.ContainsFunc(goExampleProblems(t, files), func(problem string) bool {
			return strings.HasPrefix(problem, planted.file+" "+planted.want)
		})
		if !found {
			t.Errorf("found no mistake in %q", planted.text)
		}
	}
}

// goExampleProblems reports the functions that a guide mentions without linking to an Example that calls them, and the
// examples that import a package which is not stable.
func goExampleProblems(t *testing.T, files tree) (problems []string) {
	declared := map[string]bool{}
	called := map[string][]string{} // by file
	for name, text := range files {
		dir := path.Dir(name)
		if path.Ext(name) != ".go" || dir != goLibrary && dir != "exchange/cases" && dir != "exchange/matches" {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(name, "_test.go") {
			addGoFunctions(declared, file)
			continue
		}
		calls, hasExamples := callsOfExamples(file)
		called[name] = calls
		for _, i := range file.Imports {
			if hasExamples && strings.HasPrefix(i.Path.Value, `"xinqiao/`) && !stableInUse.MatchString(i.Path.Value) {
				problems = append(problems, fmt.Sprintf("%s imports %s, which is not stable", name, i.Path.Value))
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !goGuide.MatchString(name) {
			continue
		}
		var shown []string
		for _, link := range links(string(files[name])) {
			shown = append(shown, called[path.Join(path.Dir(name), link)]...)
		}
		for _, function := range goMentions(string(files[name])) {
			if declared[function] && !slices.Contains(shown, function) {
				problems = append(problems,
					fmt.Sprintf("%s mentions %s, but links to no Example that calls it", name, function))
			}
		}
	}
	return problems
}

// addGoFunctions adds a file's functions under the names that guides use: "Ask" for a method of the client or a
// function of its package, and "Sheet.Verify" for a method of another type.
func addGoFunctions(declared map[string]bool, file *ast.File) {
	for _, d := range file.Decls {
		f, ok := d.(*ast.FuncDecl)
		switch {
		case !ok:
		case file.Name.Name == "client":
			declared[f.Name.Name] = true
		case f.Recv != nil:
			declared[root(f.Recv.List[0].Type)+"."+f.Name.Name] = true
		}
	}
}

// callsOfExamples returns the calls in a file's Example functions, named as by addGoFunctions. It does not resolve
// types: an example must name its client c, and another receiver after its type, such as sheet.
func callsOfExamples(file *ast.File) (calls []string, hasExamples bool) {
	for _, d := range file.Decls {
		f, ok := d.(*ast.FuncDecl)
		if !ok || !strings.HasPrefix(f.Name.Name, "Example") {
			continue
		}
		hasExamples = true
		for node := range ast.Preorder(f) {
			selector, ok := node.(*ast.SelectorExpr)
			if !ok {
				continue
			}
			name := selector.Sel.Name
			if x, ok := selector.X.(*ast.Ident); ok && x.Name != "c" && x.Name != "client" {
				name = strings.ToUpper(x.Name[:1]) + x.Name[1:] + "." + name
			}
			calls = append(calls, name)
		}
	}
	return calls, hasExamples
}

// goMentions returns the names in a page's Go code, and in the code spans of its paragraphs about Go.
func goMentions(page string) (names []string) {
	for _, m := range goCall.FindAllStringSubmatch(strings.Join(goFence.FindAllString(page, -1), "\n"), -1) {
		names = append(names, m[1])
	}
	for paragraph := range strings.SplitSeq(page, "\n\n") {
		if !aboutGo.MatchString(paragraph) {
			continue
		}
		for _, m := range goCodeSpan.FindAllStringSubmatch(paragraph, -1) {
			names = append(names, m[1])
		}
	}
	return names
}
