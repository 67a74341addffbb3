//go:build long && linux

package failover

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange"
)

// The crash points at which an active host of a pair is lost, by the side that reaches them.
const (
	holderPoints = `holder-after-receive holder-after-fetch holder-before-outbox holder-after-outbox holder-after-append
		holder-before-reply holder-after-count ruling-before-append licence-before-vault licence-before-ledger
		standby-after-file`
	requesterPoints = `requester-before-send requester-after-reply requester-before-store requester-after-store
		register-before-append narrow-before-append case-after-store case-after-requests correction-before-append
		disposal-before-certificate erase-before-answer`
	commonPoints = `standby-before-send standby-after-send standby-before-unpair erase-before-body
		append-before-propose ledger-before-flush ledger-after-flush cosign-before-persist cosign-after-persist`
)

type crash struct {
	point  string
	pair   *pair
	leader bool
}

func (c crash) name() string { return fmt.Sprint("crash at ", c.point, " as ", role(c.leader)) }

func role(leader bool) string {
	if leader {
		return "leader"
	}
	return "follower"
}

// crashes returns every point once for a leader and once for a follower, in random order.
func (s *suite) crashes() (all []crash) {
	add := func(point string, leader, follower *pair) {
		all = append(all, crash{point, leader, true}, crash{point, follower, false})
	}
	for point := range strings.FieldsSeq(holderPoints) {
		add(point, s.holder, s.holder)
	}
	for point := range strings.FieldsSeq(requesterPoints) {
		add(point, s.requester, s.requester)
	}
	for point := range strings.FieldsSeq(commonPoints) {
		p := s.randomPair()
		add(point, p, s.otherPair(p))
	}
	s.random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// runCrashes takes first what suits the present leader, and lets one pair fail while the other pairs again.
func (s *suite) runCrashes(pending []crash) {
	for last := (*pair)(nil); len(pending) > 0; {
		s.awaitVotes(s.t)
		if s.leader(s.t) == nil && slices.ContainsFunc(pending, func(c crash) bool { return c.leader }) {
			s.forceElection(s.t)
		}
		leader := s.leader(s.t)
		cost := func(c crash) (cost int) {
			if c.leader != (c.pair == leader) {
				cost += 4
			}
			if c.pair == last {
				cost += 2
			}
			if !c.leader { // the rarer chance
				cost++
			}
			return cost
		}
		next := slices.MinFunc(pending, func(a, b crash) int { return cost(a) - cost(b) })
		done := true
		s.trial(next.name(), next.pair, func(t *testing.T, p *pair) {
			done = s.crashActive(t, p, s.awaitRole(t, p, next.leader), next.point)
		})
		if last = next.pair; done {
			pending = slices.DeleteFunc(pending, func(c crash) bool { return c == next })
		}
	}
}

// crashActive loses the active host at a point, and replaces it. It reports whether the host kept its Raft role until
// the crash.
func (s *suite) crashActive(t *testing.T, p *pair, active *host, point string) (sameRole bool) {
	term := s.metric(t, observer, "raft_term")
	var denials sync.WaitGroup
	defer denials.Wait()
	switch active.setCrashPoint(t, point); point {
	case "standby-before-unpair":
		p.link.down.Store(true)
	case "erase-before-body":
		s.eraseDetail(t, s.awaitPaired(t, s.otherPair(p)))
	case "holder-after-count":
		_, q := s.newConsent()
		denials.Go(func() {
			for active.running() && !t.Failed() {
				if err := s.askDenied(q, exchange.DenyNoAuthority); err != nil {
					t.Error(err)
				}
			}
		})
	}
	s.awaitCrash(t, active, point)
	crashed := time.Now()
	sameRole = s.metric(t, observer, "raft_term") == term
	p.link.down.Store(false)
	active.loseDisk(t)
	s.awaitTakeover(t, p, active.other, crashed)
	denials.Wait()
	active.replaceFromSnapshot(t)
	return sameRole
}

func (s *suite) awaitCrash(t *testing.T, h *host, point string) {
	s.urgent.Store(point != "holder-after-count") // that one has its own requests
	defer s.urgent.Store(false)
	h.awaitExit(t)
	s.reached[point] = true
}

// crashTakeover kills the standby as well, at a point of its takeover. The host that the ledger then names as active
// restarts, and the other is lost.
func (s *suite) crashTakeover(point string, recorded bool) func(*testing.T, *pair) {
	return func(t *testing.T, p *pair) {
		survivor := s.awaitPaired(t, p)
		survivor.other.setCrashPoint(t, point)
		check(t, s.exchangeOnce())
		survivor.kill(t)
		s.awaitCrash(t, survivor.other, point)
		if recorded {
			survivor = survivor.other
		}
		survivor.other.loseDisk(t)
		survivor.start(t)
		s.awaitService(t, "restart", time.Now(), takeoverLimit)
		survivor.other.replaceFromSnapshot(t)
	}
}

// crashCopy kills the active host while it has the only complete copy, so it keeps its disk.
func (s *suite) crashCopy(t *testing.T, p *pair) {
	const point = "standby-during-copy"
	active := s.awaitPaired(t, p)
	active.other.kill(t)
	check(t, s.exchangeOnce())
	active.setCrashPoint(t, point)
	active.other.start(t)
	s.awaitCrash(t, active, point)
	active.other.checkNoTakeover(t)
	active.start(t)
	s.awaitService(t, "restart", time.Now(), takeoverLimit)
}

// unreached returns the crash points in the source at which no host has died, except those of killedMatches.
func (s *suite) unreached() (points []string) {
	calls := run(s.t, "grep", "-rhoE", "--include=*.go", `Crash\("[a-z-]+"`, moduleRoot+"exchange", moduleRoot+"ledger")
	inMatches := strings.Fields(holderMatchPoints + " " + requesterMatchPoints)
	for call := range strings.Lines(calls) {
		if point := strings.Split(call, `"`)[1]; !s.reached[point] && !slices.Contains(inMatches, point) {
			points = append(points, point)
		}
	}
	slices.Sort(points)
	return points
}
