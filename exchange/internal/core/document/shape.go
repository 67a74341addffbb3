package document

import (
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

func escapeStep(name string) string { return strings.NewReplacer("~", "~0", "/", "~1").Replace(name) }
