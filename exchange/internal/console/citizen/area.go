// Package citizen has the pages on which officers answer citizens: complaints, topic requests and disclosures.
package citizen

import (
	"embed"

	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
)

//go:embed templates i18n
var files embed.FS

// Deps is the part of console.Config that the area uses.
type Deps struct {
	view.Reader
	Complaints  Complaints
	Disclosures Disclosures
	Topics      Topics
}

type pages Deps

// Area returns the pages for which d has what they need.
func Area(d Deps) *web.Area {
	c := (*pages)(&d)
	a := &web.Area{Files: files}
	if d.Complaints != nil {
		const roles = web.RoleAudit | web.RoleSecurity
		link := a.Page(web.Oversight, "menu.complaints", complaintsAddress, roles, c.complaintList)
		link.If = func(r *web.Request) bool { return d.Complaints.IsCentre(r.Context()) }
		a.Form("/console/complaints/{id}", roles, c.complaintPage, c.answerComplaint)
		a.Tasks(roles, c.complaintTasks)
	}
	if d.Disclosures != nil && d.Topics != nil {
		a.Page(web.Organisation, "menu.disclosures", disclosuresAddress, web.Approvers, c.disclosureList)
		a.Form("/console/disclosures/new", web.Approvers, c.draftEditor, c.saveDraft)
		a.Form("/console/disclosures/edit/{id}", web.Approvers, c.draftEditor, c.saveDraft)
		a.Form("/console/disclosures/drafts/{id}", web.Approvers, c.draftPage, c.reviewDraft)
		a.Form("/console/disclosures/items/{id}", web.Approvers, c.disclosurePage, c.takeDown)
		a.Handle("GET /console/disclosures/topics", web.Approvers, c.topicList)
		a.Form("/console/disclosures/topics/{id}", web.Approvers, c.topicPage, c.handleTopic)
		a.Tasks(web.Approvers, c.topicTasks)
		a.Tasks(web.Approvers, c.disclosureTasks)
	}
	return a
}
