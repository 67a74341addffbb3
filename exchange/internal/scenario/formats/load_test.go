package formats

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"slices"
	"testing"

	"golang.org/x/tools/go/packages"
)

// loaded holds packages by their import paths.
type loaded map[string]*types.Package

func (l loaded) Import(path string) (*types.Package, error) { return l[path], nil }

// typeCheck returns the module's packages with their syntax and types. packages.LoadSyntax would compile them as well,
// which takes minutes after an edit.
func typeCheck(t *testing.T, root string) (own []*packages.Package) {
	t.Helper()
	roots := list(t, root, packages.NeedFiles|packages.NeedImports, "./...")
	foreign := map[string]bool{}
	for pkg := range packages.Postorder(roots) {
		if slices.Contains(roots, pkg) {
			own = append(own, pkg)
			for path := range pkg.Imports {
				foreign[path] = true
			}
		}
	}
	for _, pkg := range own {
		delete(foreign, pkg.PkgPath)
	}
	imports := loaded{}
	for _, pkg := range list(t, root, packages.NeedTypes, slices.Sorted(maps.Keys(foreign))...) {
		imports[pkg.PkgPath] = pkg.Types
	}
	fset := token.NewFileSet()
	for _, pkg := range own {
		// The test cache does not see what "go list" reads. With this, a new file makes the test run again.
		_, err := os.ReadDir(pkg.Dir)
		check(t, err)
		for _, name := range pkg.GoFiles {
			file, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution)
			check(t, err)
			pkg.Syntax = append(pkg.Syntax, file)
		}
		pkg.Fset = fset
		pkg.TypesInfo = &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{},
			Uses: map[*ast.Ident]types.Object{}, Instances: map[*ast.Ident]types.Instance{}}
		pkg.Types, err = (&types.Config{Importer: imports}).Check(pkg.PkgPath, fset, pkg.Syntax, pkg.TypesInfo)
		check(t, err)
		imports[pkg.PkgPath] = pkg.Types
	}
	return own
}

func list(t *testing.T, root string, mode packages.LoadMode, patterns ...string) []*packages.Package {
	t.Helper()
	found, err := packages.Load(&packages.Config{Dir: root, Mode: packages.NeedName | mode}, patterns...)
	check(t, err)
	if packages.PrintErrors(found) > 0 {
		t.Fatal("some packages have errors")
	}
	return found
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
