package web

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
)

// Bind describes a field once, both to show it and to read it. It returns the officer's values, or else the initial
// ones, and drops what is not an option.
func Bind[T ~string](f Field, initial ...T) []T {
	f.values = AsTexts[string](initial)
	if f.form.Filled {
		f.values = slices.DeleteFunc(slices.Clone(f.form.Values[f.Name]), func(v string) bool {
			return strings.TrimSpace(v) == "" ||
				(f.Options != nil || f.Type == "checkbox") &&
					!slices.ContainsFunc(f.Options, func(o Option) bool { return o.Value == v })
		})
		f.edited = !sameValues(f.values, AsTexts[string](initial))
	}
	f.form.bound = append(f.form.bound, f)
	f.form.CheckLast(!f.Required || f.Value() != "", "form.required")
	return AsTexts[T](f.values)
}

// sameValues ignores order, empty values and the line ends that a browser sends.
func sameValues(a, b []string) bool {
	normal := func(values []string) []string {
		var list []string
		for _, value := range values {
			if value != "" {
				list = append(list, strings.ReplaceAll(value, "\r\n", "\n"))
			}
		}
		slices.Sort(list)
		return list
	}
	return slices.Equal(normal(a), normal(b))
}

// AsTexts converts the elements of a list.
func AsTexts[To, From ~string](list []From) (texts []To) {
	for _, text := range list {
		texts = append(texts, To(text))
	}
	return texts
}

// CheckLast is Check for the field that was bound last.
func (f *Form) CheckLast(ok bool, key string, args ...any) {
	f.Check(ok, f.bound[len(f.bound)-1].Name, key, args...)
}

// Take returns the fields that were bound since the last call.
func (f *Form) Take() []Field {
	fields := f.bound
	f.bound = nil
	return fields
}

// A Row is one element of a list in a form: the input of the template "form-row".
type Row struct {
	ID, Title string
	Name      string // follows the title, so that a folded row can be recognised
	Fields    []Field
	Removed   bool
	New       bool // it has not been saved
}

// Open reports whether the row is shown unfolded.
func (r Row) Open() bool { return r.New || r.Removed || Touched(r.Fields) }

// Touched reports whether one of the fields was edited or refused. A page must not fold such a field away.
func Touched(fields []Field) bool {
	return slices.ContainsFunc(fields, func(f Field) bool { return f.edited || f.form.Why(f.Name) != "" })
}

// FirstChange is true only the first time. A page asks it at each changed part, to place the anchor "changed".
func (f *Form) FirstChange() bool {
	first := !f.anchored
	f.anchored = true
	return first
}

// BindRow binds the fields of a row, and a tick that removes it. A row that the page did not have yet gets its initial
// values, and one that is removed is not checked.
func (r *Request) BindRow(id, title string, bind func()) Row {
	f := r.Form
	defer func(filled, posted bool) {
		f.Filled = filled
		f.posted = posted
	}(f.Filled, f.posted)
	row := Row{ID: id, Title: title, Removed: f.Has(id + "-remove")}
	f.Filled = f.Chosen("row", id)
	f.posted = f.posted && !row.Removed
	bind()
	row.Fields = f.Take()
	for i := range row.Fields {
		row.Fields[i].row = title + " · "
	}
	return row
}

// BindBool binds a choice between the options "false" and "true".
func (f Field) BindBool(initial bool) bool { return f.BindText(strconv.FormatBool(initial)) == "true" }

// BindText binds a single value.
func (f Field) BindText(initial string) string { return strings.TrimSpace(cmp.Or(Bind(f, initial)...)) }

// BindNumber binds a number. An optional field is empty for 0.
func (f Field) BindNumber(initial uint32, least, most int) uint32 {
	text := fmt.Sprint(initial)
	if initial == 0 && !f.Required {
		text = ""
	}
	text = f.BindText(text)
	n, err := strconv.Atoi(text)
	f.form.CheckLast(text == "" || err == nil && least <= n && n <= most, "form.number", least, most)
	return uint32(n)
}

// BindDate binds the start of a day.
func (f Field) BindDate(initial time.Time) time.Time {
	t, err := time.ParseInLocation(time.DateOnly, f.BindText(Date(initial)), exchange.Zone())
	f.form.CheckLast(err == nil && t.Year() >= 2000, "form.date")
	return t
}
