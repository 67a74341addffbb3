package console

import (
	"embed"
	"net/http"
	"sync"

	"xinqiao/exchange/internal/console/citizen"
	"xinqiao/exchange/internal/console/counter"
	"xinqiao/exchange/internal/console/matching"
	"xinqiao/exchange/internal/console/oversight"
	"xinqiao/exchange/internal/console/search"
	"xinqiao/exchange/internal/console/sharing"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
)

//go:embed templates i18n
var files embed.FS

// The areas' files do not depend on the configuration, so they are parsed once.
var embeddedSite = sync.OnceValues(func() (*web.Site, error) { return web.Load(allAreas(Config{})...) })

// New returns the handler of everything under /console/. Sessions live in it,
// so that a new handler has none.
func New(cfg Config) (http.Handler, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	site, err := embeddedSite()
	if err != nil {
		return nil, err
	}
	node := web.Node{Self: cfg.Self, Engine: cfg.Engines[0], Clock: cfg.Clock, Log: cfg.Log, Read: cfg.Read,
		Explain: cfg.Explain}
	frame := web.Config{Node: node, Redeem: cfg.Login.Redeem, Role: cfg.Role, Name: cfg.Name, Purpose: cfg.Purpose,
		Observe: cfg.Observe, Roster: cfg.Roster, AdminLog: cfg.AdminLog, Signatures: cfg.Signatures}
	return web.New(frame, site, allAreas(cfg)), nil
}

// pages serves what draws on all areas: Today, the report and the record of acts.
type pages struct {
	view.Reader
	State    func() audit.NodeState
	AdminLog web.AdminLog
	sharing  sharing.Deps
	areas    []*web.Area
}

// allAreas lists the areas in the order of their items within a section of the menu.
func allAreas(cfg Config) []*web.Area {
	reader := view.Reader{Ledger: cfg.Ledger, Audit: cfg.Audit, Catalogue: cfg.Catalogue, Decisions: cfg.Decisions,
		Emergencies: cfg.Emergencies}
	c := &pages{Reader: reader, State: cfg.State, AdminLog: cfg.AdminLog}
	c.sharing = sharing.Deps{Reader: reader, Approvals: cfg.Approvals, Sharing: cfg.Sharing, Traffic: cfg.Traffic,
		Health: cfg.Health, Reports: cfg.Reports, Rules: cfg.Rules, Roster: cfg.Roster, Staff: cfg.Staff,
		Items:   cfg.Items,
		Recalls: cfg.Recalls, Withheld: cfg.Withheld, Corrections: cfg.Corrections, CanSign: cfg.Signatures != nil}
	loads, _ := cfg.Items.(search.Loads)
	matches, _ := cfg.Counter.(matching.Backend)
	c.areas = []*web.Area{
		view.Area(),
		search.Area(search.Deps{Reader: reader, Population: cfg.Population, Engines: cfg.Engines, Members: cfg.Members,
			Loads: loads, HasFlags: cfg.Flags != nil, HasReviews: cfg.Reviews != nil}),
		c.area(),
		sharing.Area(c.sharing),
		counter.Area(counter.Deps{Counter: cfg.Counter, Inquiries: cfg.Inquiries, PortalURL: cfg.PortalURL,
			EndInquiry: cfg.EndInquiry, CanSign: cfg.Signatures != nil}),
		matching.Area(matching.Deps{Backend: matches, CanSign: cfg.Signatures != nil}),
		oversight.Area(oversight.Deps{Reader: reader, Flags: cfg.Flags, Reviews: cfg.Reviews, Batches: cfg.Batches,
			Staff: cfg.Staff}),
		citizen.Area(citizen.Deps{Reader: reader, Complaints: cfg.Complaints, Disclosures: cfg.Disclosures,
			Topics: cfg.Topics}),
	}
	return c.areas
}

func (c *pages) area() *web.Area {
	a := &web.Area{Files: files}
	a.Link(web.Top, "menu.today", "/console/", web.AnyAdministrator)
	a.Handle("GET /console/{$}", web.AnyAdministrator, c.today).WhileBehind = true
	if c.Audit != nil {
		a.Page(web.Ledger, "menu.report", "/console/report", web.RoleAudit, c.report)
	}
	if c.AdminLog != nil {
		a.Page(web.Ledger, "adminlog.title", "/console/adminlog", web.RoleAudit, c.adminLogPage)
	}
	return a
}
