//go:build long && linux

// Package failover breaks the hosts of two departments that have a standby, under load, and then checks that nothing
// acknowledged is lost. All nodes are "xinqiao serve" processes. Run it with "make failover".
//
// The seed chooses the order of the crash points and the pair for each trial. It does not fix the timing.
package failover

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

var (
	seed = flag.Uint64("failover.seed", 1, "seed of the trials")
	full = flag.Bool("failover.full", false, "run every trial and the control, and enforce the limits of the pauses")
)

const (
	moduleRoot = "../../../../"

	// Only the full run enforces these, because the short one shares its machine.
	takeoverLimit    = 30 * time.Second
	lostStandbyLimit = 5 * time.Second
)

// A suite runs trials one after the other on one cluster.
type suite struct {
	*load
	random  *rand.Rand
	pauses  map[string][]time.Duration // by cause
	reached map[string]bool            // by crash point
}

func newSuite(t *testing.T, c *cluster) *suite {
	return &suite{load: newLoad(t, c), random: rand.New(rand.NewPCG(*seed, 0)),
		pauses: map[string][]time.Duration{}, reached: map[string]bool{}}
}

func TestFailover(t *testing.T) {
	if !*full {
		s := newSuite(t, startCluster(t, build(t)))
		s.underLoad(s.runShort)
		return
	}
	t.Run("control", control)
	t.Run("losses", func(t *testing.T) {
		s := newSuite(t, startCluster(t, build(t)))
		s.underLoad(s.runAll)
	})
	t.Run("partial", partialFaults)
	t.Run("matches", killedMatches)
}

// underLoad runs trials, and then checks that nothing acknowledged is lost.
func (s *suite) underLoad(trials func()) {
	t := s.t
	t.Cleanup(s.workers.Wait)
	defer s.summarise()
	s.start()
	trials()
	s.stop()
	s.checkWrites(t)
	s.checkEntries(t)
	s.checkEvents(t)
	s.checkEvidence(t)
	s.checkForks(t)
	s.checkLogs(t)
}

func (s *suite) runShort() {
	points := strings.Fields(requesterPoints)
	point := points[s.random.IntN(len(points))]
	s.trial("crash at "+point, s.requester, func(t *testing.T, p *pair) {
		s.crashActive(t, p, s.awaitPaired(t, p), point)
	})
	s.trial("revocations", s.holder, s.revokeAndFailOver)
	s.trial("frozen active", s.requester, func(t *testing.T, p *pair) {
		check(t, s.freezeActive(t, p, s.awaitPaired(t, p)))
	})
	s.trial("switch", s.holder, s.switchHosts)
	s.trial("deaf standby", s.holder, s.deafStandby)
	s.trial("vote at standby", s.holder, s.voteAtStandby)
	s.trial("frozen holder", s.requester, s.freezeHolder)
	s.trial("emptied voter", s.holder, s.emptiedVoter)
	s.partialFault(closedPorts(), asLeader)
	s.partialFault(hungDisk(), asActive)
	s.awaitHealthy(s.t)
}

func (s *suite) runAll() {
	// bothWays runs a trial's two variants, one on each pair.
	bothWays := func(run func(p *pair, variant bool)) {
		p := s.randomPair()
		run(p, false)
		run(s.otherPair(p), true)
	}
	for _, p := range s.pairs() {
		s.awaitPaired(s.t, p)
		p.hosts[0].snapshot(s.t, activeCopy)
		s.trial("switch", p, s.switchHosts)
		s.trial("frozen standby", p, s.freezeStandby)
	}
	s.trial("deaf standby", s.holder, s.deafStandby)
	s.trial("vote at standby", s.holder, s.voteAtStandby)
	s.trial("frozen holder", s.requester, s.freezeHolder)
	s.trial("emptied voter", s.holder, s.emptiedVoter)
	s.trial("only standbys vote", s.requester, s.onlyStandbysVote)
	bothWays(func(p *pair, leads bool) {
		s.trial("frozen active as "+role(leads), p, func(t *testing.T, p *pair) {
			check(t, s.freezeActive(t, p, s.awaitRole(t, p, leads)))
		})
	})
	bothWays(func(p *pair, contested bool) {
		s.trial(fmt.Sprint("cut link contested=", contested), p, s.cutLink(contested))
	})
	s.trial("switch with slow requests", s.requester, s.switchWhileWaiting)
	s.trial("both killed", s.randomPair(), s.restartBoth(syscall.SIGKILL))
	s.trial("both restarted", s.randomPair(), s.restartBoth(syscall.SIGTERM))
	s.trial("interrupted copy", s.randomPair(), s.crashCopy)
	for i, point := range []string{"takeover-before-append", "takeover-after-append", "rows-alone", "feed-half"} {
		s.trial("interrupted takeover at "+point, s.pairs()[i%2], s.crashTakeover(point, i > 0))
	}
	s.trial("revocations", s.holder, s.revokeAndFailOver)
	for _, suffix := range []string{activeCopy, unpairedCopy} {
		bothWays(func(p *pair, late bool) {
			s.trial(fmt.Sprint("old copy", suffix, " late=", late), p, s.startOldCopy(suffix, late))
		})
	}
	s.runCrashes(s.crashes())
	s.trial("promotion", s.holder, s.promote)
	s.trial("switch after promotion", s.holder, s.switchHosts)
	s.t.Logf("crash points: %d reached; not reached: %s", len(s.reached), strings.Join(s.unreached(), ", "))
}

func (s *suite) randomPair() *pair { return s.pairs()[s.random.IntN(2)] }

// trial runs a subtest. Its failure ends the run, because the state of the hosts is then unknown.
func (s *suite) trial(name string, p *pair, run func(*testing.T, *pair)) {
	if !s.t.Run(name+" "+string(p.dept), func(t *testing.T) { run(t, p) }) {
		s.t.FailNow()
	}
}

// burst starts every workflow and returns at a random moment, so that the next fault meets requests in progress.
func (s *suite) burst() {
	s.urgent.Store(true)
	defer s.urgent.Store(false)
	time.Sleep(time.Duration(100+rand.N(400)) * time.Millisecond)
}

func (s *suite) awaitTakeover(t *testing.T, p *pair, standby *host, since time.Time) {
	p.awaitReady(t, standby)
	s.awaitService(t, "takeover", since, takeoverLimit)
}

// awaitService records the pause from a fault until a new consent and an exchange under it have succeeded.
func (s *suite) awaitService(t *testing.T, cause string, since time.Time, limit time.Duration) {
	check(t, s.exchangeOnce())
	s.recordPause(t, cause, time.Since(since), limit)
}

func (s *suite) recordPause(t *testing.T, cause string, pause, limit time.Duration) {
	pause = pause.Round(100 * time.Millisecond)
	s.pauses[cause] = append(s.pauses[cause], pause)
	t.Logf("%s: pause %v, recorded at %s", cause, pause, time.Now().Format(time.TimeOnly))
	if *full && pause > limit {
		s.t.Errorf("%s: the pause of %v exceeds %v", t.Name(), pause, limit)
	}
}

func (s *suite) summarise() {
	for _, cause := range slices.Sorted(maps.Keys(s.pauses)) {
		pauses := slices.Sorted(slices.Values(s.pauses[cause]))
		s.t.Logf("%-35s %3d times, median pause %v, longest %v", cause, len(pauses), pauses[len(pauses)/2],
			slices.Max(pauses))
	}
	s.locked(func() { s.t.Logf("seed %d; errors that callers retried: %v", *seed, s.retried) })
}
