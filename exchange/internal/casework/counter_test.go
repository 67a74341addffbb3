package casework

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// newLocalService returns a service with a store and keys, and without a ledger.
func newLocalService(t *testing.T) *Service {
	t.Helper()
	file, err := store.Open(filepath.Join(t.TempDir(), "ledger.db"), store.Options{})
	keys, keyErr := keyring.Generate(gm.Emmansun())
	if err := errors.Join(err, keyErr); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	return New(Config{DB: records.NewDB(flakyStore{file, new(1000)}, keys),
		Party: &party.Party{Config: party.Config{Keys: keys, Clock: time.Now, Engine: gm.Emmansun()}}})
}

func TestCounterDutiesNeedWitnessAndPermission(t *testing.T) {
	t.Parallel()
	s := newLocalService(t)
	r, _ := sample()
	r.Self = "gongan"
	r.Matter.Needs[0].Basis = exchange.BasisStatutoryDuty
	on := cases.Caller{System: counterSystem, Duties: true}
	off := cases.Caller{System: counterSystem}
	all := func(*need) bool { return true }
	if s.checkCounterDuties(&r, on, all) == nil {
		t.Error("a duty without a witness is permitted")
	}
	if err := s.store.keepWitness(r.ID, []byte("statement")); err != nil {
		t.Fatal(err)
	}
	if err := s.checkCounterDuties(&r, on, all); err != nil {
		t.Errorf("with a witness: %v", err)
	}
	if s.checkCounterDuties(&r, off, all) == nil {
		t.Error("a duty is permitted although it is switched off")
	}
	r.dropCounterDuties(off)
	if n := r.Needs[0]; n.Status != cases.MustBring || n.Cause != dutySwitchedOff {
		t.Errorf("a new plan has the need %+v", n)
	}
}

func TestCounterListsItsCasesNewestFirst(t *testing.T) {
	t.Parallel()
	s := newLocalService(t)
	r, _ := sample()
	var want, got []string
	var changes []records.Change
	for i := range 2*counterPage + 3 {
		if r.ID, r.System = (ledger.ID{byte(i + 1)}), counterSystem+"town"; i%2 == 0 {
			r.System, want = counterSystem, slices.Insert(want, 0, r.ID.String())
		}
		id := r.ID
		stored, err := s.store.cases.Set(id[:], r.expiry(), r)
		if err != nil {
			t.Fatal(err)
		}
		changes = append(changes, stored, s.store.index.Set(counterKey(r.System, id[:]), id[:]))
	}
	if err := errors.Join(s.cfg.DB.Commit(changes...), s.store.delete(&r)); err != nil {
		t.Fatal(err)
	}
	desk := Desk{party: s.party, store: s.store, Caller: cases.Caller{System: counterSystem, Unit: r.Unit}}
	first, cursor, err := desk.Find(t.Context(), "", "", nil)
	second, end, secondErr := desk.Find(t.Context(), "", cursor, nil)
	for _, c := range slices.Concat(first, second) {
		got = append(got, c.ID)
	}
	if err != nil || secondErr != nil || len(first) != counterPage || end != "" || !slices.Equal(got, want[1:]) {
		t.Errorf("got %v, %v, %v; want %v in two pages", got, err, secondErr, want[1:])
	}

	var audited []string
	desk.cfg.Audit = func(_ context.Context, _ exchange.Viewing, subject string) error {
		audited = append(audited, subject)
		return nil
	}
	for _, c := range []struct {
		name, cursor string
		clerks       []exchange.Operator
		want         int
		subject      string
	}{
		{r.People[0].Name + " ", "", nil, counterPage, r.People[0].Subject.Key()},
		{r.People[0].Name, cursor, nil, len(second), r.People[0].Subject.Key()},
		{"刘敏", "", []exchange.Operator{"op-other", r.Staff.Operator}, counterPage, ""},
		{"刘敏", "", nil, 0, ""},
	} {
		audited = nil
		list, _, err := desk.Find(t.Context(), c.name, c.cursor, c.clerks)
		if err != nil || len(list) != c.want || !slices.Equal(audited, []string{c.subject}) {
			t.Errorf("%+v: %d cases, recorded under %q, %v", c, len(list), audited, err)
		}
	}
}
