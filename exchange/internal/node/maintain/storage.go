package maintain

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
	"xinqiao/ledger/store"
)

// StorageReason returns ReasonSpace, ReasonLedger or ReasonRaftLog if err comes from a full disk or a damaged file,
// ReasonTooOld if the ledger needs a newer program, and "" otherwise.
func StorageReason(err error) Reason {
	// bbolt and Raft keep only the text of some errors.
	says := func(errno syscall.Errno) bool { return strings.Contains(err.Error(), errno.Error()) }
	switch {
	case err == nil:
		return ""
	case errors.Is(err, ledger.ErrTooOld):
		return ReasonTooOld
	case says(syscall.ENOSPC), says(syscall.EDQUOT):
		return ReasonSpace
	case errors.Is(err, store.ErrCorrupt):
		return ReasonLedger
	case errors.Is(err, replica.ErrLogDamaged), errors.Is(err, replica.ErrVotes):
		return ReasonRaftLog
	}
	return ""
}

// NeedsRepair reports whether err means that a node's stored data is damaged, does not verify, is not its own, or
// needs a newer program.
func NeedsRepair(err error) bool {
	if reason := StorageReason(err); reason != "" {
		return reason != ReasonSpace
	}
	if _, failed := errors.AsType[syscall.Errno](err); failed { // a failed write also halts the ledger
		return false
	}
	causes := []error{replica.ErrForgotten, replica.ErrLogBehind, store.ErrFormat, host.ErrForeignData,
		host.ErrHalfRestored, host.ErrDataLost, host.ErrNoData, host.ErrOlderKeys, ledger.ErrTooOld}
	return doubtful(err) || slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
}

// raftLog checks the Raft directory of a stopped node whose ledger has applied the given index. founder says
// whether the node was one of the first voters.
func (d *doctor) raftLog(applied uint64, founder bool) {
	dir := host.RaftDir(d.cfg)
	err := replica.Check(dir, applied, founder)
	_, statErr := os.Stat(filepath.Join(dir, "log"))
	if errors.Is(statErr, fs.ErrNotExist) && applied > 0 && !replica.Rejoining(dir) { // a restored node has none yet
		err = fmt.Errorf("%w: %w", replica.ErrLogBehind, statErr)
	}
	why := StorageReason(err)
	switch {
	case errors.Is(err, replica.ErrLocked):
		why = ReasonLocked
	case errors.Is(err, replica.ErrLogBehind):
		why = ReasonRaftLog
	case why == "":
		why = ReasonDataWrite
	}
	d.addResult("raft log", err, why, dir)
}
