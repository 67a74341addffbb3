package replica

import (
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// VoterTail returns the commands after applied in the log of a stopped replica, committed or not. It returns none if
// that log gives self no vote.
func VoterTail(dir string, self exchange.Dept, applied uint64) (commands [][]byte, err error) {
	logDir := filepath.Join(dir, "log")
	if !exists(logDir) {
		return nil, nil
	}
	lock, err := lockDir(dir)
	if err != nil {
		return nil, err
	}
	defer lock.Close()
	quiet := hclog.NewNullLogger()
	_, snapshot, err := openSnapshots(dir, quiet, &atomic.Uint64{}, &counters{}, newFault(), func(string) {})
	if err != nil {
		return nil, err
	}
	log, err := openLog(logDir, quiet, newFault())
	if err != nil {
		return nil, err
	}
	defer log.Close()
	last, err := lastKnown(log, snapshot)
	votes := func(s raft.Server) bool { return s.ID == raft.ServerID(self) && s.Suffrage == raft.Voter }
	if err != nil || !slices.ContainsFunc(last.conf.Servers, votes) {
		return nil, err
	}
	if snapshot != nil {
		applied = max(applied, snapshot.Index)
	}
	for index := applied + 1; index <= last.index; index++ {
		var entry raft.Log
		if err := getLog(log, index, &entry); err != nil {
			return nil, err
		}
		if entry.Type == raft.LogCommand {
			commands = append(commands, entry.Data)
		}
	}
	return commands, nil
}
