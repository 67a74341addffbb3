package endpoint

import (
	"maps"
	"slices"

	"xinqiao/exchange"
)

// Needs is what an endpoint assumes of its catalogue item, beyond the views that it requests.
type Needs struct {
	About exchange.SubjectKind
	// Name is set if every call states the subject's name, which the item must be able to check.
	Name bool
	// Params are the parameters that every request has. With MoreParams, a call can add any other.
	Params     []string
	MoreParams bool
	// Dates and Numbers are the fields that a template writes in a date format, or as a JSON number.
	Dates, Numbers []exchange.Field
	// OneRow is set if the template has no place for the rows of a list.
	OneRow bool
}

// Needs returns what the endpoint assumes of its item.
func (e *Endpoint) Needs() Needs {
	n := Needs{About: e.About, Params: slices.Sorted(maps.Keys(e.Params)), MoreParams: e.request == nil}
	if e.request != nil {
		n.Name = e.request.has(subjectName)
		n.Params = append(n.Params, e.request.params...)
	}
	if e.allowed == nil {
		return n
	}
	for _, s := range e.allowed.Slots {
		view, isField := e.views[s.Name]
		n.OneRow = n.OneRow || e.perRow(s.Name) && !s.Repeated
		switch {
		case !isField || !isText(view):
		case s.Format != "":
			n.Dates = append(n.Dates, view.Field)
		case s.Bare:
			n.Numbers = append(n.Numbers, view.Field)
		}
	}
	return n
}
