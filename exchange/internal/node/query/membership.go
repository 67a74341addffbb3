package query

import (
	"context"
	"errors"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/verify"
)

const (
	approveEvery  = 100 * time.Millisecond
	approveRetry  = 2 * time.Second // at most, while members are unreachable
	approveWithin = 8 * time.Second // how long an export waits for a recent change to be approved
	recentChange  = time.Minute
)

// followMembership is a ledger subscriber.
func (l *Ledger) followMembership(t ledger.VerifiedLeaf) {
	if t.Index >= l.followed { // a rebuild of the index brings all entries again
		l.membership.Add(ledger.Recorded{Index: t.Index, Leaf: t.Leaf, Entry: t.Entry})
		l.followed = t.Index + 1
	}
	if t.Entry.Author == exchange.Authority || t.Entry.IsRenewal() {
		select {
		case l.ordered <- struct{}{}:
		default:
		}
	}
}

// inMembership reports whether the membership history depends on an entry that it has taken.
func (l *Ledger) inMembership(t ledger.VerifiedLeaf) bool {
	e := &t.Entry
	return e.Author == exchange.Authority || e.Fact != nil && e.Fact.Type == ledger.FactCert ||
		e.Clock != nil && l.membership.Needs(t.Index)
}

// ApproveMembership has the leader record, after each change of members or certificates, a checkpoint that a quorum of
// the earlier members has cosigned. Every node then has it for the evidence that it exports. It runs until ctx ends.
func (l *Ledger) ApproveMembership(ctx context.Context) {
	warned := uint64(0)
	for pause := approveEvery; ctx.Err() == nil; host.Sleep(ctx, pause) {
		index, waiting := l.membership.Unapproved()
		if !waiting {
			select {
			case <-l.ordered:
			case <-ctx.Done():
			}
		}
		if lag, _ := l.IndexLag(); !waiting || lag > 0 || !l.cluster.Replica.IsLeader() {
			pause = approveEvery
			continue
		}
		err := l.host.Ledger.RecordCheckpoint(ctx, l.host.Peers, l.membership.Approves)
		if err == nil {
			pause = approveEvery
			continue
		}
		if pause = min(2*pause, approveRetry); pause == approveRetry && warned != index && ctx.Err() == nil {
			warned = index
			l.host.Log.Warn("too few of the earlier members have cosigned a membership change; "+
				"new evidence may not verify until their nodes are running", "index", index, "err", err)
		}
	}
}

// withHistory returns the membership history for the checkpoint that pick returns. Shortly after a change it calls
// pick again until the history includes that change. Without a quorum, exports go on with the history that there is.
func (l *Ledger) withHistory(ctx context.Context, pick func() (note []byte, err error)) ([]byte, error) {
	for deadline := time.Now().Add(approveWithin); ; host.Sleep(ctx, approveEvery) {
		note, err := pick()
		if err != nil {
			return nil, err
		}
		head, err := checkpoint.Parse(note)
		if err != nil {
			return nil, err
		}
		if err := l.awaitWhole(ctx, "node.Evidence"); err != nil {
			return nil, err
		}
		complete, changed := l.membership.Complete(head)
		if !complete && time.Now().Before(deadline) && l.host.Clock().Sub(changed) < recentChange && ctx.Err() == nil {
			continue
		}
		if !complete {
			l.host.Log.Warn("exporting evidence with a membership change that the earlier members have not cosigned")
		}
		return l.membership.History(flushed{ctx, l.host.Ledger}, head.Size)
	}
}

// CompleteCertificate adds to a holder's signed record what proves the holder's key and name.
func (l *Ledger) CompleteCertificate(ctx context.Context, signed []byte) ([]byte, error) {
	_, note, history, err := l.namedHead(ctx)
	if err != nil {
		return nil, err
	}
	return verify.CompleteCertificate(signed, note, history)
}

// A headSource returns a checkpoint with its membership history.
type headSource func(context.Context) (size uint64, note, history []byte, err error)

// namedHead is newestHead with a history even if nothing has changed, which proves the members' names.
func (l *Ledger) namedHead(ctx context.Context) (size uint64, note, history []byte, err error) {
	size, note, history, err = l.newestHead(ctx)
	if err == nil && history == nil {
		history, err = l.membership.FullHistory(flushed{ctx, l.host.Ledger}, size)
	}
	return size, note, history, err
}

// newestHead is withHistory for the newest checkpoint. On a new ledger it waits for the first one.
func (l *Ledger) newestHead(ctx context.Context) (size uint64, note, history []byte, err error) {
	if _, _, err := l.host.Ledger.Checkpoint(); errors.Is(err, ledger.ErrNotFound) {
		wait, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		if err := l.host.Ledger.AwaitCheckpoint(wait, 1); err != nil {
			return 0, nil, nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Err: err,
				Msg: "no checkpoint is cosigned yet", Hint: "retry when the other nodes are reachable"}
		}
	}
	history, err = l.withHistory(ctx, func() (_ []byte, err error) {
		size, note, err = l.host.Ledger.Checkpoint()
		return note, err
	})
	return size, note, history, err
}

// flushed proves leaves once they are on disk, where their frames are read.
type flushed struct {
	ctx context.Context
	*ledger.Ledger
}

func (f flushed) Under(index, size uint64) (exchange.LedgerProof, error) {
	if _, err := f.Proof(f.ctx, index); err != nil { // waits for the flush
		return exchange.LedgerProof{}, err
	}
	return f.Ledger.Under(index, size)
}
