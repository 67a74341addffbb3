package host

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/ledger/durable"
	"xinqiao/ledger/replica"
)

// PeerTimeout bounds how long a node that starts asks the others what it may have
// forgotten. Where nobody answers it starts: a whole network comes up that way.
const PeerTimeout = 3 * time.Second

// Recall asks the members for the checkpoints that this node has cosigned, and
// reports whether one of them is beyond what its disk remembers.
func (h *Host) Recall(ctx context.Context) (forgotten bool) {
	if h.DiskChecked && !h.markedForgotten() {
		h.Recalled.Store(true)
		return false
	}
	h.rejoining = replica.Rejoining(RaftDir(h.Config))
	asking, cancel := context.WithTimeout(ctx, PeerTimeout)
	defer cancel()
	var mu sync.Mutex
	var found [][]byte
	var wg sync.WaitGroup
	for _, dept := range h.Contacts() {
		wg.Go(func() {
			notes, err := h.Peers.Notes(asking, dept)
			if err != nil {
				h.Log.Debug("nothing to recall", "dept", string(dept), "err", err)
				return
			}
			h.Recalled.Store(true)
			mu.Lock()
			defer mu.Unlock()
			found = append(found, notes...)
		})
	}
	wg.Wait()
	if h.Mode == Single && slices.ContainsFunc(found, h.provesRollback) {
		h.DiscoverMembers(ctx) // this disk may predate the standby
		if _, paired := h.OtherHost(); paired {
			h.Mode = Passive
		}
	}
	if h.Mode == Passive {
		h.previewLog()
	}
	for _, note := range found {
		if _, err := h.Remember(note); err != nil {
			h.Log.Warn("a member sent an invalid checkpoint", "err", err)
		}
	}
	return h.markedForgotten() || h.Mode == Passive && (h.foreign.Load() > 0 || h.Ledger.Size() == 0)
}

func (h *Host) markedForgotten() bool {
	_, err := os.Stat(ForgottenMarker(h.Config))
	return !errors.Is(err, fs.ErrNotExist)
}

func (h *Host) provesRollback(note []byte) bool {
	_, forgotten, _ := h.Ledger.Forgotten(note, h.ID.Keys.SignKeys()) // Remember reports the error
	return forgotten
}

// RolledBack reports whether a passive host has seen a cosignature of its own that its disk lacks.
func (h *Host) RolledBack() bool {
	roles := h.Roles()
	return roles.Active == Number(h.Config) && h.foreign.Load() >= max(roles.Since, 1)
}

// LacksLedger reports whether a peer has shown this node a checkpoint while its own ledger was empty, and its ledger is
// not that far yet. Such a node cannot tell whether it is new or has lost everything.
func (h *Host) LacksLedger() bool {
	shown := h.shown.Load()
	return shown > 0 && h.Ledger.Size() < shown
}

// Remember looks for proof in a checkpoint that this node has forgotten, and records
// what it proves.
func (h *Host) Remember(note []byte) (forgotten bool, err error) {
	head, forgotten, err := h.Ledger.Forgotten(note, h.ID.Keys.SignKeys())
	if h.Ledger.Size() == 0 {
		h.shown.Store(max(h.shown.Load(), head.Size))
	}
	if err != nil || !forgotten {
		return false, err
	}
	switch {
	case h.Mode == Passive && h.DiskChecked: // it is the other host's
		return false, nil
	case h.Mode == Passive && h.rejoining: // the operator has accepted a rollback
		return true, h.Ledger.Remember(head)
	case h.Mode == Passive && h.cosignedBySibling(head):
		return false, nil
	case h.Mode == Passive: // it may be the other host's, which shows when the ledger has caught up
		h.foreign.Store(max(h.foreign.Load(), head.Size))
		return true, nil
	}
	h.Log.Error("this node has cosigned entries that its disk lacks: its data directory is an older copy, "+
		"or was emptied", "cosigned", head.Size)
	if !h.RecordsChecked.Load() { // a proof that arrives later must not bring back holds at the next start
		if err := MarkRecordsLost(h.Config); err != nil {
			return true, err
		}
	}
	text := fmt.Sprintf("This node has cosigned a checkpoint of %d entries and does not remember it.\nSee xinqiao "+
		"manual operate/members, \"Rejoin after disk loss or rollback\".\n", head.Size)
	if err := durable.WriteFile(ForgottenMarker(h.Config), []byte(text)); err != nil {
		return true, err
	}
	return true, h.Ledger.Remember(head)
}

// CheckRecoveryHead compares the head of a recovery with this node's own tree. before is set while
// the replicated log may still bring more.
func (h *Host) CheckRecoveryHead(rec ledger.Recovery, before bool) error {
	if size := h.Ledger.Size(); size < rec.Size && before {
		return nil
	}
	root, err := h.Ledger.Root(rec.Size)
	if err != nil {
		return fmt.Errorf("%w: it has %d entries, the recovery %d", governance.ErrLedgerShort, h.Ledger.Size(), rec.Size)
	}
	if root != rec.Root {
		return fmt.Errorf("%w: the root hash differs at size %d", governance.ErrLedgerShort, rec.Size)
	}
	return nil
}

// logRecovery says in every member's log that the ledger was recovered, and whether
// what it went on from is in this node's own.
func (h *Host) logRecovery(t ledger.VerifiedLeaf) {
	f := t.Entry.Fact
	if f == nil || f.Type != ledger.FactRecovery || t.Leaf.Result != ledger.Committed {
		return
	}
	rec, err := ledger.DecodeRecovery(f.Content)
	if err != nil {
		h.Log.Error("failed to decode a recovery entry", "err", err)
		return
	}
	var lost []string
	for _, d := range rec.Lost {
		lost = append(lost, string(d))
	}
	h.Log.Warn("the authority has recovered the ledger", "node", string(rec.Node), "size", rec.Size, "lost", strings.Join(lost, " "), "reason", rec.Reason)
}
