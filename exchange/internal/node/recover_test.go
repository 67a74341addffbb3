package node_test

import (
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/node"
	"xinqiao/ledger"
)

// standingOf is a five-voter ledger's standing as dept gives it.
func standingOf(dept exchange.Dept, change func(*node.StandingNode)) node.Standing {
	s := node.Standing{Origin: "a/ledger", Seq: 3, Node: node.StandingNode{Department: dept, Size: 100, Root: strings.Repeat("ab", 32), Term: 4, Index: 40}}
	for _, d := range []exchange.Dept{demo.Gongan, demo.Minzheng, demo.Zhujian, demo.Renshe, demo.Shuiwu} {
		s.Members = append(s.Members, node.StandingMember{Department: d, Member: ledger.Member{Name: "n", Voter: true}, Active: true, Version: 7, CertActive: true, Vote: node.Votes})
	}
	s.Members = append(s.Members, node.StandingMember{Department: demo.Weijian, Member: ledger.Member{Name: "n"}, Active: true, Version: 8, Vote: node.Replicates})
	change(&s.Node)
	return s
}

// TestRecoveryChooses: of the nodes that are left the one with the most recent log
// goes on, from the longest ledger that any of them has verified; and nothing is
// signed where a majority is left or somebody was overlooked.
func TestRecoveryChooses(t *testing.T) {
	t.Parallel()
	same := func(*node.StandingNode) {}
	lost := func(d ...exchange.Dept) node.Lost { return node.Lost{Voters: d, Reason: "a fire"} }
	three := lost(demo.Zhujian, demo.Renshe, demo.Shuiwu)
	for _, c := range []struct {
		what            string
		gongan, minzhen func(*node.StandingNode)
		want            exchange.Dept
		size            uint64
	}{
		{"a longer log", same, func(n *node.StandingNode) { n.Index++ }, demo.Minzheng, 100},
		{"a later term", func(n *node.StandingNode) { n.Term, n.Index = 5, 1 }, func(n *node.StandingNode) { n.Index++ }, demo.Gongan, 100},
		{"who has verified more is who it is compared with", func(n *node.StandingNode) { n.Size, n.Root = 101, strings.Repeat("cd", 32) }, func(n *node.StandingNode) { n.Index++ }, demo.Minzheng, 101},
	} {
		s, changes, err := node.RecoveryOf([]node.Standing{standingOf(demo.Gongan, c.gongan), standingOf(demo.Minzheng, c.minzhen)}, three)
		if err != nil {
			t.Fatalf("%s: %v", c.what, err)
		}
		r, err := ledger.DecodeRecovery(changes[0].Content)
		if err != nil || r.Node != c.want || s.Node.Department != c.want || r.Size != c.size || r.Index != s.Node.Index || r.Term != s.Node.Term {
			t.Errorf("%s: %+v, %v", c.what, r, err)
		}
		if want := map[uint64]byte{100: 0xab, 101: 0xcd}[c.size]; r.Root[0] != want {
			t.Errorf("%s: root %s", c.what, hex.EncodeToString(r.Root[:]))
		}
		var taken []string
		for _, change := range changes[1:] {
			m, err := ledger.DecodeMember(change.Content)
			if err != nil || m.Voter || change.Type != ledger.FactMember || change.Replaces != 7 {
				t.Errorf("%s: %+v, %v", c.what, change, err)
			}
			taken = append(taken, change.Key)
		}
		if !slices.Equal(taken, []string{"renshe", "shuiwu", "zhujian"}) {
			t.Errorf("%s: votes of %v are taken", c.what, taken)
		}
	}
	withdrawn := three
	withdrawn.Withdraw = true
	if _, changes, err := node.RecoveryOf([]node.Standing{standingOf(demo.Gongan, same), standingOf(demo.Minzheng, same)}, withdrawn); err != nil || len(changes) != 4 || changes[3].Action != ledger.Withdraw {
		t.Errorf("withdrawn: %+v, %v", changes, err)
	}

	both := []node.Standing{standingOf(demo.Gongan, same), standingOf(demo.Minzheng, same)}
	other := standingOf(demo.Minzheng, same)
	other.Origin = "b/ledger"
	for _, c := range []struct {
		what      string
		standings []node.Standing
		lost      node.Lost
		kind      error
	}{
		{"nobody is left", nil, three, nil},
		{"a majority is left", append(both, standingOf(demo.Zhujian, same)), lost(demo.Renshe, demo.Shuiwu), node.ErrNotLost},
		{"one is overlooked", both, lost(demo.Zhujian, demo.Renshe), node.ErrNotLost},
		{"one is lost and has told", append(both, standingOf(demo.Zhujian, same)), three, node.ErrNotLost},
		{"one told twice", append(both, both[0]), three, node.ErrNotLost},
		{"one that never voted is lost", both, lost(demo.Zhujian, demo.Renshe, demo.Shuiwu, demo.Weijian), node.ErrNotLost},
		{"one that is unknown is lost", both, lost(demo.Zhujian, demo.Renshe, demo.Shuiwu, "huanbao"), node.ErrNotLost},
		{"a leader is known", []node.Standing{both[0], standingOf(demo.Minzheng, func(n *node.StandingNode) { n.Leader = demo.Shuiwu })}, three, node.ErrNotLost},
		{"two ledgers", []node.Standing{both[0], other}, three, node.ErrRecovery},
		{"a standing without a node", []node.Standing{both[0], standingOf("", same)}, three, nil},
		{"no reason", both, node.Lost{Voters: three.Voters}, ledger.ErrFormat},
	} {
		if _, _, err := node.RecoveryOf(c.standings, c.lost); err == nil || c.kind != nil && !errors.Is(err, c.kind) {
			t.Errorf("%s: %v", c.what, err)
		}
	}
}
