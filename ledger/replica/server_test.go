package replica

import (
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// servers parses IDs, of which those with a leading plus vote.
func servers(text string) (list []Peer) {
	for field := range strings.FieldsSeq(text) {
		id, voter := strings.CutPrefix(field, "+")
		list = append(list, Peer{Dept: exchange.Dept(id), Addr: id + ":1", Voter: voter})
	}
	return list
}

func TestVoteMovesBetweenHosts(t *testing.T) {
	t.Parallel()
	members := servers("+aa +bb cc +cc/2")
	for name, c := range map[string]struct {
		conf           string
		leader         exchange.Dept
		behind, silent []exchange.Dept
		want           string
		unsigned       int
	}{
		"the old vote goes first":  {conf: "+aa +bb +cc cc/2", want: "demote cc"},
		"then the new one comes":   {conf: "+aa +bb cc cc/2", want: "promote cc/2"},
		"not before it cosigns":    {conf: "+aa +bb cc cc/2", behind: []exchange.Dept{"cc"}},
		"not at the quorum's cost": {conf: "+aa +bb +cc cc/2", silent: []exchange.Dept{"bb"}},
		"a standby does not lead": {conf: "+aa +bb +cc cc/2", silent: []exchange.Dept{"bb"}, leader: "cc",
			want: "transfer aa"},
		"nor before it can be given": {conf: "+aa +bb +cc cc/2", behind: []exchange.Dept{"cc"}},
		"nor for a silent host":      {conf: "+aa +bb +cc cc/2", silent: []exchange.Dept{"cc/2"}},
		"two votes are not allowed":  {conf: "+aa +bb +cc +cc/2", want: "demote cc", unsigned: 1},
	} {
		known := circleOf(c.behind, c.silent)
		known.self = c.leader
		got := nextChange(servers(c.conf), members, known)
		if strings.TrimSpace(got.what+" "+string(got.peer.Dept)) != c.want {
			t.Errorf("%s: got %+v, want %q", name, got, c.want)
		}
		if got := unsigned(servers(c.conf), members); len(got) != c.unsigned {
			t.Errorf("%s: unsigned voters %v", name, got)
		}
	}
}

func TestOnlyStandbysVote(t *testing.T) {
	t.Parallel()
	members := servers("+aa bb +bb/2 cc +cc/2")
	for _, c := range []struct {
		conf   string
		leader exchange.Dept
		silent []exchange.Dept // besides aa
		want   string
	}{
		{"+aa +bb bb/2 +cc cc/2", "cc", nil, "promote cc/2"},
		{"+aa +bb bb/2 +cc +cc/2", "cc", nil, "transfer cc/2"},
		{"+aa +bb bb/2 +cc +cc/2", "cc/2", nil, "demote cc"},
		{"+aa +bb bb/2 cc +cc/2", "cc/2", nil, ""},
		{"+aa +bb bb/2 +cc cc/2", "cc", []exchange.Dept{"bb"}, ""},
		{"+aa +bb bb/2 +cc cc/2", "cc", []exchange.Dept{"cc/2"}, "transfer bb"},
		{"+aa +bb bb/2 +cc cc/2", "cc", []exchange.Dept{"cc/2", "bb/2"}, ""},
	} {
		known := circleOf(nil, append(c.silent, "aa"))
		known.self = c.leader
		got := nextChange(servers(c.conf), members, known)
		if strings.TrimSpace(got.what+" "+string(got.peer.Dept)) != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestDepartmentSpeaksForItsTwoHostsOnly(t *testing.T) {
	t.Parallel()
	for id, want := range map[string]bool{"aa": true, "aa/2": true, "aa/3": false, "aa/2/2": false, "bb/2": false} {
		err := acceptable("aa", &raft.RequestVoteRequest{RPCHeader: raft.RPCHeader{ID: []byte(id)}})
		if (err == nil) != want {
			t.Errorf("%s: %v", id, err)
		}
	}
}
