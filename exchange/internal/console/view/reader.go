// Package view has what several areas show of the ledger: rows, filters, names, charts and decisions.
package view

import (
	"context"
	"embed"
	"html/template"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/review/emergency"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
	"xinqiao/ledger/index"
)

//go:embed templates static i18n
var files embed.FS

// Area returns the shared templates. It has no pages.
func Area() *web.Area {
	return &web.Area{Files: files, Funcs: template.FuncMap{"action": Action, "parameter": Parameter, "share": share}}
}

// Sizes that the areas share.
const (
	PageSize  = 50
	TrendDays = 30
)

// A Reader reads the ledger for pages. Only Ledger is required.
type Reader struct {
	Ledger      Ledger
	Audit       Audit
	Catalogue   Catalogue
	Decisions   Decisions
	Emergencies Emergencies
}

// Ledger reads this node's replica of the access ledger.
type Ledger interface {
	// Search returns a page of rows, newest first, and the cursor of the next. What the officer
	// looks for, opens and takes away is recorded under their name.
	Search(ctx context.Context, officer string, q exchange.LedgerQuery) (rows []exchange.LedgerRow, next string,
		err error)
	// Count says how many rows match. After a restore, searches may be partial; it names the members that they lack.
	Count(ctx context.Context, q exchange.LedgerQuery) (exchange.LedgerCounts, error)
	// Row returns one entry, or NotFound.
	Row(ctx context.Context, officer string, index uint64) (exchange.LedgerRow, error)
	// Proof returns the inclusion proof of an entry.
	Proof(ctx context.Context, index uint64) (exchange.LedgerProof, error)
	// Evidence returns an evidence file (zip) for the entries.
	Evidence(ctx context.Context, officer string, indices []uint64) ([]byte, error)
}

// Audit reads more about accesses than their ledger rows. Methods that take an officer record the read, as described
// by about.
type Audit interface {
	Names(ctx context.Context) (audit.Names, error)
	Rows(ctx context.Context, officer string, indices []uint64, about map[string]string) ([]exchange.LedgerRow, error)
	Export(ctx context.Context, officer string, q exchange.LedgerQuery, limit int) ([]exchange.LedgerRow, error)

	Summary(row exchange.LedgerRow) (audit.Summary, error)
	DecisionInputs(ctx context.Context, index uint64, l lang.Language) (audit.DecisionInputs, error)
	// Subject returns an identifier to search by. Only Reveal returns one to show.
	Subject(index uint64) (string, error)
	Reveal(ctx context.Context, officer string, index uint64, reason string) (string, error)
	RecordReveals(ctx context.Context, officer string, rows []exchange.LedgerRow, reason string) error

	Span(q exchange.LedgerQuery) (first, last time.Time, err error)
	Histogram(q exchange.LedgerQuery, p audit.Periods) ([]audit.Counts, error)
	Usage(ctx context.Context, officer string, q exchange.LedgerQuery, about map[string]string) (audit.Usage, error)
}

// Analysis is the optional part of Audit: the counts and orders of a search that need every matching row.
type Analysis interface {
	Breakdown(q exchange.LedgerQuery) (index.Breakdown, error)
	Sorted(ctx context.Context, officer string, q exchange.LedgerQuery, o audit.Order) ([]exchange.LedgerRow, error)
}

// Catalogue names items and fields for people.
type Catalogue interface {
	Catalogue(ctx context.Context) ([]exchange.CatalogueItem, error)
}

// Emergencies is the review of emergency accesses.
type Emergencies interface {
	List(context.Context) ([]emergency.Status, error)
	View(ctx context.Context, officer, id string) (emergency.View, error)
	Statement(context.Context, emergency.Act) (signing.Statement, error)
	Sign(context.Context, emergency.Act, signing.Signed) error
}
