package casework

import (
	"context"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/casework/joint"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/ledger"
	"xinqiao/policy/matter"
	"xinqiao/policy/profile"
)

// Consumer is the name under which the service follows the event journal.
const Consumer = "cases"

// Exchanges requests materials. Every method is the broker's, so a case has no way to data of its own.
type Exchanges interface {
	AskLater(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error)
	Answered(ctx context.Context, system, id string) (exchange.Answer, error)
	Cancel(ctx context.Context, system, id string) error
}

// Matters looks up published definitions.
type Matters interface {
	Definitions(ctx context.Context) ([]matter.Definition, error)
	Definition(ctx context.Context, m exchange.Matter) (matter.Definition, error)
	DefinitionAt(ctx context.Context, m exchange.Matter, lead exchange.Dept, version uint32) (matter.Definition, error)
}

// Config is what a Service needs. Every field is required.
type Config struct {
	Member    *local.Member
	Consents  *consent.Manager
	Exchanges Exchanges
	Matters   Matters
	DB        *records.DB
	Journal   *event.Journal
	// Send carries a sealed message about a joint case to another department's node.
	Send func(ctx context.Context, to exchange.Dept, message []byte) error
	// Call carries a call about a joint case to another department's node.
	Call func(ctx context.Context, to exchange.Dept, call []byte) error
	// Recalled reports whether its holder has recalled a response.
	Recalled func(context.Context, exchange.Answer) (bool, error)
	// Relied is broker.Relied.
	Relied func(ctx context.Context, response string) (exchange.Answer, error)
	// RequestOf is broker.RequestOf.
	RequestOf func(ctx context.Context, response string) (decision.Request, error)
	// CancelWatches ends the watches on a subject under a case's number.
	CancelWatches func(ctx context.Context, number exchange.Case, who exchange.Subject) error
	// Audit records a clerk's read, or an officer's confirmation of a name.
	Audit func(ctx context.Context, v exchange.Viewing, subject string) error
	// KeptUntil returns until when the record of a case that was opened at a time is kept.
	KeptUntil func(law profile.Profile, at time.Time) time.Time
	// MayAsk reports whether a calling system still has access.
	MayAsk func(system string) bool
}

// A Service handles one department's cases. It is safe for concurrent use.
type Service struct {
	cfg    Config
	member *local.Member
	plans  local.DailyQuota // by system

	store    *casefile.Store
	joint    *joint.Coordinator
	rechecks *rechecker
}

const (
	firstPause   = 2 * time.Second
	longestPause = 10 * time.Minute
	// roundTimeout bounds one attempt at a case, and so how long an unresponsive holder delays a response.
	roundTimeout = 15 * time.Second
)

// New returns a Service and declares its tables.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg, member: cfg.Member, plans: local.DailyQuota{Limit: maxDailyPlans},
		store: casefile.NewStore(cfg.Member, cfg.DB, cfg.Journal)}
	s.rechecks = &rechecker{service: s}
	s.joint = joint.New(joint.Config{
		Member: cfg.Member, DB: cfg.DB, Store: s.store, Consents: cfg.Consents, Matters: cfg.Matters,
		Send: cfg.Send, Call: cfg.Call, Relied: cfg.Relied, KeptUntil: cfg.KeptUntil,
		Local: joint.Local{
			Advance: s.advance, Renew: s.renew, EndConsent: s.endConsent, CheckScans: s.checkScansAgain,
			CheckSupport: s.checkSupport, IsCorrected: s.isCorrected,
			PlanNameChecks: s.planNameChecks, ConfirmName: s.confirm, FollowRejections: s.followRejections,
		},
	})
	s.store.Cases.Derive("case-scan-links", s.linkScans)
	s.store.Cases.Derive("case-warnings", s.scheduleWarning)
	s.store.Cases.Derive("case-withdrawals", s.joint.ScheduleWithdrawals)
	return s
}

// Store returns the stored cases, which the counter searches.
func (s *Service) Store() *casefile.Store { return s.store }

// Joint returns the part that deals with other departments.
func (s *Service) Joint() *joint.Coordinator { return s.joint }

// Run resumes unfinished cases, delivers messages and follows events, until ctx ends.
func (s *Service) Run(ctx context.Context) {
	var wg sync.WaitGroup
	log := s.member.Log
	wg.Go(func() { s.store.Due.Every(ctx, log, time.Second, "failed to continue cases", s.resumeDue) })
	wg.Go(func() { jobs.Every(ctx, log, time.Second, "failed to recheck cases", s.rechecks.step) })
	wg.Go(func() { s.joint.Run(ctx) })
	s.cfg.Journal.Consume(ctx, Consumer, s.follow)
	wg.Wait()
}

// QueueStats describes the service's queues.
func (s *Service) QueueStats() []jobs.Stats {
	return []jobs.Stats{s.store.Due.Stats(), s.joint.QueueStats()}
}

// change calls fn with one of the caller's cases while it is locked, and then sends what fn has queued.
func (s *Service) change(ctx context.Context, by cases.Caller, id string,
	fn func(*casefile.Record) (cases.Case, error)) (cases.Case, error) {
	parsed, err := ledger.ParseID(id)
	if err != nil {
		return cases.Case{}, casefile.NoCase()
	}
	unlock := sync.OnceFunc(s.store.Lock(parsed))
	defer unlock()
	if target, err := s.store.Resolve(parsed); err != nil {
		return cases.Case{}, err
	} else if target != parsed {
		unlock()
		return s.change(ctx, by, target.String(), fn)
	}
	r, err := s.store.Owned(by, parsed)
	if err == nil {
		err = s.planNameChecks(ctx, r)
	}
	if err != nil {
		return cases.Case{}, err
	}
	c, err := fn(r)
	unlock()
	if err == nil && len(r.Outbox) > 0 {
		c.Steps, err = s.joint.Flush(ctx, r, by.Language)
	}
	return c, err
}

// under moves an input error, or any other with a pointer, to a place in the request.
func under(pointer string, err error) error {
	if err == nil || !exchange.Is(err, exchange.Invalid) && exchange.AsError(err).Pointer == "" {
		return err
	}
	e := *exchange.AsError(err)
	e.Pointer = pointer + e.Pointer
	return &e
}
