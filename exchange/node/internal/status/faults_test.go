package status

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/node/internal/health"
	"xinqiao/exchange/peer"
)

func TestVictimsAreNotNamed(t *testing.T) {
	t.Parallel()
	const unreachable = "unreachable"
	for name, c := range map[string]struct {
		faults [3]health.Fault // of aa, which leads, bb and cc
		want   string
	}{
		"the leader's disk hangs": {[3]health.Fault{health.Disk, health.LeaderLink, health.Stalled},
			"the disk of aa hangs, fails or is very slow"},
		"the leader only dials out": {[3]health.Fault{unreachable, health.LeaderLink, health.LeaderLink},
			"the voters cannot connect to the peer port of aa, aa:7444"},
		"one link is broken": {[3]health.Fault{unreachable, health.LeaderLink, ""},
			"the link between bb and the leader, aa at aa:7444, does not work"},
		"the leader waits for the last follower": {[3]health.Fault{health.Stalled, unreachable, health.Disk},
			"the disk of cc hangs, fails or is very slow"},
		"a follower stalls": {[3]health.Fault{"", "", health.Stalled},
			"the node of cc does not replicate or cosign; check its disk and log"},
	} {
		d := diagnosis{leader: "aa"}
		for i, dept := range []exchange.Dept{"aa", "bb", "cc"} {
			m := admin.MemberStatus{Department: dept, Voter: true, Peer: string(dept) + ":7444", Lag: new(uint64(0))}
			if c.faults[i] != unreachable {
				m.Reachable = true
				m.Fault = string(c.faults[i])
			}
			d.members = append(d.members, m)
		}
		sick := slices.DeleteFunc(d.describe(), func(m admin.MemberStatus) bool { return m.Fault == "" })
		if len(sick) != 1 || sick[0].Problem != c.want || string(healthOf(sick[0])) != sick[0].Fault {
			t.Errorf("%s: got %+v, want only %q, in the console too", name, sick, c.want)
		}
	}
}

func TestUnreportedFaults(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		leader             exchange.Dept
		lag, progress      uint64
		hasLeader, cosigns bool
		want               health.Fault
	}{
		"idle":                {"aa", 0, 0, true, true, ""},
		"behind under load":   {"aa", 9, 1, true, true, ""},
		"stuck":               {"aa", 9, 0, true, true, health.Stalled},
		"does not cosign":     {"aa", 0, 1, true, false, health.Stalled},
		"knows no leader":     {"", 0, 0, true, true, health.RaftPort},
		"nobody has a leader": {"", 9, 0, false, true, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := symptoms{of: map[exchange.Dept]symptom{}}
			m := admin.MemberStatus{Department: "bb", Reachable: true, Lag: &c.lag}
			r := response{Status: peer.Status{Leader: c.leader, Verified: 50}}
			first := s.observe(m, r, c.hasLeader, c.cosigns)
			time.Sleep(symptomLasts)
			r.Verified += c.progress
			if got := s.observe(m, r, c.hasLeader, c.cosigns); first != "" || got != c.want {
				t.Errorf("%s: got %q and then %q, want none and then %q", name, first, got, c.want)
			}
		})
	}
}
