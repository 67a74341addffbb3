// Package stamping has a node's checkpoints stamped by an RFC 3161 authority, stores the stamps and makes stamp files.
//
// Only the job [Stamper.Run] talks to the authority, and it holds no lock meanwhile, so nothing else waits for it.
package stamping

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/timestamp"
)

const (
	// renewEvery is how often a ledger that has not grown is stamped, so that a new certificate of the authority covers
	// the old stamps before their own expires. In the last two days of a certificate, the interval applies instead.
	renewEvery = 24 * time.Hour
	retryAfter = 5 * time.Minute // or the interval, if that is shorter
)

// Ledger is the part of a node's ledger that a Stamper reads.
type Ledger interface {
	timestamp.Ledger
	Size() uint64
	Checkpoint() (size uint64, note []byte, err error)
}

// Config is what a Stamper needs.
type Config struct {
	Authority *Authority // nil if none is configured; earlier stamps are still available
	Ledger    Ledger
	DB        *records.DB
	Engine    gm.Engine
	Clock     func() time.Time
	Log       *slog.Logger
	CheckHold func() error // fails while the authority must not be used
}

// Status is the state of a node's stamping. It is empty without an authority.
type Status struct {
	Newest   time.Time         // the newest stamp's time; zero without a stamp
	Expires  time.Time         // when the first of that stamp's certificates expires
	Host     string            // of the authority, if the last attempt since the start has succeeded
	Error    string            // why the last attempt failed
	Failures map[string]uint64 // since the start, by cause
}

// A Stamper is safe for concurrent use.
type Stamper struct {
	cfg     Config
	stamps  stamps
	timeout time.Duration

	mu        sync.Mutex // protects the fields below, which only the job writes
	attempted time.Time  // zero at the start, so that a changed configuration is tried at once
	size      uint64     // of the newest stamp's checkpoint
	status    Status
}

// New declares the table of stamps.
func New(cfg Config) *Stamper {
	return &Stamper{cfg: cfg, stamps: newStamps(cfg.DB, cfg.Engine), timeout: replyTimeout,
		status: Status{Failures: map[string]uint64{}}}
}

// Run stamps checkpoints until ctx ends.
func (s *Stamper) Run(ctx context.Context) {
	if s.cfg.Authority != nil {
		jobs.Every(ctx, s.cfg.Log, time.Second, "failed to obtain a time-stamp", s.stampIfDue)
	}
}

func (s *Stamper) stampIfDue(ctx context.Context) error {
	size, note, err := s.cfg.Ledger.Checkpoint()
	now := s.cfg.Clock()
	if errors.Is(err, ledger.ErrNotFound) || s.due(size, now).After(now) {
		return nil
	}
	if err == nil {
		err = s.readNewest()
	}
	if err == nil && size < s.size { // after a restore or takeover, the checkpoint has to catch up first
		return nil
	}
	if err == nil {
		err = s.cfg.CheckHold()
	}
	if err == nil {
		err = s.stamp(ctx, note)
	}
	s.finish(now, err)
	return err
}

// finish records the outcome of an attempt.
func (s *Stamper) finish(started time.Time, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.attempted = started
	s.status.Error = ""
	s.status.Host = s.cfg.Authority.host()
	if err != nil {
		s.status.Host = ""
		s.status.Error = err.Error()
		s.status.Failures[causeOf(err)]++
	}
}

// due returns when a checkpoint of a size is to be stamped, which is now at the earliest.
func (s *Stamper) due(size uint64, now time.Time) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	wait := s.cfg.Authority.interval()
	switch {
	case s.status.Error != "":
		wait = min(wait, retryAfter)
	case size == s.size && s.status.Expires.Sub(now) > 2*renewEvery:
		wait = renewEvery
	}
	if now.Sub(s.attempted).Abs() >= wait { // the clock may have been set back
		return now
	}
	return s.attempted.Add(wait)
}

func (s *Stamper) stamp(ctx context.Context, note []byte) error {
	head, err := checkpoint.Parse(note)
	if err != nil {
		return err
	}
	history, err := s.stamps.history()
	if err != nil {
		return err
	}
	statement, err := history.Next(head.Checkpoint)
	if err != nil {
		return err
	}
	authority, err := s.cfg.Authority.load()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	token, verified, err := authority.stamp(ctx, statement.Encode(), s.cfg.Clock)
	if err != nil {
		return err
	}
	record, err := history.Record(statement, token, verified)
	if err != nil {
		return err
	}
	if err := s.stamps.add(statement.Number, record); err != nil {
		return err
	}
	return s.readNewest()
}

// readNewest copies the facts of the newest stored stamp into memory.
func (s *Stamper) readNewest() error {
	history, err := s.stamps.history()
	if err != nil || history.Count == 0 {
		return err
	}
	newest, err := history.Read(history.Count - 1)
	if err != nil {
		return err
	}
	statement, err := timestamp.ParseStatement(newest.Statement)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.size = statement.Checkpoint.Size
	s.status.Newest = time.UnixMilli(newest.Time)
	s.status.Expires = time.UnixMilli(newest.Expires)
	return nil
}

// Status returns the state. It waits for neither the disk nor the authority.
func (s *Stamper) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	status := s.status
	status.Failures = maps.Clone(status.Failures)
	return status
}
