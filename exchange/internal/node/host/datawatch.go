package host

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
)

// DataWatchEvery is how often a running node looks for its files.
const DataWatchEvery = 2 * time.Second

// A dataWatch notices that files of a running node were deleted or replaced. The node still has them open, so it goes
// on working, and a backup can still save the ledger. Its next start would fail.
type dataWatch struct {
	data string
	// files are those that were there. One that the node never replaces has its identity, and the others nil.
	files map[string]fs.FileInfo
	// sets are the patterns that have had a match. The node deletes such files itself, but never the last.
	sets map[string]bool
}

func newDataWatch(c Config) *dataWatch {
	return &dataWatch{data: c.Data, files: map[string]fs.FileInfo{}, sets: map[string]bool{}}
}

// The names of the files, within the data directory, that the node keeps open from its start to its end.
const ledgerName, logListName = "ledger.db", "raft/log/wal-meta.db"

// missing returns what was there at an earlier call and is gone. A file that cannot be checked does not count.
func (w *dataWatch) missing() (gone []string) {
	shards, _ := w.match(ledgerName + ".*.shard")
	for _, name := range append(shards, "raft/votes") {
		if _, err := os.Stat(filepath.Join(w.data, name)); err == nil {
			w.files[name] = nil
		}
	}
	for _, name := range []string{ledgerName, logListName} {
		if info, err := os.Stat(filepath.Join(w.data, name)); err == nil && w.files[name] == nil {
			w.files[name] = info
		}
	}
	for _, name := range slices.Sorted(maps.Keys(w.files)) {
		info, err := os.Stat(filepath.Join(w.data, name))
		replaced := err == nil && w.files[name] != nil && !os.SameFile(info, w.files[name])
		if replaced || errors.Is(err, fs.ErrNotExist) {
			gone = append(gone, name)
		}
	}
	for _, pattern := range []string{"raft/log/*.wal", "raft/snapshots/*[0-9]"} {
		if names, err := w.match(pattern); len(names) > 0 {
			w.sets[pattern] = true
		} else if w.sets[pattern] && (err == nil || errors.Is(err, fs.ErrNotExist)) {
			gone = append(gone, filepath.Dir(pattern))
		}
	}
	return gone
}

// match is filepath.Glob for the last element of a name, but reports a directory that cannot be read.
func (w *dataWatch) match(pattern string) (names []string, err error) {
	entries, err := os.ReadDir(filepath.Join(w.data, filepath.Dir(pattern)))
	for _, entry := range entries {
		name := filepath.Join(filepath.Dir(pattern), entry.Name())
		if ok, _ := filepath.Match(pattern, name); ok { // the patterns are constants
			names = append(names, name)
		}
	}
	return names, err
}

// WatchData keeps DeletedData current until ctx ends.
func (h *Host) WatchData(ctx context.Context) {
	watch := newDataWatch(h.Config)
	for ctx.Err() == nil {
		problem := describeDeleted(h.Config, watch.missing())
		if before := h.deleted.Swap(problem); before == nil && problem != nil {
			h.Log.Error(problem.Error())
		}
		select {
		case <-ctx.Done():
		case <-jobs.Tick(DataWatchEvery):
		}
	}
}

// DeletedData says which of its files the running node has lost, or returns nil.
func (h *Host) DeletedData() *exchange.Message { return h.deleted.Load() }

// AbsentData is DeletedData as another process can see it.
func AbsentData(c Config) *exchange.Message {
	watch := newDataWatch(c)
	watch.files[ledgerName] = nil
	watch.files[logListName] = nil
	return describeDeleted(c, watch.missing())
}

func describeDeleted(c Config, names []string) *exchange.Message {
	if len(names) == 0 {
		return nil
	}
	return exchange.Messagef("files in %s were deleted or replaced: %s; make a backup before the node stops",
		c.Data, strings.Join(names, ", "))
}
