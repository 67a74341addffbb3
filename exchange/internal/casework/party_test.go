package casework

import (
	"log/slog"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/casework/casefile/casefiletest"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// flakyStore fails every write after a number of them, as a killed process would.
type flakyStore struct {
	*store.Store
	writesLeft *int
}

func (s flakyStore) Update(changes []records.Change) error {
	if *s.writesLeft--; *s.writesLeft < 0 {
		return store.ErrRecord
	}
	list := make([]store.Record, len(changes))
	for i, c := range changes {
		list[i] = store.Record(c)
	}
	return s.Store.Update(list)
}

func TestStrangerSeesOnlyPendingWithdrawals(t *testing.T) {
	got := pendingWithdrawals([]cases.Step{{ID: "a", Reason: "张三"},
		{ID: "b", Department: "gongan", Result: cases.Rejected, Reason: "张三", WithdrawalPending: true}})
	if want := []cases.Step{{ID: "b", Department: "gongan", WithdrawalPending: true}}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestEarlierCasesAreIndexedByParty(t *testing.T) {
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	file, err := store.Open(filepath.Join(t.TempDir(), "ledger.db"), store.Options{})
	check(err)
	defer file.Close()
	keys, err := keyring.Generate(gm.Emmansun())
	check(err)
	start := func(writes int) *Service {
		db := records.NewDB(flakyStore{file, &writes}, keys)
		return New(Config{DB: db, Member: &local.Member{Config: local.Config{Keys: keys, Clock: time.Now}}})
	}
	migrate := func(s *Service) error { return s.cfg.DB.Migrate(t.Context(), slog.New(slog.DiscardHandler)) }

	s := start(1)
	led, _ := casefiletest.Sample()
	led.Needs, led.Steps = nil, nil
	referral, draft := led, led
	referral.ID, referral.Self = ledger.ID{2}, "gongan"
	draft.ID, draft.NumberKey = ledger.ID{3}, nil
	earlier := []records.Change{{Kind: "case", Key: []byte("damaged"), Value: []byte("not a case at all")}}
	for _, r := range []casefile.Record{led, referral, draft} {
		c, err := s.store.Cases.Set(r.ID[:], r.Expiry(), r)
		check(err)
		earlier = append(earlier, c)
	}
	check(s.cfg.DB.Commit(earlier...))
	for starts := 0; migrate(start(1)) != nil; starts++ { // each start is cut off after one write
		if starts > 20 {
			t.Fatal("the migration makes no progress")
		}
	}

	s = start(2)
	wantCases := func(who exchange.Subject, want int) {
		t.Helper()
		if list, err := s.OfPerson(t.Context(), who, 10); err != nil || len(list) != want {
			t.Errorf("got %+v, %v; want %d cases", list, err, want)
		}
	}
	wantCases(led.People[0].Subject, 1)
	wantCases(exchange.Subject{Kind: exchange.Person, ID: "990102199403120010"}, 0)
	if ids, err := s.store.CitedIDs(led.Number); len(ids) != 2 {
		t.Errorf("by number: %v, %v; want the case and the referral", ids, err)
	}
	check(s.store.Delete(&referral))
	check(s.store.Delete(&led))
	index := records.NewPlain(records.NewDB(flakyStore{file, new(0)}, keys), "caseindex", records.Bytes[[]byte](),
		records.UntilExpired, records.Kept)
	if n, err := index.Count(); n != 0 || err != nil {
		t.Errorf("%d index entries outlast the case: %v", n, err)
	}
}
