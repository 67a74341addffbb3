package console

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/staff"
	"xinqiao/exchange/lang"
)

// Ledger reads this node's replica of the access ledger.
type Ledger interface {
	// Search returns a page of rows, newest first, and the cursor of the next. What the officer
	// looks for, opens and takes away is recorded under their name.
	Search(ctx context.Context, officer string, q exchange.LedgerQuery) (rows []exchange.LedgerRow, next string, err error)
	// Count says how many rows match.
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
	Grounds(ctx context.Context, index uint64, l lang.Language) (audit.Grounds, error)
	// Subject returns an identifier to search by. Only Reveal returns one to show.
	Subject(index uint64) (string, error)
	Reveal(ctx context.Context, officer string, index uint64, reason string) (string, error)
	RecordReveals(ctx context.Context, officer string, rows []exchange.LedgerRow, reason string) error

	Span(q exchange.LedgerQuery) (first, last time.Time, err error)
	Histogram(q exchange.LedgerQuery, p audit.Periods) ([]audit.Counts, error)
	Usage(ctx context.Context, officer string, q exchange.LedgerQuery, about map[string]string) (audit.Usage, error)
}

// Catalogue names items and fields for people.
type Catalogue interface {
	Catalogue(ctx context.Context) ([]exchange.CatalogueItem, error)
}

// Login turns a one-time code into an officer. A code works once, whether or
// not the page after it is ever seen. Codes is one.
type Login interface {
	Redeem(code string) (officer string, ok bool)
}

// Config is what the console needs. Fields are required unless said otherwise.
type Config struct {
	Self       exchange.Dept       // whose node this is
	Population exchange.Population // zero: real people
	Ledger     Ledger
	Login      Login
	// Admits reports whether an officer may read now. It is asked with each request: a
	// session lasts no longer than its officer's key.
	Admits func(ctx context.Context, officer string) bool
	// Role returns an officer's role, or "" if they may not log in. If it is nil, Admits decides and every officer is
	// an audit administrator. If it is set, Admits is not used.
	Role func(ctx context.Context, officer string) exchange.AdminRole
	// Engines verify cosignatures; one counts when all of them accept it. The
	// first also hashes.
	Engines []gm.Engine
	// Members returns the signing keys of the departments that cosign
	// checkpoints, by name.
	Members func(ctx context.Context) (map[string]gm.PublicKey, error)
	// Explain tells a person what a code of denial means; policy.Explain is one.
	Explain func(code exchange.Code, lang string) (text, article, remedy string)
	// Name is what people call a department; nil shows ids.
	Name func(d exchange.Dept, lang string) string
	// Purpose is what people call a purpose; nil shows codes.
	Purpose func(p exchange.Purpose, lang string) string
	// Catalogue may be nil: then items and fields are shown by their names.
	Catalogue Catalogue
	Clock     func() time.Time
	Log       *slog.Logger
	// Observe, when not nil, is called once per request with the route's pattern.
	Observe func(route string, status int, seconds float64)
	// Read, if set, runs the handler of each page but Today, or refuses while this node's replica is behind.
	Read func(ctx context.Context, handler func() error) error

	// The console leaves out the pages of those that are nil.
	State       func() audit.NodeState
	Audit       Audit
	Sharing     Sharing
	Traffic     Traffic
	Health      Health
	Flags       Flags
	Reviews     Reviews
	AdminLog    AdminLog
	Decisions   Decisions
	Complaints  Complaints
	Emergencies Emergencies
	Approvals   Approvals
	Rules       Rules
	Roster      Roster
	Batches     Batches
	Staff       *staff.Directory
	Signatures  Signatures
	Disclosures Disclosures
	Counter     Counter
	Inquiries   Inquiries
	PortalURL   string // for Inquiries
	// EndInquiry ends the portal session that a clerk has opened with Inquiries, unless its person is in serving.
	EndInquiry func(clerk exchange.Operator, serving ...exchange.Subject)
	Topics     Topics
	Items      Items
	Recalls    Recalls
}

func (c *Config) check() error {
	switch {
	case c.Ledger == nil || c.Login == nil || c.Admits == nil && c.Role == nil || c.Members == nil || c.Explain == nil:
		return errors.New("console: Ledger, Login, Admits, Members and Explain are required")
	case len(c.Engines) == 0 || c.Clock == nil || c.Log == nil:
		return errors.New("console: Engines, Clock and Log are required")
	case !c.Self.Valid():
		return errors.New("console: Self is not the name of a department")
	}
	if admits := c.Admits; c.Role == nil {
		c.Role = func(ctx context.Context, officer string) exchange.AdminRole {
			if admits(ctx, officer) {
				return exchange.AuditAdmin
			}
			return ""
		}
	}
	if c.Read == nil {
		c.Read = func(_ context.Context, handler func() error) error { return handler() }
	}
	if c.Name == nil {
		c.Name = func(d exchange.Dept, _ string) string { return string(d) }
	}
	if c.Purpose == nil {
		c.Purpose = func(p exchange.Purpose, _ string) string { return string(p) }
	}
	return nil
}
