// Package sharing has the pages on which a department finds, requests and provides data, and signs its rules.
package sharing

import (
	"embed"
	"html/template"
	"strings"

	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/staff"
)

//go:embed templates static i18n
var files embed.FS

// Deps is the part of console.Config that the area uses.
type Deps struct {
	view.Reader
	Approvals   Approvals
	Sharing     Sharing
	Traffic     Traffic
	Health      Health
	Reports     Reports
	Rules       Rules
	Roster      Roster
	Staff       *staff.Directory
	Items       Items
	Recalls     Recalls
	Withheld    Withheld
	Corrections Corrections
	CanSign     bool
}

type pages Deps

// Area returns the pages for which d has what they need.
func Area(d Deps) *web.Area {
	c := (*pages)(&d)
	a := &web.Area{Files: files, Funcs: template.FuncMap{"catalogueAddress": catalogueAddress, "offered": offered,
		"itemTitle": itemTitle, "fieldTitle": fieldTitle, "fieldTerms": fieldTerms, "answerOptions": answerOptions,
		"join": strings.Join}}
	if c.hasSharing() {
		a.Page(web.Use, "catalogue.title", "/console/catalogue", web.AnyAdministrator, c.cataloguePage)
		a.Handle("GET /console/catalogue/{holder}/{class}/{name}", web.AnyAdministrator, c.catalogueItemPage)
		a.Form("/console/catalogue/{holder}/{class}/{name}/apply", web.Approvers, c.applicationPage, c.apply)
		a.Page(web.Use, "grants.title", "/console/grants", web.AnyAdministrator, c.grantsPage)
		a.Handle("GET /console/grants/{id}", web.AnyAdministrator, c.sharePage)
		a.Submit("POST /console/grants/{id}", web.Approvers, c.sharePage, c.answerShare)
	}
	if d.Items != nil && d.CanSign {
		a.Page(web.Provide, "items.heading", "/console/items", web.Approvers, c.ownItemsPage)
		a.Form("/console/items/view/{item...}", web.Approvers, c.ownItemPage, c.maintainItem)
		a.Form("/console/items/new", web.Approvers, c.newItemPage, c.beginItem)
		a.Form("/console/items/drafts/{id}", web.Approvers, c.itemDraftPage, c.itemDraftPage)
		a.Form("/console/items/drafts/{id}/sign", web.Approvers, c.declareItemPage, c.signItem)
		a.Tasks(web.Approvers, c.itemTasks)
	}
	if approver, ok := d.Items.(uploadApprover); ok && d.CanSign {
		u := uploadPages{c, approver}
		a.Form("/console/approvals/uploads/{id}", web.Approvers, u.show, u.decide)
		a.Tasks(web.Approvers, u.tasks)
	}
	if withdrawer, ok := d.Items.(itemWithdrawer); ok && d.CanSign {
		w := withdrawalPages{c, withdrawer}
		a.Form("/console/items/withdraw/{item...}", web.Approvers, w.show, w.sign)
	}
	if d.Items != nil {
		a.Page(web.Provide, "loads.title", "/console/loads", readers, c.loadsPage)
		a.Handle("GET /console/loads/unused", readers, c.unusedUploadsPage)
	}
	if d.Approvals != nil && d.CanSign {
		c.addApprovals(a)
	}
	if d.Recalls != nil {
		a.Handle("GET /console/recalls/{id}", readers, c.recallPage)
		a.Handle("POST /console/recalls/{id}", web.Approvers, c.confirmRecall)
		a.Tasks(readers, c.recallTasks)
	}
	if d.Withheld != nil {
		w := withheldPages{c}
		a.Handle("GET "+withheldAddress, web.Approvers, w.withheldPage)
		a.Handle("POST "+withheldAddress+"/{id}/confirm", web.RoleOwner, w.confirmValue)
		a.Handle("POST "+withheldAddress+"/{id}/dismiss", web.RoleOwner, w.dismissRow)
		a.Tasks(web.Approvers, w.withheldTasks)
	}
	if d.Corrections != nil && d.Withheld != nil {
		x := correctionPages{c}
		a.Page(web.Provide, "corrections.title", correctionsAddress, web.Approvers, x.list)
		a.Handle("GET "+correctionsAddress+"/{id}", web.Approvers, x.show)
		a.Submit("POST "+correctionsAddress+"/{id}", web.RoleOwner, x.show, x.answer)
		a.Tasks(web.Approvers, x.tasks)
	}
	if d.Health != nil && d.Reports != nil && d.Traffic != nil {
		a.Link(web.Organisation, "members.title", "/console/members", web.AnyAdministrator)
		a.Handle("GET /console/members", web.AnyAdministrator, c.membersPage).WhileBehind = true
	}
	return a
}

const readers = web.Approvers | web.RoleAudit

func (c *pages) addApprovals(a *web.Area) {
	a.Page(web.Top, "approvals.title", "/console/approvals", web.Approvers, c.approvalsPage)
	a.Form("/console/approvals/shares/{id}", web.Approvers, c.sharePage, c.answerShare)
	a.Form("/console/approvals/changes/{kind}", web.Approvers, c.changePage, c.decideChange)
	a.Tasks(web.Approvers, c.approvalTasks)
	a.Tasks(web.Approvers, c.brokenTasks)
	if c.Rules != nil {
		a.Page(web.Provide, "rules.title", "/console/rules", readers, c.rulesPage)
		a.Form("/console/rules/new", web.Approvers, c.editRule, c.editRule)
		a.Form("/console/rules/edit/{id}", web.Approvers, c.editRule, c.editRule)
	}
	if editor, ok := c.Rules.(matterEditor); ok && c.hasSharing() {
		m := matterPages{c, editor}
		a.Page(web.Use, "matters.heading", "/console/matters", readers, m.list)
		a.Form("/console/matters/edit", web.Approvers, m.edit, m.edit)
	}
	if c.Roster != nil {
		a.Page(web.Organisation, "roster.title", "/console/roster", readers, c.rosterPage)
		a.Form("/console/roster/edit", web.Approvers, c.editPerson, c.editPerson)
	}
}
