package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
)

// A liveState judges and takes fact changes without frames, and flushes each at once.
type liveState struct {
	*State
	t    *testing.T
	disk memoryScratch
}

func newLiveState(t *testing.T, others ...string) liveState {
	s := liveState{roomy(append(others, "gongan", "zhujian", "minzheng")...), t, memoryScratch{}}
	s.State.disk = s.disk
	s.time = time.Now().UnixMilli()
	s.must(exchange.Authority, FeatureLiveLimits.Enable())
	return s
}

// try returns the key of the fact, or "" if a quota refused it.
func (s liveState) try(author exchange.Dept, c FactChange) string {
	s.t.Helper()
	if c.Key == "" {
		c.Key = fmt.Sprintf("%032x", s.size)
		c.Action = Set
	}
	result, slot := s.evaluateFact(author, &c)
	if result != Committed {
		if slot != SlotQuota {
			s.t.Fatalf("%s by %s: %s by %s", c.Type, author, result, slot)
		}
		return ""
	}
	n := newLeaf{index: s.size, leaf: Leaf{Time: s.time, Result: Committed, Pos: 1},
		entry: Entry{Kind: KindFact, Author: author, Fact: &c}}
	s.take(&n)
	if err := errors.Join(s.disk.Put(records([]newLeaf{n})), s.failure()); err != nil {
		s.t.Fatal(err)
	}
	s.forget([]newLeaf{n})
	return c.Key
}

func (s liveState) must(author exchange.Dept, c FactChange) string {
	s.t.Helper()
	key := s.try(author, c)
	if key == "" {
		s.t.Fatalf("%s by %s is refused", c.Type, author)
	}
	return key
}

// fill writes until a quota refuses, and checks how many fitted and which quota it was.
func (s liveState) fill(author exchange.Dept, c FactChange, want int, quota string) {
	s.t.Helper()
	n := 0
	for n <= want && s.try(author, c) != "" {
		n++
	}
	if q, _ := s.exceeded(author, &c, time.UnixMilli(s.time)); n != want || q.Name != quota {
		s.t.Fatalf("%d %s by %s until %q, want %d until %q", n, c.Type, author, q.Name, want, quota)
	}
}

func (s liveState) nextDay() { s.time += (24 * time.Hour).Milliseconds() }

func between(t FactType) FactChange {
	return FactChange{Type: t, Provider: "gongan", Grantee: "zhujian"}
}

func TestLiveGrantsAreBounded(t *testing.T) {
	t.Parallel()
	s := newLiveState(t, "d1", "d2", "d3")
	grant := between(FactGrant)
	grant.NotAfter = s.time/1000 + 30*86400
	first := s.must("gongan", grant)
	s.fill("gongan", grant, 2047, "daily-grant")
	s.nextDay()
	s.fill("gongan", grant, 0, "live-grants-per-requester")
	s.must("zhujian", FactChange{Type: FactGrant, Key: first, Action: Withdraw, Provider: "gongan", Grantee: "zhujian"})
	s.fill("gongan", grant, 1, "live-grants-per-requester")
	for _, grant.Grantee = range []exchange.Dept{"d1", "d2", "d3"} {
		s.nextDay()
		s.fill("gongan", grant, 2048, "daily-grant")
	}
	s.nextDay()
	grant.Grantee = "minzheng"
	s.fill("gongan", grant, 0, "live-grants")
	s.must("zhujian", FactChange{Type: FactGrant, Provider: "zhujian", Grantee: "gongan"})

	s.time = grant.NotAfter * 1000 // all expire
	s.fill("gongan", between(FactGrant), 2048, "daily-grant")
	if held := len(s.grants.slots["gongan"]); held != 8192 || len(s.grants.byKey) != held+1 ||
		len(s.facts[FactGrant]) > 0 {
		t.Errorf("%d slots, %d grants held, %d unflushed", held, len(s.grants.byKey), len(s.facts[FactGrant]))
	}
	if f := s.fact(FactGrant, first); f == nil || f.Active || s.grants.byKey[first] != nil {
		t.Errorf("the withdrawn grant should be on disk alone: %+v", f)
	}
}

func TestAnswersNeedNoQuota(t *testing.T) {
	t.Parallel()
	s := newLiveState(t)
	step := between(FactStep)
	s.fill("gongan", step, 2048, "daily-share-step")
	request := FactChange{Type: FactStep, Provider: "gongan", Grantee: "minzheng"}
	s.must("minzheng", request)
	s.fill("gongan", request, 4, "daily-share-step")
	s.must(exchange.Authority, FactChange{Type: FactGrant, Provider: "minzheng", Grantee: "gongan"})
	s.must("gongan", FactChange{Type: FactStep, Provider: "minzheng", Grantee: "gongan"}) // ends that grant
	s.must(exchange.Authority, step)

	recall := FactChange{Type: FactRecall, Provider: "gongan", Grantee: exchange.Authority}
	s.fill("gongan", recall, 2048, "daily-recall")
	s.must("minzheng", FactChange{Type: FactRecall, Provider: "minzheng", Grantee: exchange.Authority})
	s.must("gongan", FactChange{Type: FactRecall, Provider: "minzheng", Grantee: "gongan"}) // confirms it

	s.nextDay()
	s.must("gongan", step)
	s.must("gongan", recall)
	if n := len(s.facts[FactStep]) + len(s.facts[FactRecall]) + len(s.counters.unflushed); n > 0 {
		t.Errorf("%d flushed facts and counters are in memory", n)
	}
}

func TestOpenCorrectionsAndEmergenciesAreBounded(t *testing.T) {
	t.Parallel()
	s := newLiveState(t)
	correction, emergency, review := between(FactCorrection), between(FactEmergency), between(FactReview)
	s.fill("minzheng", review, 0, "reviews-of-emergencies")
	s.must("zhujian", emergency)
	s.fill("minzheng", review, 4, "reviews-of-emergencies")
	s.fill("zhujian", emergency, 2047, "daily-emergency")
	s.fill("zhujian", correction, 2048, "daily-correction")
	s.nextDay()
	s.fill("zhujian", emergency, 4, "unreviewed-emergencies")
	s.fill("zhujian", correction, 0, "unanswered-corrections")
	quotas := (&View{state: s.State, now: time.UnixMilli(s.time)}).Quotas("zhujian")
	if want := (Quota{"unanswered-corrections", "gongan", 2048, 2048}); !slices.Contains(quotas, want) {
		t.Errorf("%v lacks %v", quotas, want)
	}
	ruling := correction
	ruling.Content = []byte("ruling")
	for range 2049 { // more than a day's quota
		s.must("gongan", ruling)
		s.must("minzheng", review)
	}
	s.fill("zhujian", correction, 2048, "daily-correction")
	s.must("zhujian", emergency)
}

func TestDailyRecordsAreRaised(t *testing.T) {
	t.Parallel()
	s := newLiveState(t)
	s.rooms.daily["zhujian"] = daily{dayOf(s.time), 2_097_151}
	s.must("zhujian", between(FactCase))
	if s.try("zhujian", between(FactAuthority)) != "" {
		t.Error("one record more than the limit")
	}
}

// countingStorage counts the stored facts of the historyTypes that are read.
type countingStorage struct {
	*memStorage
	read int
}

func (c *countingStorage) Record(t Table, key []byte) ([]byte, error) {
	if t == TableFact && slices.Contains(historyTypes(), FactType(key[0])) {
		c.read++
	}
	return c.memStorage.Record(t, key)
}

func (c *countingStorage) RecordsWithPrefix(t Table, prefix []byte, fn func(key, value []byte) error) error {
	return c.Records(t, func(key, value []byte) error {
		if !bytes.HasPrefix(key, prefix) {
			return nil
		}
		if slices.Contains(historyTypes(), FactType(key[0])) {
			c.read++
		}
		return fn(key, value)
	})
}

// The facts from before the feature join the lists, and a restart, a rebuild and a scrub arrive at the same state.
func TestHistoryOnDisk(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		var steps []string
		round := func(name string) {
			var entries []Entry
			add := func(c FactChange, action Action, key string) {
				c.Action, c.Key = action, label(key).String()
				entries = append(entries, factEntry("gongan", label(key+action.String()), c))
			}
			for i := range 20 {
				add(between(FactGrant), Set, fmt.Sprint(name, "grant", i))
				add(between(FactGrant), Withdraw, fmt.Sprint(name, "grant", i))
				add(between(FactStep), Set, fmt.Sprint(name, "step", i))
				steps = append(steps, entries[len(entries)-1].Fact.Key)
			}
			add(between(FactGrant), Set, name+"live")
			w.write("gongan", entries...)
		}
		round("before")
		w.settle()
		if stored := w.leader().storage.(*memStorage).clone().state[TableCounter]; len(stored) != 1 {
			t.Errorf("%d counters are stored before the feature", len(stored))
		}
		w.restart("renshe", w.node("renshe").storage.(*memStorage).clone())
		w.write(exchange.Authority, factEntry(exchange.Authority, label("feature"), FeatureLiveLimits.Enable()))
		round("unflushed")
		w.settle()
		disk := &countingStorage{memStorage: w.node("minzheng").storage.(*memStorage).clone()}
		if _, err := Open(w.config("minzheng", disk)); err != nil || disk.read != 3 {
			t.Errorf("a start read %d facts, want the 3 live grants: %v", disk.read, err)
		}
		w.restart("minzheng", disk.memStorage)
		round("restarted")
		w.settle()

		from := w.leader().storage.(*memStorage).clone()
		again, _, err := rebuilt(w, from, nil, func(int, *Carried) {})
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range w.nodes {
			if diff := cmp.Diff(again.state, n.storage.(*memStorage).clone().state); diff != "" {
				t.Errorf("%s stores another state than a rebuild: %s", n.dept, diff)
			}
			var got []string
			for f, err := range n.After(t.Context(), Selection{FactStep, "gongan", "zhujian"}, 0) {
				if err != nil {
					t.Fatal(err)
				}
				got = append(got, f.Key)
			}
			if !slices.Equal(got, steps) || len(n.state.facts[FactStep]) > 0 {
				t.Errorf("%s lists %d steps, and has %d in memory", n.dept, len(got), len(n.state.facts[FactStep]))
			}
			err := n.Read(t.Context(), func(v *View) error {
				held := DecodedGrants(v, "gongan", "zhujian", func(facts []*Fact) int { return len(facts) })
				if all := v.Pair(FactGrant, "gongan", "zhujian"); len(all) != 63 || held != 3 {
					t.Errorf("%s has %d grants, and %d in memory", n.dept, len(all), held)
				}
				return nil
			})
			if err != nil {
				t.Error(err)
			}
		}
		if _, err := Scrub(t.Context(), w.config("minzheng", from)); err != nil {
			t.Error(err)
		}
		from.state[TableCounter][string(grantSlots)] = be64(1)
		if _, err := Scrub(t.Context(), w.config("minzheng", from)); !errors.Is(err, ErrFormat) {
			t.Errorf("scrub of a list that hides grants: %v", err)
		}
	})
}
