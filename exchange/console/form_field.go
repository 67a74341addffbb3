package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// An option is one choice of a field.
type option struct{ Value, Label string }

// formField is the input of the template "field".
type formField struct {
	Name, Type, Label, Hint, Value string
	Required                       bool
	Options                        []option
	values                         []string
}

// Has reports whether an option is chosen.
func (f formField) Has(value string) bool { return slices.Contains(f.values, value) }

// Labelled returns the field with another label.
func (f formField) Labelled(label string) formField {
	f.Label = label
	return f
}

// Field describes a form field. key is that of its label, and key.hint that of its hint, if any. The key's last part is
// the field's name and ID. kind is an input type, select or textarea, followed by * if the field is required.
func (f frame) Field(key, kind string, options ...[]option) formField {
	return f.field("", "", key, kind, options)
}

// FieldOf is Field for a form that repeats it. prefix is put before its name.
func (f frame) FieldOf(prefix, key, kind string, options ...[]option) formField {
	return f.field(prefix, "", key, kind, options)
}

// Numbered is Field for the n-th row of a table.
func (f frame) Numbered(n int, key, kind string, options ...[]option) formField {
	return f.field("", fmt.Sprint("-", n), key, kind, options)
}

func (f frame) field(prefix, suffix, key, kind string, options [][]option) formField {
	name := prefix + key[strings.LastIndex(key, ".")+1:] + suffix
	v := formField{Name: name, Label: f.T(key), Hint: f.console.words[key+".hint"].In(f.Lang), Value: f.Form.Get(name),
		Options: slices.Concat(options...), values: f.Form[name]}
	v.Type, v.Required = strings.CutSuffix(kind, "*")
	return v
}

// Options returns choices whose labels have the keys family.VALUE. The key for an empty value is family.none.
func (f frame) Options(family string, values ...string) (list []option) {
	for _, value := range values {
		list = append(list, option{value, f.T(family + "." + cmp.Or(value, "none"))})
	}
	return list
}

// Plain returns choices that are their own labels.
func (frame) Plain(values []string) (list []option) {
	for _, value := range values {
		list = append(list, option{value, value})
	}
	return list
}

// Steps is Options for the template "stepper". The frame's view is the current step.
func (f frame) Steps(family string, values ...string) formField {
	return formField{Options: f.Options(family, values...), Value: fmt.Sprint(f.V)}
}
