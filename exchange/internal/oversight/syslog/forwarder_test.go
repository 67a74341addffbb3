package syslog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
	"xinqiao/ledger/store"
)

// A site is a real store, index and log of acts.
type site struct {
	*store.Store
	cfg  Config
	size atomic.Uint64
}

func ok(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (s *site) Update(changes []records.Change) error {
	var list []store.Record
	for _, c := range changes {
		list = append(list, store.Record(c))
	}
	return s.Store.Update(list)
}

func newIndex() *index.Index { return index.New(func(string) index.Tag { return index.Tag{} }) }

func newSite(t *testing.T) *site {
	t.Parallel()
	s := &site{}
	keys, err := keyring.Generate(gm.Emmansun())
	ok(t, err)
	s.Store, err = store.Open(filepath.Join(t.TempDir(), "ledger.db"), store.Options{})
	ok(t, err)
	t.Cleanup(func() { ok(t, s.Close()) })
	s.cfg = Config{Self: "zhujian", DB: records.NewDB(s, keys), Index: newIndex(), Clock: time.Now,
		IndexLag: func() (_, _ uint64) { return 0, s.size.Load() }, Yield: func(context.Context) {},
		Restore: func() (r recovery.State, _ error) { return r, nil },
		Log:     slog.New(slog.NewTextHandler(t.Output(), nil))}
	s.cfg.Collector = &Collector{}
	s.cfg.Awaited = func(exchange.LedgerRow) bool { return false }
	s.cfg.Flags = func(func(detect.Summary) bool) {}
	s.cfg.Acts, err = adminlog.Open(s.cfg.DB, store.KindAdminLog, time.Now, s.cfg.Log)
	ok(t, err)
	return s
}

func (s *site) access(holder, requester exchange.Dept, at time.Time) (entry string) {
	entry = fmt.Sprintf("%032x", s.size.Load())
	s.cfg.Index.Add(exchange.LedgerRow{Index: s.size.Load(), Entry: entry, Kind: "access", Result: "committed",
		Time:   at,
		Author: holder, Holder: holder, Requester: requester, Outcome: exchange.Allowed})
	s.size.Add(1)
	return entry
}

// expect reads the next batch, in which each event must match its pattern.
func (s *site) expect(t *testing.T, from cursor, now time.Time, patterns ...string) cursor {
	t.Helper()
	b := batch{Config: s.cfg, cursor: from, limit: minBatch}
	ok(t, b.addRestore())
	ok(t, b.addActs(now))
	ok(t, b.addEntries(t.Context(), now))
	if b.count != len(patterns) || !regexp.MustCompile(strings.Join(patterns, ".*}.*")).Match(b.frames) ||
		strings.Contains(string(b.frames), "canary") {
		t.Fatalf("got %s, want %q", b.frames, patterns)
	}
	return b.cursor
}

func TestSharedReads(t *testing.T) {
	s := newSite(t)
	now := time.Now()
	for i, author := range []exchange.Dept{"gongan", "renshe"} {
		s.cfg.Index.Add(exchange.LedgerRow{Index: uint64(i), Entry: fmt.Sprintf("%032x", i), Kind: "view", Time: now,
			Result: "committed", Author: author, Viewing: &exchange.Viewing{Action: "search"}})
		s.size.Add(1)
	}
	s.cfg.Viewed = func(author exchange.Dept, _ ledger.ID, v exchange.Viewing) (exchange.Viewing, error) {
		if author == "renshe" {
			v.Sight = exchange.BySystem
			v.By = "portal:renshe"
		}
		return v, nil
	}
	s.cfg.Awaited = func(row exchange.LedgerRow) bool { return row.Author == "renshe" }
	c := s.expect(t, cursor{Drained: now.UnixMilli()}, now)
	s.cfg.Awaited = func(exchange.LedgerRow) bool { return false }
	s.expect(t, c, now, `ledger/renshe/.*"actor":"portal"`)
}

func TestSourcesAndGaps(t *testing.T) {
	s, now := newSite(t), time.Now()
	s.size.Add(3) // pruned
	s.access("gongan", "renshe", now)
	entry := s.access("gongan", "zhujian", now)
	ok(t, s.cfg.Acts.Put(&adminlog.Event{Who: "li", Kind: "login", Target: "canary", Title: [2]string{"canary"}}))
	ok(t, s.Put(store.KindAdminLog, []byte("a damaged record"), []byte("x")))
	c := s.expect(t, cursor{Drained: now.UnixMilli()}, now,
		`"actor":"li"`, `"damaged"`, `"archived","index":0,"count":3`)
	s.expect(t, c, now.Add(detailWait), `"access","actor":"zhujian"`)
	s.cfg.Index.Open("gongan", entry, index.Detail{Operator: "op-1", Subject: "canary", Case: "canary", Rule: "canary"})
	c = s.expect(t, c, now, `"access","actor":"op-1"`)
	s.cfg.Restore = func() (recovery.State, error) { return recovery.State{BackupAt: 1, RestoredAt: 2}, nil }
	later := now.AddDate(0, 7, 0)
	c = s.expect(t, s.expect(t, c, later, `"restored"`, `"expired"`), later)

	s.cfg.Index = newIndex()
	s.size.Store(0)
	s.access("zhujian", "gongan", now)
	if behind := s.expect(t, c, later); behind != c {
		t.Errorf("a lagging replica moved the cursor from %v to %v", c, behind)
	}
	s.access("zhujian", "gongan", later) // in the place of a lost entry
	s.expect(t, c, later, `"index":1`)
}

func TestFirstStartIsStoredWithoutADelivery(t *testing.T) {
	s := newSite(t)
	s.cfg.Collector = &Collector{CA: filepath.Join(t.TempDir(), "missing")}
	s.size.Store(5_000_000)
	for range 2 {
		f := New(s.cfg)
		err := f.forward(t.Context(), &batch{Config: s.cfg, limit: minBatch}, &audit.SyslogStatus{})
		if !strings.Contains(fmt.Sprint(err), "syslog.ca") || f.cursor.Next != 5_000_000-history {
			t.Errorf("cursor %+v, %v", f.cursor, err)
		}
		s.size.Add(100)
	}
}

func TestNothingIsSentOnHold(t *testing.T) {
	s := newSite(t)
	held := errors.New("on hold")
	s.cfg.Held = func() error { return held }
	s.access("minzheng", "zhujian", time.Now())
	f := New(s.cfg)
	err := f.forward(t.Context(), &batch{Config: s.cfg, limit: minBatch}, &audit.SyslogStatus{})
	if !errors.Is(err, held) || f.cursor.Next != 0 {
		t.Errorf("cursor %+v, %v", f.cursor, err)
	}
}

func TestCheck(t *testing.T) {
	const at = "logs.example:6514"
	for c, valid := range map[Collector]bool{{Address: at, CA: "a"}: true, {Address: at, PlainTCP: true}: true,
		{Address: at}: false, {Address: "tls://" + at, CA: "a"}: false, {Address: at, CA: "a", Cert: "b"}: false,
		{Address: at, CA: "a", Framing: "line"}: true, {Address: at, CA: "a", Framing: "lf"}: false,
		{Address: at, PlainTCP: true, CA: "a"}: false, {Address: at, PlainTCP: true, Cert: "a", Key: "b"}: false} {
		if err := c.Check(); (err == nil) != valid {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func FuzzMessage(f *testing.F) {
	for _, text := range []string{"李", "a\n9 <110>1 -", `","result":"x`, "u13800000000", "\xff\x00\u2028"} {
		f.Add(text)
	}
	frame := regexp.MustCompile(`^(\d+) (<108>1 \S+Z zhujian xinqiao - [!-~]{1,32} - ([^\x00-\x1f\x{2028}]+))$`)
	f.Fuzz(func(t *testing.T, text string) {
		sent := event{Type: "t" + text, Actor: text, Action: text, Result: "denied"}
		raw := sent.appendTo(nil, "zhujian", "")
		_, message, _ := strings.Cut(string(raw), " ")
		if line := sent.appendTo(nil, "zhujian", byLine); string(line) != message+"\n" {
			t.Errorf("%q", line)
		}
		var e event
		if m := frame.FindSubmatch(raw); m == nil || string(m[1]) != strconv.Itoa(len(m[2])) ||
			json.Unmarshal(m[3], &e) != nil || e.Result != "denied" || strings.Contains(e.Actor, "13800000000") {
			t.Errorf("%q", raw)
		}
	})
}
