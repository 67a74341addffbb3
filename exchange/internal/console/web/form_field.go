package web

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xinqiao/policy"
)

// An Option is one choice of a field.
type Option struct{ Value, Label string }

// Options returns choices whose labels have the keys family.VALUE. The key for an empty value is family.none.
func (l Locale) Options(family string, values ...string) (list []Option) {
	for _, value := range values {
		list = append(list, Option{value, l.T(family + "." + cmp.Or(value, "none"))})
	}
	return list
}

// Blank returns the empty choice.
func (l Locale) Blank(key string) []Option { return []Option{{"", l.T(key)}} }

// Plain returns choices that are their own labels.
func (Locale) Plain(values []string) (list []Option) {
	for _, value := range values {
		list = append(list, Option{value, value})
	}
	return list
}

// Terms returns the terms as choices, or only those whose code passes the filter.
func (l Locale) Terms(terms []policy.Term, filter func(string) bool) (list []Option) {
	for _, t := range terms {
		if filter == nil || filter(t.Code) {
			list = append(list, Option{t.Code, l.Term(t)})
		}
	}
	return list
}

// A Field is the input of the template "field".
type Field struct {
	Name, Type, Label, Hint, Example string
	Min, Max                         string
	Required                         bool
	Options                          []Option
	More                             string // the label of the folded options

	form   *Form
	values []string
	edited bool   // the values differ from those that Bind started with
	row    string // goes before the label in the list of refusals
}

// Field describes a form field. key is that of its label; key.hint and key.example are optional. The key's last part
// is the field's name and ID. kind is an input type, select, textarea or private, followed by * if the field is
// required. private is a text that the browser must not remember.
func (r *Request) Field(key, kind string, options ...[]Option) Field {
	f := Field{Label: r.T(key), Hint: r.Optional(key + ".hint"), Example: r.Optional(key + ".example"),
		Options: slices.Concat(options...), More: r.T("form.more"), form: r.Form}
	f.Type, f.Required = strings.CutSuffix(kind, "*")
	return f.Named(key[strings.LastIndex(key, ".")+1:])
}

// FieldOf is Field for a form that repeats it. prefix is put before its name.
func (r *Request) FieldOf(prefix, key, kind string, options ...[]Option) Field {
	f := r.Field(key, kind, options...)
	return f.Named(prefix + f.Name)
}

// Numbered is Field for the n-th row of a table.
func (r *Request) Numbered(n int, key, kind string, options ...[]Option) Field {
	f := r.Field(key, kind, options...)
	return f.Named(fmt.Sprint(f.Name, "-", n))
}

// Named returns the field with another name.
func (f Field) Named(name string) Field {
	f.Name = name
	f.values = f.form.Values[name]
	return f
}

// maxShown is how many check boxes a field shows at once. A city has 1,500 matters.
const maxShown = 40

// IsLong reports whether the options that are not chosen are folded away.
func (f Field) IsLong() bool { return len(f.Options) > maxShown }

// Shown returns the field without its folded options.
func (f Field) Shown() Field {
	f.Options = slices.DeleteFunc(slices.Clone(f.Options), func(o Option) bool { return f.IsLong() && !f.Has(o.Value) })
	return f
}

// Folded returns a long field with only the options that are not chosen.
func (f Field) Folded() Field {
	f.Options = slices.DeleteFunc(slices.Clone(f.Options), func(o Option) bool { return f.Has(o.Value) })
	return f
}

// Labelled returns the field with another label.
func (f Field) Labelled(label string) Field {
	f.Label = label
	return f
}

// Within returns the field with a range.
func (f Field) Within(least, most string) Field {
	f.Min, f.Max = least, most
	return f
}

// Or returns the field with a value, unless the form has one for it.
func (f Field) Or(value string) Field {
	if f.values == nil {
		f.values = []string{value}
	}
	return f
}

// Value returns what the field holds.
func (f Field) Value() string { return cmp.Or(f.values...) }

// Has reports whether an option is chosen.
func (f Field) Has(value string) bool { return slices.Contains(f.values, value) }

// Why returns the reason why the field was refused, or "". It also notes that the page shows the field.
func (f Field) Why() string {
	f.form.labels[f.Name] = f.row + f.Label
	return f.form.Why(f.Name)
}
