package server_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/google/go-cmp/cmp"
)

// TestContractMarksNullableFields complements TestNullInEveryRequestField, which shows what the node accepts.
func TestContractMarksNullableFields(t *testing.T) {
	t.Parallel()
	doc, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	for path, item := range doc.Paths.Map() {
		for _, op := range item.Operations() {
			if op.RequestBody != nil {
				for _, media := range op.RequestBody.Value.Content {
					checkNullable(t, path, media.Schema, false)
				}
			}
		}
	}
}

func checkNullable(t *testing.T, at string, ref *openapi3.SchemaRef, want bool) {
	if ref == nil {
		return
	}
	s, nullable := withoutNull(ref.Value)
	if nullable != want {
		t.Errorf("%s: nullable is %v, want %v", at, nullable, want)
	}
	checkNullable(t, at+"/0", s.Items, false)
	checkNullable(t, at+"/*", s.AdditionalProperties.Schema, true)
	for name, field := range s.Properties {
		checkNullable(t, at+"/"+name, field, !slices.Contains(s.Required, name))
	}
}

func withoutNull(s *openapi3.Schema) (_ *openapi3.Schema, nullable bool) {
	switch {
	case len(s.AllOf) == 1:
		return withoutNull(s.AllOf[0].Value)
	case len(s.OneOf) == 2 && s.OneOf[1].Value.Type.Is("null"):
		return s.OneOf[0].Value, true
	}
	return s, s.Type.Includes("null") && (s.Enum == nil || slices.Contains(s.Enum, nil))
}

// A schema that responses share has a twin for requests, because a response's field must not become nullable.
func TestInputSchemasMatchTheirOriginals(t *testing.T) {
	t.Parallel()
	doc, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	for name, input := range doc.Components.Schemas {
		if original, ok := strings.CutSuffix(name, "Input"); ok {
			if diff := cmp.Diff(constraints(doc.Components.Schemas[original]), constraints(input)); diff != "" {
				t.Errorf("%s differs from %s:\n%s", name, original, diff)
			}
		}
	}
}

func constraints(ref *openapi3.SchemaRef) []any {
	if ref == nil {
		return nil
	}
	s, _ := withoutNull(ref.Value)
	all := []any{s.Type.Slice()[0], s.Format, s.Pattern, s.Required, s.MinLength, s.MaxLength, s.MinItems, s.MaxItems,
		s.MaxProps, slices.DeleteFunc(slices.Clone(s.Enum), func(v any) bool { return v == nil }),
		constraints(s.Items), constraints(s.AdditionalProperties.Schema)}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		all = append(all, name, constraints(s.Properties[name]))
	}
	return all
}
