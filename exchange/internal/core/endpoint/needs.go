package endpoint

import "xinqiao/exchange"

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
