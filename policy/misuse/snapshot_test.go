package misuse_test

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/calendar"
	"xinqiao/policy/misuse"
)

func newEngine() *misuse.Engine { return misuse.New(misuse.Thresholds{}, calendar.Shipped()) }

// randomEvents returns bursts of events from small pools of values, over about a year.
func randomEvents(n int) (events []misuse.Event) {
	r, at := rand.New(rand.NewPCG(1, 0)), firstDay()
	name := func(pool int) string { return fmt.Sprint("name-", r.IntN(1+r.IntN(pool))) }
	for i := range n {
		if at = at.Add(time.Duration(r.IntN(20)) * time.Second); r.IntN(12) == 0 {
			at = at.Add(time.Duration(r.IntN(36*60)) * time.Minute)
		}
		events = append(events, misuse.Event{Row: uint64(i), Time: at, Subject: r.Uint64N(30), Revealed: r.IntN(8),
			Actor: misuse.Actor{Dept: "zhujian", Name: name(12), Officer: r.IntN(20) == 0},
			Item:  exchange.Item(name(3)), Case: exchange.Case(name(40)), Outcome: exchange.Outcome(1 + r.IntN(3)),
			Role: misuse.CaseRole(r.IntN(4)), Relation: misuse.Relation(r.IntN(60) / 19 * r.IntN(2)), System: name(2),
			Watched: r.IntN(50) == 0, Withdrawn: r.IntN(10) == 0,
			Basis: misuse.Basis{ID: name(9), Kind: misuse.BasisKind(r.IntN(4)),
				Witnesses: [2]string{name(4), name(14)}}})
	}
	return events
}

func TestRestoredEngineFindsTheSame(t *testing.T) {
	t.Parallel()
	steady, restarted, findings := newEngine(), newEngine(), 0
	for i, e := range randomEvents(5000) {
		if i%101 == 0 {
			snapshot := restarted.Snapshot()
			restarted = newEngine()
			if err := restarted.Restore(snapshot); err != nil {
				t.Fatal(err)
			}
		}
		want, got := steady.Observe(e), restarted.Observe(e)
		if findings += len(want); !reflect.DeepEqual(want, got) {
			t.Fatalf("event %d: found %v, want %v", i, got, want)
		}
	}
	if findings == 0 {
		t.Error("the traffic has no findings")
	}
}

// The snapshot has three cases about one person, and then eight people in one case.
func TestSnapshotOfVersion1(t *testing.T) {
	text, err := os.ReadFile("testdata/snapshot-1.hex")
	snapshot, malformed := hex.AppendDecode(nil, bytes.TrimSpace(text))
	d := newDesk(misuse.Thresholds{}).at("2026-03-04 10:00")
	if err := errors.Join(err, malformed, d.Restore(snapshot), d.Restore(d.Snapshot())); err != nil {
		t.Fatal(err)
	}
	d.rows = 11
	d.read(1, 0, onePerson, oneCase)
	if want := "12: case-subjects 9/9, repeat-subject 4/4"; d.String() != want {
		t.Errorf("got %q, want %q", d, want)
	}
}

func TestSnapshotAfterErasure(t *testing.T) {
	t.Parallel()
	g, at := newEngine(), firstDay().Add(10*time.Hour)
	const subject = 0x1122334455667788
	g.Observe(misuse.Event{Row: 1, Time: at.Add(-time.Minute), Actor: misuse.Actor{Name: "regular"}})
	g.Observe(misuse.Event{Row: 2, Time: at, Actor: misuse.Actor{Name: "regular"}, Subject: subject})
	g.Observe(misuse.Event{Row: 3, Time: at, Actor: misuse.Actor{Name: "only-once"}, Subject: subject,
		Role: misuse.NoCase})
	before := g.Snapshot()
	g.Erase(map[uint64]time.Time{2: at, 3: at})
	for name, trace := range map[string][]byte{"operator": []byte("only-once"),
		"subject": binary.AppendUvarint(nil, subject), "time": binary.AppendUvarint(nil, uint64(at.UnixMilli()))} {
		if !bytes.Contains(before, trace) || bytes.Contains(g.Snapshot(), trace) {
			t.Errorf("the %s was never in the snapshot, or still is", name)
		}
	}
}

func FuzzRestore(f *testing.F) {
	g, e := newEngine(), misuse.Event{Row: 1, Time: firstDay(), Actor: misuse.Actor{Name: "op"}}
	g.Observe(e)
	f.Add(g.Snapshot())
	f.Fuzz(func(_ *testing.T, snapshot []byte) {
		if g := newEngine(); g.Restore(snapshot) == nil {
			g.Observe(e)
		}
	})
}
