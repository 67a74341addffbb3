package status

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/health"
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
		reachable, hasLeader, cosigns bool
		want                          health.Fault
	}{
		"cosigns":             {true, true, true, ""},
		"does not cosign":     {true, true, false, health.Stalled},
		"unreachable":         {false, true, false, ""},
		"nobody has a leader": {true, false, false, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := symptoms{since: map[exchange.Dept]time.Time{}}
			m := admin.MemberStatus{Department: "bb", Reachable: c.reachable}
			first := s.observe(m, c.hasLeader, c.cosigns)
			time.Sleep(symptomLasts)
			if got := s.observe(m, c.hasLeader, c.cosigns); first != "" || got != c.want {
				t.Errorf("%s: got %q and then %q, want none and then %q", name, first, got, c.want)
			}
		})
	}
}
