// Package search has the audit administrator's pages about the ledger: searches, entries, operators and exports.
package search

import (
	"context"
	"embed"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
)

//go:embed templates i18n
var files embed.FS

// Deps is the part of console.Config that the area uses.
type Deps struct {
	view.Reader
	Population           exchange.Population
	Engines              []gm.Engine
	Members              func(ctx context.Context) (map[string]gm.PublicKey, error)
	Loads                Loads // optional
	HasFlags, HasReviews bool
}

type pages Deps

// Area returns the pages for which d has what they need.
func Area(d Deps) *web.Area {
	c := (*pages)(&d)
	a := &web.Area{Files: files}
	link := a.Page(web.Ledger, "menu.ledger", "/console/ledger", web.RoleAudit, c.search)
	link.Also = []string{"/console/person", "/console/entries"}
	a.Handle("POST /console/ledger", web.RoleAudit, c.submitSearch).Audited = false
	a.Handle("GET /console/person", web.RoleAudit, c.person)
	a.Handle("GET /console/entries/{index}", web.RoleAudit, c.entry)
	a.Handle("GET /console/entries/{index}/evidence", web.RoleAudit, c.evidence).Audited = true
	if d.Audit != nil {
		a.Page(web.Ledger, "menu.operators", operatorsAddress, web.RoleAudit, c.operators)
		a.Submit("GET /console/ledger/csv", web.RoleAudit, c.search, c.exportCSV).Audited = true
		a.Submit("POST /console/ledger/evidence", web.RoleAudit, c.search, c.exportEvidence)
		a.Submit("POST /console/entries/{index}/evidence", web.RoleAudit, c.entry, c.evidence)
		a.Submit("POST /console/entries/{index}/reveal", web.RoleAudit, c.entry, c.reveal)
		a.Handle("POST /console/entries/{index}/person", web.RoleAudit, c.personOfEntry)
	}
	a.Findings = append(a.Findings, c.ledgerFindings)
	if d.HasReviews && d.Decisions != nil {
		a.Submit("POST /console/ledger/review", web.RoleAudit, c.search, c.reviewSearch)
	}
	return a
}
