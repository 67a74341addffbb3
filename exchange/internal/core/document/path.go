package document

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// separator joins the values that * selects. Unlike a comma, it cannot turn two numbers into one.
const separator = "、"

// steps splits a JSON pointer (RFC 6901).
func steps(path string) []string {
	if path == "" {
		return nil
	}
	names := strings.Split(strings.TrimPrefix(path, "/"), "/")
	for i, name := range names {
		names[i] = strings.ReplaceAll(strings.ReplaceAll(name, "~1", "/"), "~0", "~")
	}
	return names
}

// Get returns the value at a path, which is a JSON pointer with these additions:
//   - In XML, a step is an element's local name or @attribute. A namespace prefix is ignored.
//   - A step into a text continues in the document that the text holds; see Open.
//   - The step * follows the rest of the path in each element of a list, and joins the values into one text.
//
// The fields of null are null. found is false if a field is absent; err says that the document has another shape.
func (v Value) Get(path string) (_ Value, found bool, err error) { return v.get(steps(path)) }

func (v Value) get(path []string) (_ Value, found bool, err error) {
	if len(path) > 0 {
		if child, ok := v.fields()[v.fieldName(path[0])]; ok {
			return Value{child, v.charset}.get(path[1:])
		}
	}
	if v.isReference() {
		return Value{}, false, ErrReference
	} else if len(path) == 0 || v.v == nil {
		return v, true, nil
	}
	_, isList := v.v.([]any)
	_, isXML := v.v.(*element)
	index, err := strconv.ParseUint(path[0], 10, 31)
	switch text, single := v.Text(); {
	case path[0] == "*" && (isList || isXML):
		return v.join(path[1:])
	case err == nil && (isList || isXML):
		if elements := v.Elements(); int(index) < len(elements) {
			return elements[index].get(path[1:])
		}
		return Value{}, false, nil
	case isList:
		return Value{}, false, errors.New("the path meets a list: add a position such as /0, or /* for all")
	case !single || trim(text) == "" || strings.HasPrefix(path[0], "@") && isXML:
		return Value{}, false, nil
	}
	inner, err := v.Open()
	if _, single := inner.Text(); err == nil && single {
		err = errors.New("the path goes on below a single value")
	}
	if err != nil {
		return Value{}, false, err
	}
	return inner.get(path)
}

// fieldName returns the name under which v would have a step's field.
func (v Value) fieldName(step string) string {
	_, isXML := v.v.(*element)
	_, local, prefixed := strings.Cut(step, ":")
	switch {
	case !isXML || !prefixed:
		return step
	case step[0] == '@':
		return "@" + local
	}
	return local
}

func (v Value) join(path []string) (_ Value, found bool, err error) {
	var texts []string
	for _, element := range v.Elements() {
		selected, found, err := element.get(path)
		text, single := selected.Text()
		switch {
		case err != nil:
			return Value{}, false, err
		case !found || !single:
			return Value{}, false, errors.New("an element of the list has no single value at the path")
		case trim(text) != "":
			texts = append(texts, trim(text))
		}
	}
	return Value{v: strings.Join(texts, separator)}, true, nil
}

// Unmapped returns the path of a field of v that none of the paths selects or leads through, or "".
func (v Value) Unmapped(paths []string) string {
	var all [][]string
	for _, path := range paths {
		all = append(all, steps(path))
	}
	return v.unmapped(all)
}

func (v Value) unmapped(paths [][]string) string {
	if v.isReference() {
		return "" // Get reports it; to ignore it would lose a value
	}
	for _, name := range slices.Sorted(maps.Keys(v.fields())) {
		var below [][]string
		whole := false
		for _, path := range paths {
			if len(path) > 0 && v.fieldName(path[0]) == name {
				below = append(below, path[1:])
				whole = whole || len(path) == 1 || path[1] == "*" || path[1] == "0"
			}
		}
		step := "/" + escapeStep(name)
		if below == nil {
			return step
		} else if rest := (Value{v: v.fields()[name]}).unmapped(below); rest != "" && !whole {
			return step + rest
		}
	}
	return ""
}

// Leaves adds the single values below v to a map, by their paths after prefix. Of the elements of a list, which share
// the step *, it keeps the first that is not empty.
func (v Value) Leaves(prefix string, into map[string]string) {
	text, single := v.Text()
	if inner, err := v.Open(); err == nil && trim(text) != "" {
		if _, plain := inner.Text(); !plain {
			v, single = inner, false
		}
	}
	list, isList := v.v.([]any)
	for _, element := range list {
		Value{element, v.charset}.Leaves(prefix+"/*", into)
	}
	for name, field := range v.fields() {
		Value{field, v.charset}.Leaves(prefix+"/"+escapeStep(name), into)
	}
	if isList {
		prefix += "/*"
	}
	if (len(list)+len(v.fields()) == 0 || single && trim(text) != "") && into[prefix] == "" {
		into[prefix] = text
	}
}
