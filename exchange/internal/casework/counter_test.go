package casework

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

func TestCounterListsItsCasesNewestFirst(t *testing.T) {
	t.Parallel()
	file, err := store.Open(filepath.Join(t.TempDir(), "ledger.db"), store.Options{})
	keys, keyErr := keyring.Generate(gm.Emmansun())
	if err := errors.Join(err, keyErr); err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	s := New(Config{DB: records.NewDB(flakyStore{file, new(1000)}, keys),
		Party: &party.Party{Config: party.Config{Keys: keys, Clock: time.Now}}})
	r, _ := sample()
	var want, got []string
	var changes []records.Change
	for i := range 2*counterPage + 3 {
		if r.ID, r.System = (ledger.ID{byte(i + 1)}), counterSystem+"town"; i%2 == 0 {
			r.System, want = counterSystem, slices.Insert(want, 0, r.ID.String())
		}
		id := r.ID
		stored, err := s.cases.Set(id[:], r.expiry(), r)
		if err != nil {
			t.Fatal(err)
		}
		changes = append(changes, stored, s.index.Set(counterKey(r.System, id[:]), id[:]))
	}
	if err := errors.Join(s.cfg.DB.Commit(changes...), s.delete(&r)); err != nil {
		t.Fatal(err)
	}
	desk := Desk{Service: s, Caller: cases.Caller{System: counterSystem, Unit: r.Unit}}
	first, cursor, err := desk.List("", "")
	second, end, secondErr := desk.List("", cursor)
	for _, c := range slices.Concat(first, second) {
		got = append(got, c.ID)
	}
	if err != nil || secondErr != nil || len(first) != counterPage || end != "" || !slices.Equal(got, want[1:]) {
		t.Errorf("got %v, %v, %v; want %v in two pages", got, err, secondErr, want[1:])
	}
}
