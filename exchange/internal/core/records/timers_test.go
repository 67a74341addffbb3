package records

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange/internal/core/agreed"
)

func orderedTimes(db *DB) Ordered[time.Time] {
	return ByTime(NewPlain(db, "times", Times(), UntilDone, Kept))
}

func keysSince(t *testing.T, table Ordered[time.Time], ms int64) (keys []string) {
	t.Helper()
	check(t, table.EachSince(time.UnixMilli(ms), func(key []byte, _ time.Time) error {
		keys = append(keys, string(key))
		return nil
	}))
	return keys
}

func TestIndexFollowsItsTable(t *testing.T) {
	t.Parallel()
	db, s := newDB(t)
	table := orderedTimes(db)
	check(t, db.Migrate(t.Context(), slog.New(slog.DiscardHandler)))
	set := func(key string, ms int64) Change { return table.Set([]byte(key), time.UnixMilli(ms)) }
	check(t, db.Commit(set("a", 3), set("b", 2), set("c", 1), set("d", 9), set("d", 4)))
	check(t, db.Commit(set("c", 5), set("b", 2), table.Unset([]byte("a"))))
	if got := keysSince(t, table, 0); !slices.Equal(got, []string{"b", "d", "c"}) {
		t.Errorf("in time order: %q", got)
	}
	if got := keysSince(t, table, 5); !slices.Equal(got, []string{"c"}) {
		t.Errorf("since 5: %q", got)
	}
	if len(s.rows) != 3+3+1 {
		t.Errorf("%d rows for three records, their index entries and the migration", len(s.rows))
	}
}

// dyingStore refuses every write after a number of them.
type dyingStore struct {
	*memStore
	left int
}

func (s *dyingStore) Update(changes []Change) error {
	if s.left--; s.left < 0 {
		return errors.New("killed")
	}
	return s.memStore.Update(changes)
}

func TestMigrationContinuesAfterAKill(t *testing.T) {
	t.Parallel()
	_, s := newDB(t)
	const n = 2*migrationBatch + 1
	var want []string
	for i := range n {
		key := fmt.Sprintf("%05d", n-i)
		s.rows[[2]string{"times", key}], want = encodeTime(time.UnixMilli(int64(i))), append(want, key)
	}
	for start := 1; start <= 4; start++ {
		db := NewDB(&dyingStore{s, 1}, nil)
		table := orderedTimes(db)
		if err := db.Migrate(t.Context(), slog.New(slog.DiscardHandler)); (err == nil) != (start >= 3) {
			t.Fatalf("start %d: %v", start, err)
		} else if err == nil && (s.commits != 3 || !slices.Equal(keysSince(t, table, 0), want)) {
			t.Fatalf("start %d: the index is incomplete after %d commits", start, s.commits)
		}
	}
}

func TestFireBatchesAndKeepsFailedTimers(t *testing.T) {
	t.Parallel()
	db, s := newDB(t)
	table := NewPlain(db, "plain", Empty(), UntilExpired, Kept)
	none := func(_, _ []byte) ([]Timer, error) { return nil, nil }
	timers, others := NewTimers("a", table, none), NewTimers("ab", table, none)
	check(t, db.Migrate(t.Context(), slog.New(slog.DiscardHandler)))
	changes := []Change{others.Set(Timer{Key: []byte("other")})}
	for i := range batchSize + 3 {
		key := []byte(fmt.Sprint(i))
		changes = append(changes, table.Set(key, struct{}{}), timers.Set(Timer{At: time.UnixMilli(int64(i)), Key: key}))
	}
	check(t, db.Commit(changes...))
	doubtful := agreed.With(t.Context(), func(context.Context) bool { return false })
	check(t, timers.Fire(doubtful, time.Now(), nil, func(Timer) ([]Change, error) {
		return nil, errors.New("a timer fires by a clock that the members do not share")
	}))
	before, failure := s.commits, errors.New("failed")
	for _, commits := range []int{2, 2} { // the second run finds only the failed timer
		err := timers.Fire(t.Context(), time.UnixMilli(batchSize+1), func([]byte) string { return "one lock" },
			func(timer Timer) ([]Change, error) {
				if string(timer.Key) == "0" || db.locks["one lock"] == nil {
					return nil, failure
				}
				return []Change{table.Unset(timer.Key)}, nil
			})
		if left, _ := table.Count(); !errors.Is(err, failure) || left != 2 || s.commits-before != commits {
			t.Errorf("%d records left after %d commits: %v", left, s.commits-before, err)
		}
	}
}
