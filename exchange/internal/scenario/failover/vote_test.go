//go:build long && linux

package failover

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/testkit/wait"
)

// restart stops hosts together, and starts them in order.
func (s *suite) restart(t *testing.T, sig syscall.Signal, hosts ...*host) {
	s.burst()
	for _, h := range hosts {
		h.signal(t, sig)
	}
	for _, h := range hosts {
		h.awaitExit(t)
		h.start(t)
	}
}

// strandVotes stops the observer and restarts the pairs' active hosts. It returns them, now standbys with a vote.
func (s *suite) strandVotes(t *testing.T, pairs ...*pair) (voters []*host) {
	s.awaitHealthy(t)
	for _, p := range pairs {
		voters = append(voters, s.awaitPaired(t, p))
	}
	s.observer.kill(t)
	for i, voter := range voters {
		s.restart(t, syscall.SIGTERM, voter)
		s.awaitTakeover(t, pairs[i], voter.other, time.Now())
		voter.awaitState(t, admin.HostStandby)
	}
	return voters
}

// restoreObserver starts the observer, and lets the cases finish that have waited for its records.
func (s *suite) restoreObserver(t *testing.T) {
	s.observer.start(t)
	s.awaitHealthy(t)
	s.stop()
	s.start()
}

// voteAtStandby restarts a standby whose vote the quorum needs: from its own disk, and then from an old copy.
func (s *suite) voteAtStandby(t *testing.T, p *pair) {
	const oldCopy = ".voting"
	voter := s.strandVotes(t, p)[0]
	logged := len(voter.log(t))
	s.awaitVoteShown(t, p, voter, 2)
	voter.snapshot(t, oldCopy)
	s.restart(t, syscall.SIGKILL, voter)
	s.awaitService(t, "restart of a needed voter", time.Now(), takeoverLimit)

	voter.other.kill(t) // the proof needs no word from it
	voter.kill(t)
	s.awaitVoteShown(t, p, voter, 1)
	voter.start(t)
	voter.awaitState(t, admin.HostIncomplete) // it has heard a leader
	voter.other.start(t)
	s.awaitService(t, "restart of a needed voter", time.Now(), takeoverLimit)
	if log := voter.log(t)[logged:]; strings.Contains(log, "rolled back") || strings.Contains(log, "node rejoins") {
		t.Errorf("an intact host was taken for rolled back:\n%s", log)
	}

	size := must(s.witness.clusterStatus(t))(t).Entries
	wait.Until(t, "a checkpoint is newer than the copy", func() bool {
		return must(s.witness.clusterStatus(t))(t).Cosigned >= size
	})
	voter.kill(t)
	voter.loseDisk(t)
	check(t, os.Rename(voter.dir+oldCopy, voter.dir))
	s.checkNoVote(t, voter, voter.start)
	if *full {
		voter.kill(t)
		voter.loseDisk(t)
		s.checkNoVote(t, voter, voter.replace)
	}
	s.restoreObserver(t)
}

// checkNoVote starts a host that has forgotten entries, which must say so and elect nobody.
func (s *suite) checkNoVote(t *testing.T, h *host, start func(*testing.T)) {
	s.checkNoElection(t, func() {
		start(t)
		wait.Until(t, "the host says why it cannot vote", func() bool {
			status, _ := h.status(t) // fails until it listens
			return strings.Contains(status.This.Problem, "cannot vote")
		})
	})
}

// checkNoElection calls start once there is no leader, and then watches for longer than an election takes.
func (s *suite) checkNoElection(t *testing.T, start func()) {
	leaderless := func() bool { return must(s.witness.clusterStatus(t))(t).Leader == "" }
	wait.Until(t, "the leader has stepped down", leaderless)
	start()
	for end := time.Now().Add(4 * time.Second); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		if !leaderless() {
			t.Fatal("a host that has forgotten entries has elected a leader")
		}
	}
}

func (h *host) clusterStatus(t *testing.T) (admin.ClusterStatus, error) {
	return admin.Status().Call(t.Context(), h.socket, admin.None{})
}

// awaitVoteShown asks another department, which never calls the standby otherwise.
func (s *suite) awaitVoteShown(t *testing.T, p *pair, voter *host, reachable int) {
	wait.For(t, "status shows the standby's vote", func() error {
		status := must(s.witness.clusterStatus(t))(t)
		i := slices.IndexFunc(status.Members, func(m admin.MemberStatus) bool { return m.Department == p.dept })
		vote := status.Members[i].Vote
		if !vote.Standby || p.hosts[vote.Host-1] != voter || status.ReachableVoters != reachable {
			return fmt.Errorf("%+v, %d voters reachable", vote, status.ReachableVoters)
		}
		return nil
	})
}

// onlyStandbysVote leaves no active host that could be elected.
func (s *suite) onlyStandbysVote(t *testing.T, p *pair) {
	voters := s.strandVotes(t, p, s.otherPair(p))
	s.restart(t, syscall.SIGKILL, voters[0], voters[1].other, voters[1], voters[0].other)
	s.awaitService(t, "restart of a needed voter", time.Now(), takeoverLimit)
	s.restoreObserver(t)
}

// deafStandby closes a standby's Raft port. It still gets every write, but could not take over.
func (s *suite) deafStandby(t *testing.T, p *pair) {
	s.awaitPaired(t, p).other.raftPort.close(t)
	for _, h := range p.hosts {
		wait.Until(t, string(h.Dept)+" reports no redundancy", func() bool {
			status := must(h.status(t))(t)
			named := strings.Contains(status.This.Problem+status.Other.Problem, "Raft port")
			return named && status.Paired && !status.Redundant() && s.metric(t, h.Dept, "standby_paired") == "0"
		})
	}
}

// sharedKeyDevice silences both hosts' key agents. A takeover would help nobody.
func (s *suite) sharedKeyDevice(t *testing.T, p *pair) {
	s.awaitHealthy(t)
	active := s.awaitPaired(t, p)
	for _, sig := range []syscall.Signal{syscall.SIGSTOP, syscall.SIGCONT} {
		for _, h := range []*host{active.other, active} {
			check(t, h.agent.Signal(sig))
		}
		for end := time.Now().Add(observeFor); time.Now().Before(end); time.Sleep(time.Second) {
			if s.metric(t, active.other.Dept, "standby_active") == "1" {
				t.Fatal("the standby has taken over")
			}
		}
	}
	check(t, s.exchangeOnce())
}
