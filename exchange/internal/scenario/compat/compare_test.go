//go:build compat

package compat

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// requireKept reports every released name that current lacks.
func requireKept(t *testing.T, what string, released, current map[string]bool) {
	t.Helper()
	if len(released) == 0 {
		t.Fatalf("found no %s in the release", what)
	}
	if err := kept(released, current); err != nil {
		t.Errorf("%s %v", what, err)
	}
	t.Logf("%s: %d compared", what, len(released))
}

// kept returns an error that lists the released names that current lacks.
func kept(released, current map[string]bool) error {
	lost := slices.DeleteFunc(slices.Sorted(maps.Keys(released)), func(name string) bool { return current[name] })
	if len(lost) > 0 {
		return fmt.Errorf("removed or changed:\n%s", strings.Join(lost, "\n"))
	}
	return nil
}

// requireSameJSON reports every value of released that current lacks or changes. Objects may gain fields.
func requireSameJSON(t *testing.T, what, released, current string) {
	t.Helper()
	requireKept(t, what, jsonValues(t, released), jsonValues(t, current))
}

// jsonValues returns the scalars of a document in the form ".fields[0].mode = value".
func jsonValues(t *testing.T, text string) map[string]bool {
	t.Helper()
	values := map[string]bool{}
	var walk func(path string, v any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case map[string]any:
			for key, field := range v {
				walk(path+"."+key, field)
			}
		case []any:
			for i, element := range v {
				walk(fmt.Sprintf("%s[%d]", path, i), element)
			}
		default:
			values[fmt.Sprintf("%s = %v", path, v)] = true
		}
	}
	walk("", decode[any](t, text))
	return values
}

// jsonField returns the name of the innermost field of one of the values that jsonValues returns.
func jsonField(value string) string {
	path, _, _ := strings.Cut(value, " = ")
	name, _, _ := strings.Cut(path[strings.LastIndex(path, ".")+1:], "[")
	return name
}
