// Package counter is the service counter as one clerk uses it: the list of the unit's cases, what the clerk's role may
// read of them, the audit of those reads, corrections and scans.
//
// It changes a case only through casework.Service. The pages are in console/counter.
package counter

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// Calls are the methods of casework.Service that a clerk's pages call directly, with the Caller of their Desk.
type Calls interface {
	Plan(ctx context.Context, by cases.Caller, p cases.Plan) (cases.Case, error)
	Sheet(ctx context.Context, by cases.Caller, id, party string) ([]string, string, error)
	Check(ctx context.Context, by cases.Caller, a cases.Application) error
	KeepWitness(ctx context.Context, by cases.Caller, id string, statement []byte) error
	Submit(ctx context.Context, by cases.Caller, a cases.Application) (cases.Case, error)
	CheckName(ctx context.Context, by cases.Caller, id string, c cases.NameConfirmation) error
	ConfirmName(ctx context.Context, by cases.Caller, id string, c cases.NameConfirmation, statements [2][]byte) error
	Update(ctx context.Context, by cases.Caller, id string, u cases.Update) (cases.Case, error)
	Report(ctx context.Context, by cases.Caller, id string, in cases.Report) (cases.Case, error)
	Withdraw(ctx context.Context, by cases.Caller, id string, w cases.Withdrawal) (cases.Case, error)
	Close(ctx context.Context, by cases.Caller, id string, c cases.Closing) (cases.Case, error)
}

// Config is what a Counter needs. Every field is required.
type Config struct {
	Service *casework.Service
	Member  *local.Member
	// Answered is the broker's, and returns a stored response that a calling system may still read.
	Answered func(ctx context.Context, system, id string) (exchange.Answer, error)
	// Audit records a clerk's read.
	Audit func(ctx context.Context, v exchange.Viewing, subject string) error
	// Duties reports whether the counter may request materials on a statutory duty.
	Duties func() bool
}

// A Counter gives each clerk of a department their Desk. It is safe for concurrent use.
type Counter struct{ cfg Config }

// New returns a Counter.
func New(cfg Config) *Counter { return &Counter{cfg} }

// A Desk is the counter as one clerk uses it. All clerks of a unit are the same Caller.
type Desk struct {
	Calls
	Caller cases.Caller
	Clerk  authority.Ticket

	cfg    Config
	member *local.Member
	store  *casefile.Store
}

// Desk returns the desk of an operator who is serving.
func (c *Counter) Desk(ctx context.Context, o exchange.Operator, l lang.Language) (Desk, error) {
	cfg := c.cfg
	t, err := cfg.Member.ActiveTicket(ctx, "casework.Desk", "/operator", o, false)
	by := cases.Caller{System: casefile.CounterSystem + string(t.Unit), Unit: t.Unit, Duties: cfg.Duties(), Language: l}
	return Desk{Calls: cfg.Service, Caller: by, Clerk: t, cfg: cfg, member: cfg.Member, store: cfg.Service.Store()}, err
}

// Colleagues lists who can sign as the clerk's witness, or else as their supervisor.
func (d Desk) Colleagues(ctx context.Context, supervising bool) (list []authority.Ticket, err error) {
	err = d.member.Ledger.Read(ctx, func(v *ledger.View) error {
		seen := map[exchange.Operator]bool{d.Clerk.Operator: true}
		list = slices.DeleteFunc(slices.Clone(d.member.Roster()), func(t authority.Ticket) bool {
			fits := t.Unit == d.Clerk.Unit
			if supervising {
				fits = t.Role == policy.Supervisor && (fits || t.Unit == "")
			}
			if !fits || seen[t.Operator] || t.Key == (authority.Key{}) || t.SamePerson(d.Clerk) {
				return true
			}
			seen[t.Operator], _ = d.member.Reader.Serves(v, d.member.Self, t)
			return !seen[t.Operator]
		})
		return nil
	})
	return list, err
}

// Subject returns the canonical form of a typed identifier, and whether it is valid.
func (d Desk) Subject(typed exchange.Subject) (exchange.Subject, bool) {
	s := normalize.Subject(typed, d.member.Population)
	return s, s.Check(d.member.PopulationOf(s)) == nil
}
