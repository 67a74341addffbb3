package licence

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// statusTimeKey is in the table of serial numbers. Its value is a time in Unix ms.
func statusTimeKey(id [16]byte) []byte { return append([]byte("status time "), id[:]...) }

// statusChanges follows the versions of a status list.
type statusChanges struct {
	states map[[16]byte]exchange.LicenceState
	times  map[[16]byte]int64 // of each material's last change
}

func (c statusChanges) add(leaf ledger.Leaf, e ledger.Entry) error {
	list, err := material.DecodeStatusList(e.Fact.Content)
	for chunk := range slices.Chunk(slices.Concat(list.Suspended, list.Revoked, list.Replaced, list.Resumed), 16) {
		id := [16]byte(chunk)
		if state, _ := list.Of(id); c.states[id] != state {
			c.states[id] = state
			c.times[id] = leaf.At().UnixMilli()
		}
	}
	return err
}

// recoverStatusTimes stores when the status of each material changed, if that was at or after a ledger index. The
// status list itself has no times.
func (r *Registry) recoverStatusTimes(ctx context.Context, from uint64) error {
	c := statusChanges{map[[16]byte]exchange.LicenceState{}, map[[16]byte]int64{}}
	err := r.member.EachOwnEntry(ctx, from, func(leaf ledger.Leaf, e ledger.Entry) error {
		if e.Fact == nil || e.Fact.Type != ledger.FactStatus || e.Fact.Action != ledger.Set {
			return nil
		}
		if len(c.states) == 0 && e.Fact.Replaces > 0 {
			if err := r.startFrom(c, e.Fact.Replaces-1); err != nil {
				return err
			}
		}
		return c.add(leaf, e)
	})
	if err != nil || len(c.times) == 0 {
		return err
	}
	var changes []records.Change
	for id, at := range c.times {
		changes = append(changes, r.serials.Set(statusTimeKey(id), binary.BigEndian.AppendUint64(nil, uint64(at))))
	}
	return r.member.DB.Commit(changes...)
}

// startFrom takes the states in the version at an index as known.
func (r *Registry) startFrom(c statusChanges, index uint64) error {
	leaf, e, err := r.member.EntryAt(index)
	if errors.Is(err, ledger.ErrArchived) {
		return nil
	} else if err != nil {
		return err
	}
	defer clear(c.times)
	return c.add(leaf, e)
}

// adoptStatusTime gives a licence the time of a status change that a restore has lost.
func (r *Registry) adoptStatusTime(l *licence) error {
	at, found, err := r.serials.Get(statusTimeKey(l.Material))
	if found && len(at) == 8 {
		l.Since = int64(binary.BigEndian.Uint64(at))
	}
	return err
}
