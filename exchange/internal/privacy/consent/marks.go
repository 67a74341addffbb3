package consent

import (
	"context"
	"errors"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/ledger"
)

// Two decisions of a person have no ledger entry, and are marked so that a restore does not undo them.
const (
	refusalTopic   = "refusal"  // the value is its end in Unix ms, or 0 if the person has reconsidered
	takenBackTopic = "takeback" // the withdrawal of a consent that was not registered
)

// markedKey is the key of a refusal that has come back from a mark, which has room for only half of the usual key. Such
// a record is newer than the one under the usual key.
func markedKey(key []byte) []byte {
	return append([]byte("marked refusal "), key[:len(ledger.ID{})]...)
}

func (m *Manager) markRefusals(ctx context.Context, keys [][]byte, until int64) error {
	for _, key := range keys {
		if err := m.member.Mark(ctx, lifecycle.Mark{Topic: refusalTopic, ID: ledger.ID(key),
			Value: until}); err != nil {
			return err
		}
	}
	return nil
}

func (m *Manager) reconcile(ctx context.Context, restore lifecycle.Restore) ([]string, error) {
	errRefusals := restore.Replay(refusalTopic, func(mark lifecycle.Mark) error {
		return m.refusals.Put(markedKey(mark.ID[:]), refusal{Until: mark.Value})
	})
	errWithdrawals := restore.Replay(takenBackTopic, func(mark lifecycle.Mark) error {
		return m.withdrawals.Put(takenBackKey(mark.ID.String()), withdrawal{Reason: signedReason})
	})
	errRegistrations := m.recoverRegistrations(ctx, restore.Entries)
	errNarrowings := m.regainNarrowings(ctx, restore.Entries)
	return nil, errors.Join(errRefusals, errWithdrawals, errRegistrations, errNarrowings, m.replayScans(restore))
}
