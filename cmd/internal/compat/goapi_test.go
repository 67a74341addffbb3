//go:build compat

package compat

import (
	"go/types"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

func TestGoAPI(t *testing.T) {
	t.Parallel()
	compareReleases(t, flatten, func(t *testing.T, released, current *types.Package) {
		for _, change := range apidiff.Changes(released, current).Changes {
			if !change.Compatible && !strings.HasPrefix(change.Message, versionRaised) {
				t.Error(change.Message)
			}
		}
		t.Logf("%d exported names compared", released.Scope().Len())
	})
}

// versionRaised is how apidiff reports that two versions have different numbers.
const versionRaised = "Xinqiao/ledger/buildinfo.Version: value changed"

// flatten copies the exported API of a module into one package, under names such as "Xinqiao/ledger.Entry".
//
// apidiff follows an alias only within a package. Given the real packages, it would report a type that moved behind
// an alias as incompatible, and would not compare its fields and methods.
func flatten(t *testing.T, v tree) *types.Package {
	t.Helper()
	cfg := &packages.Config{Mode: packages.NeedName | packages.NeedTypes, Dir: v.dir}
	if v.version != "current" {
		cfg.BuildFlags = []string{*releaseFlag} // to find the packages in the build cache
	}
	loaded, err := packages.Load(cfg, "./...")
	check(t, err)
	if len(loaded) == 0 || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("%s does not compile", v.dir)
	}
	f := flattener{t: t, pkg: types.NewPackage("api", "api"), copies: map[types.Type]types.Type{}}
	for _, p := range loaded {
		for _, name := range p.Types.Scope().Names() {
			if obj := p.Types.Scope().Lookup(name); importable(obj) {
				f.pkg.Scope().Insert(f.object(obj))
			}
		}
	}
	return f.pkg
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
			fields = append(fields, types.NewField(0, f.pkg, v.Name(), f.copy(v.Type()), v.Embedded()))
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
		c.AddMethod(types.NewFunc(0, f.pkg, m.Name(), f.signature(m.Signature(), true)))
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
