//go:build compat

package compat

import (
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// TestGoAPI compares the Go names that the integrator's guides rely on.
func TestGoAPI(t *testing.T) {
	t.Parallel()
	release, current := lastRelease(t)
	releasedNames := exportedNames(t, release)
	stable := stableNames(t, release, releasedNames)
	before := flatten(t, releasedNames, stable)
	after := flatten(t, exportedNames(t, current), stable)
	announced := announcedBreaks(t)
	for _, change := range apidiff.Changes(before.pkg, after.pkg).Changes {
		if !change.Compatible && !announced[goName(change.Message)] {
			t.Error(change.Message)
		}
	}
	byPackage := map[string]int{}
	for _, name := range stable {
		byPackage[releasedNames[name].Pkg().Path()]++
	}
	t.Logf("%d names compared: %v", len(stable), byPackage)
}

// goName returns the subject of one of apidiff's messages in the form "client.Client.Ask".
func goName(message string) string {
	subject, _, _ := strings.Cut(message, ": ")
	return path.Base(strings.ReplaceAll(subject, ")", ""))
}

// exportedNames returns what other modules can import, by names such as "xinqiao/exchange.Answer".
func exportedNames(t *testing.T, v tree) map[string]types.Object {
	t.Helper()
	cfg := &packages.Config{Mode: packages.NeedName | packages.NeedTypes, Dir: v.dir}
	if v.version != "current" {
		cfg.BuildFlags = []string{*releaseFlag} // to find the packages in the build cache
	}
	loaded, err := packages.Load(cfg, "./crypto/...", "./exchange/...", "./ledger/...", "./policy/...")
	check(t, err)
	if len(loaded) == 0 || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("%s does not compile", v.dir)
	}
	objects := map[string]types.Object{}
	for _, p := range loaded {
		for _, name := range p.Types.Scope().Names() {
			if obj := p.Types.Scope().Lookup(name); importable(obj) {
				objects[p.PkgPath+"."+name] = obj
			}
		}
	}
	return objects
}

var cryptoName = regexp.MustCompile(`\b((?:gm|cert|httpsig)\.[A-Z]\w*)`)

// stableNames returns the names of exchange and exchange/client, and those of crypto that the examples use. It adds
// the types in their signatures and fields, with the constants of those types.
func stableNames(t *testing.T, release tree, objects map[string]types.Object) (stable []string) {
	examples := submatches(cryptoName, readFile(t, release.path("deploy/examples/ask.go.txt"))+
		readFile(t, release.path("deploy/docs/integrate/systems.md")))
	for name, obj := range objects {
		pkg := obj.Pkg().Path()
		inExample := examples[strings.TrimPrefix(name, "xinqiao/crypto/")]
		if pkg == "xinqiao/exchange" || pkg == "xinqiao/exchange/client" || inExample {
			stable = append(stable, name)
		}
	}
	reached := flatten(t, objects, stable).copies
	for name, obj := range objects {
		typ, isNamed := obj.Type().(*types.Named)
		if !isNamed || reached[typ] == nil || typ.Obj().Pkg() != obj.Pkg() {
			continue
		}
		switch obj.(type) {
		case *types.TypeName, *types.Const:
			stable = append(stable, name)
		}
	}
	slices.Sort(stable)
	return slices.Compact(stable)
}

// flatten copies the named objects into one package, under names such as "Xinqiao/exchange.Answer".
//
// apidiff follows an alias only within a package. Given the real packages, it would report a type that moved behind
// an alias as incompatible, and would not compare its fields and methods.
func flatten(t *testing.T, objects map[string]types.Object, names []string) flattener {
	f := flattener{t: t, pkg: types.NewPackage("api", "api"), copies: map[types.Type]types.Type{}}
	for _, name := range names {
		if obj := objects[name]; obj != nil {
			f.pkg.Scope().Insert(f.object(obj))
		}
	}
	return f
}

func importable(obj types.Object) bool {
	internal := slices.Contains(strings.Split(obj.Pkg().Path(), "/"), "internal")
	return obj.Exported() && !internal && obj.Pkg().Name() != "main"
}

// flatName starts with a capital letter only if other modules can import obj.
func flatName(obj types.Object) string {
	name := obj.Pkg().Path() + "." + obj.Name()
	if importable(obj) {
		return strings.ToUpper(name[:1]) + name[1:]
	}
	return name
}

type flattener struct {
	t      *testing.T
	pkg    *types.Package
	copies map[types.Type]types.Type // of named types and type parameters
}

func (f flattener) object(obj types.Object) types.Object {
	name, typ := flatName(obj), f.copy(obj.Type())
	switch obj := obj.(type) {
	case *types.Const:
		return types.NewConst(0, f.pkg, name, typ, obj.Val())
	case *types.Func:
		return types.NewFunc(0, f.pkg, name, typ.(*types.Signature))
	case *types.TypeName:
		if obj.IsAlias() {
			return types.NewTypeName(0, f.pkg, name, typ)
		}
		return typ.(*types.Named).Obj()
	}
	return types.NewVar(0, f.pkg, name, typ)
}

func (f flattener) copy(typ types.Type) types.Type {
	typ = types.Unalias(typ)
	if c, ok := f.copies[typ]; ok {
		return c
	}
	switch typ := typ.(type) {
	case *types.Pointer:
		return types.NewPointer(f.copy(typ.Elem()))
	case *types.Slice:
		return types.NewSlice(f.copy(typ.Elem()))
	case *types.Array:
		return types.NewArray(f.copy(typ.Elem()), typ.Len())
	case *types.Map:
		return types.NewMap(f.copy(typ.Key()), f.copy(typ.Elem()))
	case *types.Chan:
		return types.NewChan(typ.Dir(), f.copy(typ.Elem()))
	case *types.Signature:
		return f.signature(typ, false)
	case *types.Named:
		return f.named(typ)
	case *types.Struct:
		var fields []*types.Var
		for v := range typ.Fields() {
			if v.Exported() || v.Embedded() {
				fields = append(fields, types.NewField(0, f.pkg, v.Name(), f.copy(v.Type()), v.Embedded()))
			}
		}
		return types.NewStruct(fields, nil)
	case *types.Interface:
		if !typ.IsMethodSet() {
			return typ
		}
		var methods []*types.Func
		for m := range typ.Methods() {
			methods = append(methods, types.NewFunc(0, f.pkg, m.Name(), f.signature(m.Signature(), false)))
		}
		return types.NewInterfaceType(methods, nil).Complete()
	}
	return typ
}

func (f flattener) named(typ *types.Named) types.Type {
	if typ.TypeArgs().Len() > 0 {
		var args []types.Type
		for arg := range typ.TypeArgs().Types() {
			args = append(args, f.copy(arg))
		}
		instance, err := types.Instantiate(nil, f.copy(typ.Origin()), args, false)
		check(f.t, err)
		return instance
	}
	if pkg := typ.Obj().Pkg(); pkg == nil || !strings.HasPrefix(pkg.Path(), "xinqiao/") {
		return typ
	}
	c := types.NewNamed(types.NewTypeName(0, f.pkg, flatName(typ.Obj()), nil), nil, nil)
	f.copies[typ] = c
	c.SetTypeParams(f.typeParams(typ.TypeParams()))
	c.SetUnderlying(f.copy(typ.Underlying()))
	for m := range typ.Methods() {
		if m.Exported() {
			c.AddMethod(types.NewFunc(0, f.pkg, m.Name(), f.signature(m.Signature(), true)))
		}
	}
	return c
}

func (f flattener) signature(s *types.Signature, withReceiver bool) *types.Signature {
	recvParams, params := f.typeParams(s.RecvTypeParams()), f.typeParams(s.TypeParams())
	var recv *types.Var
	if withReceiver {
		recv = types.NewParam(0, f.pkg, "", f.copy(s.Recv().Type()))
	}
	return types.NewSignatureType(recv, recvParams, params, f.tuple(s.Params()), f.tuple(s.Results()), s.Variadic())
}

func (f flattener) typeParams(list *types.TypeParamList) (params []*types.TypeParam) {
	for p := range list.TypeParams() {
		c := types.NewTypeParam(types.NewTypeName(0, f.pkg, p.Obj().Name(), nil), nil)
		f.copies[p] = c
		params = append(params, c)
	}
	for i, c := range params {
		c.SetConstraint(f.copy(list.At(i).Constraint()))
	}
	return params
}

func (f flattener) tuple(tuple *types.Tuple) *types.Tuple {
	var vars []*types.Var
	for v := range tuple.Variables() {
		vars = append(vars, types.NewParam(0, f.pkg, "", f.copy(v.Type())))
	}
	return types.NewTuple(vars...)
}
