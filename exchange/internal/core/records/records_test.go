package records

import (
	"bytes"
	"encoding/hex"
	"errors"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
)

// memStore is a Store whose Each, like the real one, scans a snapshot.
type memStore struct {
	Store
	rows    map[[2]string][]byte
	commits int
}

func (s *memStore) Update(changes []Change) error {
	s.commits++
	for _, c := range changes {
		if key := [2]string{c.Kind, string(c.Key)}; c.Delete {
			delete(s.rows, key)
		} else {
			s.rows[key] = c.Value
		}
	}
	return nil
}

func (s *memStore) Get(kind string, key []byte) ([]byte, bool, error) {
	v, ok := s.rows[[2]string{kind, string(key)}]
	return v, ok, nil
}

func (s *memStore) Each(kind string, fn func(key, value []byte) error) error {
	rows := map[string][]byte{}
	for key, v := range s.rows {
		if key[0] == kind {
			rows[key[1]] = v
		}
	}
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		if err := fn([]byte(key), rows[key]); err != nil {
			return err
		}
	}
	return nil
}

func newDB(t *testing.T) (*DB, *memStore) {
	t.Helper()
	keys, err := keyring.Generate(gm.Emmansun())
	check(t, err)
	s := &memStore{rows: map[[2]string][]byte{}}
	return NewDB(s, keys), s
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestTableBindsValuesToKindAndKey(t *testing.T) {
	t.Parallel()
	db, s := newDB(t)
	one, two := NewTable[string](db, "one", Indefinite, Kept), NewTable[string](db, "two", Indefinite, Kept)
	a, b := []byte("a"), []byte("b")
	if _, found, err := one.Get(a); found || err != nil {
		t.Fatalf("empty table: found %t, %v", found, err)
	}
	c, err := one.Set(b, "secret")
	check(t, err)
	check(t, one.Put(b, "secret", one.Raw().Set(a, c.Value), two.Raw().Set(b, c.Value)))
	if s.commits != 1 || bytes.Contains(c.Value, []byte("secret")) {
		t.Errorf("%d commits, stored value %q", s.commits, c.Value)
	}
	if v, found, err := one.Get(b); v != "secret" || !found || err != nil {
		t.Errorf("Get = %q, %t, %v", v, found, err)
	}
	if _, _, err := one.Get(a); err == nil {
		t.Error("a value decrypts under another key")
	}
	if _, _, err := two.Get(b); err == nil {
		t.Error("a value decrypts under another kind")
	}
	if key, _, err := one.Find(func(*string) bool { return true }); string(key) != "b" || err != nil {
		t.Errorf("Find = %q, %v; want it to skip the damaged record", key, err)
	}
}

func TestSweepDropsOnlyExpiredRecords(t *testing.T) {
	t.Parallel()
	db, _ := newDB(t)
	table := NewTimed[int](db, "timed", UntilExpired, Kept)
	put := func(key string, ms int64) {
		c, err := table.Set([]byte(key), time.UnixMilli(ms), 1)
		check(t, errors.Join(err, db.Commit(c)))
	}
	put("expired", 100)
	put("fresh", 101)
	put("renewed", 1)
	check(t, db.Commit(Change{Kind: "timed", Key: []byte("truncated"), Value: []byte{0}}))
	var dropped []string
	check(t, table.Sweep(t.Context(), time.UnixMilli(100), func([]byte) (string, error) {
		put("renewed", 200)
		return "lock", nil
	}, func(key []byte) error {
		if db.locks["lock"] == nil {
			t.Error("drop runs without the lock")
		}
		dropped = append(dropped, string(key))
		return nil
	}))
	if !slices.Equal(dropped, []string{"expired"}) {
		t.Errorf("dropped %q", dropped)
	}
	if _, _, err := table.Get([]byte("truncated")); err == nil {
		t.Error("a truncated record decrypts")
	}
}

func TestPlainScansPastMalformedRecords(t *testing.T) {
	t.Parallel()
	db, _ := newDB(t)
	table := NewPlain(db, "plain", Stamps(), UntilDone, Kept)
	want := Stamp{time.UnixMilli(0x0102).UTC(), "x"}
	c := table.Set([]byte("b"), want)
	if got := hex.EncodeToString(c.Value); got != "000000000000010278" {
		t.Errorf("stored as %s", got)
	}
	check(t, db.Commit(Change{Kind: "plain", Key: []byte("a")}, c))
	var got []Stamp
	err := table.Each(func(_ []byte, s Stamp) error { got = append(got, s); return nil })
	if err == nil || !slices.Equal(got, []Stamp{want}) {
		t.Errorf("Each gave %v, %v", got, err)
	}
}

func TestLockExcludesByName(t *testing.T) {
	t.Parallel()
	db := NewDB(nil, nil)
	unlock := db.Lock("a")
	db.Lock("b")()
	if db.locks["a"].TryLock() {
		t.Error("the mutex is not held")
	}
	var waiters sync.WaitGroup
	for range 8 {
		waiters.Go(func() { db.Lock("a")() })
	}
	unlock()
	waiters.Wait()
	if len(db.locks) != 0 {
		t.Errorf("%d unused locks remain", len(db.locks))
	}
}

func FuzzCodecs(f *testing.F) {
	for _, seed := range []string{"", "1234567", "12345678", "12345678label"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		if v, ok := Times().decode(raw); ok != (len(raw) == 8) || ok && !bytes.Equal(Times().encode(v), raw) {
			t.Errorf("Times: %v, %t", v, ok)
		}
		if v, ok := Stamps().decode(raw); ok != (len(raw) >= 8) || ok && !bytes.Equal(Stamps().encode(v), raw) {
			t.Errorf("Stamps: %v, %t", v, ok)
		}
	})
}
