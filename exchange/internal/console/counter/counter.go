// Package counter has the clerks' pages: cases at the service counter, and citizens' inquiries.
package counter

import (
	"context"
	"embed"
	"html/template"
	"io"
	"slices"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	casecounter "xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
	"xinqiao/policy/matter"
)

//go:embed templates static i18n
var files embed.FS

const counterPath = "/console/counter"

// Counter handles cases for clerks, with the backends of the API.
type Counter interface {
	Desk(ctx context.Context, clerk exchange.Operator, l lang.Language) (casecounter.Desk, error)
	Definitions(ctx context.Context) ([]matter.Definition, error)
	// WriteCopy writes the annotated copy of a file in a response to system.
	WriteCopy(ctx context.Context, system, id string, field exchange.Field, open func(size int64) io.Writer) error
}

// Deps is the part of console.Config that the area uses.
type Deps struct {
	Counter    Counter
	Inquiries  Inquiries
	PortalURL  string
	EndInquiry func(clerk exchange.Operator, serving ...exchange.Subject)
	CanSign    bool
}

// Area returns the pages for which d has what they need.
func Area(d Deps) *web.Area {
	a := &web.Area{Files: files,
		Funcs: template.FuncMap{"cells": cells, "hasUnmet": hasUnmet, "remedy": remedy, "formField": formField,
			"hasResponse": hasResponse},
		OnLogout: func(r *web.Request) { counter{Request: r, Deps: d}.endInquiry() }}
	if d.Counter == nil || !d.CanSign {
		return a
	}
	a.Page(web.Use, "menu.counter", counterPath, web.RoleClerk, d.at(counter.list))
	a.Handle("POST /console/counter", web.RoleClerk, d.at(counter.search))
	a.Form("/console/counter/new/{matter}", web.RoleClerk, d.at(counter.newCase), d.at(counter.newCase))
	a.Form("/console/counter/cases/{id}", web.RoleClerk, d.at(counter.showCase), d.at(counter.changeCase))
	a.Handle("GET /console/counter/cases/{id}/print/{party}", web.RoleClerk, d.at(counter.print))
	a.Handle("GET /console/counter/cases/{id}/certificate", web.RoleClerk, d.at(counter.certificate))
	a.Handle("GET /console/counter/files/{id}/{field}", web.RoleClerk, d.at(counter.download))
	a.Form("/console/inquiry", web.RoleClerk, d.at(counter.inquiry), d.at(counter.beginInquiry))
	if d.Inquiries != nil {
		a.Link(web.Use, "menu.inquiry", inquiryPath, web.RoleClerk)
	}
	return a
}

// A counter is one request of a clerk.
type counter struct {
	*web.Request
	Deps
	desk casecounter.Desk
}

// at returns a handler that works at the counter of the request's clerk.
func (d Deps) at(handle func(counter) error) web.Handler {
	return func(r *web.Request) error {
		desk, err := d.Counter.Desk(r.Context(), signing.OperatorOf(r.Officer), r.Lang)
		if err != nil {
			return err
		}
		return handle(counter{r, d, desk})
	}
}

// matters lists those that this department leads.
func (r counter) matters() ([]matter.Definition, error) {
	all, err := r.Counter.Definitions(r.Context())
	return slices.DeleteFunc(all, func(d matter.Definition) bool { return d.Lead != r.Self }), err
}

type counterList struct {
	Matters []matter.Definition
	Cases   []casecounter.Listed
	Search  string // the session's token for the search, if there is one
	Next    string
	Batches []web.Task
}

func (r counter) list() (err error) {
	v := counterList{Search: r.Query("q")}
	v.Batches, _ = r.Tasks() // the counter also works while the flags do not
	search := r.Session.Recall(v.Search)
	r.Form.Set("search", search)
	if v.Matters, err = r.matters(); err == nil {
		v.Cases, v.Next, err = r.desk.Find(r.Context(), search, r.Query("cursor"), r.OperatorsNamed(search))
	}
	return r.Render("counter", v, err)
}

func (r counter) search() error {
	return r.Redirect(counterPath + "?q=" + r.Session.Remember(width.Fold.String(r.Form.Text("search"))))
}
