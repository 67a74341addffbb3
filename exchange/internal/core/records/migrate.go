package records

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
)

// A migration derives new records from those that an earlier version wrote. It runs once for each store. Every batch
// commits its position with its changes, so an interrupted migration continues where it stopped.
type migration struct {
	name    string
	table   bucket
	convert func(key, raw []byte) ([]Change, error)

	mu   sync.Mutex // held while it runs
	done atomic.Bool
}

func (db *DB) addMigration(name string, table bucket, convert func(key, raw []byte) ([]Change, error)) *migration {
	m := &migration{name: name, table: table, convert: convert}
	db.migrations = append(db.migrations, m)
	return m
}

// Migrate builds the timers and indexes that the store lacks for the declared tables, and logs its progress. Without
// it, each is built when it is first read.
func (db *DB) Migrate(ctx context.Context, log *slog.Logger) error {
	var nothingToDo []Change // one write for all, because on a new store that is every migration
	for _, m := range db.migrations {
		_, started, err := db.store.Get(timerKind, m.positionKey())
		if err != nil {
			return err
		}
		if n, err := m.table.Count(); err != nil {
			return err
		} else if n == 0 && !started {
			nothingToDo = append(nothingToDo, m.position(nil))
		}
	}
	if len(nothingToDo) > 0 {
		if err := db.Commit(nothingToDo...); err != nil {
			return err
		}
	}
	for _, m := range db.migrations {
		if err := m.run(ctx, log); err != nil {
			return err
		}
	}
	return nil
}

func (m *migration) positionKey() []byte { return []byte("\x00" + m.name) }

// position returns the change that stores the key at which to continue. An empty one means that the work is done.
func (m *migration) position(next []byte) Change {
	return Change{Kind: timerKind, Key: m.positionKey(), Value: next}
}

const (
	migrationBatch = 4096
	progressEvery  = 16 * migrationBatch
)

// run completes the migration. log may be nil.
func (m *migration) run(ctx context.Context, log *slog.Logger) error {
	if m == nil || m.done.Load() {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	next, started, err := m.table.db.store.Get(timerKind, m.positionKey())
	for read := 0; err == nil && (!started || len(next) > 0); read += migrationBatch {
		if log != nil && read%progressEvery == 0 {
			total, _ := m.table.Count() // the batch reports a store that fails
			log.Info("indexing stored records by time", "index", m.name, "read", read, "total", total)
		}
		if started, err = true, ctx.Err(); err == nil {
			next, err = m.batch(next)
		}
	}
	if err != nil {
		return fmt.Errorf("build the time index %s: %w", m.name, err)
	}
	m.done.Store(true)
	return nil
}

// batch converts the records from a key on, and returns the first key of the next batch or nil.
func (m *migration) batch(from []byte) (next []byte, err error) {
	var changes []Change
	read := 0
	err = m.table.scanFrom(from, func(key, raw []byte) error {
		if read++; read > migrationBatch {
			next = bytes.Clone(key)
			return ErrStop
		}
		more, err := m.convert(key, raw)
		changes = append(changes, more...)
		return err
	})
	if err != nil {
		return nil, err
	}
	return next, m.table.db.Commit(append(changes, m.position(next))...)
}
