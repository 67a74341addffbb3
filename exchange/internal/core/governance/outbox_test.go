package governance

import (
	"crypto/rand"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// signedAhead returns an empty snapshot, and that snapshot after the admissions of two departments.
func signedAhead(t testing.TB) (before, after Snapshot, authority testKey) {
	t.Helper()
	key, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	authority = testKey{key}
	zero := strings.Repeat("00", gm.HashSize)
	before = Snapshot{Format: SnapshotFormat, Origin: "county.example/ledger", Seq: 7, Last: zero, Cert: zero}
	after = before
	for _, dept := range []exchange.Dept{"renshe", "weijian"} {
		member := ledger.Member{Name: string(dept), Raft: string(dept) + ":1", Peer: string(dept) + ":2"}
		order, err := after.Order(gm.Emmansun(), authority, time.Now(), after.Member(dept).Become(member))
		if err != nil {
			t.Fatal(err)
		}
		if after, err = after.After(gm.Emmansun(), order); err != nil {
			t.Fatal(err)
		}
	}
	return before, after, authority
}

func TestOrdersFollowEachOther(t *testing.T) {
	t.Parallel()
	before, after, authority := signedAhead(t)
	if after.Seq != 9 || len(after.Ahead()) != 2 || after.Member("weijian").Peer != "weijian:2" ||
		!after.Member("renshe").Active || len(before.Members) != 0 {
		t.Errorf("after two admissions: %+v; before: %+v", after, before)
	}
	if _, err := before.After(gm.Emmansun(), after.Ahead()[1]); !errors.Is(err, ErrNotNext) {
		t.Errorf("the second order without the first: %v", err)
	}
	withdrawal := ledger.FactChange{Type: ledger.FactMember, Key: "renshe", Action: ledger.Withdraw}
	if _, err := after.Order(gm.Emmansun(), authority, time.Now(), withdrawal); !errors.Is(err, ErrChangedTwice) {
		t.Errorf("a second change of one membership: %v", err)
	}
}

func TestUnsubmitted(t *testing.T) {
	t.Parallel()
	s, after, _ := signedAhead(t)
	box := Outbox{Orders: after.Ahead()}
	for seq, want := range map[uint64]int{6: 2, 7: 2, 8: 1, 9: 0, 10: 0} {
		s.Seq = seq
		if rest, err := s.Unsubmitted(box); err != nil || len(rest.Orders) != want {
			t.Errorf("at frame %d: %d orders are left, want %d: %v", seq, len(rest.Orders), want, err)
		}
	}
	s.Origin = "other.example/ledger"
	if _, err := s.Unsubmitted(box); !errors.Is(err, ErrOtherLedger) {
		t.Errorf("on another ledger: %v", err)
	}
}

func TestOutboxFile(t *testing.T) {
	t.Parallel()
	_, after, _ := signedAhead(t)
	single := after.Ahead()[0]
	if box, err := ReadOutbox(single); err != nil || !reflect.DeepEqual(box.Orders, [][]byte{single}) {
		t.Errorf("a single order: %v", err)
	}
	file, err := Outbox{Orders: after.Ahead()}.Encode()
	if err != nil {
		t.Fatal(err)
	}
	mailed := "\ufeff" + strings.ReplaceAll(string(file), "\n", "\r\n")
	if box, err := ReadOutbox([]byte(mailed)); err != nil || !reflect.DeepEqual(box.Orders, after.Ahead()) {
		t.Errorf("with a byte order mark and CRLF: %v", err)
	}
	for _, damaged := range []string{"", string(file[:len(file)/2]), string(single[:len(single)-1]),
		`{"format": "xinqiao-standing/1"}`, `{"format": "xinqiao-outbox/1", "orders": ["AAAA"]}`} {
		if _, err := ReadOutbox([]byte(damaged)); !errors.Is(err, ErrOrder) {
			t.Errorf("%.40q: %v", damaged, err)
		}
	}
}

func FuzzReadOutbox(f *testing.F) {
	before, after, _ := signedAhead(f)
	whole, _ := Outbox{Orders: after.Ahead()}.Encode()
	f.Add(whole)
	f.Add(after.Ahead()[0])
	f.Fuzz(func(t *testing.T, file []byte) {
		box, err := ReadOutbox(file)
		if err != nil {
			return
		}
		again, err := box.Encode()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := ReadOutbox(again); err != nil {
			t.Errorf("an outbox does not survive being written: %v", err)
		}
		rest, _ := before.Unsubmitted(box)
		for _, order := range rest.Orders {
			_, _ = before.After(gm.Emmansun(), order) // it must not panic
		}
	})
}
