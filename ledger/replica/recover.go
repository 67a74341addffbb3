package replica

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/durable"
)

// ErrNoVoter: the node had no vote, so its log may lack any number of entries.
var ErrNoVoter = errors.New("this node does not vote, and cannot go on alone")

// recoveryFile holds the order by which this node goes on alone, until the ledger
// has it.
const recoveryFile = "recovery"

// recoveryStep is how far a recovered node's term is beyond every one that it knows:
// an election of the lost, of which it has not heard, reached none as high.
const recoveryStep = 1000

// A Recovery lets one node of a cluster that has lost its majority go on.
type Recovery struct {
	Self exchange.Dept
	// Term and Index are of the last log entry that the node must have at least.
	Term, Index uint64
	// Applied is the AppliedIndex of the node's ledger.
	Applied uint64
	// Order is the frame that is committed before any other.
	Order []byte
}

// Recover makes a stopped node, whose directory is dir, the only voter of the
// cluster, from its next start on: all of its log counts as committed then. Everybody
// else becomes a replica without a vote and is given votes as the signed members say.
//
// It appends one configuration to the log and takes nothing away, where
// raft.RecoverCluster makes a snapshot and empties the log. On several nodes of one
// cluster it would make as many ledgers: whoever calls it has to know that it is one,
// and the one whose log is the most recent.
func Recover(dir string, rec Recovery) error {
	lock, err := lockDir(dir)
	if err != nil {
		return err
	}
	defer lock.Close()
	f := newFault()
	votes, err := openStable(filepath.Join(dir, "votes"), f, func(string) {})
	if err != nil {
		return err
	}
	_, snapshot, err := openSnapshots(dir, hclog.NewNullLogger(), &atomic.Uint64{}, &counters{}, f, func(string) {})
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Join(dir, "log"), 0o700); err != nil { // a restored node has none before its start
		return err
	}
	log, err := openLog(filepath.Join(dir, "log"), hclog.NewNullLogger(), f)
	if err != nil {
		return err
	}
	return errors.Join(rec.write(dir, log, snapshot, votes), log.Close())
}

func (rec Recovery) write(dir string, log *wal.WAL, snapshot *raft.SnapshotMeta, votes *stable) error {
	last, err := lastKnown(log, snapshot)
	if err != nil {
		return err
	}
	if last.term < rec.Term || last.term == rec.Term && last.index < rec.Index {
		return fmt.Errorf("%w: it ends at %d in term %d, and %d in term %d is asked for", ErrLogBehind, last.index, last.term, rec.Index, rec.Term)
	}
	conf := last.conf
	path, mark := filepath.Join(dir, recoveryFile), filepath.Join(dir, rejoinFile)
	if exists(path) && alone(conf, rec.Self) {
		// It was done before. Until the ledger has an order, another can take its place:
		// the first may have grown too old.
		if err := replaceFile(path, rec.Order, func(string) {}); err != nil {
			return err
		}
		return resumeVoting(dir)
	}
	if exists(mark) && (last.index == 0 || last.index < rec.Applied) {
		// Any other node that has forgotten may go on: what it forgot is lost with the others.
		return fmt.Errorf("%w: it was to be given the log again", ErrForgotten)
	}
	if !slices.ContainsFunc(conf.Servers, func(s raft.Server) bool { return string(s.ID) == string(rec.Self) && s.Suffrage == raft.Voter }) {
		return ErrNoVoter
	}
	for i := range conf.Servers {
		if conf.Servers[i].Suffrage = raft.Nonvoter; string(conf.Servers[i].ID) == string(rec.Self) {
			conf.Servers[i].Suffrage = raft.Voter
		}
	}
	known, err := votes.GetUint64([]byte(keyTerm))
	if err != nil {
		return err
	}
	term := max(known, last.term) + recoveryStep
	// The order first: a node alone that does not know why must not be. The term
	// before the entry of it: a log that is ahead of its node's term elects in the past.
	if err := replaceFile(path, rec.Order, func(string) {}); err != nil {
		return err
	}
	if err := votes.SetUint64([]byte(keyTerm), term); err != nil {
		return err
	}
	if err := log.StoreLogs([]*raft.Log{{Index: last.index + 1, Term: term, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(conf)}}); err != nil {
		return fmt.Errorf("raft log: %w: %w", errDisk, err)
	}
	return resumeVoting(dir) // last: until it is alone it must not vote
}

// resumeVoting takes away the marks of a node that has forgotten.
func resumeVoting(dir string) error {
	return errors.Join(os.RemoveAll(filepath.Join(dir, suspectFile)), os.RemoveAll(filepath.Join(dir, rejoinFile)),
		durable.SyncDir(dir))
}

// known is the end of what a stopped node has: of its log, or of the snapshot that
// stands for all of it.
type known struct {
	index, term uint64
	conf        raft.Configuration // the newest, empty when there is none
}

// lastKnown reads the end of a log and of its newest snapshot, which may be nil.
func lastKnown(log interface {
	FirstIndex() (uint64, error)
	LastIndex() (uint64, error)
	GetLog(uint64, *raft.Log) error
}, snapshot *raft.SnapshotMeta) (k known, err error) {
	first, err := log.FirstIndex()
	if err != nil {
		return k, fmt.Errorf("read the raft log: %w", err)
	}
	if k.index, err = log.LastIndex(); err != nil {
		return k, fmt.Errorf("read the raft log: %w", err)
	}
	for at := k.index; at > 0 && at >= first && len(k.conf.Servers) == 0; at-- {
		var l raft.Log
		if err := log.GetLog(at, &l); err != nil {
			return k, fmt.Errorf("read the raft log: %w", err)
		}
		if at == k.index {
			k.term = l.Term
		}
		if l.Type == raft.LogConfiguration && decodes(l.Data) {
			k.conf = raft.DecodeConfiguration(l.Data)
		}
	}
	if snapshot == nil {
		return k, nil
	}
	if len(k.conf.Servers) == 0 {
		k.conf = snapshot.Configuration
	}
	if snapshot.Index >= k.index {
		k.index, k.term = snapshot.Index, snapshot.Term
	}
	return k, nil
}

// alone reports whether self is the only voter.
func alone(conf raft.Configuration, self exchange.Dept) bool {
	voters := 0
	for _, s := range conf.Servers {
		if s.Suffrage == raft.Voter {
			voters++
			if string(s.ID) != string(self) {
				return false
			}
		}
	}
	return voters == 1
}

// recovering returns the order by which the node of dir goes on alone, nil when there
// is none that the ledger lacks.
func recovering(dir string) ([]byte, error) {
	b, err := os.ReadFile(filepath.Join(dir, recoveryFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return b, err
}

// recovered puts the order of a recovery on the ledger before anything else is, and
// reports whether the leader may go on.
func (r *Replica) recovered() bool {
	order, err := recovering(r.cfg.Dir)
	if err != nil || order == nil {
		return err == nil
	}
	done, err := r.cfg.Recovered(order)
	conf := r.raft.GetConfiguration()
	if err == nil && !done && conf.Error() == nil && alone(conf.Configuration(), r.cfg.Self) {
		if err := r.commit(ledger.RecoveryFrames(order)); err != nil {
			r.cfg.Log.Warn("the order of the recovery is not committed", "err", err)
			return false
		}
		if done, err = r.cfg.Recovered(order); err == nil && !done {
			err = errors.New("the ledger does not take the order of the recovery: sign another")
		}
	}
	if err != nil {
		_ = r.fault.set(fmt.Errorf("recovery: %w", err)) // it comes out of Fatal
		return false
	}
	if err := errors.Join(os.Remove(filepath.Join(r.cfg.Dir, recoveryFile)), durable.SyncDir(r.cfg.Dir)); err != nil {
		r.cfg.Log.Warn("the order of the recovery is not cleared away", "err", err)
		return false
	}
	r.cfg.Log.Warn("this node has been recovered", "on_the_ledger", done)
	return true
}
