// Package matching has the pages on which clerks match a roll against another department's register.
package matching

import (
	"context"
	"embed"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/supply/match"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/matches"
	"xinqiao/policy/rule"
)

//go:embed templates static i18n
var files embed.FS

const listPath = "/console/matches"

// Backend is a counter that can also match rolls.
type Backend interface {
	Desk(ctx context.Context, clerk exchange.Operator, l lang.Language) (counter.Desk, error)
	Matches() *match.Service
	// Translate words an error about a file.
	Translate(error) lang.Text
}

// Deps is the part of console.Config that the area uses.
type Deps struct {
	Backend Backend
	CanSign bool
}

// Area returns the pages, if d has what they need.
func Area(d Deps) *web.Area {
	a := &web.Area{Files: files, AuditClerks: true}
	if d.Backend == nil || !d.CanSign {
		return a
	}
	show := d.onMatch(clerk.show)
	a.Page(web.Use, "menu.matches", listPath, web.RoleClerk, d.asClerk(clerk.list))
	a.Form("/console/matches/new/{holder}/{rule}", web.RoleClerk, d.asClerk(clerk.upload), d.asClerk(clerk.upload))
	a.Handle("GET /console/matches/{id}", web.RoleClerk, show)
	a.Submit("POST /console/matches/{id}/sign", web.RoleClerk, show, d.onMatch(clerk.sign))
	a.Submit("POST /console/matches/{id}/cancel", web.RoleClerk, show, d.onMatch(clerk.cancel))
	a.Submit("POST /console/matches/{id}/confirm", web.RoleClerk, show, d.onMatch(clerk.confirm))
	a.Handle("GET /console/matches/{id}/{report}", web.RoleClerk, d.onMatch(clerk.report)).Audited = true
	a.Tasks(web.RoleClerk, d.tasks)
	return a
}

// A clerk is one request of an operator who is serving.
type clerk struct {
	*web.Request
	id         exchange.Operator
	desk       counter.Desk
	vocabulary rule.Vocabulary
	backend    Backend
	service    *match.Service
}

func (d Deps) clerkOf(r *web.Request) (c clerk, err error) {
	c = clerk{Request: r, id: signing.OperatorOf(r.Officer), backend: d.Backend, service: d.Backend.Matches()}
	if c.desk, err = d.Backend.Desk(r.Context(), c.id, r.Lang); err != nil {
		return c, err
	}
	c.vocabulary, err = c.desk.Vocabulary(r.Context())
	return c, err
}

func (d Deps) asClerk(handle func(clerk) error) web.Handler {
	return func(r *web.Request) error {
		c, err := d.clerkOf(r)
		if err != nil {
			return err
		}
		return handle(c)
	}
}

// onMatch returns a handler of the match in the address. To anybody but its two officers, it does not exist.
func (d Deps) onMatch(handle func(clerk, ownMatch) error) web.Handler {
	return d.asClerk(func(r clerk) error {
		for _, by := range r.callers() {
			m, err := r.service.Get(r.Context(), by, r.PathValue("id"))
			if err != nil && !exchange.Is(err, exchange.NotFound) {
				return err
			}
			if err == nil && r.isOfficerOf(m) {
				return handle(r, r.own(by, m))
			}
		}
		return web.NotFound()
	})
}

func (r clerk) callers() (list []matches.Caller) {
	for unit, system := range r.desk.Counters() {
		list = append(list, matches.Caller{System: system, Unit: unit})
	}
	return list
}

func (r clerk) isOfficerOf(m matches.Match) bool {
	return r.id == m.Form.Operator || r.id == m.Form.Supervisor
}

// rules returns those that open the wanted items to the clerk.
func (r clerk) rules(wanted func(exchange.CatalogueItem) bool) ([]counter.DutyRule, error) {
	var items []exchange.CatalogueItem
	for _, item := range r.vocabulary.Items {
		if wanted(item) {
			items = append(items, item)
		}
	}
	return r.desk.DutyRules(r.Context(), items)
}

// item returns a catalogue item. One that is no longer published has its code as its title.
func (r clerk) item(holder exchange.Dept, code exchange.Item) exchange.CatalogueItem {
	i := slices.IndexFunc(r.vocabulary.Items, func(c exchange.CatalogueItem) bool {
		return c.Holder == holder && c.Item == code
	})
	if i < 0 {
		return exchange.CatalogueItem{Title: string(code), TitleEN: string(code)}
	}
	return r.vocabulary.Items[i]
}

func (r clerk) title(c exchange.CatalogueItem) string { return r.Either(c.Title, c.TitleEN) }
