package counter

import (
	"maps"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	casecounter "xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/webui"
)

// edited returns what the clerk has typed into a field of the application form, if they have changed it. A prefilled
// value must not outlive its response, so it is neither saved nor restored.
func edited(r *web.Request, f cases.FormField) (value string, ok bool) {
	name := f.Party + "-" + f.Field
	value = r.Form.Text("form-" + name)
	return value, value != r.Form.Text("shown-"+name)
}

// formField describes a field of the application form.
func formField(r *web.Request, person string, f cases.FormField) web.Field {
	name := "form-" + f.Party + "-" + f.Field
	if _, ok := edited(r, f); !ok {
		r.Form.Set(name, f.Value)
	}
	field := r.Field(name, "private").Labelled(person + " · " + f.Title)
	field.Required = f.Required
	switch {
	case f.Correctable:
		field.Hint = r.T("counter.differs", r.Name(f.Source.Holder), f.Source.Value)
	case f.Source != nil:
		field.Hint = r.T("counter.source", r.Name(f.Source.Holder))
	case f.Value != "":
		field.Hint = r.T("counter.entered")
	}
	return field
}

// saveForm enters what the clerk has changed.
func (r counter) saveForm(v casecounter.View) error {
	var u cases.Update
	var places []place
	for _, f := range v.Form {
		value, ok := edited(r.Request, f)
		if !ok {
			continue
		}
		name := f.Party + "-" + f.Field
		if r.Form.Has("shown-"+name) && r.Form.Text("shown-"+name) != strings.TrimSpace(f.Value) && value != f.Value {
			r.Form.Refuse(webui.Refuse(exchange.Conflict, "form-"+name, "counter.overtaken", f.Value))
		}
		f.Value = value
		if f.Source != nil && f.Value == f.Source.Value {
			f.Value = ""
		}
		u.Form = append(u.Form, f.FormValue)
		places = append(places, place{prefix: "form-" + name})
	}
	if err := r.Form.Refused(); err != nil {
		return err
	}
	if u.Form != nil || r.Form.Get("do") == "form" {
		if _, err := r.desk.Update(r.Context(), r.desk.Caller, v.ID, u); err != nil {
			return r.explain(err, places...)
		}
	}
	maps.DeleteFunc(r.Form.Values, func(name string, _ []string) bool {
		return strings.HasPrefix(name, "form-") || strings.HasPrefix(name, "shown-")
	})
	return nil
}
