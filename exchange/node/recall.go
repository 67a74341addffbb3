package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/durable"
	"xinqiao/ledger/replica"
)

// recallWithin bounds how long a node that starts asks the others what it may have
// forgotten. Where nobody answers it starts: a whole network comes up that way.
const recallWithin = 3 * time.Second

// forgottenFile marks a data directory of which there is proof that the node once
// knew more, until `xinqiao rejoin`. It is there before the proof is recorded, which
// would otherwise hide it from the next start.
const forgottenFile = "forgotten"

func (c Config) raftDir() string { return filepath.Join(c.Data, "raft") }

func (c Config) forgottenPath() string { return filepath.Join(c.Data, forgottenFile) }

// recall asks the members for the checkpoints that this node has cosigned, and
// reports whether one of them is beyond what its disk remembers.
func (n *Node) recall(ctx context.Context) (forgotten bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, recallWithin)
	defer cancel()
	var mu sync.Mutex
	var found [][]byte
	var wg sync.WaitGroup
	for dept := range n.members() {
		if dept == n.cfg.Department {
			continue
		}
		wg.Go(func() {
			notes, err := n.client.Notes(ctx, dept)
			if err != nil {
				n.log.Debug("nothing to recall", "dept", string(dept), "err", err)
				return
			}
			n.told.Store(true)
			mu.Lock()
			defer mu.Unlock()
			found = append(found, notes...)
		})
	}
	wg.Wait()
	for _, note := range found {
		if _, err := n.remember(note); err != nil {
			n.log.Warn("a member tells of a checkpoint that does not hold", "err", err)
		}
	}
	_, err = os.Stat(n.cfg.forgottenPath())
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// remember looks for proof in a checkpoint that this node has forgotten, and records
// what it proves.
func (n *Node) remember(note []byte) (forgotten bool, err error) {
	head, forgotten, err := n.ledger.Forgotten(note, n.id.keys.SignKeys())
	if err != nil || !forgotten {
		return false, err
	}
	n.log.Error("this node has cosigned more than its disk remembers: its data directory is an older copy, or was emptied", "cosigned", head.Size)
	text := fmt.Sprintf("This node has cosigned a checkpoint of %d entries and does not remember it.\nSee deploy/MEMBERS.md, \"A node's disk was lost or put back\".\n", head.Size)
	if err := durable.WriteFile(n.cfg.forgottenPath(), []byte(text)); err != nil {
		return true, err
	}
	return true, n.ledger.Remember(head)
}

// forgottenError says who may go on and how.
func forgottenError(err error) error {
	if !errors.Is(err, replica.ErrForgotten) && !errors.Is(err, replica.ErrLogBehind) && !errors.Is(err, replica.ErrVotes) {
		return err
	}
	return &exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeLedgerBroken, Op: "node.Start", Err: err,
		Msg:  "this node may have promised what it does not remember, so it does not vote",
		Hint: "find out who put the directory back or emptied it; then xinqiao rejoin --config FILE and start it: it is given what it lacks and votes again after that"}
}

// ErrRuns: the node's process holds its directory.
var ErrRuns = errors.New("the node is running")

// Rejoin prepares the stopped node of a configuration to come back although it has
// forgotten what it once knew: its raft log is put aside, the others give it the
// ledger again, and it takes no part in elections before it has all of it. What the
// store holds stays, and what it has cosigned above all. It returns where the old raft
// log is.
func Rejoin(c Config) (aside string, err error) {
	if err := os.MkdirAll(c.Data, 0o700); err != nil {
		return "", err
	}
	if aside, err = replica.Rejoin(c.raftDir()); errors.Is(err, replica.ErrLocked) {
		return "", fmt.Errorf("%w: %w", ErrRuns, err)
	} else if err != nil {
		return aside, err
	}
	if err := os.Remove(c.forgottenPath()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return aside, err
	}
	return aside, nil
}
