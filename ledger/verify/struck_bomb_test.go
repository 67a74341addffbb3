package verify

import (
	"bytes"
	"io"
	"runtime"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
)

// TestNamingAllStrikesGathersNothing: a roster of which many people were struck, one by one, is proven back to who
// was on it. A holder may name each of those strikes in a detail, and each leads back through all before it. Not parallel: it
// counts what is allocated.
func TestNamingAllStrikesGathersNothing(t *testing.T) {
	const strikes = 3072 // the ledger takes no more of one department
	var file bytes.Buffer
	facts := make([]ledger.Recorded, 1+strikes)
	cache := newFactCache(&verifier{engines: [2]gm.Engine{engine, engine}}, 0)
	body := ledger.Body{}
	for i := range facts {
		index := uint64(i)
		c := ledger.FactChange{Type: ledger.FactRoster, Key: "zhujian", Action: ledger.Set}
		if i > 0 {
			c.Action, c.Content, c.Replaces = ledger.Strike, make([]byte, gm.HashSize), index
			body.Beside = append(body.Beside, ledger.Named{Type: c.Type, Key: c.Key, Version: index + 1})
		}
		facts[i] = ledger.Recorded{Index: index, Leaf: ledger.Leaf{Result: ledger.Committed}, Entry: ledger.Entry{Author: "zhujian", Fact: &c}}
		raw := factLeaf(t, c)
		cache.add(shelve(index, &c, merkle.LeafHash(engine, raw), int64(file.Len())))
		if err := writePart(&file, Part{Leaf: raw}); err != nil {
			t.Fatal(err)
		}
	}
	cache.parts = map[string]*io.SectionReader{fileRange: io.NewSectionReader(bytes.NewReader(file.Bytes()), 0, int64(file.Len()))}
	a := &ledger.Access{Holder: "minzheng", Requester: "zhujian", Outcome: exchange.Refused}

	began := time.Now()
	needed, err := dependencies(a, body, strikes+1, facts)
	if err != nil || len(needed) != len(facts) {
		t.Errorf("%d facts, %v", len(needed), err)
	}
	read, err := cache.dependencies(decided{index: strikes + 1, entry: ledger.Entry{Access: a}}, body)
	if err != nil || len(read) != len(facts) {
		t.Errorf("%d facts are kept of %d, %v", len(read), len(facts), err)
	}
	if took := time.Since(began); took > time.Minute { // a second, if nothing else is at work; once it was an hour
		t.Errorf("it takes %v", took)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f := ledger.ViewOf(engine, began, read).Fact(ledger.FactRoster, "zhujian")
	runtime.ReadMemStats(&after)
	if took := after.TotalAlloc - before.TotalAlloc; len(f.Struck) != strikes || took > 50<<20 {
		t.Errorf("a judge takes %d bytes to read that %d were struck", took, len(f.Struck))
	}
	slices.Reverse(facts)
	if again, err := dependencies(a, body, strikes+1, facts); err != nil || !slices.Equal(again, needed) {
		t.Errorf("in another order: %d facts, %v", len(again), err)
	}
}

// factLeaf is a leaf with a change in it.
func factLeaf(t *testing.T, c ledger.FactChange) []byte {
	t.Helper()
	entry, err := ledger.Entry{Suite: gm.Suite, ID: ledger.ID{1}, Author: "zhujian", Kind: ledger.KindFact, Fact: &c}.Encode()
	if err != nil {
		t.Fatal(err)
	}
	return canon.MustMarshal(ledger.Leaf{Entry: entry, Result: ledger.Committed})
}
