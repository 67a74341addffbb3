package replica

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"xinqiao/ledger/durable"
)

// ErrForgotten: the node has known more than its directory holds. It was put back
// to an older copy, or emptied. What it acknowledged and for whom it voted is
// forgotten, so it does not come back as a voter by itself.
var ErrForgotten = errors.New("this node's data directory was rolled back or emptied")

// errRejoining refuses an election message. It names no cause: a standby that has merely been stopped rejoins too.
var errRejoining = errors.New("this node does not vote until it has caught up")

// rejoinFile marks a directory whose node has forgotten, until it has caught up.
const rejoinFile = "rejoining"

// Rejoin puts the raft log and the votes in dir aside and marks the directory: the
// node that is started next is given the log again by the leader, and takes no part
// in elections before it has all of it. It returns where the old directory is, "" if
// there was none. A directory that is already marked stays, unless it is damaged.
func Rejoin(dir string) (aside string, err error) {
	if Rejoining(dir) {
		if err := Check(dir, 0, false); !errors.Is(err, ErrLogDamaged) && !errors.Is(err, ErrVotes) {
			return "", err
		}
	}
	return Reset(dir)
}

// Rejoining reports whether Rejoin has marked dir, and its node has not caught up since.
func Rejoining(dir string) bool { return exists(filepath.Join(dir, rejoinFile)) }

// Reset is Rejoin for a node whose ledger is being replaced: it also moves a marked directory aside.
func Reset(dir string) (aside string, err error) {
	fresh := dir + ".new"
	if err := errors.Join(os.RemoveAll(fresh), os.MkdirAll(fresh, 0o700)); err != nil {
		return "", err
	}
	if err := markRejoin(fresh); err != nil {
		return "", err
	}
	if _, err := os.Stat(dir); err == nil {
		lock, err := lockDir(dir)
		if err != nil {
			return "", err
		}
		defer lock.Close()
		for n := 1; ; n++ {
			if aside = fmt.Sprintf("%s.aside-%d", dir, n); !exists(aside) {
				break
			}
		}
		if err := os.Rename(dir, aside); err != nil {
			return "", err
		}
	}
	// Between the two renames there is no directory. Then the ledger has applied what
	// no log holds, or the others remember this node: it does not start.
	if err := os.Rename(fresh, dir); err != nil {
		return aside, err
	}
	return aside, durable.SyncDir(filepath.Dir(dir))
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

func markRejoin(dir string) error {
	return replaceFile(filepath.Join(dir, rejoinFile), []byte("takes no part in elections before it has caught up\n"), func(string) {})
}

// mute keeps a node that has forgotten out of elections: it grants no vote, asks for
// none and takes no leadership. It goes on storing what the leader sends, which is
// no less safe than from a new replica.
//
// It ends when this node's log has all that a leader had committed, and an entry of
// that leader's own term: then whatever the node acknowledged before it forgot, and
// whatever became of it, is in its log again, and no candidate without it gets its
// vote. A vote that was forgotten was cast in that term or an earlier one, and the
// log then refuses everybody but those who have heard that leader.
type mute struct {
	path  string
	on    atomic.Bool
	used  atomic.Bool   // on has been set since Open
	begun chan struct{} // closed when beginRejoin sets used

	suspected bool // Open has set on only for a sign of a loss; see checkLoss

	term, commit atomic.Uint64 // as the leader said last
}

// rejoinRounds is how many looks in a row must find the node caught up: what the
// leader commits may rest for a moment on an answer from before, and a quiet leader
// says only every CommitTimeout or two how far that is.
const (
	rejoinRounds = 5
	rejoinEvery  = 500 * time.Millisecond
)

func (m *mute) muted() bool { return m.on.Load() }

// received notes what a leader says; messages of one leader come in order.
func (m *mute) received(command any) {
	c, ok := command.(*raft.AppendEntriesRequest)
	if !ok || !m.muted() {
		return
	}
	if m.term.Load() != c.Term {
		m.commit.Store(0)
		m.term.Store(c.Term)
	}
	if c.LeaderCommitIndex > 0 { // a heartbeat says nothing about the log
		m.commit.Store(c.LeaderCommitIndex)
	}
}

// election reports whether a message belongs to an election.
func election(command any) bool {
	switch command.(type) {
	case *raft.RequestVoteRequest, *raft.RequestPreVoteRequest, *raft.TimeoutNowRequest:
		return true
	}
	return false
}

// forgot decides what becomes of a node that has forgotten: a voter does not start
// before somebody has looked and said so (Rejoin); a replica without a vote goes on,
// muted, because it may have had one since.
func (r *Replica) forgot(st stores, first bool) error {
	k, err := lastKnown(st.logs, st.newest)
	if err != nil {
		return err
	}
	voter := first
	if len(k.conf.Servers) > 0 {
		voter = slices.ContainsFunc(k.conf.Servers, func(s raft.Server) bool { return string(s.ID) == string(r.cfg.Self) && s.Suffrage == raft.Voter })
	}
	if voter && !r.cfg.Passive {
		return ErrForgotten
	}
	return r.beginRejoin()
}

func (r *Replica) beginRejoin() error {
	if !r.cfg.Passive {
		if err := markRejoin(r.cfg.Dir); err != nil {
			return err
		}
	}
	r.mute.on.Store(true)
	if !r.mute.used.Swap(true) {
		close(r.mute.begun)
	}
	return nil
}

// ReportForgotten is Config.Forgotten for proof that arrives after Open. A node that has been rejoining since Open
// continues, and a non-voter starts to rejoin. A voter gets ErrForgotten and must stop, also if it had a suspicion.
func (r *Replica) ReportForgotten() error {
	conf := r.configuration()
	voter := !r.cfg.Passive && !slices.ContainsFunc(conf, func(p Peer) bool { return p.Dept == r.cfg.Self && !p.Voter })
	switch used := r.mute.used.Load(); {
	case voter && !used, voter && r.mute.suspected && hasVote(conf, r.cfg.Self):
		return ErrForgotten
	case used:
		return nil
	}
	return r.beginRejoin()
}

// rejoinLoop ends the muting once the node has caught up.
func (r *Replica) rejoinLoop() {
	if !r.mute.muted() {
		select {
		case <-r.done:
			return
		case <-r.mute.begun:
		}
	}
	tick := time.NewTicker(rejoinEvery)
	defer tick.Stop()
	r.cfg.Log.Warn("this node rejoins: it takes no part in elections before it has caught up")
	for rounds := 0; rounds < rejoinRounds; {
		select {
		case <-r.done:
			return
		case <-r.fault.tripped:
			return
		case <-tick.C:
		}
		if rounds++; !r.hasAll() {
			rounds = 0
		}
	}
	if err := resumeVoting(r.cfg.Dir); err != nil {
		r.cfg.Log.Error("this node has caught up and stays out of elections", "err", err)
		return
	}
	r.mute.on.Store(false)
	r.cfg.Log.Info("this node has caught up and takes part in elections again")
}

// hasAll reports whether the log here holds all that the leader has committed, and
// an entry of the leader's term, so that it is the leader's log up to there.
func (r *Replica) hasAll() bool {
	term, commit := r.mute.term.Load(), r.mute.commit.Load()
	last := r.raft.LastIndex()
	if r.raft.State() != raft.Follower || term == 0 || term != r.raft.CurrentTerm() || commit == 0 || last < commit || r.raft.AppliedIndex() < commit {
		return false
	}
	mine, _, err := r.End()
	return err == nil && mine == term
}
