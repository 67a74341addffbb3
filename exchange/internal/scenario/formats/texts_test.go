package formats

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

// Functions of the standard library that are part of a layout, or that pass their first argument on.
var (
	building = regexp.MustCompile(`^(fmt\.(Append|Sprint|Fprint)\w*|binary\.(Append\w+|Write)|slices\.Concat|` +
		`(strings|bytes)\.Join|(hex|base64|base32)\.\w*Encode\w*|strconv\.(Format|Append|Itoa)\w*|time\.Format|` +
		`(strings|bytes|io)\.Write\w*)$`)
	copying = regexp.MustCompile(`^(bytes|slices)\.(Clone|Clip|Grow)$`)
)

// text lists how the bytes of an expression are put together, and then how each of its parts is.
func (s *survey) text(e term) {
	if !s.first(nil, e.Expr) {
		return
	}
	layout, telling := s.layout(e)
	if telling && layout != `""` {
		s.add("texts", layout, e.place())
	}
}

// layout describes an expression by its constants and the functions that join them. Any other part is described by its
// type alone, which is not telling.
func (s *survey) layout(e term) (layout string, telling bool) {
	if value := e.constant(); value != nil {
		return value.ExactString(), true
	}
	switch n := e.Expr.(type) {
	case *ast.ParenExpr:
		return s.layout(e.with(n.X))
	case *ast.SliceExpr:
		return s.layout(e.with(n.X))
	case *ast.BinaryExpr:
		if n.Op == token.ADD && isText(e.typ()) {
			return s.layouts(e, " + ", n.X, n.Y), true
		}
	case *ast.CompositeLit:
		if isList(e.typ()) && len(n.Elts) > 0 {
			return "{" + s.layouts(e, ", ", n.Elts...) + "}", true
		}
	case *ast.CallExpr:
		name := nameOf(e.callee())
		switch {
		case e.pkg.TypesInfo.Types[n.Fun].IsType() || copying.MatchString(name):
			return s.layout(e.with(n.Args[0]))
		case types.ExprString(n.Fun) == "append":
			return s.layouts(e, " + ", n.Args...), true
		case building.MatchString(name) || hashing.MatchString(name):
			return label(e.callee()) + "(" + s.layouts(e, ", ", n.Args...) + ")", true
		case name == "json.Marshal" || name == "json.MarshalIndent":
			s.encoded(asStoredJSON, e.with(n.Args[0]))
		}
	}
	if isText(e.typ()) && !isData(variable(e)) {
		for _, source := range s.sources(e) {
			s.text(source)
		}
	}
	return outline(e.typ()), false
}

func (s *survey) layouts(e term, separator string, list ...ast.Expr) string {
	var parts []string
	for _, part := range list {
		layout, _ := s.layout(e.with(part))
		parts = append(parts, layout)
	}
	return strings.Join(parts, separator)
}

// isData reports whether v is a field other than a key. Following all fields would reach every message of the program.
func isData(v *types.Var) bool {
	return v != nil && v.IsField() && !strings.EqualFold(v.Name(), "key") && v.Name() != "prefix"
}

// label names a function, with the byte order of one such as binary.BigEndian.AppendUint64.
func label(f *types.Func) string {
	if receiver := f.Signature().Recv(); receiver != nil && f.Pkg().Name() == "binary" {
		return strings.TrimPrefix(receiver.Type().String(), "encoding/binary.") + "." + f.Name()
	}
	return f.Name()
}

// isText reports whether a value, or the first of several results, is a string or bytes.
func isText(t types.Type) bool {
	layout := outline(t)
	return layout == "string" || layout == "[]uint8" || layout == "[][]uint8"
}

func outline(t types.Type) string {
	switch t := t.Underlying().(type) {
	case *types.Tuple:
		return outline(t.At(0).Type())
	case *types.Basic:
		return strings.TrimPrefix(types.Typ[t.Kind()].Name(), "untyped ")
	case *types.Slice:
		return "[]" + outline(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), outline(t.Elem()))
	}
	return "_"
}
