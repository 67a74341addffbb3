package web

import (
	"errors"
	"html/template"
	"io/fs"
	"net/http"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/signing"
)

// An Area is one part of the console.
type Area struct {
	Files fs.FS            // templates/, i18n/ and static/
	Funcs template.FuncMap // for the templates
	// Figures each return a part of the report on the period [from, to).
	Figures []func(r *Request, from, to time.Time) ([]FigureGroup, error)
	// Findings each run some of the report's checks on that period.
	Findings []func(r *Request, from, to time.Time) ([]Finding, error)
	// OnLogout, if set, is called when an officer's session in this browser is closed or replaced.
	OnLogout func(*Request)
	// AuditClerks records the acts of clerks too. Otherwise that is left to the ledger.
	AuditClerks bool

	routes []*Route
	links  []*Link
	tasks  []taskSource
}

// A Handler responds to a request. If it returns an error instead, the officer gets a problem page.
type Handler func(*Request) error

// A Route admits some roles to a handler.
type Route struct {
	Audited     bool // each request is recorded as an administrator's act; the default for a POST
	WhileBehind bool // the page also opens on a replica that is behind

	area    *Area
	pattern string
	roles   Roles
	handle  Handler
}

// Handle adds a route. The pattern is that of an http.ServeMux.
func (a *Area) Handle(pattern string, roles Roles, handle Handler) *Route {
	route := &Route{area: a, pattern: pattern, roles: roles, handle: handle, WhileBehind: roles == everyone,
		Audited: strings.HasPrefix(pattern, "POST ") && roles != everyone}
	a.routes = append(a.routes, route)
	return route
}

// Submit adds the route of a form. If act returns a webui.Refusal, show presents the form again.
func (a *Area) Submit(pattern string, roles Roles, show, act Handler) *Route {
	return a.Handle(pattern, roles, func(r *Request) error {
		if err := act(r); !r.Form.Refuse(err) {
			return err
		}
		if r.sendBack() {
			return nil
		}
		return show(r)
	})
}

// Form adds a page whose form is posted to its own address.
func (a *Area) Form(path string, roles Roles, show, act Handler) {
	a.Handle(http.MethodGet+" "+path, roles, show)
	a.Submit(http.MethodPost+" "+path, roles, show, act)
}

type taskSource struct {
	roles Roles
	list  func(*Request) ([]Task, error)
}

// Tasks adds a source of tasks for the Today page of some roles.
func (a *Area) Tasks(roles Roles, list func(*Request) ([]Task, error)) {
	a.tasks = append(a.tasks, taskSource{roles, list})
}

// Tasks lists what waits for the officer in all areas. After an error, the list is incomplete.
func (r *Request) Tasks() (tasks []Task, err error) {
	for _, a := range r.server.areas {
		for _, source := range a.tasks {
			if r.Is(source.roles) {
				list, failure := source.list(r)
				tasks = append(tasks, list...)
				err = errors.Join(err, failure)
			}
		}
	}
	return tasks, err
}

// Roles is a set of callers. The zero value admits nobody.
type Roles uint8

// The callers.
const (
	RoleAudit Roles = 1 << iota
	RoleSecurity
	RoleOwner
	RoleSystem
	RoleClerk // an operator with a key on the roster
	roleGuest // not logged in

	Approvers        = RoleOwner | RoleSecurity
	AnyAdministrator = RoleAudit | RoleSecurity | RoleOwner | RoleSystem
	AnyOfficer       = AnyAdministrator | RoleClerk
	everyone         = AnyOfficer | roleGuest
)

func (roles Roles) has(role exchange.AdminRole) bool {
	own := map[exchange.AdminRole]Roles{exchange.AuditAdmin: RoleAudit, exchange.SecurityAdmin: RoleSecurity,
		exchange.OwnerAdmin: RoleOwner, exchange.SystemAdmin: RoleSystem, signing.Clerk: RoleClerk, "": roleGuest}
	return roles&own[role] != 0
}

// Is reports whether the caller has one of the roles.
func (r *Request) Is(roles Roles) bool { return roles.has(r.Role) }

// reservedFor refuses a request because of the officer's role, and names the roles that may make it.
func (r *Request) reservedFor(roles Roles) error {
	var names []string
	for _, role := range []exchange.AdminRole{exchange.AuditAdmin, exchange.SecurityAdmin, exchange.OwnerAdmin,
		exchange.SystemAdmin, signing.Clerk} {
		if roles.has(role) {
			names = append(names, r.T("role."+string(role)))
		}
	}
	return webui.Refuse(exchange.Denied, "", "problem.role", r.T("role."+string(r.Role)),
		strings.Join(names, r.T("comma")))
}

// A Task is something that waits for an officer. Its texts are in the officer's language.
type Task struct {
	Kind     string // such as "Flag"
	Title    string
	Address  string
	Since    time.Time
	Due      time.Time // zero without a deadline
	Severity string    // of a flag
}

// A FigureGroup is a titled list of counts in a report. Its texts are in the officer's language.
type FigureGroup struct {
	Title   string
	Figures []Figure
}

// A Figure is one count.
type Figure struct {
	Label   string
	Count   int
	Address string // of the rows behind the count
}
