package web

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/webui"
)

// A Form is the values of a page's fields, and the reasons why they were refused.
type Form struct {
	url.Values
	Filled bool // the values are the officer's own, rather than defaults

	locale   Locale
	posted   bool
	refusals []webui.Refusal
	aliases  map[string]string // see As
	labels   map[string]string // of the fields that the page has shown, by name
	bound    []Field           // see Bind
}

func newForm(l Locale) *Form {
	return &Form{Values: url.Values{}, locale: l, aliases: map[string]string{}, labels: map[string]string{}}
}

// Default gives the fields values, unless the officer has filled them in.
func (f *Form) Default(values url.Values) {
	if !f.Filled {
		maps.Copy(f.Values, values)
	}
}

// Reset drops the officer's input.
func (f *Form) Reset() {
	f.Values = url.Values{}
	f.Filled = false
}

// Text returns a field's value without surrounding space.
func (f *Form) Text(name string) string { return strings.TrimSpace(f.Get(name)) }

// Chosen reports whether a value is ticked.
func (f *Form) Chosen(name, value string) bool { return slices.Contains(f.Values[name], value) }

// Time returns a field's time in China, or the zero time if it does not have the layout.
func (f *Form) Time(name, layout string) time.Time {
	t, _ := time.ParseInLocation(layout, f.Text(name), exchange.Zone())
	return t
}

// EndOfDay returns the midnight after a field's date, or the zero time.
func (f *Form) EndOfDay(name string) time.Time {
	if t := f.Time(name, time.DateOnly); !t.IsZero() {
		return t.AddDate(0, 0, 1)
	}
	return time.Time{}
}

// As returns the value of one of several fields that have the same meaning, and gives that field the refusals of the
// common name. A program may also send the value under the common name.
func (f *Form) As(common, field string) string {
	f.aliases[common] = field
	if !f.Has(field) {
		f.Set(field, f.Get(common))
	}
	return f.Text(field)
}

// Refuse records err and returns true, if it is a webui.Refusal.
func (f *Form) Refuse(err error) bool {
	refusal, ok := errors.AsType[webui.Refusal](err)
	if ok && f.Why(f.fieldOf(refusal)) == "" {
		f.refusals = append(f.refusals, refusal)
	}
	return ok
}

// Check refuses a field of a submitted form, unless ok. A field keeps its first refusal.
func (f *Form) Check(ok bool, field, key string, args ...any) {
	if !ok && f.posted {
		f.Refuse(Invalid(field, key, args...))
	}
}

// Refused returns the first refusal, or nil.
func (f *Form) Refused() webui.Refusal { return cmp.Or(f.refusals...) }

// Accept drops the refusals.
func (f *Form) Accept() { f.refusals = nil }

// Why returns the reason why a field was refused, or "".
func (f *Form) Why(name string) string {
	for _, refusal := range f.refusals {
		if f.fieldOf(refusal) == name {
			return f.locale.message(refusal)
		}
	}
	return ""
}

func (f *Form) fieldOf(refusal webui.Refusal) string {
	_, field, _, _ := refusal.Refusal()
	return cmp.Or(f.aliases[field], field)
}

func (f *Form) status() int {
	if f.refusals == nil {
		return http.StatusOK
	}
	kind, _, _, _ := f.refusals[0].Refusal()
	status, _ := statusOf(kind)
	return status
}

// Summary lists the refusals for the top of the page. The value of each is its field, if the page has shown that.
func (f *Form) Summary() (list []Option) {
	for _, refusal := range f.refusals {
		line := Option{f.fieldOf(refusal), f.locale.message(refusal)}
		if label, shown := f.labels[line.Value]; !shown {
			line.Value = ""
		} else if !strings.Contains(strings.ToLower(line.Label), strings.ToLower(label)) {
			line.Label = f.locale.T("form.about", label, line.Label)
		}
		list = append(list, line)
	}
	return list
}

// Orphaned returns what the officer wrote as "text", if the page no longer has that field.
func (f *Form) Orphaned() string {
	name := cmp.Or(f.aliases["text"], "text")
	if _, shown := f.labels[name]; shown {
		return ""
	}
	return f.Get(name)
}
