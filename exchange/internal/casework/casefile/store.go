package casefile

import (
	"context"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// Workers is how many cases a queue works on at once.
const Workers = 8

// JointJobs gives a Store the jobs of joint cases, which are committed and deleted together with their case.
type JointJobs interface {
	// Prepare numbers the new messages of a case that is about to be stored, and returns its new jobs.
	Prepare(*Record) ([]records.Change, error)
	// Deletion returns the changes that remove the jobs of a case.
	Deletion(*Record) []records.Change
}

// A Store keeps one department's cases with their index and their schedule. It is safe for concurrent use.
type Store struct {
	Cases records.Timed[Record]          // with the time at which it is deleted
	DueAt records.Unencrypted[time.Time] // the table behind Due
	Due   jobs.Queue[time.Time]          // by case
	Joint JointJobs                      // must be set before a case is stored

	member  *local.Member
	db      *records.DB
	journal *event.Journal
	index   records.Unencrypted[[]byte] // case ids, by the keys in index.go
}

// NewStore returns a Store and declares its tables.
func NewStore(p *local.Member, db *records.DB, journal *event.Journal) *Store {
	s := &Store{
		member: p, db: db, journal: journal,
		Cases: records.NewTimed[Record](db, "case", records.UntilExpired, records.Kept),
		index: records.NewPlain(db, "caseindex", records.Bytes[[]byte](), records.UntilExpired, records.Kept),
		DueAt: records.NewPlain(db, "casedue", records.Times(), records.UntilDone, records.Kept),
	}
	s.Cases.Derive("case-people", s.indexPeople)
	s.Cases.Derive("case-numbers", s.indexNumber)
	s.Cases.Derive("case-scans", s.IndexScans)
	s.Due = jobs.NewQueue(s.DueAt, p.Clock, jobs.Options[time.Time]{
		Valid:   func(j jobs.Job[time.Time]) bool { return len(j.Key) == len(ledger.ID{}) },
		Due:     func(j jobs.Job[time.Time]) time.Time { return j.Value },
		Workers: Workers, Quiet: local.IsTransient,
	})
	return s
}

func lockName(id []byte) string { return "case\x00" + string(id) }

// Lock serialises the changes of one case. No message is sent while it is held.
func (s *Store) Lock(id ledger.ID) (unlock func()) { return s.db.Lock(lockName(id[:])) }

// Load returns a case, whoever it belongs to. An expired draft is not found.
func (s *Store) Load(id ledger.ID) (*Record, error) {
	r, known, err := s.Cases.Get(id[:])
	if err == nil && (!known || r.State == cases.Draft && !s.member.Clock().Before(r.Expiry())) {
		err = NoCase()
	}
	return &r, err
}

// Owned returns a case that the caller may handle.
func (s *Store) Owned(by cases.Caller, id ledger.ID) (*Record, error) {
	r, err := s.Load(id)
	if err == nil && !r.VisibleTo(by) {
		err = NoCase()
	}
	return r, err
}

// Get returns one of the caller's cases by the id that the API uses.
func (s *Store) Get(by cases.Caller, id string) (*Record, error) {
	parsed, err := ledger.ParseID(id)
	if err != nil {
		return nil, NoCase()
	}
	if parsed, err = s.Resolve(parsed); err != nil {
		return nil, err
	}
	return s.Owned(by, parsed)
}

// Resolve returns the case that a submitted draft has extended, or else id.
func (s *Store) Resolve(id ledger.ID) (ledger.ID, error) {
	target, found, err := s.lookUp([]byte(planPrefix + string(id[:])))
	if !found {
		return id, err
	}
	return target, err
}

// LoadAll leaves out the cases that are gone.
func (s *Store) LoadAll(ids []ledger.ID) (list []*Record, err error) {
	for _, id := range ids {
		if r, err := s.Load(id); err == nil {
			list = append(list, r)
		} else if !exchange.Is(err, exchange.NotFound) {
			return nil, err
		}
	}
	return list, err
}

// ChangeOpen applies fn to a case, unless it is closed or gone, and has the case advanced.
func (s *Store) ChangeOpen(id ledger.ID, fn func(*Record) error) error {
	defer s.Lock(id)()
	r, known, err := s.Cases.Get(id[:])
	if err != nil || !known || r.State != cases.Open {
		return err
	}
	if err := fn(&r); err != nil {
		return err
	}
	return s.Save(&r, s.member.Clock())
}

// Save commits a case with its pending events, index entries and messages. A zero due time ends its background work.
func (s *Store) Save(r *Record, due time.Time) error {
	job := s.Due.Done(r.ID[:])
	if !due.IsZero() {
		job = s.Due.Enqueue(r.ID[:], due)
	}
	return s.Commit(r, job)
}

// Commit is save without a change of the schedule.
func (s *Store) Commit(r *Record, changes ...records.Change) error {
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
	queued, err := s.Joint.Prepare(r)
	if err != nil {
		return err
	}
	changes = append(changes, queued...)
	if r.Pending.Closed {
		changes = append(changes, s.index.Set(unmarkedKey(r.ID), r.ID[:]))
	}
	stored, err := s.Cases.Set(r.ID[:], r.Expiry(), *r)
	if err != nil {
		return err
	}
	drafts := make([]event.Draft, len(r.Pending.Events))
	for i, t := range r.Pending.Events {
		drafts[i] = event.Draft{Type: t, Ref: r.ID.String(),
			Audience: event.Audience{Scope: "exchange", System: r.System, Unit: r.Unit}}
	}
	if err := s.journal.Commit(drafts, append(changes, stored)...); err != nil {
		return fmt.Errorf("store the case: %w", err)
	}
	r.Pending = Pending{}
	return nil
}

// Expire deletes the drafts that were never submitted and the cases whose retention period has ended.
func (s *Store) Expire(ctx context.Context) error {
	name := func(key []byte) (string, error) { return lockName(key), nil }
	return s.Cases.Sweep(ctx, s.member.Clock(), name, func(key []byte) error {
		r, _, err := s.Cases.Get(key)
		if err != nil {
			return err
		}
		return s.Delete(&r)
	})
}

// Delete removes a case with its index entries and jobs.
func (s *Store) Delete(r *Record) error {
	changes, err := s.Deletion(r)
	if err != nil {
		return err
	}
	return s.db.Commit(changes...)
}

// Deletion returns the changes that delete a case.
func (s *Store) Deletion(r *Record) ([]records.Change, error) {
	changes := append(s.Joint.Deletion(r), s.Cases.Unset(r.ID[:]), s.Due.Done(r.ID[:]),
		s.index.Unset(unmarkedKey(r.ID)))
	if IsCounter(r.System) {
		changes = append(changes, s.index.Unset(counterKey(r.System, r.ID[:])), s.index.Unset(witnessKey(r.ID)))
	}
	for _, key := range r.Keys {
		changes = append(changes, s.index.Unset(key))
	}
	derived, err := s.derive(*r)
	if err != nil {
		return nil, err
	}
	for _, c := range derived {
		changes = append(changes, s.index.Unset(c.Key))
	}
	noted, err := s.NotedFacts(r.ID)
	if err != nil {
		return nil, err
	}
	for fact := range noted {
		changes = append(changes, s.index.Unset(factKey(r.ID, fact)))
	}
	return changes, nil
}
