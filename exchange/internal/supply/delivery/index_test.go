package delivery

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
	"xinqiao/policy/profile"
)

// memory is a records.Store for one goroutine.
type memory struct {
	records.Store
	rows map[[2]string][]byte
}

func (m memory) Update(changes []records.Change) error {
	for _, c := range changes {
		if key := [2]string{c.Kind, string(c.Key)}; c.Delete {
			delete(m.rows, key)
		} else {
			m.rows[key] = c.Value
		}
	}
	return nil
}

func (m memory) Get(kind string, key []byte) ([]byte, bool, error) {
	value, ok := m.rows[[2]string{kind, string(key)}]
	return value, ok, nil
}

func (m memory) Each(kind string, fn func(key, value []byte) error) error {
	for key, value := range m.rows {
		if key[0] != kind {
			continue
		}
		if err := fn([]byte(key[1]), value); err != nil {
			return err
		}
	}
	return nil
}

func TestRecoveredIndexHasEveryPart(t *testing.T) {
	keys, err := keyring.Generate(gm.Emmansun())
	if err != nil {
		t.Fatal(err)
	}
	db := records.NewDB(memory{rows: map[[2]string][]byte{}}, keys)
	l := New(&local.Member{Config: local.Config{DB: db, Engine: gm.Emmansun()}})
	sent := l.index.newSet()
	sent.summary = misuse.Table{Rows: 5, Children: 2, Watched: true, Own: true}
	for n := range uint64(partBuckets*bucketSize + 1) {
		sent.hashes = append(sent.hashes, n)
	}
	changes, err := l.index.store(local.BodyKey("holder", ledger.ID{1}), sent, time.Now())
	if err := errors.Join(err, db.Commit(changes...)); err != nil {
		t.Fatal(err)
	}
	got, err := fetchSet(func(n uint32) ([]byte, error) { return l.Part("holder", ledger.ID{1}, n) })
	if err != nil {
		t.Fatal(err)
	}
	if got.summary != (misuse.Table{Rows: 5, Children: 2}) {
		t.Errorf("got %+v, want the counts alone", got.summary)
	}
	slices.Sort(got.hashes)
	if got.salt != sent.salt || !slices.Equal(got.hashes, sent.hashes) {
		t.Errorf("got %d of %d hashes", len(got.hashes), len(sent.hashes))
	}
}

func TestNamedBirthCertificateIsAChild(t *testing.T) {
	isMinor := minorsAt(profile.CN(), time.Now())
	for text, want := range map[string]bool{"出生医学证明 Z990000001": true, "出生证号：Z990000002": true,
		"出生医学证明编号Z990000003": true, "Birth certificate Z 99OOOOOO4": true, "护照 Z990000001": false,
		"出生证 2024-03-01 补发": false} {
		if keys := normalize.AppendMentions(nil, text, exchange.Real); slices.ContainsFunc(keys, isMinor) != want {
			t.Errorf("%s: got %q, want a child: %t", text, keys, want)
		}
	}
}

func TestIndexFindsEveryoneUntilItExpires(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	keys, err := keyring.Generate(gm.Emmansun())
	must(err)
	store, now := memory{rows: map[[2]string][]byte{}}, time.Unix(1_800_000_000, 0)
	db := records.NewDB(store, keys)
	l := New(&local.Member{Config: local.Config{DB: db, Engine: gm.Emmansun(), Clock: func() time.Time { return now }}})
	const people = 2*bucketSize + 1
	set := l.index.newSet()
	for n := range people {
		set.add(fmt.Sprint(n))
	}
	changes, err := l.index.store([]byte("entry"), set, now)
	must(err)
	must(db.Commit(changes...))
	// Release 0.3.0 gave a table without a person column a timer of one day, which must not delete the new index.
	must(db.Commit(l.index.timers.Set(records.Timer{At: now, Key: []byte("entry")})))
	must(l.Expire(t.Context()))
	for n := range people + 100 {
		found, err := l.index.find(t.Context(), []string{"another spelling", fmt.Sprint(n)})
		if err != nil || (len(found) == 1) != (n < people) {
			t.Fatalf("person %d: %q, %v", n, found, err)
		}
	}
	must(l.index.headers.Put([]byte("old"), header{}, l.index.timers.Set(records.Timer{At: now, Key: []byte("old")})))
	for key, whole := range map[string]bool{"entry": true, "old": false} {
		parts, err := l.index.parts([]byte(key))
		must(err)
		indexed, err := l.index.has([]byte(key))
		must(err)
		if len(parts) != 1 || parts[0].Partial == whole || parts[0].Has(gm.Emmansun(), "7") != whole ||
			indexed != whole {
			t.Errorf("%s: %d parts, indexed: %t", key, len(parts), indexed)
		}
	}
	now = now.UTC().AddDate(3, 2, 0)
	must(l.Expire(t.Context()))
	if len(store.rows) > 0 {
		t.Errorf("%d records are left", len(store.rows))
	}
}
