package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// TestMessagesAreTranslated reads the commands' source, because no test runs every branch that prints something.
func TestMessagesAreTranslated(t *testing.T) {
	t.Parallel()
	zh, positions := newLocale(t, "zh"), token.NewFileSet()
	files, _ := filepath.Glob("*.go") // the pattern is valid
	for _, name := range files {
		// Benchmark reports are in English, like logs.
		if strings.HasSuffix(name, "_test.go") || strings.HasPrefix(name, "bench") {
			continue
		}
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			for _, key := range catalogueKeys(n) {
				if _, ok := zh.messages[key]; !ok && hasWords(key) {
					t.Errorf("%s: i18n/zh-CN.json lacks %q", positions.Position(n.Pos()), key)
				}
			}
			if call, ok := n.(*ast.CallExpr); ok && strings.HasPrefix(types.ExprString(call.Fun), "fmt.Fprint") &&
				len(call.Args) > 1 && hasWords(formatOf(call.Args[1])) {
				t.Errorf("%s: print with printf or notef, which translate", positions.Position(n.Pos()))
			}
		}
	}
}

// catalogueKeys returns the texts that n prints, or returns in an error or hint.
func catalogueKeys(n ast.Node) (keys []string) {
	switch n := n.(type) {
	case *ast.CallExpr:
		switch types.ExprString(n.Fun) {
		case "line":
			return []string{formatOf(n.Args[0])}
		case "sprintf", "notef":
			return []string{formatOf(n.Args[1])}
		case "printf":
			return []string{formatOf(n.Args[2])}
		case "errors.New", "fmt.Errorf":
			return errorLines(n.Args[0])
		}
	case *ast.CompositeLit:
		switch types.ExprString(n.Type) {
		case "hintError":
			return errorLines(n.Elts[1])
		case "[]hinted":
			for _, row := range n.Elts {
				keys = append(keys, errorLines(row.(*ast.CompositeLit).Elts[2])...)
			}
		}
	}
	return keys
}

// errorLines returns the formats by which errorText finds the lines of an error.
func errorLines(e ast.Expr) []string {
	return strings.Split(strings.NewReplacer("%w", "%s", "%v", "%s").Replace(formatOf(e)), "\n")
}

// formatOf returns a string expression with %s for the parts that are not literals.
func formatOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value) // empty for a number
		return text
	case *ast.BinaryExpr:
		return formatOf(e.X) + formatOf(e.Y)
	case *ast.CallExpr:
		if types.ExprString(e.Fun) == "fmt.Sprintf" {
			return formatOf(e.Args[0])
		}
	}
	return "%s"
}

var (
	untranslatable = regexp.MustCompile(`%[-+.*\d]*[a-z]|--[\w-]+|xinqiao`)
	englishWord    = regexp.MustCompile(`[A-Za-z]{2}`)
)

func hasWords(format string) bool {
	return englishWord.MatchString(untranslatable.ReplaceAllString(format, ""))
}
