package console

import (
	"net/http"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/signing"
)

// An area is one part of the console. The zero area has no pages.
type area struct {
	routes  []route
	menu    []menuItem
	section string // the key of the menu items' heading
	// inMenu, if set, says whether the menu has the area's items now.
	inMenu func(*http.Request) bool
	// tasks, if set, lists what waits for the request's officer, whatever their role.
	tasks func(*http.Request) ([]task, error)
	// figures, if set, returns the area's part of the report on the period [from, to).
	figures func(r *http.Request, from, to time.Time) ([]figureGroup, error)
}

func (c *console) allAreas() []area {
	return slices.Concat(
		section("", c.frameArea(), c.todayArea(), c.signaturesArea(), c.approvalsArea(), c.batchesArea()),
		section("menu.section.use", c.catalogueArea(), c.grantsArea(), c.counterArea(), c.inquiryArea()),
		section("menu.section.provide", c.itemsArea(), c.rulesArea(), c.recallsArea()),
		section("menu.section.oversight", c.flagsArea(), c.reviewsArea(), c.complaintsArea(), c.emergenciesArea()),
		section("menu.section.ledger", c.ledgerArea(), c.auditArea(), c.adminLogArea()),
		section("menu.section.organisation", c.rosterArea(), c.membersArea(), c.disclosuresArea()),
	)
}

type route struct {
	pattern string
	roles   roles
	handle  func(http.ResponseWriter, *http.Request) error // an error becomes a problem page
}

// roles is a set of callers. The zero value admits nobody.
type roles uint8

const (
	roleAudit roles = 1 << iota
	roleSecurity
	roleOwner
	roleSystem
	roleClerk // an operator with a key on the roster
	roleGuest // not logged in

	anyAdministrator = roleAudit | roleSecurity | roleOwner | roleSystem
	anyOfficer       = anyAdministrator | roleClerk
	everyone         = anyOfficer | roleGuest
)

func (s roles) has(role exchange.AdminRole) bool {
	switch role {
	case exchange.AuditAdmin:
		return s&roleAudit != 0
	case exchange.SecurityAdmin:
		return s&roleSecurity != 0
	case exchange.OwnerAdmin:
		return s&roleOwner != 0
	case exchange.SystemAdmin:
		return s&roleSystem != 0
	case signing.Clerk:
		return s&roleClerk != 0
	case "":
		return s&roleGuest != 0
	}
	return false
}

// A task is something that waits for an officer. Its texts are in the officer's language.
type task struct {
	Kind     string // such as "Flag"
	Title    string
	Address  string
	Since    time.Time
	Due      time.Time // zero without a deadline
	Severity string    // of a flag
}

// A figureGroup is a titled list of counts in a report. Its texts are in the officer's language.
type figureGroup struct {
	Title   string
	Figures []figure
}

type figure struct {
	Label   string
	Count   int
	Address string // of the rows behind the count
}
