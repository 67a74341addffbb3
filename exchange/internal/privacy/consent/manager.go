// Package consent manages consents and the other legal bases for an access: registration, confirmation by the
// subject, narrowing, withdrawal and refusal.
package consent

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/policy/authority"
)

// Config is what a Manager needs besides its Party.
type Config struct {
	Notices *notice.Tracker
	Views   *viewlog.Recorder
	Denials *fair.Denials
	// FollowUpPercent is the share of the consents relied on whose subjects get a follow-up check.
	FollowUpPercent uint8
	// PersonRevoked fails unless a subject's certificate chain is known not to have been revoked at a time.
	PersonRevoked func(chain []byte, relied time.Time) error
	// AwaitRecovery fails while a restored node still expects legal bases from a provider, or from any if it is empty.
	AwaitRecovery func(ctx context.Context, provider exchange.Dept) error
}

// A Manager keeps one department's legal bases, as requester and as holder. It is safe for concurrent use.
type Manager struct {
	UnitQuota local.DailyQuota // counter work, by unit
	unitBulk  local.DailyQuota // bulk work, by unit
	// Admit, if set, reports whether a request under a case number may rest on a case fact. Set it before any request.
	Admit func(c exchange.Case, holder exchange.Dept, s exchange.Subject, fact string) (bool, error)
	// CheckInCase, if set, refuses a request on a sheet's consent that no case has. Set it before any request.
	CheckInCase func(c exchange.Case, consent string) error
	// Custody, if set, relates responses and queued requests to their cases. Set it before any request.
	Custody Custody
	// CheckBlocks, if set, implements Unblocked. Set it with Registers.
	CheckBlocks notice.UnblockedFunc
	// HasStep, if set, reports whether a matter's definition gives a department a step. Set it before any request.
	HasStep func(context.Context, exchange.Matter, exchange.Dept) (bool, error)
	// Registers and VerifyProof, if set, check representatives and people's own requests. Set them before any request.
	Registers   Registers
	VerifyProof func(context.Context, authority.Record) error

	member *local.Member
	cfg    Config

	registrations records.Table[registered] // by system and idempotency key
	inquiries     records.Table[inquiry]    // consents to confirm with their subject
	authorities   records.Table[authorityRecord]
	cases         records.Table[caseRecord]
	withdrawals   records.Table[withdrawal]
	confirmations records.Table[confirmation]
	refusals      records.Table[refusal]
	bySubject     records.Table[[]given]
	owners        records.Table[exchange.Unit] // the unit that registered a legal basis
	scans         records.Table[scanLink]

	keyTimers *records.Timers // when a registration expires
	states    inquiryStates
}

// New returns a Manager and declares its tables.
func New(p *local.Member, cfg Config) *Manager {
	m := &Manager{
		member: p, cfg: cfg,
		registrations: records.NewTable[registered](p.DB, "idempotency", records.UntilExpired, records.Kept),
		inquiries:     records.NewTable[inquiry](p.DB, "inquiry", records.UntilDone, records.Kept),
		authorities:   newAuthorities(p.DB),
		cases:         records.NewTable[caseRecord](p.DB, "authority", records.Indefinite, records.Kept),
		withdrawals:   records.NewTable[withdrawal](p.DB, "authority", records.Indefinite, records.Kept),
		confirmations: records.NewTable[confirmation](p.DB, "authority", records.Indefinite, records.Kept),
		refusals:      records.NewTable[refusal](p.DB, "authority", records.Indefinite, records.Kept),
		bySubject:     records.NewTable[[]given](p.DB, "authority", records.Indefinite, records.Kept),
		owners:        records.NewTable[exchange.Unit](p.DB, "authority", records.Indefinite, records.Kept),
		scans:         records.NewTable[scanLink](p.DB, "authority", records.Indefinite, records.Kept),
	}
	m.authorities.Derive("consent-scans", m.linkStored)
	m.keyTimers = records.NewTimers("registration-key", m.registrations, m.backfillKey)
	m.states = newInquiryStates(p.DB, m.inquiries)
	return m
}

// Notices returns the department's notices.
func (m *Manager) Notices() *notice.Tracker { return m.cfg.Notices }
