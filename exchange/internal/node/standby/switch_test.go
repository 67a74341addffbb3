package standby

import (
	"testing"

	"xinqiao/exchange/internal/admin"
)

func TestSwitchNeedsAQuorumOfOtherVoters(t *testing.T) {
	t.Parallel()
	type members = []admin.MemberStatus
	healthy := admin.MemberStatus{Voter: true, Reachable: true}
	down := admin.MemberStatus{Voter: true}
	sickStandby := admin.HostVote{Standby: true, Fault: "disk"}
	for _, c := range []struct {
		name   string
		others members
		want   bool
	}{
		{"the only voter", nil, false},
		{"two voters and a replica", members{healthy, {Reachable: true}}, false},
		{"three voters", members{healthy, healthy}, true},
		{"one of three down", members{healthy, down}, false},
		{"one sick", members{healthy, {Voter: true, Reachable: true, Fault: "disk"}}, false},
		{"one halted", members{healthy, {Voter: true, Reachable: true, Halted: true}}, false},
		{"a healthy standby votes", members{healthy, {Voter: true, Vote: admin.HostVote{Standby: true}}}, true},
		{"a sick standby votes", members{healthy, {Voter: true, Reachable: true, Vote: sickStandby}}, false},
		{"one of four down", members{healthy, healthy, down}, false},
		{"one of five down", members{healthy, healthy, healthy, down}, true},
	} {
		for _, hasVote := range []bool{true, false} {
			self := admin.MemberStatus{Department: "self", Voter: hasVote, Reachable: true}
			cluster := admin.ClusterStatus{Department: "self", Members: append(members{self}, c.others...)}
			if got := othersHaveQuorum(cluster); got != c.want {
				t.Errorf("%s, own vote in place %t: got %t, want %t", c.name, hasVote, got, c.want)
			}
		}
	}
}
