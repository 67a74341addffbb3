package ledger

import (
	"errors"
	"fmt"
	"slices"
	"testing"
)

func consentNumber(i int, reads uint32) Entry {
	return factEntry("zhujian", label(fmt.Sprint("entry ", i)), FactChange{Type: FactAuthority, Action: Set,
		Key: label(fmt.Sprint("consent ", i)).String(), Provider: "minzheng", Grantee: "zhujian", MaxReads: reads})
}

// addConsents commits more consents than the cache holds, and returns how many.
func (w *world) addConsents() int {
	var entries []Entry
	for i := range 2*cachedFacts + 100 {
		entries = append(entries, consentNumber(i, 1))
	}
	for frame := range slices.Chunk(entries, MaxFrameEntries) {
		w.write("zhujian", frame...)
	}
	w.settle()
	return len(entries)
}

func TestConsentsAreReadFromDisk(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		added := w.addConsents()
		n := w.leader()
		held, cached := len(n.state.facts[FactAuthority]), len(n.state.cache.recent)+len(n.state.cache.older)
		if held > 0 || cached > 2*cachedFacts {
			t.Errorf("%d consents are in memory, and %d in the cache", held, cached)
		}
		first := consentNumber(0, 1).Fact.Key
		for i, want := range []Slot{SlotNone, SlotQuota} {
			n.mu.RLock()
			basis := basisOf(n.state, "minzheng", "zhujian", grantKey(), first, caseKey())
			n.mu.RUnlock()
			placed, err := n.Append(t.Context(), accessEntry("minzheng", "zhujian", label(fmt.Sprint(i)), basis))
			if err != nil || placed.Slot != want {
				t.Errorf("read %d of a consent for one: slot %s, want %s: %v", i+1, placed.Slot, want, err)
			}
			w.settle()
			n = w.restart("minzheng", n.storage.(*memStorage).clone())
		}
		err := n.Read(t.Context(), func(v *View) error {
			if all := v.All(FactAuthority); len(all) != added+1 {
				t.Errorf("All lists %d consents, want %d", len(all), added+1)
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
		if _, err := Scrub(t.Context(), w.config("minzheng", n.storage.(*memStorage).clone())); err != nil {
			t.Error(err)
		}
	})
}

// Version 0.1.0 stores no counts, and leaves behind those of a later version.
func TestDailyCountsAreMigrated(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		old := w.leader().storage.(*memStorage).clone().state[TableCounter]
		w.write("zhujian", consentNumber(1, 0), consentNumber(2, 0))
		w.settle()
		stored := w.node("zhujian").storage.(*memStorage)
		current := stored.clone().state[TableCounter]
		for name, counter := range map[string]map[string][]byte{"missing": {}, "outdated": old, "current": current} {
			disk := stored.clone()
			disk.state[TableCounter] = counter
			if _, err := Scrub(t.Context(), w.config("zhujian", disk)); err != nil {
				t.Errorf("%s: scrub: %v", name, err)
			}
			l, err := Open(w.config("zhujian", disk))
			if err != nil {
				t.Fatal(err)
			}
			if made := maxDaily - l.Stats().RecordsLeft; made != 4 {
				t.Errorf("%s: %d consents and cases today, want 4", name, made)
			}
		}
		disk := stored.clone()
		disk.state[TableCounter][dailyKey] = dailyCounts{}.record(disk.at.Leaves).Value
		if _, err := Scrub(t.Context(), w.config("zhujian", disk)); !errors.Is(err, ErrFormat) {
			t.Errorf("scrub of counts that were reset: %v", err)
		}
	})
}

// An unreadable consent must not pass for one that does not exist.
func TestUnreadableConsentHalts(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		damaged := func(n *node) *node {
			disk := n.storage.(*memStorage).clone()
			disk.state[TableFact][string(rune(FactAuthority))+consentKey()] = []byte("damaged")
			return w.restart(n.dept, disk)
		}
		reader, applier := damaged(w.node("gongan")), damaged(w.node("renshe"))
		err := reader.Read(t.Context(), func(v *View) error { v.Fact(FactAuthority, consentKey()); return nil })
		if !errors.Is(err, ErrHalted) {
			t.Errorf("Read: %v", err)
		}
		w.write("zhujian", withdrawConsent("zhujian"))
		if err := applier.Halted(); !errors.Is(err, ErrFormat) {
			t.Errorf("a node that cannot judge a withdrawal: %v", err)
		}
	})
}
