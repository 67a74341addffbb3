package console_test

import (
	"go/ast"
	"go/constant"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"text/template/parse"

	"golang.org/x/tools/go/packages"
)

// TestTemplatesMatchTheirViews checks the names in every branch of every template against the type of the view that
// its handler passes. The compiler does not see them.
func TestTemplatesMatchTheirViews(t *testing.T) {
	t.Parallel()
	// As in make test, so that the race run compiles nothing again.
	env := append(os.Environ(), "CGO_ENABLED=0", "GOEXPERIMENT=")
	loaded, err := packages.Load(&packages.Config{Mode: packages.LoadSyntax, Env: env}, "./...")
	if err != nil || packages.PrintErrors(loaded) > 0 {
		t.Fatal("load the packages:", err)
	}
	c := &templateChecker{t: t, funcs: map[string]types.Type{}, views: map[string]types.Type{}}
	for _, p := range loaded {
		c.collect(p)
	}
	parts := parseTemplates(t, areaFiles("templates/parts/*.html")...)
	for _, c.file = range areaFiles("templates/*.html") {
		view := c.views[strings.TrimSuffix(filepath.Base(c.file), ".html")]
		if view == nil {
			t.Errorf("no handler renders %s", c.file)
			continue
		}
		c.trees = maps.Clone(parts)
		maps.Copy(c.trees, parseTemplates(t, c.file))
		c.call("main", typed{c.web.Lookup("Page").Type(), view})
		c.call("layout", typed{c.web.Lookup("layout").Type(), view})
	}
	if c.checked < 5000 {
		t.Errorf("checked only %d names", c.checked)
	}
}

func parseTemplates(t *testing.T, files ...string) map[string]*parse.Tree {
	trees := map[string]*parse.Tree{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err == nil {
			tree := parse.New(file)
			tree.Mode = parse.SkipFuncCheck
			_, err = tree.Parse(string(text), "", "", trees)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return trees
}

// typed is the type of a template's value and, for a page, that of its view. Nil is unknown.
type typed struct{ own, view types.Type }

type templateChecker struct {
	t            *testing.T
	web          *types.Scope
	funcs, views map[string]types.Type
	file         string
	trees        map[string]*parse.Tree
	checked      int
}

// collect finds a package's template functions, and the view that follows a page's name in a call.
func (c *templateChecker) collect(p *packages.Package) {
	if p.Name == "web" {
		c.web = p.Types.Scope()
	}
	note := func(into map[string]types.Type, name, value ast.Expr) {
		text := p.TypesInfo.Types[name].Value
		if text != nil && text.Kind() == constant.String && !p.TypesInfo.Types[value].IsNil() {
			into[constant.StringVal(text)] = p.TypesInfo.TypeOf(value)
		}
	}
	for expr := range p.TypesInfo.Types {
		switch e := expr.(type) {
		case *ast.CompositeLit:
			if p.TypesInfo.TypeOf(e).String() == "html/template.FuncMap" {
				for _, pair := range e.Elts {
					note(c.funcs, pair.(*ast.KeyValueExpr).Key, pair.(*ast.KeyValueExpr).Value)
				}
			}
		case *ast.CallExpr:
			position := map[string]int{"r.Render": 0, "r.render": 0, "c.editPage": 1}
			if i, renders := position[types.ExprString(e.Fun)]; renders {
				note(c.views, e.Args[i], e.Args[i+1])
			}
		}
	}
}

func (c *templateChecker) call(name string, dot typed) {
	if c.trees[name] == nil {
		c.t.Errorf("%s: no template %q", c.file, name)
		return
	}
	c.walk(c.trees[name].Root, dot, map[string]typed{"$": dot})
}

func (c *templateChecker) walk(list *parse.ListNode, dot typed, vars map[string]typed) {
	if list == nil {
		return
	}
	vars = maps.Clone(vars)
	for _, node := range list.Nodes {
		switch n := node.(type) {
		case *parse.ActionNode:
			c.eval(n.Pipe, dot, vars)
		case *parse.TemplateNode:
			c.call(n.Name, c.eval(n.Pipe, dot, vars))
		case *parse.IfNode:
			c.eval(n.Pipe, dot, vars)
			c.walk(n.List, dot, vars)
			c.walk(n.ElseList, dot, vars)
		case *parse.WithNode:
			c.walk(n.List, c.eval(n.Pipe, dot, vars), vars)
			c.walk(n.ElseList, dot, vars)
		case *parse.RangeNode:
			each := element(c.eval(n.Pipe, dot, vars))
			for i, v := range n.Pipe.Decl {
				vars[v.Ident[0]] = typed{} // a key
				if i == len(n.Pipe.Decl)-1 {
					vars[v.Ident[0]] = each
				}
			}
			c.walk(n.List, each, vars)
			c.walk(n.ElseList, dot, vars)
		}
	}
}

func element(of typed) typed {
	if of.own != nil {
		if list, ok := of.own.Underlying().(interface{ Elem() types.Type }); ok {
			return typed{own: list.Elem()}
		}
	}
	return typed{}
}

func (c *templateChecker) eval(node parse.Node, dot typed, vars map[string]typed, args ...typed) typed {
	switch n := node.(type) {
	case *parse.PipeNode:
		for _, arg := range n.Cmds[0].Args[1:] {
			args = append(args, c.eval(arg, dot, vars))
		}
		result := c.eval(n.Cmds[0].Args[0], dot, vars, args...)
		for _, v := range n.Decl {
			vars[v.Ident[0]] = result
		}
		return result
	case *parse.DotNode:
		return dot
	case *parse.FieldNode:
		return c.follow(dot, n.Ident, args)
	case *parse.VariableNode:
		return c.follow(vars[n.Ident[0]], n.Ident[1:], args)
	case *parse.ChainNode:
		return c.follow(c.eval(n.Node, dot, vars), n.Field, args)
	case *parse.IdentifierNode:
		switch n.Ident {
		case "index":
			return element(args[0])
		case "slice", "or":
			return args[0]
		case "and":
			return args[len(args)-1]
		}
		return typed{own: c.result(n.Ident, c.funcs[n.Ident], args)}
	}
	return typed{}
}

// follow selects fields and calls methods. The last one gets the arguments.
func (c *templateChecker) follow(v typed, names []string, args []typed) typed {
	for i, name := range names {
		var found types.Object
		if v.own != nil {
			found, _, _ = types.LookupFieldOrMethod(v.own, false, nil, name)
		}
		c.checked++
		switch {
		case found == nil:
			c.t.Errorf("%s: %v has no %s", c.file, v.own, name)
			return typed{}
		case name == "V":
			v = typed{own: v.view}
		case name == "With":
			v.view = args[0].own
		case i < len(names)-1:
			v.own = c.result(name, found.Type(), nil)
		default:
			v.own = c.result(name, found.Type(), args)
		}
	}
	return v
}

// result returns the type of a field, or of what a function returns.
func (c *templateChecker) result(name string, of types.Type, args []typed) types.Type {
	f, ok := of.(*types.Signature)
	if !ok {
		return of
	}
	fixed := f.Params().Len()
	if f.Variadic() {
		fixed--
	}
	if len(args) < fixed || len(args) > fixed && !f.Variadic() {
		c.t.Errorf("%s: %s gets %d arguments", c.file, name, len(args))
	}
	for i, arg := range args[:min(fixed, len(args))] {
		if want := f.Params().At(i).Type(); arg.own != nil && !types.AssignableTo(arg.own, want) {
			c.t.Errorf("%s: %s gets %v for %v", c.file, name, arg.own, want)
		}
	}
	return f.Results().At(0).Type()
}
