// Package oversight has the pages that find and review misuse: flags, batches, reviews and emergencies.
package oversight

import (
	"embed"

	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/staff"
)

//go:embed templates static i18n
var files embed.FS

// Deps is the part of console.Config that the area uses.
type Deps struct {
	view.Reader
	Flags   Flags
	Reviews Reviews
	Batches Batches
	Staff   *staff.Directory
}

type pages Deps

// Area returns the pages for which d has what they need.
func Area(d Deps) *web.Area {
	c := (*pages)(&d)
	a := &web.Area{Files: files}
	const investigators = web.RoleAudit | web.RoleSecurity
	if d.Batches != nil && d.Audit != nil {
		a.Form("/console/batches/{id}", web.AnyOfficer, c.batchPage, c.batchPage)
		a.Tasks(web.AnyOfficer, c.batchTasks)
	}
	if d.Flags != nil && d.Audit != nil {
		a.Page(web.Oversight, "menu.flags", "/console/flags", investigators, c.flagList)
		a.Handle("GET /console/flags/{id}", investigators, c.flagPage)
		a.Submit("POST /console/flags/{id}/mute", investigators, c.flagPage, c.muteFlag)
		a.Submit("POST /console/flags/{id}/unmute", investigators, c.flagPage, c.unmuteFlag)
		a.Page(web.Oversight, "menu.sample", "/console/sample", web.RoleAudit, c.samplePage)
		a.Page(web.Oversight, "menu.watchlist", "/console/watchlist", web.RoleSecurity, c.watchListPage)
		a.Submit("POST /console/watchlist", web.RoleSecurity, c.watchListPage, c.watchSubject)
		a.Submit("POST /console/watchlist/{id}/remove", web.RoleSecurity, c.watchListPage, c.unwatchSubject)
		a.Tasks(investigators, c.flagTasks)
		a.Tasks(web.RoleAudit, c.sampleTasks)
		a.Figures = append(a.Figures, c.flagFigures)
		a.Findings = append(a.Findings, c.flagFindings)
	}
	if d.Decisions != nil {
		a.Findings = append(a.Findings, c.verdictFindings)
	}
	if d.Reviews != nil {
		a.Page(web.Oversight, "menu.reviews", reviewsAddress, investigators|web.RoleOwner, c.reviewList)
		a.Submit("POST /console/reviews", investigators, c.reviewList, c.openReview)
		a.Form("/console/reviews/{id}", investigators|web.RoleOwner, c.reviewPage, c.reviewStep)
		a.Tasks(web.AnyAdministrator, c.reviewTasks)
		a.Figures = append(a.Figures, c.reviewFigures)
		a.Findings = append(a.Findings, c.overdueFindings)
	}
	if d.Emergencies != nil {
		a.Page(web.Oversight, "menu.emergencies", emergenciesAddress, investigators, c.emergencyList)
		a.Form("/console/emergencies/{id}", investigators, c.emergencyPage, c.reviewEmergency)
		a.Tasks(investigators, c.emergencyTasks)
		a.Figures = append(a.Figures, c.emergencyFigures)
		a.Findings = append(a.Findings, c.emergencyFindings)
	}
	return a
}
