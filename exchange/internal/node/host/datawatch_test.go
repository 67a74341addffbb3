package host

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDataWatch(t *testing.T) {
	t.Parallel()
	const segment, snapshot = "raft/log/01.wal", "raft/snapshots/2-10-99/meta.json"
	for _, c := range []struct{ name, remove, create, want string }{
		{"nothing", "", "", ""},
		{"the ledger", "ledger.db", "", "ledger.db"},
		{"a copy in its place", "ledger.db", "ledger.db", "ledger.db"},
		{"a shard", "ledger.db.00000.shard", "", "ledger.db.00000.shard"},
		{"a pruned shard", "ledger.db.00000.shard", "ledger.db.00000.shard", ""},
		{"the log", "raft/log", "", "raft/log/wal-meta.db raft/log"},
		{"its only segment", segment, "", "raft/log"},
		{"a newer segment", segment, "raft/log/02.wal", ""},
		{"the votes", "raft/votes", "", "raft/votes"},
		{"a new vote", "raft/votes", "raft/votes", ""},
		{"the snapshots", "raft/snapshots", "", "raft/snapshots"},
		{"a newer snapshot", "raft/snapshots/2-10-99", "raft/snapshots/2-20-100/meta.json", ""},
		{"everything", ".", "",
			"ledger.db ledger.db.00000.shard raft/log/wal-meta.db raft/votes raft/log raft/snapshots"},
	} {
		data := filepath.Join(t.TempDir(), "data [1]")
		create := func(name string) {
			path := filepath.Join(data, name)
			err := os.MkdirAll(filepath.Dir(path), 0o700)
			file, createErr := os.Create(path)
			if err = errors.Join(err, createErr); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = file.Close() }) // an open file keeps its inode, as in a node
		}
		files := []string{ledgerName, "ledger.db.00000.shard", logListName, segment, "raft/votes", snapshot}
		for _, name := range files {
			create(name)
		}
		watch := newDataWatch(Config{Data: data})
		watch.missing()
		if c.remove != "" {
			if err := os.RemoveAll(filepath.Join(data, c.remove)); err != nil {
				t.Fatal(err)
			}
		}
		if c.create != "" {
			create(c.create)
		}
		if got := strings.Join(watch.missing(), " "); got != c.want {
			t.Errorf("%s: missing %q, want %q", c.name, got, c.want)
		}
	}
}
