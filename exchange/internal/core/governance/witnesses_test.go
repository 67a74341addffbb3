package governance

import (
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

func TestNameWitnesses(t *testing.T) {
	s := Snapshot{Witnesses: &SnapshotWitnesses{Version: 9}}
	for i, dept := range []exchange.Dept{"aa", "bb", "cc", "dd", "ee"} {
		s.Members = append(s.Members, SnapshotMember{Department: dept, Active: true, Member: ledger.Member{Voter: i < 3}})
	}
	for names, want := range map[string]string{
		"dd cc bb aa": "", "": "nothing to sign", "aa bb cc": "at least 4", "aa bb dd ee": "cc is a voter",
		"aa bb cc zz": `"zz" is not a member`, "aa bb cc cc": "named twice",
	} {
		var depts []exchange.Dept
		for name := range strings.FieldsSeq(names) {
			depts = append(depts, exchange.Dept(name))
		}
		change, err := s.NameWitnesses(depts)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", names, err, want)
		}
		if named, _ := ledger.DecodeWitnesses(change.Content); err == nil && (len(named) != 4 || change.Replaces != 9) {
			t.Errorf("%q: names %v in place of version %d", names, named, change.Replaces)
		}
	}
}
