package deposit

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

type testStore struct{ *store.Store }

func (s testStore) Update(changes []records.Change) error {
	list := make([]store.Record, len(changes))
	for i, c := range changes {
		list[i] = store.Record(c)
	}
	return s.Store.Update(list)
}

func TestEarlierDepositsGetTheirMarks(t *testing.T) {
	t.Parallel()
	ok := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	keys, err := keyring.Generate(gm.Emmansun())
	ok(err)
	file, err := store.Open(filepath.Join(t.TempDir(), "ledger.db"), store.Options{})
	ok(err)
	t.Cleanup(func() { ok(file.Close()) })
	now := time.Date(2026, 3, 3, 10, 0, 0, 0, time.UTC)
	until := now.AddDate(1, 0, 0)
	db := records.NewDB(testStore{file}, keys)
	p := &local.Member{Config: local.Config{DB: db, Keys: keys, Clock: func() time.Time { return now }}}
	k := New(Config{Member: p, DB: db, Scans: noScans{}})

	item := exchange.CatalogueItem{Item: "deposit/lease", Provider: "11330100MB1234567X"}
	stored := func(id ledger.ID) deposit {
		return deposit{Form: exchange.DepositForm{Item: item.Item, Provenance: exchange.OriginalSeen},
			Licence: licenceID(item, id), At: now.Unix(), Until: until.Unix()}
	}
	valid, withdrawn := stored(ledger.ID{1}), stored(ledger.ID{2})
	withdrawn.Ended = now.Unix()
	ok(k.put(ledger.ID{1}, &valid, until))
	ok(k.put(ledger.ID{2}, &withdrawn, until))
	ok(db.Migrate(t.Context(), slog.New(slog.DiscardHandler)))

	noQuorum := errors.New("no quorum")
	p.Mark = func(context.Context, lifecycle.Mark) error { return noQuorum }
	if err := k.Sweep(t.Context()); !errors.Is(err, noQuorum) {
		t.Fatalf("without a quorum: %v", err)
	}
	var marked []deposit
	p.Mark = func(_ context.Context, m lifecycle.Mark) error {
		m.At = now
		marked = append(marked, fromMark(m, []exchange.CatalogueItem{item}))
		return nil
	}
	ok(k.Sweep(t.Context()))
	ok(k.Sweep(t.Context()))
	if !reflect.DeepEqual(marked, []deposit{valid}) {
		t.Errorf("the marks tell of %+v, want only %+v", marked, valid)
	}
}

// noScans has no consents.
type noScans struct{ Scans }

func (noScans) LinkScans(exchange.Subject, []string, ledger.ID) ([]records.Change, error) {
	return nil, nil
}
