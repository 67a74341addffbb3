package replica

import (
	"errors"

	"github.com/hashicorp/raft"
)

// boundaryLog supplies the term of a snapshot's last entry when the log starts right after it, as it does after a
// restore or a received snapshot. hashicorp/raft v1.8.0 looks for that term only in the log once a later entry exists.
// The follower would then reject every retry or replacement of its first entry, and never catch up.
type boundaryLog struct {
	raftLog
	snapshots *snapshots
}

// GetLog implements raft.LogStore.
func (b boundaryLog) GetLog(index uint64, l *raft.Log) error {
	err := b.raftLog.GetLog(index, l)
	boundary := b.snapshots.boundary.Load()
	if errors.Is(err, raft.ErrLogNotFound) && boundary != nil && boundary.Index == index {
		*l = *boundary
		return nil
	}
	return err
}

// boundaryEntry is a placeholder for a snapshot's last entry. A leader does not send it, because it lacks the previous
// entry and sends the snapshot instead. It has no checksum, so no node would accept or apply it.
func boundaryEntry(index, term uint64) *raft.Log {
	return &raft.Log{Index: index, Term: term, Type: raft.LogCommand}
}
