package document

import (
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Shape is what a document has at each path, in the form in which Get finds it again.
type Shape struct {
	Texts map[string]string // the single values that are not blank
	Lists map[string]int    // the lengths of the lists
}

// Shape describes v, including the JSON and XML documents in its texts.
func (v Value) Shape() Shape {
	s := Shape{Texts: map[string]string{}, Lists: map[string]int{}}
	s.add("", v)
	return s
}

func (s Shape) add(path string, v Value) {
	fields := v.fields()
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		s.add(path+"/"+escapeStep(name), Value{fields[name], v.charset})
	}
	if _, isList := v.v.([]any); isList {
		s.Lists[path] = len(v.Elements())
		for i, element := range v.Elements() {
			s.add(path+"/"+strconv.Itoa(i), element)
		}
	}
	text, single := v.Text()
	text = trim(text)
	if !single || text == "" {
		return
	}
	if strings.Contains("{[<", text[:1]) {
		if inner, err := v.Open(); err == nil {
			s.add(path, inner)
			return
		}
	}
	s.Texts[path] = text
}

// Around yields the paths and texts of the single values outside a path, without those in lists.
func (v Value) Around(path string) iter.Seq2[string, string] {
	return func(yield func(string, string) bool) { v.around("", steps(path), true, yield) }
}

// around reports whether to go on. If onPath is set, rest leads from v to the value that is left out.
func (v Value) around(at string, rest []string, onPath bool, yield func(string, string) bool) bool {
	if onPath && len(rest) == 0 {
		return true
	}
	if onPath {
		v, _ = v.Open() // a text that is no document has no fields
	}
	if text, single := v.Text(); single && !yield(at, trim(text)) {
		return false
	}
	for name, field := range v.fields() {
		leads := onPath && name == v.fieldName(rest[0])
		if !(Value{field, v.charset}).around(at+"/"+escapeStep(name), rest[min(1, len(rest)):], leads, yield) {
			return false
		}
	}
	return true
}

func escapeStep(name string) string {
	return strings.ReplaceAll(strings.ReplaceAll(name, "~", "~0"), "/", "~1")
}
