package governance

import (
	"crypto/rand"
	"errors"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// TestProven: the authority signs upon the membership that it has signed last, or upon
// none. Whatever else a node tells is refused, here or, by the serial, by the ledger.
func TestProven(t *testing.T) {
	t.Parallel()
	const origin, dept = "city.gov.example/ledger", exchange.Dept("minzheng")
	key, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	authority := testKey{key}
	one, two := ledger.Member{Name: "one", Raft: "10.1.0.7:1"}, ledger.Member{Name: "two", Raft: "10.1.0.7:1"}
	signed := func(serial uint64, m ledger.Member) ledger.Signed {
		return authority.told(t, origin, exchange.Authority, ledger.FactChange{Type: ledger.FactMember, Key: string(dept), Action: ledger.Set, Serial: serial,
			Replaces: serial - 1, Content: canon.MustMarshal(m)})
	}
	withdrawal := authority.told(t, origin, exchange.Authority, ledger.FactChange{Type: ledger.FactMember, Key: string(dept), Action: ledger.Withdraw})
	for _, c := range []struct {
		what   string
		told   SnapshotMember
		proofs []ledger.Signed
		serial uint64 // of the change that is signed, 0 when none is
	}{
		{"as it is", SnapshotMember{Member: two, Active: true, Version: 9, Serial: 2}, []ledger.Signed{signed(2, two)}, 3},
		{"the one before: the ledger has had its next serial", SnapshotMember{Member: one, Active: true, Version: 9, Serial: 1}, []ledger.Signed{signed(1, one)}, 2},
		{"the one before under the serial of now", SnapshotMember{Member: one, Active: true, Version: 9, Serial: 2}, []ledger.Signed{signed(1, one), signed(2, two)}, 0},
		{"never signed", SnapshotMember{Member: two, Active: true, Version: 9, Serial: 1}, []ledger.Signed{signed(1, one)}, 0},
		{"active and nowhere", SnapshotMember{Member: two, Active: true}, nil, 0},
		{"never a member", SnapshotMember{}, nil, 1},
		{"never a member, and yet with a name", SnapshotMember{Member: two}, nil, 0},
		{"called withdrawn", SnapshotMember{Member: two, Version: 9, Serial: 2}, []ledger.Signed{signed(2, two), withdrawal}, 0},
		{"called withdrawn, with nothing left", SnapshotMember{Version: 9, Serial: 2}, []ledger.Signed{withdrawal}, 0},
	} {
		c.told.Department = dept
		s := Snapshot{Origin: origin, Members: []SnapshotMember{c.told}, Signed: c.proofs}
		change := s.Member(dept).Become(two)
		err := s.Proven(gm.Emmansun(), []gm.PublicKey{authority.Public()}, []ledger.FactChange{change})
		if c.serial == 0 != errors.Is(err, ErrUnproven) || err == nil && change.Serial != c.serial {
			t.Errorf("%s: %v, serial %d", c.what, err, change.Serial)
		}
		err = s.Readmit(dept)
		if may := !c.told.Active && c.told.Version > 0; may != (err == nil) {
			t.Errorf("%s: admitted anew: %v", c.what, err)
		} else if may && (!s.Member(dept).admits() || s.Member(dept).Become(one).Serial != 3) {
			t.Errorf("%s: admitted anew as %+v", c.what, s.Member(dept))
		}
	}
}
