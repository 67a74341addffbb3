package web

import (
	"cmp"
	"maps"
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
	listed   bool              // see Summary
	anchored bool              // see FirstChange
	used     []string          // see Uses
	restored bool              // from a draft that the officer has submitted earlier
	actions  string            // "one" or "several", once the page has shown the form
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
	f.restored = false
}

// Text returns a field's value without surrounding space. It also takes a common name after As.
func (f *Form) Text(name string) string {
	return strings.TrimSpace(f.Get(cmp.Or(f.aliases[name], name)))
}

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

// Uses names the fields of the pressed button, in a form with several actions. The others keep their input when the
// action succeeds.
func (f *Form) Uses(button string, fields ...string) { f.used = append(fields, button) }

// Submitted reports whether the form is being checked: it was posted, or is held for a preview.
func (f *Form) Submitted() bool { return f.posted }

// Actions returns what Page.Begin has noted, or "".
func (f *Form) Actions() string { return f.actions }

// Restored reports whether the page has shown input that the officer submitted earlier, without effect.
func (f *Form) Restored() bool {
	for name := range f.labels {
		if f.restored && f.actions != "" && f.Get(name) != "" {
			return true
		}
	}
	return false
}
