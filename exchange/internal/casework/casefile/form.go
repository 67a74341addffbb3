package casefile

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/lang"
	"xinqiao/policy/matter"
)

// MaxValue bounds a value of the form, in characters.
const MaxValue = 1000

// OneLine trims a text, and refuses one that is too long or could change the layout of a printed page.
func OneLine(pointer, text string, limit int) (string, error) {
	text = normalize.Trim(text)
	hidden := func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control) }
	if utf8.RuneCountInString(text) > limit || strings.ContainsFunc(text, hidden) {
		return "", Invalid(pointer, "remove line breaks and control characters, or shorten it",
			"the text is not one line of at most %d characters", limit)
	}
	return text, nil
}

// Field returns the definition of a person's form field, or nil.
func (r *Record) Field(party, id string) *matter.Field {
	p := r.Person(party)
	return Find(r.Matter.Form, func(f *matter.Field) bool { return p != nil && f.ID == id && f.Party == p.Role })
}

// Receives reports whether a department gets the value that a person enters in a field.
func (r *Record) Receives(dept exchange.Dept, f *matter.Field) bool {
	return slices.ContainsFunc(f.Steps, func(id string) bool {
		st := r.Step(id)
		return st != nil && st.State != cases.Skipped && r.StepSpec(id).Department == dept
	})
}

// fills reports whether this department obtains the material that fills a field.
func (r *Record) fills(f *matter.Field) bool { return f.Need != "" && r.Obtainer(f.Need) == r.Self }

// shows reports whether a field is on this department's form. The lead has the whole form.
func (r *Record) shows(f *matter.Field) bool { return r.Leads() || r.fills(f) || r.Receives(r.Self, f) }

// Enter stores what people have entered in the form.
func (r *Record) Enter(values []cases.FormValue) error {
	for i, v := range values {
		at := fmt.Sprintf("/form/%d", i)
		if f := r.Field(v.Party, v.Field); f == nil || !r.shows(f) {
			return Invalid(at, "see form in GET /api/v1/cases/{id}", "the form has no such field for this party")
		}
		text, err := OneLine(at+"/value", v.Value, MaxValue)
		if err != nil {
			return err
		}
		r.Form = slices.DeleteFunc(r.Form,
			func(old FormValue) bool { return old.Party == v.Party && old.Field == v.Field })
		if text != "" {
			r.Form = append(r.Form, FormValue{v.Party, v.Field, text})
		}
	}
	return nil
}

// PrefilledForm returns the prefilled form. It depends only on the case and the released values.
func (r *Record) PrefilledForm(got *Responses, l lang.Language) []cases.FormField {
	list := []cases.FormField{}
	for _, p := range r.People {
		for i := range r.Matter.Form {
			f := &r.Matter.Form[i]
			if f.Party != p.Role || !r.shows(f) {
				continue
			}
			out := cases.FormField{FormValue: cases.FormValue{Party: p.Party, Field: f.ID}, Title: Title(f.Title, l),
				Required: f.Required}
			if n := r.Need(cases.Ref{Party: p.Party, Need: f.Need}); n != nil {
				if r.HeldBack(n) { // an amended value would reveal the response
					list = append(list, out)
					continue
				}
				r.prefill(&out, f, n, got.Of(n))
			}
			entered := Find(r.Form, func(v *FormValue) bool { return v.Party == p.Party && v.Field == f.ID })
			if entered != nil && entered.Value != out.Value {
				out.Value, out.Origin, out.Correctable = entered.Value, string(matter.Declared), out.Source != nil
			}
			list = append(list, out)
		}
	}
	return list
}

func (r *Record) prefill(out *cases.FormField, f *matter.Field, n *Need, a *exchange.Answer) {
	spec := r.Spec(n.ID)
	if value := n.Values[f.From]; value != "" {
		out.Value, out.Origin = value, string(matter.Upload)
		if spec.Origin == matter.Own || spec.Origin == matter.Declared {
			out.Origin = string(spec.Origin)
		}
	}
	if a == nil {
		return
	}
	fields := a.Fields
	if spec.Origin == matter.Deposit {
		fields = r.NewestDeposit(spec, a)
	} else if len(a.Rows) == 1 { // of several rows, none is the obvious one
		fields = a.Rows[0].Fields
	}
	if value, _ := valueOf(fields, f.From); value != "" {
		out.Value, out.Origin = value, string(spec.Origin)
		out.Source = &cases.Source{Holder: a.Holder, Item: a.Item, Field: f.From, Value: value, AsOf: a.AsOf.UTC(),
			Exchange: a.ID, Index: a.Receipt.Index, Entry: a.Receipt.Entry}
	}
}
