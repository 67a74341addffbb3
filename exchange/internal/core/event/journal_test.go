package event

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// fixture is a journal on a real store, with a manual clock.
type fixture struct {
	*store.Store
	*Journal
	t           testing.TB
	now         time.Time
	beforeWrite func([]records.Change) error
	beforeRead  func()
}

func (f *fixture) Get(kind string, key []byte) ([]byte, bool, error) {
	if f.beforeRead != nil {
		f.beforeRead()
	}
	return f.Store.Get(kind, key)
}

func (f *fixture) Update(changes []records.Change) error {
	if f.beforeWrite != nil {
		if err := f.beforeWrite(changes); err != nil {
			return err
		}
	}
	list := make([]store.Record, len(changes))
	for i, c := range changes {
		list[i] = store.Record(c)
	}
	return f.Store.Update(list)
}

func (f *fixture) ok(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func newFixture(t testing.TB) *fixture {
	f := &fixture{t: t, now: time.Date(2026, 3, 3, 10, 0, 0, 0, time.UTC)}
	var err error
	f.Store, err = store.Open(filepath.Join(t.TempDir(), "ledger.db"), store.Options{})
	f.ok(err)
	t.Cleanup(func() { f.ok(f.Store.Close()) })
	f.restart()
	return f
}

func (f *fixture) restart() {
	var err error
	f.Journal, err = Open(Config{DB: records.NewDB(f, nil), Engine: gm.Emmansun(), Log: slog.New(slog.DiscardHandler),
		Clock: func() time.Time { return f.now }})
	f.ok(err)
}

func everybody(Audience) bool { return true }

func (f *fixture) add(refs ...string) {
	for _, ref := range refs {
		f.ok(f.Journal.Commit([]Draft{{Type: exchange.EventCaseReady, Ref: ref}}))
	}
}

// want compares the references behind a cursor, and returns the next cursor.
func (f *fixture) want(cursor, refs string) (next string) {
	f.t.Helper()
	page, err := f.Journal.Read(cursor, 100, everybody)
	f.ok(err)
	var got []string
	for _, e := range page.Events {
		got = append(got, e.Ref)
	}
	if strings.Join(got, " ") != refs {
		f.t.Errorf("got %q, want %q", got, refs)
	}
	return page.Next
}

func TestReadersWaitForEarlierCommits(t *testing.T) {
	t.Parallel()
	for want, result := range map[string]error{"slow fast": nil, "fast": errors.New("the disk is full")} {
		f := newFixture(t)
		writing, proceed := make(chan struct{}), make(chan struct{})
		f.beforeWrite = func(changes []records.Change) error {
			if changes[0].Kind != store.KindCase {
				return nil
			}
			close(writing)
			<-proceed
			return result
		}
		var slow sync.WaitGroup
		slow.Go(func() {
			_ = f.Journal.Commit([]Draft{{Ref: "slow"}}, records.Change{Kind: store.KindCase, Key: []byte("k")})
		})
		<-writing
		f.add("fast")
		cursor := f.want("", "")
		close(proceed)
		slow.Wait()
		f.want(cursor, want)
		if _, stored, _ := f.Store.Get(store.KindCase, []byte("k")); stored != (result == nil) {
			t.Errorf("the change is stored: %v, after %v", stored, result)
		}
	}
}

func TestCursorsExpire(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	start := f.want("", "")
	f.add("a", "b")
	caughtUp := f.want(start, "a b")
	f.now = f.now.Add(Retention + time.Hour)
	f.add("c")
	_, err := f.progress("slow")
	f.ok(errors.Join(err, f.Expire(t.Context())))
	f.want(start, "a b c") // a running consumer needs them
	f.restart()
	f.ok(f.Expire(t.Context()))
	f.restart()
	f.want(f.want(latest, ""), "")
	f.want(caughtUp, "c")
	f.want("", "c")
	_, err = f.Journal.Read(start, 1, everybody)
	if err == nil || exchange.AsError(err).Code != exchange.CodeCursorExpired {
		t.Errorf("an expired cursor: %v", err)
	}
}

// expiringFixture has the events a, b and c. A and b expire just before the nth record is read from the store.
func expiringFixture(t *testing.T, nth int) (f *fixture, start string) {
	f = newFixture(t)
	start = f.want("", "")
	f.add("a", "b")
	f.now = f.now.Add(Retention + time.Hour)
	f.add("c")
	f.beforeRead = func() {
		nth--
		if nth == 0 {
			f.ok(f.Expire(t.Context()))
		}
	}
	return f, start
}

func TestEventsExpireDuringARead(t *testing.T) {
	t.Parallel()
	for nth := 1; nth <= 2; nth++ {
		f, _ := expiringFixture(t, nth)
		f.want(f.want("", "c"), "")

		f, start := expiringFixture(t, nth)
		_, err := f.Journal.Read(start, 100, everybody)
		if !exchange.Is(err, exchange.Expired) {
			t.Errorf("a reader with a cursor missed events and got %v", err)
		}
	}
}

func TestALostEventFailsARead(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.add("a")
	f.ok(f.cfg.DB.Commit(f.events.Unset(f.index[0].id[:])))
	if page, err := f.Journal.Read("", 100, everybody); err == nil {
		t.Errorf("read %+v", page)
	}
}

func TestCursorsSurviveARestore(t *testing.T) {
	t.Parallel()
	lost, restored := newFixture(t), newFixture(t)
	lost.add("a", "b", "c")
	restored.now = restored.now.Add(time.Minute)
	restored.add("d")
	restored.want(lost.want("", "a b c"), "d")
}

func TestConsumeResumes(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.add("a", "b", "c")
	var seen []string
	consume := func(failAt, stopAt string) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		f.Consume(ctx, "test", func(_ context.Context, e exchange.Event) error {
			if seen = append(seen, e.Ref); e.Ref == stopAt {
				cancel()
			}
			if e.Ref == failAt {
				failAt = ""
				return errors.New("not now")
			}
			return nil
		})
	}
	consume("b", "b")
	f.restart()
	consume("b", "c")
	if got := strings.Join(seen, " "); got != "a b b b c" {
		t.Errorf("the consumer saw %s", got)
	}
}

func TestScansReportOnlyNews(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	causes := map[string]time.Time{"before the upgrade": f.now.Add(-time.Hour)}
	scanner := Scanner{Name: "test", List: func(_ context.Context, found func(Cause)) error {
		for ref, at := range causes {
			found(Cause{ref, at, func() (Draft, error) { return Draft{Ref: ref, Key: at.String()}, nil }})
		}
		return nil
	}}
	scan := func() { // as after a crash
		f.restart()
		f.ok((&scanState{Scanner: scanner, journal: f.Journal}).once(t.Context()))
	}
	f.now = f.now.Add(time.Minute)
	causes["new"] = f.now
	scan()
	scan()
	f.want("", "new")
	f.now = f.now.Add(2 * Retention)
	f.ok(f.Expire(t.Context()))
	scan()
	f.want("", "")
	causes["new"] = f.now
	scan()
	f.want("", "new")
}

func TestAnnounceReportsEachDueTimerOnce(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	timers := records.NewTimers("test", f.events, nil)
	for ref, after := range map[string]time.Duration{"old": -1, "broken": 1, "ended": 2, "due": 3, "later": 4} {
		f.ok(f.cfg.DB.Commit(timers.Set(records.Timer{At: f.now.Add(after * time.Hour), Key: []byte(ref)})))
	}
	f.now = f.now.Add(3 * time.Hour)
	for _, broken := range []string{"broken", "", ""} {
		err := f.Announce(t.Context(), timers, func(timer records.Timer) (Draft, bool, error) {
			if string(timer.Key) == broken {
				return Draft{}, false, context.DeadlineExceeded
			}
			return Draft{Ref: string(timer.Key)}, string(timer.Key) != "ended", nil
		})
		if (err != nil) != (broken != "") {
			t.Errorf("with %q unreadable: %v", broken, err)
		}
	}
	f.want("", "due broken")
}

func TestLedgerReplayIsNoNews(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	withdrawal := func(key string, at time.Time, grantee exchange.Dept, result ledger.Result) ledger.VerifiedLeaf {
		return ledger.VerifiedLeaf{Leaf: ledger.Leaf{Time: at.UnixMilli(), Result: result}, Entry: ledger.Entry{
			Fact: &ledger.FactChange{Type: ledger.FactAuthority, Action: ledger.Withdraw, Key: key, Grantee: grantee}}}
	}
	for range 2 {
		a := NewAuthorities(f.Journal, "us", func(string) (exchange.Unit, error) { return "", nil })
		a.Entry(withdrawal("old", f.now.Add(-time.Hour), "us", ledger.Committed))
		a.Entry(withdrawal("foreign", f.now, "them", ledger.Committed))
		a.Entry(withdrawal("stale", f.now, "us", ledger.Stale))
		a.Entry(withdrawal("new", f.now, "us", ledger.Committed))
		f.ok(a.flush())
		f.restart()
	}
	f.want("", "new")
}

func FuzzCursor(f *testing.F) {
	journal := newFixture(f)
	journal.add("a")
	for _, seed := range []string{"", latest, journal.want("", "a"), "ffffffffffffffff", "0000000000000000", "+1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, cursor string) {
		page, err := journal.Journal.Read(cursor, 1, everybody)
		if err == nil {
			_, err = journal.Journal.Read(page.Next, 1, everybody)
		} else if slices.Contains([]exchange.Kind{exchange.Invalid, exchange.Expired}, exchange.KindOf(err)) {
			return
		}
		if err != nil {
			t.Error(err)
		}
	})
}

func BenchmarkJournal(b *testing.B) {
	f := newFixture(b)
	drafts := make([]Draft, 100)
	for i := range drafts {
		drafts[i] = Draft{Type: exchange.EventNoticeDue, Ref: fmt.Sprintf("%032x", i)}
	}
	b.Run("commit 100", func(b *testing.B) {
		for b.Loop() {
			f.ok(f.Journal.Commit(drafts))
		}
	})
	b.Run("read 100", func(b *testing.B) {
		for b.Loop() {
			_, err := f.Journal.Read("", 100, everybody)
			f.ok(err)
		}
	})
}
