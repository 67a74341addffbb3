package web

import (
	"cmp"
	"errors"
	"net/http"
	"strings"

	"xinqiao/exchange/internal/core/webui"
)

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
// It returns them once, so that a page can place them itself.
func (f *Form) Summary() (list []Option) {
	if f.listed {
		return nil
	}
	f.listed = true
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
