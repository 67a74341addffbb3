package console

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/citizen"
	"xinqiao/exchange/internal/console/counter"
	"xinqiao/exchange/internal/console/oversight"
	"xinqiao/exchange/internal/console/sharing"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/staff"
)

// Login turns a one-time code into an officer. A code works once, whether or
// not the page after it is ever seen. Codes is one.
type Login interface {
	Redeem(code string) (officer string, ok bool)
}

// Config is what the console needs. Fields are required unless said otherwise.
type Config struct {
	Self       exchange.Dept       // whose node this is
	Population exchange.Population // zero: real people
	Ledger     view.Ledger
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
	Catalogue view.Catalogue
	Clock     func() time.Time
	Log       *slog.Logger
	// Observe, when not nil, is called once per request with the route's pattern.
	Observe func(route string, status int, seconds float64)
	// Read, if set, runs the handler of each page but Today, or refuses while this node's replica is behind.
	Read func(ctx context.Context, handler func() error) error

	// The console leaves out the pages of those that are nil.
	State       func() audit.NodeState
	Audit       view.Audit
	Sharing     sharing.Sharing
	Traffic     sharing.Traffic
	Health      sharing.Health
	Reports     sharing.Reports
	Flags       oversight.Flags
	Reviews     oversight.Reviews
	AdminLog    web.AdminLog
	Decisions   view.Decisions
	Complaints  citizen.Complaints
	Emergencies view.Emergencies
	Approvals   sharing.Approvals
	Rules       sharing.Rules
	Roster      sharing.Roster
	Batches     oversight.Batches
	Staff       *staff.Directory
	Signatures  web.Signatures
	Disclosures citizen.Disclosures
	Counter     counter.Counter
	Inquiries   counter.Inquiries
	PortalURL   string // for Inquiries
	// EndInquiry ends the portal session that a clerk has opened with Inquiries, unless its person is in serving.
	EndInquiry  func(clerk exchange.Operator, serving ...exchange.Subject)
	Topics      citizen.Topics
	Items       sharing.Items
	Recalls     sharing.Recalls
	Withheld    sharing.Withheld
	Corrections sharing.Corrections // needs Withheld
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
	return nil
}
