//go:build compat

package compat

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// TestStructTags compares the CBOR keys and the JSON and YAML names of all named structs, exported or not.
// apidiff ignores tags, and no scenario writes every kind of record.
func TestStructTags(t *testing.T) {
	t.Parallel()
	compareReleases(t, taggedStructs, compareStructs)
}

// mergedStructs names the struct that has replaced one with the same fields.
var mergedStructs = map[string]string{
	"exchange/api.Erasure":       "exchange.Erasure",
	"exchange/api.Field":         "exchange.View",
	"exchange/api.Notice":        "exchange.Notice",
	"exchange/api.Proof":         "exchange.LedgerProof",
	"exchange/api.Signature":     "exchange/cases.Signature",
	"exchange/api.Subject":       "exchange.Subject",
	"exchange/admin.OverduePage": "exchange/api.OverduePage",
	"exchange/node.OverduePage":  "exchange/api.OverduePage",
}

func compareStructs(t *testing.T, released, structs map[string][]string) {
	announced := announcedBreaks(t)
	for name, want := range released {
		if name == "exchange/api.message" { // it decoded a file that was embedded in the same program
			continue
		}
		// Only a JSON name may be given up. CBOR keys and YAML names are always stored.
		want = slices.DeleteFunc(want, func(field string) bool {
			name, isJSON := strings.CutPrefix(field, "json ")
			return isJSON && announced[name]
		})
		if got, ok := structs[cmp.Or(mergedStructs[name], name)]; ok {
			if lost := without(want, got); len(lost) > 0 {
				t.Errorf("%s lost or changed %q", name, lost)
			}
			continue
		}
		moved := false
		for candidate, got := range structs {
			moved = moved || released[candidate] == nil && len(without(want, got)) == 0
		}
		if !moved {
			t.Errorf("%s is gone, and no new struct has its fields %q", name, want)
		}
	}
	t.Logf("%d structs compared", len(released))
}

// TestGoldenFiles keeps the format tests honest: a changed encoding cannot be hidden by rewriting its golden file.
func TestGoldenFiles(t *testing.T) {
	t.Parallel()
	byContent := func(t *testing.T, v tree) map[string]string {
		names := map[string]string{}
		for _, name := range files(t, v, ".golden") {
			names[readFile(t, v.path(name))] = name
		}
		return names
	}
	compareReleases(t, byContent, func(t *testing.T, released, current map[string]string) {
		for content, name := range released {
			if current[content] == "" {
				t.Errorf("%s was removed or changed", name)
			}
		}
	})
}

func without(list, others []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(others, s) })
}

// taggedStructs maps names such as "ledger.Entry" to their encoded fields.
func taggedStructs(t *testing.T, v tree) map[string][]string {
	t.Helper()
	structs := map[string][]string{}
	for _, name := range sources(t, v) {
		file, err := parser.ParseFile(token.NewFileSet(), v.path(name), nil, parser.SkipObjectResolution)
		check(t, err)
		for n := range ast.Preorder(file) {
			if spec, ok := n.(*ast.TypeSpec); ok {
				if fields := encodedFields(spec.Type); len(fields) > 0 {
					key := path.Dir(name) + "." + spec.Name.Name
					structs[key] = append(structs[key], fields...)
				}
			}
		}
	}
	return structs
}

// encodedFields describes the tagged fields of a type and its nested structs.
func encodedFields(typ ast.Expr) (fields []string) {
	for n := range ast.Preorder(typ) {
		s, ok := n.(*ast.StructType)
		if !ok {
			continue
		}
		var order []*ast.Ident
		positional := false
		for _, field := range s.Fields.List {
			order = append(order, field.Names...)
			if field.Tag == nil {
				continue
			}
			tag := reflect.StructTag(strings.Trim(field.Tag.Value, "`"))
			// CBOR is signed and hashed, so its options count. The field's name reveals swapped keys.
			if key := tag.Get("cbor"); key != "" && key != "-" {
				fields = append(fields, fmt.Sprintf("cbor %v %s", field.Names, key))
				positional = positional || strings.Contains(key, "toarray")
			}
			for _, format := range []string{"json", "yaml"} {
				if name, _, _ := strings.Cut(tag.Get(format), ","); name != "" && name != "-" {
					fields = append(fields, format+" "+name)
				}
			}
		}
		if positional {
			fields = append(fields, fmt.Sprintf("cbor array %v", order))
		}
	}
	return fields
}
