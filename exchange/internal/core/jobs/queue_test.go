package jobs

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange/internal/core/records"
)

type testJob = Job[records.Stamp]

var errHandler = errors.New("handler failed")

// fixture is a queue over an in-memory store, with a manual clock.
type fixture struct {
	records.Store
	db    *records.DB
	queue Queue[records.Stamp]
	rows  map[string][]byte // by kind, a space and key
	reads int               // of jobs
	now   time.Time
}

func newFixture(opts Options[records.Stamp], keys ...string) *fixture {
	f := &fixture{rows: map[string][]byte{}, now: time.Unix(1000, 0)}
	f.db = records.NewDB(f, nil)
	table := records.NewPlain(f.db, "test", records.Stamps(), records.UntilDone, records.Kept)
	f.queue = NewQueue(table, func() time.Time { return f.now }, opts)
	for _, key := range keys {
		f.commit(f.queue.Enqueue([]byte(key), records.Stamp{At: f.now}))
	}
	return f
}

func (f *fixture) commit(c records.Change) { _ = f.db.Commit(c) } // the store never fails

func (f *fixture) Update(changes []records.Change) error {
	for _, c := range changes {
		if f.rows[c.Kind+" "+string(c.Key)] = c.Value; c.Delete {
			delete(f.rows, c.Kind+" "+string(c.Key))
		}
	}
	return nil
}

func (f *fixture) Get(kind string, key []byte) ([]byte, bool, error) {
	f.reads++
	v, ok := f.rows[kind+" "+string(key)]
	return v, ok, nil
}

func (f *fixture) Each(kind string, fn func(key, value []byte) error) error {
	for _, row := range slices.Sorted(maps.Keys(f.rows)) {
		if key, ok := strings.CutPrefix(row, kind+" "); ok {
			if err := fn([]byte(key), f.rows[row]); err != nil {
				return err
			}
		}
	}
	return nil
}

// run completes every due job except failing, and returns the handled keys in order.
func (f *fixture) run(ctx context.Context, failing string) (handled string, err error) {
	err = f.queue.RunOnce(ctx, func(_ context.Context, j testJob) error {
		if handled += string(j.Key); string(j.Key) == failing {
			return errHandler
		}
		f.commit(f.queue.Done(j.Key))
		return nil
	})
	return handled, err
}

func TestFailedJobsStayQueued(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		opts          Options[records.Stamp]
		first, second string
		reported      bool
	}{
		"default":   {Options[records.Stamp]{}, "abc", "b", true},
		"fail fast": {Options[records.Stamp]{FailFast: true}, "ab", "bc", true},
		"quiet":     {Options[records.Stamp]{Quiet: func(error) bool { return true }}, "abc", "b", false},
	} {
		f := newFixture(c.opts, "a", "b", "c")
		if got, err := f.run(t.Context(), "b"); got != c.first || errors.Is(err, errHandler) != c.reported {
			t.Errorf("%s: first run handled %q, %v", name, got, err)
		}
		f.now = f.now.Add(time.Minute)
		if got, err := f.run(t.Context(), ""); got != c.second || err != nil {
			t.Errorf("%s: second run handled %q, %v", name, got, err)
		}
		if got, want := f.queue.Stats(), (Stats{"test", len(c.second), time.Minute, 1}); got != want {
			t.Errorf("%s: stats %+v, want %+v", name, got, want)
		}
	}
}

func TestJobsWaitUntilDue(t *testing.T) {
	t.Parallel()
	f := newFixture(Options[records.Stamp]{Due: func(j testJob) time.Time { return j.Value.At }}, "a")
	f.now = f.now.Add(-time.Millisecond)
	waiting := Stats{Name: "test", Depth: 1}
	if got, err := f.run(t.Context(), ""); got != "" || err != nil || f.queue.Stats() != waiting {
		t.Errorf("early run handled %q, %v; stats %+v", got, err, f.queue.Stats())
	}
	f.now = f.now.Add(time.Millisecond)
	if got, err := f.run(t.Context(), ""); got != "a" || err != nil {
		t.Errorf("run at the due time handled %q, %v", got, err)
	}
}

func TestRunReadsNoJobThatIsNotDue(t *testing.T) {
	t.Parallel()
	f := newFixture(Options[records.Stamp]{Due: func(j testJob) time.Time { return j.Value.At }})
	for i, key := range strings.Split("abcdefghij", "") {
		f.commit(f.queue.Enqueue([]byte(key), records.Stamp{At: f.now.Add(time.Duration(8-i) * time.Second)}))
	}
	f.reads = 0
	// It reads two due jobs, the one behind them, and each due job once more to delete it.
	if got, err := f.run(t.Context(), ""); got != "ji" || err != nil || f.reads != 5 || f.queue.Stats().Depth != 10 {
		t.Errorf("handled %q with %d reads, %v; stats %+v", got, f.reads, err, f.queue.Stats())
	}
}

func TestEmptyQueueSleeps(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f, runs := newFixture(Options[records.Stamp]{}), 0
		go f.queue.Every(t.Context(), slog.New(slog.DiscardHandler), time.Second, "", func(ctx context.Context) error {
			runs++
			_, err := f.run(ctx, "")
			return err
		})
		for want := range 3 {
			time.Sleep(time.Hour)
			if synctest.Wait(); runs != want || len(f.rows) > 0 || f.queue.Stats().Depth != 0 {
				t.Errorf("%d runs for %d jobs; stats %+v", runs, want, f.queue.Stats())
			}
			f.commit(f.queue.Enqueue([]byte("a"), records.Stamp{}))
		}
	})
}

func TestMalformedJobsBlockNoOthers(t *testing.T) {
	t.Parallel()
	f := newFixture(Options[records.Stamp]{Valid: func(j testJob) bool { return len(j.Key) == 1 }}, "aa", "b")
	if got, err := f.run(t.Context(), ""); got != "b" || err == nil || f.queue.Stats().Failures != 1 {
		t.Errorf("handled %q, %v; stats %+v", got, err, f.queue.Stats())
	}
}

func TestCancelledRunHandlesNothing(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if got, err := newFixture(Options[records.Stamp]{}, "a").run(ctx, ""); got != "" || !errors.Is(err, ctx.Err()) {
		t.Errorf("handled %q, %v", got, err)
	}
}

func TestGroupsAreBatchedAndLimited(t *testing.T) {
	t.Parallel()
	group := func(j testJob) string { return string(j.Key[:1]) }
	q := newFixture(Options[records.Stamp]{Group: group, PerGroup: 2}, "a1", "a2", "a3", "b1").queue
	sizes := map[string]int{}
	err := q.RunBatches(t.Context(), func(_ context.Context, batch []testJob) error {
		sizes[group(batch[0])] = len(batch)
		return nil
	})
	if err != nil || !maps.Equal(sizes, map[string]int{"a": 2, "b": 1}) {
		t.Errorf("batch sizes %v, %v", sizes, err)
	}
	if got := [3]bool{q.Admit("a", 3), q.Admit("b", 2), q.Admit("b", 2)}; got != [3]bool{false, true, false} {
		t.Errorf("admissions %v", got)
	}
}

func TestShuffleHandlesEachJobOnce(t *testing.T) {
	t.Parallel()
	const sorted = "abcdefghijklmnopqrstuvwxyz" // one order in 26!
	f := newFixture(Options[records.Stamp]{Shuffle: true}, strings.Split(sorted, "")...)
	if got, err := f.run(t.Context(), ""); got == sorted || len(got) != len(sorted) || len(f.rows) > 0 || err != nil {
		t.Errorf("handled %q, %v", got, err)
	}
}

func TestWorkersBoundConcurrency(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q := newFixture(Options[records.Stamp]{Workers: 2}, "a", "b", "c").queue
		var started atomic.Int32
		release, result := make(chan struct{}), make(chan error)
		handle := func(context.Context, testJob) error { started.Add(1); <-release; return nil }
		go func() { result <- q.RunOnce(t.Context(), handle) }()
		synctest.Wait()
		atOnce := started.Load()
		close(release)
		if err := <-result; err != nil || atOnce != 2 || started.Load() != 3 {
			t.Errorf("%d at once, %d in all, %v", atOnce, started.Load(), err)
		}
	})
}

func TestBackoff(t *testing.T) {
	t.Parallel()
	var pause time.Duration
	for _, want := range []time.Duration{2, 4, 8, 10, 10} {
		if pause = Backoff(pause, 2, 10); pause != want {
			t.Fatalf("pause %d, want %d", pause, want)
		}
	}
}
