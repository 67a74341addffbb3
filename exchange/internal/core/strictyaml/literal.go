package strictyaml

import (
	"bytes"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"xinqiao/exchange"
)

// Peek reads the keys of a document that to has, and ignores the others.
func Peek(text []byte, to any) error {
	return yaml.Unmarshal(bytes.ReplaceAll(exchange.Typed(text), []byte("\r\n"), []byte("\n")), to)
}

// A Literal is a value before it is converted. Its zero value stands for a missing key.
type Literal = ast.Node

// AsTyped returns the digits of a number as they were typed, and decoded for any other value. YAML reads 000714003000
// as an octal number and 3.10 as 3.1, so a string that is decoded from one has other digits.
func AsTyped[T ~string](value Literal, decoded T) T {
	switch n := value.(type) {
	case *ast.AnchorNode:
		return AsTyped(n.Value, decoded)
	case *ast.TagNode:
		return AsTyped(n.Value, decoded)
	case *ast.IntegerNode, *ast.FloatNode:
		return T(n.GetToken().Value)
	}
	return decoded
}
