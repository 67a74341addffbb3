package replica

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
)

// suspectFile marks a directory that shows signs of a loss, until its node has caught up. Unlike with rejoinFile, the
// log stays in place, and nobody has accepted the loss.
const suspectFile = "suspect"

// Waiting reports whether the node of dir takes no part in elections until it has caught up.
func Waiting(dir string) bool { return Rejoining(dir) || exists(filepath.Join(dir, suspectFile)) }

// A highWater is how far a replica has got. It is kept outside the replica's directory, where it shows that the
// directory is an older copy even if no peer knows better. It is never ahead of what the directory has durably stored.
type highWater struct{ term, voteTerm, commit uint64 }

const (
	highWaterFormat = "term %20d\nvote %20d\ncommit %20d\n" // of fixed length, so that it is overwritten in place
	highWaterEvery  = 500 * time.Millisecond
)

// readHighWater returns zero for a file that is missing or has no mark: such a file proves nothing.
func readHighWater(path string) (m highWater) {
	text, _ := os.ReadFile(path)
	if _, err := fmt.Sscanf(string(text), "term %d\nvote %d\ncommit %d\n", &m.term, &m.voteTerm, &m.commit); err != nil {
		return highWater{}
	}
	return m
}

// write does not sync. If the machine loses the write, the mark is only lower than it could be.
func (m highWater) write(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(fmt.Appendf(nil, highWaterFormat, m.term, m.voteTerm, m.commit))
	return errors.Join(err, f.Close())
}

// signOfLoss returns why the stores seem to have lost entries or votes, or "". The log ends at last.
func (r *Replica) signOfLoss(st stores, last uint64) (string, error) {
	var end raft.Log
	if err := st.logs.GetLog(last, &end); errors.Is(err, raft.ErrLogNotFound) && st.newest != nil {
		end.Term = st.newest.Term
	} else if err != nil && last > 0 {
		return "", fmt.Errorf("read the raft log: %w", err)
	}
	order, err := recovering(r.cfg.Dir)
	if err != nil || order != nil { // the authority has accepted whatever this node has lost
		return "", err
	}
	votes := st.votes.current()
	switch mark := readHighWater(r.cfg.HighWater); {
	case last == 0 && r.applier.AppliedIndex() > 0:
		return "the Raft log is missing", nil
	case votes.Term < end.Term:
		return "the votes are older than the Raft log", nil
	case end.Term > mark.term: // the log is newer than the mark
		return "", nil
	case votes.Term < mark.term, votes.VoteTerm < mark.voteTerm, last < mark.commit:
		return "the Raft log or the votes are older than " + r.cfg.HighWater, nil
	}
	return "", nil
}

// checkLoss keeps a node out of elections if its stores show a sign of a loss, or did so at an earlier start.
func (r *Replica) checkLoss(st stores, last uint64) error {
	if path := filepath.Join(r.cfg.Dir, suspectFile); !exists(path) {
		sign, err := r.signOfLoss(st, last)
		if err != nil || sign == "" {
			return err
		}
		r.cfg.Log.Warn("this node may have lost entries or votes", "sign", sign)
		if err := replaceFile(path, []byte(sign+"\n"), func(string) {}); err != nil {
			return err
		}
	}
	if k, err := lastKnown(st.logs, st.newest); err != nil || alone(k.conf, r.cfg.Self) { // it would elect itself
		return cmp.Or(err, ErrForgotten)
	}
	r.mute.suspected = !r.mute.used.Swap(true)
	r.mute.on.Store(true)
	return nil
}

// highWaterLoop keeps the mark current until the replica closes. A node that has yet to catch up leaves it as it is.
func (r *Replica) highWaterLoop(votes *stable) {
	tick := time.NewTicker(highWaterEvery)
	defer tick.Stop()
	var written highWater
	failing := false
	for closed := false; !closed; {
		select {
		case <-r.done:
			closed = true
		case <-tick.C:
		}
		v := votes.current()
		now := highWater{v.Term, v.VoteTerm, min(r.raft.CommitIndex(), r.raft.LastIndex())}
		if now.commit == 0 { // it has heard no leader since the start
			now.commit = readHighWater(r.cfg.HighWater).commit
		}
		if now == written || r.mute.muted() || r.fault.get() != nil {
			continue
		}
		err := now.write(r.cfg.HighWater)
		if err != nil && !failing {
			r.cfg.Log.Warn("only its peers can show this node a rollback of its data directory", "err", err)
		}
		written = now
		failing = err != nil
	}
}
