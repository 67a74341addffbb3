package trial

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// System is the requester's calling system, whose token the trial has.
const System = "trial"

// Endpoint returns the endpoint, as yet without a name, that makes the query with the templates of base.
func (q Query) Endpoint(base exchange.Endpoint) exchange.Endpoint {
	e := base
	e.Holder = Holder
	e.Item = q.Item
	e.Fields = EndpointFields(q.Views)
	e.Purpose = Purpose
	e.Matter = matter
	e.Basis = string(exchange.BasisConsent)
	if q.Statute != "" {
		e.Basis = string(exchange.BasisStatutoryDuty)
		e.Statutes = statutes(q.Statute)
	}
	if q.Subject.Kind != exchange.Person {
		e.About = q.Subject.Kind
	}
	// A plain call states its parameters. An old message that has no place for one needs it fixed.
	fixed := maps.Clone(q.Params)
	maps.DeleteFunc(fixed, func(name, _ string) bool {
		return e.Request == "" || HasPlaceholder(e.Request, "param."+name) ||
			HasPlaceholder(e.Request, "param."+name+".first")
	})
	if len(fixed) > 0 {
		e.Params = fixed
	}
	return e
}

// EndpointFields returns the views as an endpoint's fields. A total gets a name such as sum_amount, because the rows
// have the field's own.
func EndpointFields(views []exchange.View) (fields []exchange.EndpointField) {
	totals := map[string]int{}
	for _, v := range views {
		f := exchange.EndpointField{Field: v.Field, Mode: v.Mode, Predicate: v.Predicate}
		if v.IsTotal() {
			function, _, _ := strings.Cut(v.Predicate, "(")
			name := function + "_" + string(v.Field)
			totals[name]++
			if totals[name] > 1 {
				name += fmt.Sprint("_", totals[name])
			}
			f.As = exchange.Field(name)
		}
		fields = append(fields, f)
	}
	return fields
}

// NameEndpoint returns the name of an existing endpoint that equals e, or else an unused one. It never replaces an
// endpoint, so that the commands which were printed earlier keep working.
func NameEndpoint(e exchange.Endpoint, existing []exchange.Endpoint) (name string, exists bool) {
	for _, other := range existing {
		if reflect.DeepEqual(essence(e), essence(other)) {
			return other.Name, true
		}
	}
	_, stem, _ := strings.Cut(string(e.Item), "/")
	stem = stem[:min(len(stem), 28)]              // leaves room for a number
	taken := func(other exchange.Endpoint) bool { // the node ignores hyphens when it compares names
		return strings.ReplaceAll(other.Name, "-", "") == strings.ReplaceAll(name, "-", "")
	}
	name = stem
	for n := 2; slices.ContainsFunc(existing, taken); n++ {
		name = fmt.Sprint(stem, "-", n)
	}
	return name, false
}

// essence removes an endpoint's name, and the indentation of its templates.
func essence(e exchange.Endpoint) exchange.Endpoint {
	e.Name = ""
	for _, template := range []*string{&e.Request, &e.Allowed, &e.NoRecord, &e.Error} {
		*template = indentation.ReplaceAllString(*template, "")
	}
	return e
}

// CallValues returns the values of a call that makes the request, by the names of their placeholders.
func CallValues(request api.Question) map[string]string {
	values := map[string]string{"subject": request.Subject.ID, "subject.name": request.SubjectName,
		"operator": string(request.Operator), "case": string(request.Case), "authority": request.Authority}
	for name, value := range request.Params {
		values["param."+name] = value
	}
	return values
}

// Request returns the query's request in a new case, without a legal basis.
func (q Query) Request() api.Question { return q.request(newCase(), "") }
