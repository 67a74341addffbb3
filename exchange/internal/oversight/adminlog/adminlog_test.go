package adminlog

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger/store"
)

// A site is a real store and keyring, with a clock of the test's.
type site struct {
	*store.Store
	t       *testing.T
	path    string
	keys    *keyring.Keyring
	now     time.Time
	writes  int
	failure error
}

func newSite(t *testing.T) (*site, *Log) {
	t.Parallel()
	s := &site{t: t, path: filepath.Join(t.TempDir(), "ledger.db"), now: time.Now()}
	var err error
	s.Store, err = store.Open(s.path, store.Options{})
	s.ok(err)
	t.Cleanup(func() { s.ok(s.Close()) })
	s.keys, err = keyring.Generate(gm.Emmansun())
	s.ok(err)
	return s, s.open()
}

func (s *site) ok(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) open() *Log {
	l, err := Open(records.NewDB(s, s.keys), store.KindAdminLog, func() time.Time { return s.now },
		slog.New(slog.DiscardHandler))
	s.ok(err)
	return l
}

func (s *site) Put(kind string, key, value []byte) error {
	return s.Update([]records.Change{{Kind: kind, Key: key, Value: value}})
}

func (s *site) Update(changes []records.Change) error {
	if s.writes++; s.failure != nil {
		return s.failure
	}
	var list []store.Record
	for _, c := range changes {
		list = append(list, store.Record(c))
	}
	return s.Store.Update(list)
}

// events reads all pages after a restart.
func (s *site) events() (all []Event) {
	for page := (exchange.Page{Limit: 7}); ; {
		list, next, err := s.open().Search(Event{}, time.Time{}, time.Time{}, page)
		s.ok(err)
		if all, page.Cursor = append(all, list...), next; next == "" {
			return all
		}
	}
}

func TestFormat(t *testing.T) {
	golden.Value(t, "event", Event{At: 1, Who: "li", From: "10.0.0.1", Kind: Signature, Action: "POST /x",
		Title: [2]string{"结论", "Verdict"}, Target: "01", Outcome: Refused, Count: 2})
}

func TestNoActWithoutItsEvent(t *testing.T) {
	s, l := newSite(t)
	s.ok(l.Do(Event{Who: "li"}, func(*Event) error { s.failure = errors.New("disk full"); return nil }))
	err := l.Do(Event{Who: "wang"}, func(*Event) error { t.Error("an act ran without its event"); return nil })
	if got := s.events(); !exchange.Is(err, exchange.Unavailable) || len(got) != 1 || got[0].Outcome != unknown {
		t.Errorf("got %v and %+v, want a refusal and the first act with an unknown outcome", err, got)
	}
}

func TestFloodIsBounded(t *testing.T) {
	s, l := newSite(t)
	s.ok(l.Put(&Event{Who: "li"}))
	for i := range maxSources + 8192 {
		l.Refuse(Event{Kind: Login, From: fmt.Sprint("address ", i)})
	}
	l.Refuse(Event{Kind: Console, Who: "wang"})
	s.now = s.now.Add(time.Hour)
	l.Refuse(Event{Kind: Login, From: "later"})
	got := s.events()
	if len(got) != maxSources+4 || s.writes > 100 || got[0].From != "later" || got[1].Who != "wang" ||
		got[2].Count != 8192 || got[len(got)-1].Who != "li" {
		t.Errorf("%d writes left %+v", s.writes, got)
	}
}

func TestKeysAscendWhenTheClockGoesBack(t *testing.T) {
	s, l := newSite(t)
	s.ok(l.Put(&Event{Who: "first officer", Target: "11010519491231002X"}))
	s.now = s.now.Add(-time.Hour)
	s.ok(s.open().Put(&Event{Who: "second"}))
	if got := s.events(); got[0].Who != "second" || got[1].Target != "" {
		t.Errorf("got %+v", got)
	}
	if raw, err := os.ReadFile(s.path); err != nil || bytes.Contains(raw, []byte("first officer")) {
		t.Errorf("an event is not encrypted: %v", err)
	}
}

func TestRetention(t *testing.T) {
	s, l := newSite(t)
	s.ok(l.Put(&Event{}))
	start := s.now
	for _, c := range []struct{ days, configured, want int }{{180, 0, 1}, {300, 12, 1}, {300, 0, 0}} {
		s.now = start.AddDate(0, 0, c.days)
		s.ok(l.Expire(func(at time.Time) time.Time { return at.AddDate(0, c.configured, 0) }))
		if got := len(s.events()); got != c.want {
			t.Errorf("%+v: %d events", c, got)
		}
	}
}
