package node_test

import (
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger"
)

// standingOf is a five-voter ledger's snapshot as dept gives it.
func standingOf(dept exchange.Dept, change func(*governance.SnapshotNode)) governance.Snapshot {
	s := governance.Snapshot{Origin: "a/ledger", Seq: 3, Node: governance.SnapshotNode{Department: dept, Size: 100, Root: strings.Repeat("ab", 32), Term: 4, Index: 40}}
	for _, d := range []exchange.Dept{demodata.Gongan, demodata.Minzheng, demodata.Zhujian, demodata.Renshe,
		demodata.Shuiwu} {
		s.Members = append(s.Members, governance.SnapshotMember{Department: d, Member: ledger.Member{Name: "n", Voter: true}, Active: true, Version: 7, CertActive: true, Vote: governance.Votes})
	}
	s.Members = append(s.Members, governance.SnapshotMember{Department: demodata.Weijian, Member: ledger.Member{Name: "n"}, Active: true, Version: 8, Vote: governance.Replicates})
	change(&s.Node)
	return s
}

// TestRecoveryChooses: of the nodes that are left the one with the most recent log
// goes on, from the longest ledger that any of them has verified; and nothing is
// signed where a majority is left or somebody was overlooked.
func TestRecoveryChooses(t *testing.T) {
	t.Parallel()
	same := func(*governance.SnapshotNode) {}
	lost := func(d ...exchange.Dept) governance.Lost { return governance.Lost{Voters: d, Reason: "a fire"} }
	three := lost(demodata.Zhujian, demodata.Renshe, demodata.Shuiwu)
	for _, c := range []struct {
		what            string
		gongan, minzhen func(*governance.SnapshotNode)
		want            exchange.Dept
		size            uint64
	}{
		{"a longer log", same, func(n *governance.SnapshotNode) { n.Index++ }, demodata.Minzheng, 100},
		{"a later term", func(n *governance.SnapshotNode) { n.Term, n.Index = 5, 1 }, func(n *governance.SnapshotNode) { n.Index++ }, demodata.Gongan, 100},
		{"who has verified more is who it is compared with", func(n *governance.SnapshotNode) { n.Size, n.Root = 101, strings.Repeat("cd", 32) }, func(n *governance.SnapshotNode) { n.Index++ }, demodata.Minzheng, 101},
	} {
		s, changes, err := governance.RecoveryOf([]governance.Snapshot{standingOf(demodata.Gongan, c.gongan), standingOf(demodata.Minzheng, c.minzhen)}, three)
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
	if _, changes, err := governance.RecoveryOf([]governance.Snapshot{standingOf(demodata.Gongan, same), standingOf(demodata.Minzheng, same)}, withdrawn); err != nil || len(changes) != 4 || changes[3].Action != ledger.Withdraw {
		t.Errorf("withdrawn: %+v, %v", changes, err)
	}

	both := []governance.Snapshot{standingOf(demodata.Gongan, same), standingOf(demodata.Minzheng, same)}
	other := standingOf(demodata.Minzheng, same)
	other.Origin = "b/ledger"
	for _, c := range []struct {
		what      string
		snapshots []governance.Snapshot
		lost      governance.Lost
		kind      error
	}{
		{"nobody is left", nil, three, nil},
		{"a majority is left", append(both, standingOf(demodata.Zhujian, same)), lost(demodata.Renshe, demodata.Shuiwu), governance.ErrNotLost},
		{"one is overlooked", both, lost(demodata.Zhujian, demodata.Renshe), governance.ErrNotLost},
		{"one is lost and has told", append(both, standingOf(demodata.Zhujian, same)), three, governance.ErrNotLost},
		{"one told twice", append(both, both[0]), three, governance.ErrNotLost},
		{"one that never voted is lost", both, lost(demodata.Zhujian, demodata.Renshe, demodata.Shuiwu, demodata.Weijian), governance.ErrNotLost},
		{"one that is unknown is lost", both, lost(demodata.Zhujian, demodata.Renshe, demodata.Shuiwu, "huanbao"),
			governance.ErrNotLost},
		{"a leader is known", []governance.Snapshot{both[0], standingOf(demodata.Minzheng,
			func(n *governance.SnapshotNode) { n.Leader = demodata.Shuiwu })}, three, governance.ErrNotLost},
		{"two ledgers", []governance.Snapshot{both[0], other}, three, governance.ErrRecovery},
		{"a standing without a node", []governance.Snapshot{both[0], standingOf("", same)}, three, nil},
		{"no reason", both, governance.Lost{Voters: three.Voters}, ledger.ErrFormat},
	} {
		if _, _, err := governance.RecoveryOf(c.snapshots, c.lost); err == nil || c.kind != nil &&
			!errors.Is(err, c.kind) {
			t.Errorf("%s: %v", c.what, err)
		}
	}
}
