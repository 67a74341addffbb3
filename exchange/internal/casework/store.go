package casework

import (
	"context"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// workers is how many cases a queue works on at once.
const workers = 8

// JointJobs gives a Store the jobs of joint cases, which are committed and deleted together with their case.
type JointJobs interface {
	// prepare numbers the new messages of a case that is about to be stored, and returns its new jobs.
	prepare(*record) ([]records.Change, error)
	// deletion returns the changes that remove the jobs of a case.
	deletion(*record) []records.Change
}

// A Store keeps one department's cases with their index and their schedule. It is safe for concurrent use.
type Store struct {
	cases records.Timed[record]          // with the time at which it is deleted
	dueAt records.Unencrypted[time.Time] // the table behind Due
	due   jobs.Queue[time.Time]          // by case
	Joint JointJobs                      // must be set before a case is stored

	party   *party.Party
	db      *records.DB
	journal *event.Journal
	index   records.Unencrypted[[]byte] // case ids, by the keys in index.go
}

// NewStore returns a Store and declares its tables.
func NewStore(p *party.Party, db *records.DB, journal *event.Journal) *Store {
	s := &Store{
		party: p, db: db, journal: journal,
		cases: records.NewTimed[record](db, "case", records.UntilExpired, records.Kept),
		index: records.NewPlain(db, "caseindex", records.Bytes[[]byte](), records.UntilExpired, records.Kept),
		dueAt: records.NewPlain(db, "casedue", records.Times(), records.UntilDone, records.Kept),
	}
	s.cases.Derive("case-people", s.indexPeople)
	s.cases.Derive("case-numbers", s.indexNumber)
	s.cases.Derive("case-scans", s.indexScans)
	s.due = jobs.NewQueue(s.dueAt, p.Clock, jobs.Options[time.Time]{
		Valid:   func(j jobs.Job[time.Time]) bool { return len(j.Key) == len(ledger.ID{}) },
		Due:     func(j jobs.Job[time.Time]) time.Time { return j.Value },
		Workers: workers, Quiet: party.IsTransient,
	})
	return s
}

func lockName(id []byte) string { return "case\x00" + string(id) }

// lock serialises the changes of one case. No message is sent while it is held.
func (s *Store) lock(id ledger.ID) (unlock func()) { return s.db.Lock(lockName(id[:])) }

func (s *Store) load(id ledger.ID) (*record, error) {
	r, known, err := s.cases.Get(id[:])
	if err == nil && (!known || r.State == cases.Draft && !s.party.Clock().Before(r.expiry())) {
		err = noCase()
	}
	return &r, err
}

// owned returns a case that the caller may handle.
func (s *Store) owned(by cases.Caller, id ledger.ID) (*record, error) {
	r, err := s.load(id)
	if err == nil && !r.visibleTo(by) {
		err = noCase()
	}
	return r, err
}

func (s *Store) get(by cases.Caller, id string) (*record, error) {
	parsed, err := ledger.ParseID(id)
	if err != nil {
		return nil, noCase()
	}
	if parsed, err = s.resolve(parsed); err != nil {
		return nil, err
	}
	return s.owned(by, parsed)
}

// resolve returns the case that a submitted draft has extended, or else id.
func (s *Store) resolve(id ledger.ID) (ledger.ID, error) {
	target, found, err := s.lookUp([]byte(planPrefix + string(id[:])))
	if !found {
		return id, err
	}
	return target, err
}

// loadAll leaves out the cases that are gone.
func (s *Store) loadAll(ids []ledger.ID) (list []*record, err error) {
	for _, id := range ids {
		if r, err := s.load(id); err == nil {
			list = append(list, r)
		} else if !exchange.Is(err, exchange.NotFound) {
			return nil, err
		}
	}
	return list, err
}

// changeOpen applies fn to a case, unless it is closed or gone, and has the case advanced.
func (s *Store) changeOpen(id ledger.ID, fn func(*record) error) error {
	defer s.lock(id)()
	r, known, err := s.cases.Get(id[:])
	if err != nil || !known || r.State != cases.Open {
		return err
	}
	if err := fn(&r); err != nil {
		return err
	}
	return s.save(&r, s.party.Clock())
}

// save commits a case with its pending events, index entries and messages. A zero due time ends its background work.
func (s *Store) save(r *record, due time.Time) error {
	job := s.due.Done(r.ID[:])
	if !due.IsZero() {
		job = s.due.Enqueue(r.ID[:], due)
	}
	return s.commit(r, job)
}

// commit is save without a change of the schedule.
func (s *Store) commit(r *record, changes ...records.Change) error {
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
	queued, err := s.Joint.prepare(r)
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
	if err := s.journal.Commit(drafts, append(changes, stored)...); err != nil {
		return fmt.Errorf("store the case: %w", err)
	}
	r.pending = pending{}
	return nil
}

// Expire deletes the drafts that were never submitted and the cases whose retention period has ended.
func (s *Store) Expire(ctx context.Context) error {
	name := func(key []byte) (string, error) { return lockName(key), nil }
	return s.cases.Sweep(ctx, s.party.Clock(), name, func(key []byte) error {
		r, _, err := s.cases.Get(key)
		if err != nil {
			return err
		}
		return s.delete(&r)
	})
}

func (s *Store) delete(r *record) error {
	changes, err := s.deletion(r)
	if err != nil {
		return err
	}
	return s.db.Commit(changes...)
}

// deletion returns the changes that delete a case.
func (s *Store) deletion(r *record) ([]records.Change, error) {
	changes := append(s.Joint.deletion(r), s.cases.Unset(r.ID[:]), s.due.Done(r.ID[:]),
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
	noted, err := s.notedFacts(r.ID)
	if err != nil {
		return nil, err
	}
	for fact := range noted {
		changes = append(changes, s.index.Unset(factKey(r.ID, fact)))
	}
	return changes, nil
}
