// Package endpoint translates between the messages of a calling system and the requests of its endpoints. It releases
// nothing itself: the API makes an ordinary exchange of each call. Errors never quote a value.
package endpoint

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/template"
)

// The duty that a call registers. A rule's limit for one case can be 1, and denies any duty that permits more reads.
const (
	dutyLasts = 24 * time.Hour
	dutyReads = 1
)

const maxStatutes = 16

// Prefix begins the path of every endpoint.
const Prefix = "/api/v1/endpoints/"

// Path returns the path of a system's endpoint.
func Path(system, name string) string { return Prefix + system + "/" + name }

// An Endpoint is a checked configuration with its parsed templates. It is immutable.
type Endpoint struct {
	exchange.Endpoint

	names   []string                 // of the fields, in their order
	views   map[string]exchange.View // by those names
	charset string                   // empty for UTF-8

	request                  *requestTemplate // nil for plain JSON, like the following
	allowed, noRecord, fault *template.Message
	faultIsSOAP              bool
	// blankIsNoRecord is set if a record without values would look like the response for no record.
	blankIsNoRecord bool
}

// New checks the configuration of an endpoint. An error names the setting at fault.
func New(config exchange.Endpoint) (*Endpoint, error) {
	e := &Endpoint{Endpoint: config, views: map[string]exchange.View{}}
	e.About = cmp.Or(e.About, exchange.Person)
	steps := []func() error{e.checkRequest, e.checkBasis, e.nameFields, e.readEncoding, e.parseRequest,
		e.parseResponses, e.checkDistinct}
	for _, step := range steps {
		if err := step(); err != nil {
			return nil, err
		}
	}
	return e, nil
}

// NewAll checks the endpoints of one system. An error names the endpoint.
func NewAll(configs []exchange.Endpoint) ([]*Endpoint, error) {
	if len(configs) > exchange.MaxEndpoints {
		return nil, fmt.Errorf("it has %d endpoints, and the limit is %d", len(configs), exchange.MaxEndpoints)
	}
	var list []*Endpoint
	taken := map[string]string{}
	for _, config := range configs {
		e, err := New(config)
		if err != nil {
			return nil, fmt.Errorf("endpoint %q: %w", config.Name, err)
		}
		letters := strings.ReplaceAll(e.Name, "-", "") // generated clients drop the hyphens
		if other, twice := taken[letters]; twice {
			return nil, fmt.Errorf("endpoint %q: its name is too much like that of endpoint %q", e.Name, other)
		}
		taken[letters] = e.Name
		list = append(list, e)
	}
	return list, nil
}

func (e *Endpoint) checkRequest() error {
	switch {
	case !exchange.Dept(e.Name).Valid():
		return errors.New("name must have 2 to 32 of a-z, 0-9 and -, and begin with a letter")
	case !e.Holder.Valid():
		return errors.New("holder must be the name of the department that holds the item")
	case !e.Item.Valid():
		return errors.New("item must have the form class/name, as in the catalogue")
	case !e.Purpose.Valid():
		return errors.New("purpose must be a purpose code")
	case !e.Matter.Valid():
		return errors.New("matter must be a matter code of 6 to 31 digits")
	case e.About != exchange.Person && e.About != exchange.Organisation:
		return errors.New("about must be person or organisation")
	}
	if err := e.Params.Check(); err != nil {
		return fmt.Errorf("params: %s", err.Msg)
	}
	return nil
}

// IsDuty reports whether the node registers a statutory duty for each call. Otherwise the call names a consent.
func (e *Endpoint) IsDuty() bool { return e.Basis == string(exchange.BasisStatutoryDuty) }

func (e *Endpoint) checkBasis() error {
	incomplete := func(s exchange.Statute) bool { return s.Act == "" || s.Article == "" || s.Duty == "" }
	switch {
	case !e.IsDuty() && e.Basis != string(exchange.BasisConsent):
		return errors.New("basis must be consent or statutory_duty")
	case !e.IsDuty() && len(e.Statutes) > 0:
		return errors.New("statutes belong to the basis statutory_duty: remove them, or change basis")
	case e.IsDuty() && (len(e.Statutes) == 0 || len(e.Statutes) > maxStatutes ||
		slices.ContainsFunc(e.Statutes, incomplete)):
		return fmt.Errorf("statutes must cite 1 to %d articles, each with act, article and duty", maxStatutes)
	}
	return nil
}

func (e *Endpoint) nameFields() error {
	if len(e.Fields) == 0 || len(e.Fields) > exchange.MaxViews {
		return fmt.Errorf("fields must list 1 to %d fields, each with its mode", exchange.MaxViews)
	}
	for i, f := range e.Fields {
		at := fmt.Sprintf("fields/%d", i)
		if err := f.View().Check(at); err != nil {
			return errors.New(strings.Replace(err.Msg, ": send ", ": write ", 1))
		}
		name := cmp.Or(f.As, f.Field)
		_, taken := e.views[string(name)]
		switch {
		case !name.Valid():
			return fmt.Errorf("%s/as must be a name of a-z, 0-9, _ and - that begins with a letter", at)
		case slices.Contains(e.Views()[:i], f.View()):
			return fmt.Errorf("%s repeats an earlier field in the same mode: remove it", at)
		case taken:
			return fmt.Errorf("two fields have the name %s: give one of them another name with as", name)
		}
		e.names = append(e.names, string(name))
		e.views[string(name)] = f.View()
	}
	return nil
}

// compares reports whether each call must state a value for a field.
func (e *Endpoint) compares(f exchange.Field) bool {
	return slices.Contains(e.Views(), exchange.View{Field: f, Mode: exchange.Compare})
}

// perRow reports whether a name is that of a field which each row of a list has.
func (e *Endpoint) perRow(name string) bool {
	view, isField := e.views[name]
	return isField && !view.IsTotal()
}

// isText reports whether a view discloses a text. The others disclose true or false.
func isText(v exchange.View) bool { return v.Mode == exchange.Value || v.Mode == exchange.Mask }

func (e *Endpoint) readEncoding() error {
	switch strings.ToLower(e.Encoding) {
	case "", "utf-8", "utf8":
		return nil
	case "gbk", "gb2312", "gb18030":
		e.charset = strings.ToUpper(e.Encoding)
	default:
		return errors.New("encoding must be utf-8, gbk or gb18030")
	}
	if e.Request == "" && e.Allowed == "" {
		return errors.New("encoding needs templates: plain JSON is always UTF-8")
	}
	return nil
}

// Duty returns the statutory duty that covers exactly one request.
func (e *Endpoint) Duty(q exchange.Question) exchange.DutyForm {
	scope := exchange.Covered{Provider: q.Holder, Subject: q.Subject, Matter: q.Matter, Case: q.Case,
		Purposes: []exchange.Purpose{q.Purpose}, MaxReads: dutyReads}
	for _, v := range q.Views {
		scope.Views = append(scope.Views, exchange.ItemView{Item: q.Item, View: v})
	}
	if len(q.Params) > 0 {
		scope.Params = map[exchange.Item]exchange.Params{q.Item: q.Params}
	}
	return exchange.DutyForm{Covered: scope, Statutes: e.Statutes, Lasts: dutyLasts}
}
