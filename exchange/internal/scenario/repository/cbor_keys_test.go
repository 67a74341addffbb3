package repository

import (
	"go/ast"
	"reflect"
	"strings"
	"testing"
)

// The encoder silently drops both fields of a struct that share a key.
func TestCBORKeysAreUnique(t *testing.T) {
	t.Parallel()
	for name, source := range repository(t) {
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		parsed, err := parseSource(name, source)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(parsed.file) {
			s, ok := node.(*ast.StructType)
			if !ok {
				continue
			}
			used := map[string]bool{}
			for _, f := range s.Fields.List {
				if f.Tag == nil {
					continue
				}
				key, _, _ := strings.Cut(reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get("cbor"), ",")
				if key != "" && key != "-" && (used[key] || len(f.Names) > 1) {
					t.Errorf("%s: %v shares the CBOR key %s with another field", name, f.Names, key)
				}
				used[key] = true
			}
		}
	}
}
