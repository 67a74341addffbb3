package repository

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xinqiao/exchange/lang"
)

// otherVerbs are the messages that choose among their arguments, or pad them, by language.
var otherVerbs = []string{"matter.title", "matter.other-title", "report.title"}

// Every message catalogue loads, and a message takes the same arguments in both languages.
func TestCataloguesAreComplete(t *testing.T) {
	t.Parallel()
	for name := range repository(t) {
		if path.Base(name) != "zh-CN.json" {
			continue
		}
		all, err := loadCatalogue(path.Dir(name)).All()
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		for key, text := range all {
			if !maps.Equal(verbs(text.ZH), verbs(text.EN)) && !slices.Contains(otherVerbs, key) {
				t.Errorf("%s: %q has other verbs in Chinese than in English", name, key)
			}
		}
	}
}

// keyArgument gives the position of the key in the methods of lang.Catalogue, and in those that pass a key to them.
var keyArgument = map[string]int{"messages.Format": 1, "messages.Text": 0, "messages.Lookup": 0,
	"c.text": 0, "d.text": 0, "m.text": 0, "s.text": 0, "w.text": 0, "s.say": 0, "m.clause": 1, "w.clause": 1}

// An unknown key shows itself, so only the source tells that a translation is missing. The commands, and the templates
// of the console and the portal, have tests of their own.
func TestKeysAreInTheirCatalogues(t *testing.T) {
	t.Parallel()
	files, catalogues := repository(t), map[string]lang.Catalogue{}
	for name, source := range files {
		if strings.HasSuffix(name, ".go") && ownCatalogue.Match(source) {
			catalogues[path.Dir(name)] = loadCatalogue(path.Dir(name) + "/i18n")
		}
	}
	checked := 0
	for name, source := range files {
		messages, found := catalogues[path.Dir(name)]
		if !found {
			continue
		}
		for _, key := range keysIn(t, name, source) {
			checked++
			if !messages.Has(key) && letters.MatchString(verb.ReplaceAllString(key, "")) {
				t.Errorf("%s: i18n/zh-CN.json lacks %q", name, key)
			}
		}
	}
	if checked < 100 {
		t.Errorf("found only %d keys", checked)
	}
}

var (
	ownCatalogue = regexp.MustCompile(`(?m)^var messages = lang\.Load\(\w+\)$`)
	verb         = regexp.MustCompile(`%(?:\[(\d+)\])?([-+.*\d]*[a-zA-Z])`)
	templateKey  = regexp.MustCompile(`[{(]T ("(?:[^"\\]|\\.)*")`)
	letters      = regexp.MustCompile(`[A-Za-z]`)
)

func loadCatalogue(dir string) lang.Catalogue { return lang.Load(os.DirFS("../../../../" + dir)) }

// verbs returns the verbs of a format by the number of their argument.
func verbs(format string) map[int]string {
	found, n := map[int]string{}, 0
	for _, m := range verb.FindAllStringSubmatch(strings.ReplaceAll(format, "%%", ""), -1) {
		n++
		if m[1] != "" {
			n, _ = strconv.Atoi(m[1])
		}
		found[n] = m[2]
	}
	return found
}

// keysIn returns the constant keys in a template or in a Go file that is not a test.
func keysIn(t *testing.T, name string, source []byte) (keys []string) {
	if path.Ext(name) == ".html" {
		for _, m := range templateKey.FindAllSubmatch(source, -1) {
			key, _ := strconv.Unquote(string(m[1])) // the template would not parse otherwise
			keys = append(keys, key)
		}
	}
	if path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
		return keys
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for n := range ast.Preorder(file) {
		if key, ok := constantKey(n); ok {
			keys = append(keys, key)
		}
	}
	return keys
}

// constantKey returns the key of a call that looks up a message, unless it is computed.
func constantKey(n ast.Node) (string, bool) {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return "", false
	}
	i, ok := keyArgument[types.ExprString(call.Fun)]
	if !ok || i >= len(call.Args) {
		return "", false
	}
	return literal(call.Args[i])
}

// literal returns the value of a string literal, or of a sum of them.
func literal(e ast.Expr) (string, bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		return text, err == nil
	case *ast.BinaryExpr:
		x, xOK := literal(e.X)
		y, yOK := literal(e.Y)
		return x + y, xOK && yOK
	}
	return "", false
}
