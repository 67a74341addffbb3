package formats

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"
)

// A term is an expression with its package.
type term struct {
	ast.Expr
	pkg *packages.Package
}

func (e term) with(other ast.Expr) term { return term{other, e.pkg} }
func (e term) typ() types.Type          { return e.pkg.TypesInfo.TypeOf(e.Expr) }
func (e term) constant() constant.Value { return e.pkg.TypesInfo.Types[e.Expr].Value }

// place names the file of the expression, for the reader of a golden file.
func (e term) place() string {
	return e.pkg.Name + "/" + path.Base(e.pkg.Fset.Position(e.Pos()).Filename)
}

// callee returns the function or method that the expression calls by name, or nil.
func (e term) callee() *types.Func {
	call, ok := e.Expr.(*ast.CallExpr)
	if !ok {
		return nil
	}
	f, ok := typeutil.Callee(e.pkg.TypesInfo, call).(*types.Func)
	if !ok || f.Pkg() == nil {
		return nil
	}
	return f.Origin()
}

func (e term) arguments() (list []term) {
	for _, argument := range e.Expr.(*ast.CallExpr).Args {
		list = append(list, e.with(argument))
	}
	return list
}

// A program is the module's source without its tests, indexed by where values come from. It ignores the order of
// statements, so it may find more sources than a value can have.
type program struct {
	calls     []term
	literals  []term
	own       map[*types.Package]bool
	assigned  map[types.Object][]term    // to a variable, field or parameter
	written   map[*types.Var][]term      // the calls that write to a buffer
	returned  map[*types.Func][]term     // the first results
	methods   map[string][]*types.Func   // by methodKey
	instances map[token.Pos][]types.Type // by the position of a type parameter
	constants map[types.Type][]*types.Const
}

// unsurveyed matches the packages that make sample data, or edit documents that people write. What they produce is
// signed and hashed, but is not a format.
var unsurveyed = regexp.MustCompile(`^(\w+test|golden|demo|demodata|bench|growth|trial|fileedit)$`)

func load(t *testing.T, root string) *program {
	t.Helper()
	p := &program{own: map[*types.Package]bool{}, assigned: map[types.Object][]term{},
		written: map[*types.Var][]term{}, returned: map[*types.Func][]term{},
		methods: map[string][]*types.Func{}, instances: map[token.Pos][]types.Type{},
		constants: map[types.Type][]*types.Const{}}
	for _, pkg := range typeCheck(t, root) {
		p.own[pkg.Types] = true
		if !unsurveyed.MatchString(pkg.Name) {
			p.index(pkg)
		}
	}
	for _, call := range p.calls {
		for _, f := range p.targets(call.callee()) {
			params := f.Signature().Params()
			for i, argument := range call.arguments() {
				param := params.At(min(i, params.Len()-1))
				p.assigned[param] = append(p.assigned[param], argument)
			}
		}
	}
	return p
}

func (p *program) index(pkg *packages.Package) {
	for _, object := range pkg.TypesInfo.Defs {
		if c, ok := object.(*types.Const); ok {
			p.constants[types.Unalias(c.Type())] = append(p.constants[types.Unalias(c.Type())], c)
		}
	}
	for name, instance := range pkg.TypesInfo.Instances {
		generic := pkg.TypesInfo.Uses[name].Type().(interface{ TypeParams() *types.TypeParamList })
		for i := range instance.TypeArgs.Len() {
			at := generic.TypeParams().At(i).Obj().Pos()
			p.instances[at] = append(p.instances[at], instance.TypeArgs.At(i))
		}
	}
	for _, file := range pkg.Syntax {
		for node := range ast.Preorder(file) {
			p.indexNode(term{pkg: pkg}, node)
		}
	}
}

func (p *program) indexNode(in term, node ast.Node) {
	switch n := node.(type) {
	case *ast.FuncDecl:
		p.indexFunction(in, n)
	case *ast.CallExpr:
		call := in.with(n)
		if call.callee() == nil {
			return
		}
		p.calls = append(p.calls, call)
		if to := destination(call); to != nil {
			p.written[to] = append(p.written[to], call)
		}
	case *ast.BasicLit:
		p.literals = append(p.literals, in.with(n))
	case *ast.AssignStmt:
		for i, value := range n.Rhs {
			p.assign(in.with(n.Lhs[i]), value)
		}
	case *ast.ValueSpec:
		for i, value := range n.Values {
			p.assign(in.with(n.Names[i]), value)
		}
	case *ast.CompositeLit:
		fields, ok := in.with(n).typ().Underlying().(*types.Struct)
		for i, element := range n.Elts {
			if pair, named := element.(*ast.KeyValueExpr); ok && named {
				p.assign(in.with(pair.Key), pair.Value)
			} else if ok {
				p.assigned[fields.Field(i).Origin()] = append(p.assigned[fields.Field(i).Origin()], in.with(element))
			}
		}
	}
}

func (p *program) indexFunction(in term, declaration *ast.FuncDecl) {
	f := in.pkg.TypesInfo.Defs[declaration.Name].(*types.Func)
	if receiver := f.Signature().Recv(); receiver != nil {
		p.methods[methodKey(f)] = append(p.methods[methodKey(f)], f)
	}
	// A method declares its receiver's type parameters again.
	for i := range f.Signature().RecvTypeParams().Len() {
		receiver := pointee(f.Signature().Recv().Type()).(*types.Named)
		at := f.Signature().RecvTypeParams().At(i).Obj().Pos()
		p.instances[at] = append(p.instances[at], receiver.Origin().TypeParams().At(i))
	}
	ast.Inspect(declaration, func(node ast.Node) bool {
		if statement, ok := node.(*ast.ReturnStmt); ok && f.Signature().Results().Len() > 0 {
			results := statement.Results
			if len(results) == 0 {
				results = []ast.Expr{declaration.Type.Results.List[0].Names[0]}
			}
			p.returned[f] = append(p.returned[f], in.with(results[0]))
		}
		_, closure := node.(*ast.FuncLit)
		return !closure
	})
}

func (p *program) assign(to term, value ast.Expr) {
	if v := variable(to); v != nil {
		p.assigned[v] = append(p.assigned[v], to.with(value))
	}
}

// variable returns the variable or field that the expression names, or nil.
func variable(e term) *types.Var {
	name, _ := e.Expr.(*ast.Ident)
	if selector, ok := e.Expr.(*ast.SelectorExpr); ok {
		name = selector.Sel
	}
	if v, ok := e.pkg.TypesInfo.ObjectOf(name).(*types.Var); ok {
		return v.Origin()
	}
	return nil
}

// destination returns the variable that a call such as w.Write(b) or fmt.Fprint(&w, v) writes to, or nil.
func destination(call term) *types.Var {
	n := call.Expr.(*ast.CallExpr)
	f := call.callee()
	if !strings.HasPrefix(f.Name(), "Write") && !strings.HasPrefix(f.Name(), "Fprint") || len(n.Args) == 0 {
		return nil
	}
	to := n.Args[0]
	if selector, ok := n.Fun.(*ast.SelectorExpr); ok && f.Signature().Recv() != nil {
		to = selector.X
	}
	if address, ok := to.(*ast.UnaryExpr); ok {
		to = address.X
	}
	return variable(call.with(to))
}

// methodKey is equal for a method of an interface and the methods that may implement it.
func methodKey(f *types.Func) string {
	key := f.Name()
	for param := range f.Signature().Params().Variables() {
		key += " " + types.Unalias(param.Type()).String()
	}
	return key
}

// targets returns the module's functions that a call of f may run.
func (p *program) targets(f *types.Func) (list []*types.Func) {
	if f == nil || !p.own[f.Pkg()] {
		return nil
	}
	if receiver := f.Signature().Recv(); receiver != nil && types.IsInterface(receiver.Type()) {
		return p.methods[methodKey(f)]
	}
	return []*types.Func{f}
}

// sources returns what a variable was given, what was written to a buffer, or what a call returns.
func (p *program) sources(e term) (list []term) {
	if v := variable(e); v != nil {
		return p.assigned[v]
	}
	if name := nameOf(e.callee()); name == "strings.String" || name == "bytes.String" || name == "bytes.Bytes" {
		buffer := e.Expr.(*ast.CallExpr).Fun.(*ast.SelectorExpr).X
		return p.written[variable(e.with(buffer))]
	}
	for _, f := range p.targets(e.callee()) {
		list = append(list, p.returned[f]...)
	}
	return list
}

func pointee(t types.Type) types.Type {
	if pointer, ok := types.Unalias(t).(*types.Pointer); ok {
		return pointee(pointer.Elem())
	}
	return types.Unalias(t)
}
