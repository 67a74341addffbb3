//go:build long && !race

package simulation

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const (
	exchangeDir = "../../.."
	routesFile  = "testdata/routes.txt"
)

func TestEveryRouteIsDrivenOrLeftOutWithAReason(t *testing.T) {
	listed := listedRoutes(t)
	for _, route := range declaredRoutes() {
		if _, ok := listed[route]; !ok {
			t.Errorf("%s: add an action for it, or a reason to %s", route, routesFile)
		}
		delete(listed, route)
	}
	for route := range listed {
		t.Errorf("%s lists %s, which does not exist", routesFile, route)
	}
}

func TestModelImportsOnlyTheStandardLibrary(t *testing.T) {
	for _, file := range must(filepath.Glob("model*_test.go")) {
		for _, spec := range must(parser.ParseFile(token.NewFileSet(), file, nil, parser.ImportsOnly)).Imports {
			if path := spec.Path.Value; strings.Contains(path, "xinqiao") || strings.Contains(path, ".") {
				t.Errorf("the model imports %s", path)
			}
		}
	}
}

// uncalledRoutes returns the routes that are listed as driven, and that a run has not called with success.
func uncalledRoutes(w *town) (routes []string) {
	log := w.Log.Bytes()
	for _, m := range apiLogLine.FindAllStringSubmatch(string(log[w.logRead:]), -1) {
		w.called[m[2]+" "+m[1]] = true
	}
	w.logRead = len(log)
	called := slices.Collect(maps.Keys(w.called))
	for route, driven := range listedRoutes(w.t) {
		path := strings.NewReplacer("{$}", "", "{item...}", "{class}/{name}").Replace(route)
		pattern := regexp.MustCompile("^" + wildcard.ReplaceAllString(path, "[^/]+") + "$")
		if driven && !slices.ContainsFunc(called, pattern.MatchString) {
			routes = append(routes, route)
		}
	}
	return routes
}

// listedRoutes says for each route in routesFile whether it is driven.
func listedRoutes(t *testing.T) map[string]bool {
	routes := map[string]bool{}
	for group := range strings.SplitSeq(strings.TrimSpace(string(must(os.ReadFile(routesFile)))), "\n\n") {
		lines := strings.Split(group, "\n")
		driven := lines[0] == "Driven:"
		if !driven && !strings.HasPrefix(lines[0], "Left out: ") {
			t.Errorf("%s: the group %q has no reason", routesFile, lines[0])
		}
		for _, route := range lines[1:] {
			routes[strings.TrimSpace(route)] = driven
		}
	}
	return routes
}

var (
	apiLogLine     = regexp.MustCompile(`"route":"([^"]+)","method":"(\w+)","status":2`)
	wildcard       = regexp.MustCompile(`\{[^}]+\}`)
	contractLine   = regexp.MustCompile(`(?m)^  (/\S+):$|^    (get|put|post|patch|delete):$`)
	adminOperation = regexp.MustCompile(`(?m)^func ([A-Z]\w*)\(\) (?:Operation|Download)\[`)
	routePattern   = regexp.MustCompile(`^(GET|PUT|POST|PATCH|DELETE) /\S*$`)
)

// declaredRoutes reads the routes of the API, console, portal and node, and the admin operations, from the source.
func declaredRoutes() []string {
	routes := muxPatterns("console", "node", "oversight")
	for _, pattern := range muxPatterns("citizen/portal") {
		routes = append(routes, "portal "+pattern)
	}
	var path string
	for _, m := range contractLine.FindAllSubmatch(must(os.ReadFile(exchangeDir+"/api/openapi.yaml")), -1) {
		if m[1] != nil {
			path = string(m[1])
		} else {
			routes = append(routes, strings.ToUpper(string(m[2]))+" "+path)
		}
	}
	for _, file := range sourceFiles("admin") {
		for _, m := range adminOperation.FindAllSubmatch(must(os.ReadFile(file)), -1) {
			routes = append(routes, "admin."+string(m[1]))
		}
	}
	return routes
}

func sourceFiles(dirs ...string) (files []string) {
	for _, dir := range dirs {
		check(filepath.WalkDir(filepath.Join(exchangeDir, "internal", dir), func(path string, _ fs.DirEntry, err error) error {
			if strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") {
				files = append(files, path)
			}
			return err
		}))
	}
	return files
}

// muxPatterns returns the string expressions that look like an http.ServeMux pattern.
func muxPatterns(dirs ...string) []string {
	var files []*ast.File
	constants := map[string]ast.Expr{}
	for _, path := range sourceFiles(dirs...) {
		file := must(parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution))
		files = append(files, file)
		for n := range ast.Preorder(file) {
			if spec, ok := n.(*ast.ValueSpec); ok {
				for i, value := range spec.Values {
					constants[file.Name.Name+"."+spec.Names[i].Name] = value
				}
			}
		}
	}
	patterns := map[string]bool{}
	for _, file := range files {
		ast.Inspect(file, func(n ast.Node) bool {
			if call, ok := n.(*ast.CallExpr); ok { // the console's shorthands
				switch types.ExprString(call.Fun) {
				case "a.Page":
					patterns["GET "+evaluate(call.Args[2], file.Name.Name, constants)] = true
				case "a.Form":
					path := evaluate(call.Args[0], file.Name.Name, constants)
					patterns["GET "+path] = true
					patterns["POST "+path] = true
				}
			}
			text := evaluate(n, file.Name.Name, constants)
			if routePattern.MatchString(text) && !strings.HasSuffix(text, "/") { // otherwise it is a prefix
				patterns[text] = true
				return false
			}
			return true
		})
	}
	return slices.Sorted(maps.Keys(patterns))
}

// evaluate returns the value of a concatenation of strings, with "/?" for each part that is no constant.
func evaluate(n ast.Node, pkg string, constants map[string]ast.Expr) string {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(n.Value)
		return text
	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			return evaluate(n.X, pkg, constants) + evaluate(n.Y, pkg, constants)
		}
	case *ast.SelectorExpr:
		if imported, ok := n.X.(*ast.Ident); ok {
			return evaluate(n.Sel, imported.Name, constants)
		}
	case *ast.Ident:
		return evaluate(constants[pkg+"."+n.Name], pkg, constants)
	}
	return "/?"
}
