package replica

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"xinqiao/ledger/internal/boltfile"
)

// ErrLogDamaged means that a file of the Raft log cannot be used. Rejoin replaces the log.
var ErrLogDamaged = errors.New("the Raft log is damaged")

// logError names the file that err is about, and marks err as ErrLogDamaged unless the cause is outside the file, such
// as a full disk or missing permissions.
func logError(path string, err error) error {
	if errors.Is(err, ErrLogDamaged) {
		return err
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok && errno != syscall.EIO && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s: %w", path, err)
	}
	return fmt.Errorf("%s: %w: %w", path, ErrLogDamaged, err)
}

// openLog opens or creates the log in dir. The caller holds the replica's lock.
func openLog(dir string, logger hclog.Logger, f *fault) (*wal.WAL, error) {
	return openLogWith(dir, unsealingSegments{newLogSegments(dir, f)}, logger, f)
}

func openLogWith(dir string, segments types.SegmentFiler, logger hclog.Logger, f *fault) (*wal.WAL, error) {
	meta := &logMeta{fault: f}
	log, err := wal.Open(dir, wal.WithLogger(logger), wal.WithMetaStore(meta), wal.WithSegmentFiler(segments))
	if err != nil {
		if !strings.Contains(err.Error(), dir) {
			err = logError(dir, err)
		}
		return nil, errors.Join(fmt.Errorf("open the raft log: %w", err), meta.Close())
	}
	return log, nil
}

// logMeta is raft-wal's list of segments. It is checked before use, because raft-wal panics on a damaged one.
type logMeta struct {
	metadb.BoltMetaDB
	path  string
	fault *fault
}

// Load implements types.MetaStore.
func (m *logMeta) Load(dir string) (state types.PersistentState, err error) {
	m.path = filepath.Join(dir, metadb.FileName)
	defer func() {
		if p := recover(); p != nil { // a missing bucket
			err = fmt.Errorf("%v", p)
		}
		if err != nil {
			err = logError(m.path, err)
		}
	}()
	if err := checkLogMeta(m.path); err != nil {
		return state, err
	}
	if state, err = m.BoltMetaDB.Load(dir); err != nil || len(state.Segments) > 0 {
		return state, err
	}
	// raft-wal would delete the segments that the list does not name.
	found, err := segment.NewFiler(dir, walfs.New()).List()
	if err == nil && len(found) > 0 {
		err = errors.New("the list of segments is missing")
	}
	return state, err
}

func checkLogMeta(path string) error {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	return boltfile.Check(f, info.Size())
}

// CommitState implements types.MetaStore. A failure stops the replica; see logSegments.Create.
func (m *logMeta) CommitState(state types.PersistentState) error {
	if err := m.BoltMetaDB.CommitState(state); err != nil {
		return m.fault.set(fmt.Errorf("raft log: %w: %w", errDisk, logError(m.path, err)))
	}
	return nil
}

// logSegments adds the file's name to the errors of raft-wal's segments.
type logSegments struct {
	types.SegmentFiler
	dir   string
	fault *fault
}

func newLogSegments(dir string, f *fault) logSegments {
	return logSegments{segment.NewFiler(dir, walfs.New()), dir, f}
}

func (s logSegments) named(info types.SegmentInfo, err error) error {
	if err == nil {
		return nil
	}
	return logError(filepath.Join(s.dir, segment.FileName(info)), err)
}

// Create implements types.SegmentFiler. A failure stops the replica: raft-wal starts a segment in the background,
// only logs the cause, and fails the next write with "segment sealed".
func (s logSegments) Create(info types.SegmentInfo) (types.SegmentWriter, error) {
	w, err := s.SegmentFiler.Create(info)
	if err != nil {
		return nil, s.fault.set(fmt.Errorf("raft log: %w: %w", errDisk, s.named(info, err)))
	}
	return w, nil
}

// RecoverTail implements types.SegmentFiler.
func (s logSegments) RecoverTail(info types.SegmentInfo) (types.SegmentWriter, error) {
	w, err := s.SegmentFiler.RecoverTail(info)
	return w, s.named(info, err)
}

// Open implements types.SegmentFiler.
func (s logSegments) Open(info types.SegmentInfo) (types.SegmentReader, error) {
	r, err := s.SegmentFiler.Open(info)
	return r, s.named(info, err)
}

// Check opens the votes and the log of the stopped replica in dir as Open does, and reads every entry. applied is the
// ledger's AppliedIndex, and founder says whether the replica is in Config.Voters.
func Check(dir string, applied uint64, founder bool) error {
	logDir := filepath.Join(dir, "log")
	if !exists(logDir) {
		return nil
	}
	lock, err := lockDir(dir)
	if err != nil {
		return err
	}
	defer lock.Close()
	f, quiet, noCrash := newFault(), hclog.NewNullLogger(), func(string) {}
	votes, err := openStable(filepath.Join(dir, "votes"), f, noCrash)
	if err != nil {
		return err
	}
	snapshots, snapshot, err := openSnapshots(dir, quiet, &atomic.Uint64{}, &counters{}, f, noCrash)
	if err != nil {
		return err
	}
	log, err := openLogWith(logDir, newLogSegments(logDir, f), quiet, f) // a sealed tail is readable; Open repairs it
	if err != nil {
		return err
	}
	defer log.Close()
	last, err := readLog(log)
	if err != nil {
		return logError(logDir, err)
	}
	if snapshot != nil {
		if _, err := snapshots.manifest(snapshot.ID); err != nil {
			return snapshotError(dir, snapshot, err)
		}
		last = max(last, snapshot.Index)
	}
	return checkLogEnd(dir, last, applied, !Rejoining(dir) && (founder || votes.voted()))
}

// readLog reads every entry and returns the last index.
func readLog(log raft.LogStore) (last uint64, err error) {
	first, err := log.FirstIndex()
	if err == nil {
		last, err = log.LastIndex()
	}
	for index := max(first, 1); err == nil && index <= last; index++ {
		err = getLog(log, index, &raft.Log{})
	}
	return last, err
}

// getLog reads one entry. raft-wal's decoder panics on some damaged ones.
func getLog(log raft.LogStore, index uint64, entry *raft.Log) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("decode entry %d: %v", index, p)
		}
	}()
	return log.GetLog(index, entry)
}

func snapshotError(dir string, snapshot *raft.SnapshotMeta, err error) error {
	return fmt.Errorf("read the newest raft snapshot: %w", logError(filepath.Join(dir, "snapshots", snapshot.ID), err))
}

// checkLogEnd fails if the log ends before what the ledger has applied. A replica whose vote has never counted, or
// counts only after it has caught up, may lose its whole log: it gets it all again.
func checkLogEnd(dir string, last, applied uint64, voteCounts bool) error {
	if last >= applied || last == 0 && !voteCounts {
		return nil
	}
	return fmt.Errorf("%s: %w: it ends at %d, the ledger has applied %d", filepath.Join(dir, "log"), ErrLogBehind, last,
		applied)
}

// newRaft is raft.NewRaft, which panics if it cannot read the log.
func (r *Replica) newRaft(c *raft.Config, st stores) (_ *raft.Raft, err error) {
	defer func() {
		if p := recover(); p != nil {
			if err = r.fault.get(); err == nil {
				err = logError(filepath.Join(r.cfg.Dir, "log"), fmt.Errorf("%v", p))
			}
		}
	}()
	return raft.NewRaft(c, r.fsm, st.logs, raftVotes{st.votes}, st.snapshots, r.net)
}
