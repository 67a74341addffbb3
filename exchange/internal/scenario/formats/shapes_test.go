package formats

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strings"
)

// An encoding says how the fields of a struct get their keys, and where its shapes are listed.
type encoding struct {
	name string
	tags []string // in the order in which the encoder tries them
	// Lists only the structs with a key that is a Go name. Most JSON and YAML is the API and the configuration, which
	// have their own tests.
	onlyUntagged bool
}

var (
	asCBOR       = &encoding{name: "cbor", tags: []string{"cbor", "json"}}
	asGob        = &encoding{name: "gob"}
	asStoredJSON = &encoding{name: "json", tags: []string{"json"}}
	asJSON       = &encoding{name: "json", tags: []string{"json"}, onlyUntagged: true}
	asYAML       = &encoding{name: "yaml", tags: []string{"yaml", "json"}, onlyUntagged: true}
)

// encoded lists the shapes of the values that an expression can have.
func (s *survey) encoded(enc *encoding, e term) {
	if !s.first(enc, e.Expr) {
		return
	}
	if literal, ok := e.Expr.(*ast.CompositeLit); ok && !enc.onlyUntagged && isList(e.typ()) && len(literal.Elts) > 0 {
		s.text(e) // a tuple, whose type does not tell its layout
	}
	t := e.typ()
	if results, ok := t.(*types.Tuple); ok {
		t = results.At(0).Type()
	}
	if _, generic := pointee(t).(*types.TypeParam); generic || !types.IsInterface(t) {
		s.shape(enc, t, e.place(), nil)
		return
	}
	for _, source := range s.sources(e) {
		s.encoded(enc, source)
	}
}

// shape describes how a type is encoded, without any Go name that the encoder does not write. A struct gets a line of
// its own, and is described by the hash of that line.
func (s *survey) shape(enc *encoding, t types.Type, place string, outer []types.Type) string {
	t = types.Unalias(t)
	if i := slices.IndexFunc(outer, func(o types.Type) bool { return types.Identical(o, t) }); i >= 0 {
		return fmt.Sprint("outer", len(outer)-i)
	}
	switch t := t.(type) {
	case *types.TypeParam:
		if s.first(enc, t) {
			for _, instance := range s.instances[t.Obj().Pos()] {
				s.shape(enc, instance, place, nil)
			}
		}
		return "any"
	case *types.Named:
		if !s.own[t.Obj().Pkg()] {
			return types.TypeString(t, (*types.Package).Name)
		}
		place = t.Obj().Pkg().Name() + "." + t.Obj().Name()
		s.values(enc, t, place)
		return s.shape(enc, t.Underlying(), place, append(outer, t))
	case *types.Pointer:
		return "*" + s.shape(enc, t.Elem(), place, outer)
	case *types.Slice:
		return "[]" + s.shape(enc, t.Elem(), place, outer)
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), s.shape(enc, t.Elem(), place, outer))
	case *types.Map:
		return fmt.Sprintf("map[%s]%s", s.shape(enc, t.Key(), place, outer), s.shape(enc, t.Elem(), place, outer))
	case *types.Struct:
		return s.structure(enc, t, place, outer)
	case *types.Basic:
		return types.Typ[t.Kind()].Name()
	}
	return "any"
}

// structure keeps the fields in the order of their declaration, so that two fields cannot swap their keys unnoticed.
func (s *survey) structure(enc *encoding, t *types.Struct, place string, outer []types.Type) string {
	var fields, untagged []string
	positional := false
	for i := range t.NumFields() {
		field, tag := t.Field(i), enc.tag(t.Tag(i))
		positional = positional || tag == ",toarray"
		if tag == "-" || !field.Exported() && !field.Embedded() {
			continue
		}
		key := strings.Replace(tag, ",keyasint", "#", 1)
		unnamed := key == "" || key[0] == ','
		_, isStruct := pointee(field.Type()).Underlying().(*types.Struct)
		switch {
		case positional:
			key = "item"
		case unnamed && field.Embedded() && isStruct && enc != asGob:
			key = "embedded" + key
		case unnamed:
			key = "." + field.Name() + key
			untagged = append(untagged, "."+field.Name())
		}
		fields = append(fields, key+" "+s.shape(enc, field.Type(), place, outer))
	}
	if enc.onlyUntagged {
		if len(untagged) > 0 {
			s.add("go-names", enc.name+" "+strings.Join(untagged, " "), place)
		}
		return ""
	}
	text := "{" + strings.Join(fields, "; ") + "}"
	id := fmt.Sprintf("@%.4x", sha256.Sum256([]byte(text)))
	s.add("structs", enc.name+" "+id+" "+text, place)
	return id
}

func (enc *encoding) tag(all string) string {
	for _, name := range enc.tags {
		if tag := reflect.StructTag(all).Get(name); tag != "" {
			return tag
		}
	}
	return ""
}

// values lists the constants of an encoded type.
func (s *survey) values(enc *encoding, t *types.Named, place string) {
	if enc.onlyUntagged || !s.first(nil, t) {
		return
	}
	var values []string
	for _, c := range s.constants[t] {
		values = append(values, c.Val().ExactString())
	}
	slices.Sort(values)
	if len(values) > 0 {
		s.add("constants", strings.Join(slices.Compact(values), " "), place)
	}
}

func isList(t types.Type) bool {
	switch t.Underlying().(type) {
	case *types.Slice, *types.Array:
		return true
	}
	return false
}
