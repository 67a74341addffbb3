package document

import (
	"maps"
	"slices"
	"strings"
)

// Absent is the value with which a condition requires that a field is left out.
const Absent = "(absent)"

// Condition maps paths to the Literal that each must have.
type Condition map[string]string

// Matches reports whether v meets all of c. An empty condition matches nothing. expected lists paths that may hold
// objects or lists beside an Absent field.
func (c Condition) Matches(v Value, expected ...string) bool {
	for path, want := range c {
		got, found, err := v.Get(path)
		if want == Absent && !found && err == nil {
			found = v.omits(path, slices.AppendSeq(slices.Clone(expected), maps.Keys(c)))
		} else {
			found = found && got.Literal() == want
		}
		if !found {
			return false
		}
	}
	return len(c) > 0
}

// omits reports whether an absent field is left out rather than misspelt: its parent exists, and has no object, list
// or embedded document other than those on the expected paths.
func (v Value) omits(path string, expected []string) bool {
	above := steps(path)
	above = above[:len(above)-1]
	parent, _, _ := v.get(above)
	parent, _ = parent.Open()
	for name, field := range parent.fields() {
		sibling := Value{field, v.charset}
		text, single := sibling.Text()
		inner, _ := sibling.Open()
		_, plain := inner.Text()
		if single && plain && !sibling.IsObject() && !strings.ContainsAny(text, "{<") {
			continue
		}
		if !slices.ContainsFunc(expected, func(path string) bool {
			s := steps(path)
			return len(s) > len(above) && slices.Equal(s[:len(above)], above) && parent.fieldName(s[len(above)]) == name
		}) {
			return false
		}
	}
	return parent.IsObject()
}
