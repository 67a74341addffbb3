// Package survey makes this node's signed report about itself, and gathers those of all members for the overview.
// It asks each member directly, so it needs no quorum and works in upgrade mode.
package survey

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"maps"
	"math/big"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/ledger"
)

// timeout is how long a member has to report. It leaves a second for verifying the reports of a county.
const timeout = 2 * time.Second

// Config connects a Surveyor to its node.
type Config struct {
	Engine  gm.Engine
	Root    *cert.Root
	Origin  string
	Clock   func() time.Time
	Members func() map[exchange.Dept]ledger.Member
	// Ask returns the result of Reporter.Answer at a member's node, which may be this one.
	Ask func(ctx context.Context, dept exchange.Dept, challenge []byte) ([]byte, error)
	// Ledger is Reporter.Ledger.
	Ledger func(context.Context) map[exchange.Dept]overview.Deadlines
}

// A Surveyor gathers the members' reports. It is safe for concurrent use.
type Surveyor struct {
	cfg Config

	mu       sync.Mutex
	reports  map[exchange.Dept]*overview.Report // the latest of each member; nil if that attempt failed
	totals   map[overview.Kind]int              // of the latest overview with the default period
	surveyed time.Time                          // when that was
}

// New returns a surveyor.
func New(cfg Config) *Surveyor {
	return &Surveyor{cfg: cfg, reports: map[exchange.Dept]*overview.Report{}}
}

// Collect asks all members concurrently for reports that answer a challenge, and returns them unverified.
// It takes at most two seconds, and fails only if the challenge is malformed.
func (s *Surveyor) Collect(ctx context.Context, challenge string) (overview.Collected, error) {
	if err := overview.CheckChallenge(challenge); err != nil {
		return overview.Collected{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	members := s.cfg.Members()
	list := make([]overview.Gathered, len(members))
	var wg sync.WaitGroup
	for i, dept := range slices.Sorted(maps.Keys(members)) {
		g := &list[i]
		*g = overview.Gathered{Department: dept, Name: members[dept].Name, NameEN: members[dept].NameEN}
		wg.Go(func() { g.Report, g.Missing = s.ask(ctx, dept, challenge) })
	}
	deadlines := s.cfg.Ledger(ctx)
	wg.Wait()
	for i := range list {
		list[i].Ledger = deadlines[list[i].Department]
	}
	return overview.Collected{Members: list, Authority: deadlines[exchange.Authority]}, nil
}

// ask returns when ctx ends, even if a hung disk or key device blocks this node's own report.
func (s *Surveyor) ask(ctx context.Context, dept exchange.Dept, challenge string) (*overview.Signed, overview.Reason) {
	var response []byte
	done := make(chan error, 1)
	go func() {
		var err error
		response, err = s.cfg.Ask(ctx, dept, []byte(challenge))
		done <- err
	}()
	select {
	case <-ctx.Done():
		return nil, overview.TimedOut
	case err := <-done:
		if err != nil {
			return nil, reasonOf(err)
		}
	}
	var signed overview.Signed
	if json.Unmarshal(response, &signed) != nil {
		return nil, overview.Malformed
	}
	return &signed, ""
}

func reasonOf(err error) overview.Reason {
	switch e := exchange.AsError(err); {
	case errors.Is(err, context.DeadlineExceeded):
		return overview.TimedOut
	case e.Kind == exchange.NotFound:
		return overview.OldRelease
	case e.Err != nil: // an error from another node has no cause
		return overview.Unreachable
	}
	return overview.Declined
}

func (s *Surveyor) check(challenge string) overview.Check {
	return overview.Check{Engine: s.cfg.Engine, Root: s.cfg.Root, Origin: s.cfg.Origin, Challenge: challenge,
		Now: s.cfg.Clock(), Trusted: slices.Collect(maps.Keys(s.cfg.Members()))}
}

// Overview surveys all members now, and returns the verified result. It takes under three seconds.
func (s *Surveyor) Overview(ctx context.Context, period time.Duration) overview.Overview {
	challenge := overview.NewChallenge()
	collected, _ := s.Collect(ctx, challenge) // the challenge is well-formed
	o := overview.Verify(collected, s.check(challenge), period)
	if ctx.Err() != nil { // the members are not to blame
		return o
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.reports)
	for _, m := range o.Members {
		s.reports[m.Department] = m.Report
	}
	if period == overview.DefaultPeriod {
		s.totals = o.Totals()
		s.surveyed = o.At
	}
	return o
}

// Report asks one member for its report now, and verifies it. It takes at most two seconds. If it gives a reason, the
// report is empty, so that Report.Item says "unknown".
func (s *Surveyor) Report(ctx context.Context, dept exchange.Dept) (r overview.Report, why overview.Reason) {
	asking, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	challenge := overview.NewChallenge()
	signed, why := s.ask(asking, dept, challenge)
	if signed != nil {
		r, why = s.check(challenge).Open(dept, *signed)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if why == "" {
		s.reports[dept] = &r
	} else if ctx.Err() == nil {
		delete(s.reports, dept)
	}
	return r, why
}

// Recent returns a member's latest verified report without waiting. If there is no recent one, the report is empty, so
// that Report.Item says "unknown". The caller must not change it.
func (s *Surveyor) Recent(dept exchange.Dept) overview.Report {
	s.mu.Lock()
	r := s.reports[dept]
	s.mu.Unlock()
	if r == nil || !s.isRecent(r.At) {
		return overview.Report{}
	}
	return *r
}

// interval grows with the network, so that a node sends and answers one request in five seconds on average.
func (s *Surveyor) interval() time.Duration {
	return max(time.Minute, time.Duration(len(s.cfg.Members()))*5*time.Second)
}

func (s *Surveyor) isRecent(t time.Time) bool { return s.cfg.Clock().Sub(t).Abs() < 3*s.interval() }

// Run surveys the members periodically until ctx ends. The pauses vary, so that the nodes do not all ask at once.
func (s *Surveyor) Run(ctx context.Context) {
	pause := s.interval()/6 + upTo(s.interval()/3)
	for {
		host.Sleep(ctx, pause)
		if ctx.Err() != nil {
			return
		}
		s.Overview(ctx, overview.DefaultPeriod)
		pause = s.interval()*3/4 + upTo(s.interval()/2)
	}
}

// upTo returns a random duration below limit.
func upTo(limit time.Duration) time.Duration {
	n, _ := rand.Int(rand.Reader, big.NewInt(int64(limit))) // the reader never fails
	return time.Duration(n.Int64())
}

// Sample reports the totals of the latest survey. Without a recent one, every member counts as unknown.
func (s *Surveyor) Sample(scrape metrics.Scrape) {
	s.mu.Lock()
	totals, surveyed := s.totals, s.surveyed
	s.mu.Unlock()
	if !s.isRecent(surveyed) {
		totals = map[overview.Kind]int{overview.KindUnknown: len(s.cfg.Members())}
	}
	for _, kind := range overview.Kinds() {
		scrape.Gauge("overview_findings", "Findings of xinqiao overview in the whole network, by kind.",
			float64(totals[kind]), "kind", string(kind))
	}
	scrape.Gauge("overview_timestamp_seconds", "Time of this node's latest survey of all members; 0 before the first.",
		metrics.Unix(surveyed))
}
