//go:build long && linux

package failover

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

const (
	// sickMemberLimit bounds the pause of departments whose active hosts are healthy.
	sickMemberLimit = 20 * time.Second
	// observeFor is longer than a wrong election or takeover would take to begin.
	observeFor = 12 * time.Second
	// bystander has no fault in any trial.
	bystander = demodata.Renshe
)

// A hostRole is what a host does when it falls sick.
type hostRole string

const (
	asLeader        hostRole = "leader"
	asFollower      hostRole = "follower"
	asWitness       hostRole = "witness" // cosigns, and does not vote
	asActive        hostRole = "active"
	asLeadingActive hostRole = "leading active"
	asStandby       hostRole = "standby"
)

// partialFaults tries every fault in every role, in an order that the seed draws.
func partialFaults(t *testing.T) {
	s := newSuite(t, startCluster(t, build(t), withKeyAgents))
	faults := allFaults()
	roles := []hostRole{asLeader, asFollower, asWitness, asActive, asLeadingActive, asStandby}
	s.underLoad(func() {
		for _, i := range s.random.Perm(len(faults) * len(roles)) {
			s.partialFault(faults[i/len(roles)], roles[i%len(roles)])
		}
		s.awaitHealthy(t)
		s.trial("shared key device", s.holder, s.sharedKeyDevice)
		s.awaitHealthy(t)
	})
}

// partialFault checks that exchanges go on while one host is sick, and that the host recovers without a restart.
func (s *suite) partialFault(f fault, role hostRole) {
	cause := fmt.Sprint(f.name, " as ", role)
	s.trial(cause, s.randomPair(), func(t *testing.T, p *pair) {
		s.awaitHealthy(t)
		sick := s.hostIn(t, p, role)
		leads := role == asLeader || role == asLeadingActive
		before := s.termAndActiveHosts(t)
		s.burst()
		f.inject(t, sick)
		since := time.Now()
		switch {
		case leads && f.sparesLeader:
			s.observe(t, cause, before)
			return
		case role == asActive || role == asLeadingActive:
			p.awaitReady(t, sick.other)
			s.awaitService(t, cause, since, takeoverLimit)
		case leads:
			wait.Until(t, "another voter leads", func() bool { return s.leader(t) != nil })
			s.awaitService(t, cause, since, sickMemberLimit)
		default:
			s.observe(t, cause, before)
		}
		s.checkReported(t, sick)
	})
}

// awaitHealthy waits until the previous trial's host has recovered.
func (s *suite) awaitHealthy(t *testing.T) {
	for _, p := range s.pairs() {
		p.awaitReady(t, s.awaitPaired(t, p))
	}
	for _, h := range []*host{s.observer, s.witness} {
		wait.Until(t, string(h.Dept)+" is ready", func() bool { return h.readyz(t) == http.StatusOK })
	}
}

func (h *host) readyz(t *testing.T) int {
	status, _, _ := h.cluster.Get(t.Context(), h.Dept, "/readyz") // 0 after an error
	return status
}

// hostIn moves the leadership until a host has the role. The roles of a pair's hosts are taken by p.
func (s *suite) hostIn(t *testing.T, p *pair, role hostRole) *host {
	switch role {
	case asLeader:
		for leader := s.leader(t); leader != nil; leader = s.leader(t) {
			s.switchHosts(t, leader)
			s.awaitPaired(t, leader)
		}
		return s.observer
	case asFollower:
		for s.leader(t) == nil {
			s.forceElection(t)
		}
		return s.observer
	case asWitness:
		return s.witness
	case asStandby:
		return s.awaitPaired(t, p).other
	}
	return s.awaitRole(t, p, role == asLeadingActive)
}

func (s *suite) termAndActiveHosts(t *testing.T) []string {
	list := []string{s.metric(t, bystander, "raft_term")}
	for _, p := range s.pairs() {
		list = append(list, s.metric(t, p.target.Load().Dept, "standby_active_host"))
	}
	return list
}

// observe records the slowest of a series of exchanges, during which neither the leader nor an active host may change.
func (s *suite) observe(t *testing.T, cause string, before []string) {
	var slowest time.Duration
	for end := time.Now().Add(observeFor); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		began := time.Now()
		check(t, s.exchangeOnce())
		slowest = max(slowest, time.Since(began))
	}
	s.recordPause(t, cause, slowest, sickMemberLimit)
	if after := s.termAndActiveHosts(t); !slices.Equal(before, after) {
		t.Errorf("the term and the active hosts changed from %v to %v", before, after)
	}
}

// checkReported checks that nobody counts on the sick host.
func (s *suite) checkReported(t *testing.T, sick *host) {
	wait.Until(t, "the sick host is not ready", func() bool { return sick.readyz(t) != http.StatusOK })
	switch sick {
	case s.observer, s.witness:
		wait.For(t, "status leaves the sick member out", func() error {
			status, err := admin.Status().Call(t.Context(), s.holder.target.Load().socket, admin.None{})
			if err == nil && (!status.Ready || status.Leader == sick.Dept) {
				return fmt.Errorf("leader %s, problems %q", status.Leader, status.Problems)
			}
			return expect("available witnesses", status.AvailableWitnesses, status.Witnesses-1, err)
		})
	default:
		wait.For(t, "the other host serves alone", func() error {
			status := must(sick.other.status(t))(t)
			if status.Redundant() || status.This.State != admin.HostActive || status.Other.State == admin.HostActive {
				return fmt.Errorf("%+v and %+v", status.This, status.Other)
			}
			return nil
		})
	}
}
