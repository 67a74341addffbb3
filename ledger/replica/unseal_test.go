package replica

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// Each case starts with entries 2 to 5 in a segment that has room for less than two more.
func TestCrashWhileSealingASegment(t *testing.T) {
	t.Parallel()
	const segmentSize, entrySize, frameHeader = 6400, 1000, 8
	entry := func(index uint64) *raft.Log {
		return &raft.Log{Index: index, Term: 1, Data: bytes.Repeat([]byte{byte(index)}, entrySize)}
	}
	fill := func(log *wal.WAL) error { return log.StoreLogs([]*raft.Log{entry(6), entry(7)}) }
	truncate := func(log *wal.WAL) error { return log.DeleteRange(4, 5) }
	for name, c := range map[string]struct {
		seal func(*wal.WAL) error
		torn bool // the write that seals lacks its commit frame
		last uint64
	}{
		"rotation":        {fill, false, 7},
		"torn rotation":   {fill, true, 5},
		"truncation":      {truncate, false, 5},
		"torn truncation": {truncate, true, 5},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			must := func(errs ...error) {
				t.Helper()
				if err := errors.Join(errs...); err != nil {
					t.Fatal(err)
				}
			}
			dir := t.TempDir()
			listPath := filepath.Join(dir, metadb.FileName)
			segmentPath := filepath.Join(dir, segment.FileName(types.SegmentInfo{BaseIndex: 1}))
			log, err := wal.Open(dir, wal.WithSegmentSize(segmentSize))
			must(err)
			must(log.StoreLogs([]*raft.Log{entry(1), entry(2), entry(3), entry(4), entry(5)}), log.DeleteRange(1, 1))
			list, err := os.ReadFile(listPath)
			must(err, c.seal(log), log.Close())

			// The crash: the list of segments was not updated.
			must(os.WriteFile(listPath, list, 0o600))
			if c.torn {
				content, err := os.ReadFile(segmentPath)
				must(err)
				commit := (len(bytes.TrimRight(content, "\x00")) - 1) / frameHeader * frameHeader
				clear(content[commit:])
				must(os.WriteFile(segmentPath, content, 0o600))
			}
			// A repair that was interrupted in turn leaves its copy.
			must(os.Mkdir(filepath.Join(dir, "unseal"), 0o700))
			must(os.WriteFile(filepath.Join(dir, "unseal", filepath.Base(segmentPath)), []byte("partial"), 0o600))

			for last := c.last; last < c.last+3; last++ {
				log, err = openLog(dir, hclog.NewNullLogger(), newFault())
				must(err)
				first, _ := log.FirstIndex()
				if got, _ := log.LastIndex(); first != 2 || got != last {
					t.Fatalf("the log has entries %d to %d, want 2 to %d", first, got, last)
				}
				must(log.StoreLog(entry(last + 1)))
				for index := first; index <= last+1; index++ {
					var got raft.Log
					must(log.GetLog(index, &got))
					if got.Index != index || !bytes.Equal(got.Data, entry(index).Data) {
						t.Errorf("entry %d has changed", index)
					}
				}
				must(log.Close())
			}
		})
	}
}
