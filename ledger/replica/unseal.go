package replica

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"

	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"xinqiao/ledger/durable"
)

// unsealingSegments recovers from a crash while raft-wal seals the newest segment, which it does when the segment is
// full and before it deletes a suffix. It writes an index to the segment first and updates the list of segments
// afterwards. If it starts between the two, or with a torn index, every append fails with "segment is sealed".
type unsealingSegments struct{ logSegments }

// RecoverTail implements types.SegmentFiler. The segment that it returns accepts appends.
func (s unsealingSegments) RecoverTail(info types.SegmentInfo) (types.SegmentWriter, error) {
	tail, err := s.logSegments.RecoverTail(info)
	if err != nil {
		return nil, err
	}
	sealed, _, err := tail.Sealed()
	if err == nil && !sealed {
		return tail, nil
	}
	if err = errors.Join(err, tail.Close()); err == nil {
		err = s.unseal(info)
	}
	if err != nil {
		return nil, s.named(info, err)
	}
	return s.logSegments.RecoverTail(info)
}

// unseal atomically replaces a segment with a copy of its committed entries. Cutting off the index would lose the last
// entries, because they share a checksum with it.
func (s unsealingSegments) unseal(info types.SegmentInfo) error {
	info.MinIndex = info.BaseIndex // entries are found by position, so the copy includes a deleted prefix
	entries, err := s.entries(info)
	if err != nil {
		return err
	}
	temp := filepath.Join(s.dir, "unseal")
	if err := errors.Join(os.RemoveAll(temp), os.Mkdir(temp, 0o700)); err != nil {
		return err
	}
	defer os.RemoveAll(temp)

	// The copy must stay below its size limit, or it is sealed too. The next append applies the original limit.
	const overhead = 64 // more than raft-wal adds to a file or an entry
	size := overhead
	for _, e := range entries {
		size += len(e.Data) + overhead
	}
	info.SizeLimit = max(info.SizeLimit, uint32(size))
	copied, err := segment.NewFiler(temp, walfs.New()).Create(info)
	if err != nil {
		return err
	}
	if err := errors.Join(copied.Append(entries), copied.Close()); err != nil {
		return err
	}
	name := segment.FileName(info)
	if err := os.Rename(filepath.Join(temp, name), filepath.Join(s.dir, name)); err != nil {
		return err
	}
	return durable.SyncDir(s.dir)
}

// entries reads the committed entries of the newest segment.
func (s unsealingSegments) entries(info types.SegmentInfo) ([]types.LogEntry, error) {
	tail, err := s.SegmentFiler.RecoverTail(info)
	if err != nil {
		return nil, err
	}
	defer tail.Close()
	var entries []types.LogEntry
	for index := info.BaseIndex; index <= tail.LastIndex(); index++ {
		buf, err := tail.GetLog(index)
		if err != nil {
			return nil, err
		}
		entries = append(entries, types.LogEntry{Index: index, Data: bytes.Clone(buf.Bs)})
		buf.Close()
	}
	return entries, nil
}
