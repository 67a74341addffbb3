package match

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/delivery"
	"xinqiao/exchange/matches"
	"xinqiao/ledger"
)

// Exchange conducts ordinary exchanges for a calling system.
type Exchange interface {
	Ask(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error)
	Answered(ctx context.Context, system, id string) (exchange.Answer, error)
}

// Duties registers the legal basis of an exchange.
type Duties interface {
	RegisterDuty(ctx context.Context, system, key string, f exchange.DutyForm) (exchange.AuthorityInfo, error)
}

// Gate applies the guards of an exchange to the two files of a match.
type Gate interface {
	// Answered returns either response of a match while it may be read, and otherwise says why not.
	Answered(ctx context.Context, system, id string) (exchange.Answer, error)
	// MaySend fails unless an admission's entry is cosigned, and nothing that it depends on was withdrawn.
	MaySend(ctx context.Context, system, admission string) error
	// Download returns the verified file of a result, once its people are indexed.
	Download(ctx context.Context, system, result string) ([]byte, error)
}

// Config is what a Service needs.
type Config struct {
	Member   *local.Member
	Index    *delivery.Log
	Exchange Exchange
	Duties   Duties
	Gate     Gate
	Send     func(ctx context.Context, holder exchange.Dept, chunk []byte) ([]byte, error)
	Recalled func(context.Context, exchange.Answer) (bool, error)
	MayAsk   func(system string) bool // whether a calling system still has access
	Yield    func(context.Context)    // optional: lets exchanges go first
}

// A Service prepares and runs its department's matches. It is safe for concurrent use.
type Service struct {
	cfg     Config
	member  *local.Member
	matches records.Table[[]byte] // record as JSON, by keyOf
	due     jobs.Queue[time.Time]
	ends    *records.Timers
	files   files
	reading chan struct{} // has an element for each file in memory
}

// record is a match at its requester.
type record struct {
	matches.Match
	System     string               `json:"system"`
	Unit       exchange.Unit        `json:"unit"`
	Input      gm.Digest            `json:"input"` // keyed hash of the form and the file
	Signatures []exchange.Signature `json:"signatures"`
	RollSize   int                  `json:"rollSize"` // bytes
	BadSize    int                  `json:"badSize"`  // bytes
	Attempt    int                  `json:"attempt"`  // makes a request's idempotency key a new one
	Pause      time.Duration        `json:"pause"`    // after the last failure
	HitsUntil  time.Time            `json:"hitsUntil"`
	// NamesSize is the size of the names on the bad lines, in bytes. It is 0 for a match of an earlier release.
	NamesSize int `json:"namesSize,omitempty"`
	// Postponed has the positions of the hits whose confirmation waits for the holder's source, in the order of retry.
	Postponed []int `json:"postponed,omitempty"`

	key []byte
}

func (r *record) folder() folder { return matchFolder(r.key) }

// hitFolder belongs to the result, so that its disposal or erasure deletes the hits.
func (r *record) hitFolder() folder { return accessFolder(r.Form.Holder, entryOf(r.Result)) }

func isOpen(s matches.State) bool { return s == matches.Prepared || s.Running() }

func (r *record) confirming() bool { return r.Confirmation != nil && r.Confirmation.Running }

// question is Match.Question as the caller's unit sends it.
func (r *record) question() exchange.Question {
	q := r.Question()
	q.Unit = r.Unit
	return q
}

func entryOf(a *matches.Access) ledger.ID {
	id, _ := ledger.ParseID(a.Entry) // it comes from a receipt
	return id
}

// New returns a Service and declares its tables.
func New(cfg Config) *Service {
	db := cfg.Member.DB
	table := records.NewTable[[]byte](db, "match", records.UntilExpired, records.Kept)
	due := jobs.NewQueue(records.NewPlain(db, "matchdue", records.Times(), records.UntilDone, records.Kept),
		cfg.Member.Clock,
		jobs.Options[time.Time]{Due: func(j jobs.Job[time.Time]) time.Time { return j.Value }, Workers: stepsAtOnce})
	return &Service{cfg: cfg, member: cfg.Member, matches: table, due: due, ends: records.NewTimers("match", table,
		nil),
		files: newFiles(db), reading: make(chan struct{}, filesAtOnce)}
}

// keyOf returns the key of a caller's match. Without an ID it is the prefix of them all.
func (s *Service) keyOf(by matches.Caller, id string) ([]byte, error) {
	owner, err := s.member.Keys.LocalTag("match", canon.MustMarshal([]string{by.System, string(by.Unit)}))
	return append(owner[:16], id...), err
}

// idOf returns the ID that an idempotency key stands for.
func (s *Service) idOf(by matches.Caller, key string) (string, error) {
	tag, err := s.member.Keys.LocalTag("match", canon.MustMarshal([]string{by.System, string(by.Unit), key}))
	return hex.EncodeToString(tag[:16]), err
}

func (s *Service) load(key []byte) (*record, error) {
	raw, found, err := s.matches.Get(key)
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, ErrNoMatch
	}
	r := &record{key: key}
	return r, json.Unmarshal(raw, r)
}

func (s *Service) find(by matches.Caller, id string) (*record, error) {
	if !exchange.ValidID(id) {
		return nil, ErrNoMatch
	}
	key, err := s.keyOf(by, id)
	if err != nil {
		return nil, err
	}
	return s.load(key)
}

// changesOf returns the changes that store a match, schedule its next step after a pause, and delete its roll once it
// has ended.
func (s *Service) changesOf(r *record, pause time.Duration) (changes []records.Change, err error) {
	if !isOpen(r.State) {
		ended := []file{r.folder().roll(), r.folder().lines()}
		if r.State != matches.Done { // otherwise the officers follow up the bad lines, until expire deletes the names
			ended = append(ended, r.folder().badNames())
		}
		if changes, err = s.files.remove(ended...); err != nil {
			return nil, err
		}
	}
	next := s.due.Done(r.key)
	if r.State.Running() || r.confirming() {
		next = s.due.Enqueue(r.key, s.member.Clock().Add(pause))
	}
	raw, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	stored, err := s.matches.Set(r.key, raw)
	return append(changes, next, stored), err
}

func (s *Service) save(r *record, pause time.Duration) error {
	changes, err := s.changesOf(r, pause)
	if err != nil {
		return err
	}
	return s.member.DB.Commit(changes...)
}

// update changes a caller's match between two of its steps.
func (s *Service) update(ctx context.Context, by matches.Caller, id string, change func(*record) error) (
	matches.Match, error) {
	r, err := s.find(by, id)
	if err != nil {
		return matches.Match{}, err
	}
	defer s.member.DB.Lock(r.folder().lockName())()
	if r, err = s.load(r.key); err != nil {
		return matches.Match{}, err
	}
	if err := change(r); err != nil {
		return matches.Match{}, err
	}
	if err := s.save(r, 0); err != nil {
		return matches.Match{}, err
	}
	return s.view(ctx, r)
}

// QueueStats describes the matches that the node is working on.
func (s *Service) QueueStats() jobs.Stats { return s.due.Stats() }
