package consent

import (
	"context"
	"time"

	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// keyTimer returns when the idempotency key of a registration expires. It outlasts the legal basis: a later retry
// names an end in the past and is refused, so it cannot bring back a consent that was withdrawn.
func (m *Manager) keyTimer(key []byte, r registered) records.Timer {
	entry, err := ledger.DecodeEntry(r.Entry)
	if err != nil || entry.Fact == nil { // the legal basis was on the ledger already, where a retry finds it too
		return records.Timer{At: m.member.Clock().Add(local.KeyLife), Key: key}
	}
	end := local.Later(local.FromMillis(entry.Origin).Add(local.KeyLife), time.Unix(entry.Fact.NotAfter, 0))
	return records.Timer{At: end, Key: key}
}

func (m *Manager) backfillKey(key, raw []byte) ([]records.Timer, error) {
	r, ok, err := m.registrations.Decode(key, raw)
	if !ok {
		return nil, err
	}
	return []records.Timer{m.keyTimer(key, r)}, nil
}

// Expire deletes the expired idempotency keys of registrations.
func (m *Manager) Expire(ctx context.Context) error {
	lock := func(key []byte) string { return string(key) }
	return m.keyTimers.Fire(ctx, m.member.Clock(), lock, func(t records.Timer) ([]records.Change, error) {
		return []records.Change{m.registrations.Unset(t.Key)}, nil
	})
}
