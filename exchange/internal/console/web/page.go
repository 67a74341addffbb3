package web

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"fmt"
	"html/template"
	"net/url"
	"time"

	"xinqiao/exchange"
)

// A Page is the data of a template. The page's own view is V.
type Page struct {
	*Request
	V any
}

// With returns the page with another view, to pass to a shared template.
func (p Page) With(view any) Page { return Page{p.Request, view} }

// Auditor reports whether the officer may open ledger pages.
func (p Page) Auditor() bool { return p.Is(RoleAudit) }

// Approver reports whether the officer may apply for data and decide on sharing.
func (p Page) Approver() bool { return p.Is(Approvers) }

// When prepares a time for the template "time".
func (Page) When(t time.Time) Time { return When(t) }

// Deadline formats the end of a period. One that ends at midnight is named by its last day.
func (Page) Deadline(t time.Time) string {
	if end := When(t); end.Clock() != "00:00:00" {
		return end.Local[:len(InputTime)]
	}
	return Date(t.Add(-time.Second))
}

// Steps is Options for the template "stepper". The page's view is the current step.
func (p Page) Steps(family string, values ...string) Field {
	return Field{Options: p.Options(family, values...), values: []string{fmt.Sprint(p.V)}}
}

// Begin notes that the page has the form, with "one" or "several" actions. It returns the token of this showing.
func (p Page) Begin(actions string) string {
	p.Form.actions = actions
	return p.tokenPrefix() + rand.Text()
}

// layout is what is shown around a page.
type layout struct {
	Page
	Main      template.HTML
	Menu      []menuItem
	CSS, Icon string
	Script    script
}

// Asking returns the colleagues who wait for the officer's signature.
func (l layout) Asking() []exchange.Operator {
	type inbox interface {
		Asking(string) []exchange.Operator
	}
	if requests, ok := l.server.Signatures.(inbox); ok && l.Officer != "" {
		return requests.Asking(l.Officer)
	}
	return nil
}

// Here returns the address of the page that the officer sees. A form may be posted to another.
func (r *Request) Here() string {
	if r.token != "" || r.Query("_token") != "" {
		return r.page
	}
	if from, err := url.Parse(r.Referer()); err == nil && r.Posted() && from.Path != "" {
		return local(from.RequestURI())
	}
	return local(r.URL.RequestURI())
}

// Render responds with a page. If err is a webui.Refusal, the page explains it. Any other error is returned instead.
func (r *Request) Render(name string, view any, err error) error {
	if err != nil && !r.Form.Refuse(err) {
		return err
	}
	if r.sendBack() {
		return nil
	}
	return r.render(name, view)
}

func (r *Request) render(name string, view any) error {
	if r.token != "" && r.kept == nil {
		r.keep(r.input())
	}
	s := r.server
	around := layout{Page: Page{r, view}, Menu: r.menu(), CSS: s.css, Icon: s.icon, Script: s.script}
	var b bytes.Buffer // so that a failing page is not half sent
	// The main part comes first: the layout lists the refusals under the labels of the fields that it has.
	if err := s.pages.Render(&b, name, "main", around.Page); err != nil {
		return err
	}
	around.Main = template.HTML(b.String())
	b.Reset()
	if err := s.pages.Render(&b, name, "layout", around); err != nil {
		return err
	}
	r.Response.Header().Set("Content-Type", "text/html; charset=utf-8")
	r.Response.Header().Set("Content-Language", string(r.Lang))
	r.Response.WriteHeader(cmp.Or(r.Status, r.Form.status()))
	r.Response.Write(b.Bytes()) // a browser that has gone cannot be told
	return nil
}
