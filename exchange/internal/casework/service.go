package casework

import (
	"context"
	"fmt"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/grounds"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/party"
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
	Party     *party.Party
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
	RequestOf func(ctx context.Context, response string) (grounds.Request, error)
	// CancelWatches ends the watches on a subject under a case's number.
	CancelWatches func(ctx context.Context, number exchange.Case, who exchange.Subject) error
	// Audit records a clerk's read, or an officer's confirmation of a name.
	Audit func(ctx context.Context, v exchange.Viewing, subject string) error
	// KeptUntil returns until when the record of a case that was opened at a time is kept.
	KeptUntil func(law profile.Profile, at time.Time) time.Time
	// MayAsk reports whether a calling system still has access.
	MayAsk func(system string) bool
	// CounterDuties reports whether the counter may request materials on a statutory duty.
	CounterDuties func() bool
}

// A Service handles one department's cases. It is safe for concurrent use.
type Service struct {
	cfg   Config
	party *party.Party
	plans party.DailyQuota // by system

	cases records.Timed[record]       // with the time at which it is deleted
	index records.Unencrypted[[]byte] // case ids, by the keys in index.go
	dueAt records.Unencrypted[time.Time]
	due   jobs.Queue[time.Time] // by case

	joint    *Joint
	rechecks *rechecker
}

const (
	workers      = 8
	firstPause   = 2 * time.Second
	longestPause = 10 * time.Minute
	// roundTimeout bounds one attempt at a case, and so how long an unresponsive holder delays a response.
	roundTimeout = 15 * time.Second
)

// New returns a Service and declares its tables.
func New(cfg Config) *Service {
	s := &Service{
		cfg: cfg, party: cfg.Party, plans: party.DailyQuota{Limit: maxDailyPlans},
		cases: records.NewTimed[record](cfg.DB, "case", records.UntilExpired, records.Kept),
		index: records.NewPlain(cfg.DB, "caseindex", records.Bytes[[]byte](), records.UntilExpired, records.Kept),
		dueAt: records.NewPlain(cfg.DB, "casedue", records.Times(), records.UntilDone, records.Kept),
	}
	s.joint = newJoint(s)
	s.rechecks = &rechecker{service: s}
	s.cases.Derive("case-people", s.indexPeople)
	s.cases.Derive("case-numbers", s.indexNumber)
	s.cases.Derive("case-scans", s.indexScans)
	s.cases.Derive("case-scan-links", s.linkScans)
	s.cases.Derive("case-warnings", s.scheduleWarning)
	s.cases.Derive("case-withdrawals", s.joint.scheduleWithdrawals)
	s.due = jobs.NewQueue(s.dueAt, s.party.Clock, jobs.Options[time.Time]{
		Valid:   func(j jobs.Job[time.Time]) bool { return len(j.Key) == len(ledger.ID{}) },
		Due:     func(j jobs.Job[time.Time]) time.Time { return j.Value },
		Workers: workers, Quiet: party.IsTransient,
	})
	return s
}

// Joint returns the part that deals with other departments.
func (s *Service) Joint() *Joint { return s.joint }

// Receive is Joint.Receive. Programs can reach this name, so it stays.
func (s *Service) Receive(ctx context.Context, from exchange.Dept, sealed []byte) error {
	return s.joint.Receive(ctx, from, sealed)
}

// Anchor is Joint.Anchor. Programs can reach this name, so it stays.
func (s *Service) Anchor(ctx context.Context) error { return s.joint.Anchor(ctx) }

// Run resumes unfinished cases, delivers messages and follows events, until ctx ends.
func (s *Service) Run(ctx context.Context) {
	var wg sync.WaitGroup
	log := s.party.Log
	wg.Go(func() { s.due.Every(ctx, log, time.Second, "failed to continue cases", s.resumeDue) })
	wg.Go(func() { jobs.Every(ctx, log, time.Second, "failed to recheck cases", s.rechecks.step) })
	wg.Go(func() { s.joint.run(ctx) })
	s.cfg.Journal.Consume(ctx, Consumer, s.follow)
	wg.Wait()
}

// QueueStats describes the service's queues.
func (s *Service) QueueStats() []jobs.Stats {
	return []jobs.Stats{s.due.Stats(), s.joint.unsent.Stats()}
}

func lockName(id []byte) string { return "case\x00" + string(id) }

// lock serialises the changes of one case. No message is sent while it is held.
func (s *Service) lock(id ledger.ID) (unlock func()) { return s.cfg.DB.Lock(lockName(id[:])) }

func (s *Service) load(id ledger.ID) (*record, error) {
	r, known, err := s.cases.Get(id[:])
	if err == nil && (!known || r.State == cases.Draft && !s.party.Clock().Before(r.expiry())) {
		err = noCase()
	}
	return &r, err
}

// owned returns a case that the caller may handle.
func (s *Service) owned(by cases.Caller, id ledger.ID) (*record, error) {
	r, err := s.load(id)
	if err == nil && !r.visibleTo(by) {
		err = noCase()
	}
	return r, err
}

// change calls fn with one of the caller's cases while it is locked, and then sends what fn has queued.
func (s *Service) change(ctx context.Context, by cases.Caller, id string,
	fn func(*record) (cases.Case, error)) (cases.Case, error) {
	parsed, err := ledger.ParseID(id)
	if err != nil {
		return cases.Case{}, noCase()
	}
	unlock := sync.OnceFunc(s.lock(parsed))
	defer unlock()
	if target, err := s.resolve(parsed); err != nil {
		return cases.Case{}, err
	} else if target != parsed {
		unlock()
		return s.change(ctx, by, target.String(), fn)
	}
	r, err := s.owned(by, parsed)
	if err == nil {
		err = s.planNameChecks(ctx, r)
	}
	if err != nil {
		return cases.Case{}, err
	}
	c, err := fn(r)
	unlock()
	if err == nil && len(r.Outbox) > 0 {
		c.Steps, err = s.joint.flush(ctx, r, by.Language)
	}
	return c, err
}

// save commits a case with its pending events, index entries and messages. A zero due time ends its background work.
func (s *Service) save(r *record, due time.Time) error {
	job := s.due.Done(r.ID[:])
	if !due.IsZero() {
		job = s.due.Enqueue(r.ID[:], due)
	}
	return s.commit(r, job)
}

// commit is save without a change of the schedule.
func (s *Service) commit(r *record, changes ...records.Change) error {
	if len(r.Keys) == 0 { // a draft, or a case that is just being submitted
		derived, err := s.derive(*r)
		if err != nil {
			return err
		}
		changes = append(changes, derived...)
	}
	if r.State == cases.Draft && IsCounter(r.System) {
		changes = append(changes, s.index.Set(counterKey(r.System, r.ID[:]), r.ID[:]))
	}
	changes = append(changes, s.reindex(r)...)
	queued, err := s.joint.prepare(r)
	if err != nil {
		return err
	}
	changes = append(changes, queued...)
	if r.pending.closed {
		changes = append(changes, s.index.Set(unmarkedKey(r.ID), r.ID[:]))
	}
	stored, err := s.cases.Set(r.ID[:], r.expiry(), *r)
	if err != nil {
		return err
	}
	drafts := make([]event.Draft, len(r.pending.events))
	for i, t := range r.pending.events {
		drafts[i] = event.Draft{Type: t, Ref: r.ID.String(),
			Audience: event.Audience{Scope: "exchange", System: r.System, Unit: r.Unit}}
	}
	if err := s.cfg.Journal.Commit(drafts, append(changes, stored)...); err != nil {
		return fmt.Errorf("store the case: %w", err)
	}
	r.pending = pending{}
	return nil
}

func noCase() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "there is no such case",
		Hint: "a case belongs to the system that planned it, and a plan expires after 24 hours"}
}

func invalid(pointer, hint, format string, args ...any) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: pointer, Hint: hint,
		Msg: fmt.Sprintf(format, args...)}
}

func conflict(hint, format string, args ...any) error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeCaseState, Hint: hint,
		Msg: fmt.Sprintf(format, args...)}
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
