package fileedit

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/goccy/go-yaml"
)

// Encode returns a value as YAML in which every string is quoted.
func Encode(value any) ([]byte, error) { return yaml.MarshalWithOptions(value, yaml.JSON()) }

// Decode reads YAML into a value.
func Decode(text []byte, into any) error { return yaml.Unmarshal(text, into) }

// Patch changes the value at a path from before to after. Both are encoded as YAML, and only the keys in which they
// differ are edited, so that the others keep their comments and layout.
func Patch(text []byte, path []string, before, after any) ([]byte, error) {
	var trees [2]any
	for i, value := range []any{before, after} {
		encoded, err := Encode(value)
		if err != nil {
			return nil, err
		}
		if err := yaml.UnmarshalWithOptions(encoded, &trees[i], yaml.UseOrderedMap()); err != nil {
			return nil, err
		}
	}
	return patch(text, path, editable(trees[0]), editable(trees[1]))
}

// editable converts a decoded value to the types of a Mapping. It takes all lists for lists of strings.
func editable(value any) any {
	switch value := value.(type) {
	case yaml.MapSlice:
		m := Mapping{}
		for _, item := range value {
			m = append(m, Pair{fmt.Sprint(item.Key), editable(item.Value)})
		}
		return m
	case []any:
		var texts []string
		for _, element := range value {
			texts = append(texts, fmt.Sprint(element))
		}
		return texts
	}
	return value
}

func patch(text []byte, path []string, before, after any) (_ []byte, err error) {
	old, wasMapping := before.(Mapping)
	next, isMapping := after.(Mapping)
	switch {
	case reflect.DeepEqual(before, after):
		return text, nil
	case after == nil:
		return Remove(text, path)
	case !wasMapping || !isMapping || len(old) == 0:
		return Set(text, path, after)
	}
	removed := slices.DeleteFunc(slices.Clone(old), func(p Pair) bool { return next.get(p.Key) != nil })
	for _, p := range slices.Concat(next, removed) {
		text, err = patch(text, append(slices.Clip(path), p.Key), old.get(p.Key), next.get(p.Key))
		if err != nil {
			return nil, err
		}
	}
	return text, nil
}

func (m Mapping) get(key string) any {
	if i := slices.IndexFunc(m, func(p Pair) bool { return p.Key == key }); i >= 0 {
		return m[i].Value
	}
	return nil
}
