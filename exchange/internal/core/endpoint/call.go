package endpoint

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"strings"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

// The values of a call, by the names of their placeholders.
const (
	subject     = "subject"
	subjectName = "subject.name"
	operator    = "operator"
	caseNumber  = "case"
	authority   = "authority"
	supervisor  = "supervisor"

	paramPrefix  = "param."
	expectPrefix = "expect."
	echoPrefix   = "echo."
)

// headerValues are the values that a call can send as headers. Package httpsig makes a signature cover each of them.
func headerValues() []string { return []string{operator, caseNumber, authority, supervisor} }

// headerOf returns the name of the header for one of headerValues.
func headerOf(name string) string { return "Xinqiao-" + strings.ToUpper(name[:1]) + name[1:] }

// Headers are the headers of a request, under their canonical names.
type Headers = map[string][]string

// A Call has the values that one call supplies. After an error it has those that could be read.
type Call struct {
	endpoint *Endpoint
	values   map[string]string // by placeholder; none is blank
	places   map[string]string // of each value, also a missing one: a path in the body, or a header
}

// NewCall returns a call without any values.
func (e *Endpoint) NewCall() *Call {
	return &Call{endpoint: e, values: map[string]string{}, places: map[string]string{}}
}

// IsPlain reports whether the body of a call is an exchange.EndpointCall.
func (e *Endpoint) IsPlain() bool { return e.request == nil }

// ReadPlain takes the values of a plain body.
func (c *Call) ReadPlain(p exchange.EndpointCall) error {
	err := cmp.Or(c.set(subject, "/subject", p.Subject), c.set(subjectName, "/subjectName", p.SubjectName),
		c.set(operator, "/operator", string(p.Operator)), c.set(caseNumber, "/case", string(p.Case)),
		c.set(authority, "/authority", p.Authority), c.set(supervisor, "/supervisor", string(p.Supervisor)))
	if p.SubjectName != "" { // a blank name must not turn the check off
		err = cmp.Or(err, c.require(subjectName))
	}
	for name, value := range p.Params {
		err = cmp.Or(err, c.set(paramPrefix+name, "/params/"+name, value))
	}
	for name, value := range p.Expect {
		err = cmp.Or(err, c.set(expectPrefix+name, "/expect/"+name, value))
	}
	return err
}

// ReadHeaders adds the values that the call has sent as headers.
func (c *Call) ReadHeaders(headers Headers) error {
	for _, name := range headerValues() {
		for _, text := range headers[headerOf(name)] {
			if err := c.set(name, headerOf(name), decodeHeader(text)); err != nil {
				return err
			}
		}
	}
	return nil
}

// set takes one value. A value that a call sends twice must be the same, since other readers could take either.
func (c *Call) set(name, place, value string) error {
	if !strings.HasPrefix(name, echoPrefix) {
		value = normalize.Trim(value)
	}
	earlier, twice := c.values[name]
	switch {
	case twice && value != "" && value != earlier:
		return c.bad(name, "differs from the one "+describe(place))
	case twice || value == "" && c.places[name] != "":
		return nil
	}
	c.places[name] = place
	if !utf8.ValidString(value) || strings.ContainsRune(value, utf8.RuneError) {
		return c.bad(name, "has bytes that are not valid in its encoding")
	} else if value != "" {
		c.values[name] = value
	}
	return nil
}

// Subject returns whom the call is about, in canonical form. It may be invalid.
func (c *Call) Subject(p exchange.Population) exchange.Subject {
	return normalize.Subject(exchange.Subject{Kind: c.endpoint.About, ID: c.values[subject]}, p)
}

// Question returns the request that the call stands for. For a statutory duty it lacks the authority.
func (c *Call) Question(s exchange.Subject, p exchange.Population) (exchange.Question, error) {
	e := c.endpoint
	q := exchange.Question{Holder: e.Holder, Item: e.Item, Views: e.Views(), Purpose: e.Purpose, Matter: e.Matter,
		Subject: s, SubjectName: c.values[subjectName], Operator: exchange.Operator(c.values[operator]),
		Case: normalize.Case(exchange.Case(c.values[caseNumber])), Authority: c.values[authority],
		Supervisor: exchange.Operator(c.values[supervisor])}
	if err := cmp.Or(c.checkComplete(), c.addParams(&q), c.addExpected(&q)); err != nil {
		return q, err
	}
	if err := normalize.CheckName("/subjectName", q.SubjectName); err != nil {
		return q, c.Locate(err)
	}
	if err := q.Check(p); err != nil {
		return q, c.Locate(err)
	}
	return q, c.checkEchoes()
}

func (c *Call) checkComplete() error {
	e := c.endpoint
	err := cmp.Or(c.require(subject), c.require(operator), c.require(caseNumber))
	if !e.IsDuty() {
		err = cmp.Or(err, c.require(authority))
	} else if c.values[authority] != "" {
		err = cmp.Or(err, c.bad(authority, "is not accepted: this endpoint registers a statutory duty for each call"))
	}
	if e.request != nil && e.request.has(subjectName) {
		err = cmp.Or(err, c.require(subjectName))
	}
	return err
}

func (c *Call) addParams(q *exchange.Question) error {
	params := exchange.Params{}
	maps.Copy(params, c.endpoint.Params)
	for key, value := range c.values {
		name, isParam := strings.CutPrefix(key, paramPrefix)
		if !isParam || strings.Contains(name, ".") { // one end of a period, which the template has joined
			continue
		}
		if fixed, ok := params[name]; ok && fixed != value {
			return c.bad(key, "differs from the value that the endpoint fixes")
		}
		params[name] = value
	}
	if len(params) > 0 {
		q.Params = params
	}
	return nil
}

func (c *Call) addExpected(q *exchange.Question) error {
	for key := range c.values {
		if name, ok := strings.CutPrefix(key, expectPrefix); ok && !c.endpoint.compares(exchange.Field(name)) {
			return c.bad(key, "is not accepted: the endpoint does not compare that field")
		}
	}
	for _, v := range q.Views {
		if v.Mode != exchange.Compare {
			continue
		}
		key := expectPrefix + string(v.Field)
		c.places[key] = cmp.Or(c.places[key], "/expect/"+string(v.Field))
		if err := c.require(key); err != nil {
			return err
		}
		if q.Expect == nil {
			q.Expect = map[exchange.Field]string{}
		}
		q.Expect[v.Field] = c.values[key]
	}
	return nil
}

// Locate rewrites an error about a request or its duty, so that it points to the call's own message.
func (c *Call) Locate(err error) error {
	var cause *exchange.Error
	if !errors.As(err, &cause) {
		return err
	}
	located := *cause
	if cause.Code == exchange.CodeConflict {
		located.Msg = "the idempotency key was used for a call with other values"
		located.Hint = "use a new key for each call, and the same key only to retry it"
		return &located
	}
	if cause.Pointer == "" {
		return err
	}
	located.Pointer = ""
	name := c.valueAt(cause.Pointer)
	if place, ok := c.places[name]; ok {
		located.Msg = fmt.Sprintf("%s %s is not valid: %s", title(name), describe(place), cause.Msg)
		if name == operator && !exchange.Operator(c.values[name]).Valid() {
			located.Msg += "; send the id that the roster has, not the person's name"
		}
		located.Pointer = pointer(place)
		if cause.Code == exchange.CodeSubject { // the API's hint names fields that a call does not have
			located.Hint = "send the subject's 18-character citizen number or credit code"
		}
	}
	return &located
}

// valueAt returns the value of the call that became a field of the request.
func (c *Call) valueAt(pointer string) string {
	steps := strings.Split(pointer, "/")[1:]
	switch steps[0] {
	case "subjectName":
		return subjectName
	case "params":
		return paramPrefix + steps[len(steps)-1]
	}
	for i, f := range c.endpoint.Fields {
		if pointer == fmt.Sprintf("/fields/%d/expect", i) {
			return expectPrefix + string(f.Field)
		}
	}
	return steps[0]
}
