package maintain

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
	"xinqiao/ledger/store"
)

// Repaired is what Repair has found and done.
type Repaired struct {
	Shards   []RepairedShard
	Entries  uint64      // that hold, unless the database was damaged
	Database error       // what is wrong with the database; nil when it is sound
	Saved    store.Saved // what became of it then
}

// RepairedShard is a shard that was damaged and is whole again.
type RepairedShard struct {
	store.Damage
	store.Repaired
}

// Repair finds what is damaged in the stored ledger of a stopped node and mends it. A
// shard gets back from other members what it has lost; it is believed when it leads to
// the root that this node recorded. A damaged database is put aside: a new one has what
// only this node knew, and the node fetches the ledger when it is started next, out of
// elections until it has all of it, as after Rejoin.
func Repair(ctx context.Context, c host.Config, o host.Options, read Elsewhere) (r Repaired, err error) {
	unlock, err := host.Lock(ctx, c, o.Log)
	if err != nil {
		return r, err
	}
	defer unlock()
	if err := host.CheckProgram(c); err != nil {
		return r, err
	}
	if r.Database, err = readApart(ctx, c, read); err != nil {
		return r, err
	}
	h := host.New(c, o)
	if err = h.OpenIdentity(); err == nil && r.Database == nil {
		err = repairStore(ctx, h, &r)
	}
	if err = errors.Join(err, h.Close(context.WithoutCancel(ctx)), ctx.Err()); err != nil || r.Database == nil {
		return r, err
	}
	// The mark first: whatever happens in between, the node does not vote with a
	// ledger that it has lost.
	lostBefore := host.RecordsLost(c)
	if _, err = rejoin(c, replica.Reset); err == nil {
		err = host.MarkRecordsLost(c)
	}
	if err == nil {
		r.Saved, err = store.Rebuild(ctx, host.LedgerFile(c), h.ID.Anchors.Origin, func(ctx context.Context, path, bucket string, back bool, w io.Writer) error {
			err := read(ctx, path, bucket, back, w)
			if errors.Is(err, ErrDamaged) {
				err = errors.Join(store.ErrCorrupt, err)
			}
			return err
		})
	}
	if err == nil && len(r.Saved.Lost) == 0 && !lostBefore {
		err = host.ClearRecordsLost(c)
	}
	return r, err
}

// doubtful reports whether an error is about what the database holds. A full disk or a
// directory without rights is no reason to put it aside.
func doubtful(err error) bool {
	for _, is := range []error{store.ErrCorrupt, ledger.ErrHalted, ledger.ErrFormat, ledger.ErrNotFound, canon.ErrMalformed, canon.ErrNotCanonical} {
		if errors.Is(err, is) {
			return true
		}
	}
	return false
}

// repairStore mends shards and then judges everything again. What does not hold even so
// is the database's.
func repairStore(ctx context.Context, h *host.Host, r *Repaired) error {
	err := h.OpenStore()
	if err != nil && (h.Store == nil || h.Store.Err() != nil || !errors.Is(err, store.ErrCorrupt)) {
		return err // a damaged shard alone is what this is for
	}
	if err := h.OpenLedger(); doubtful(err) {
		r.Database = err
		return nil
	} else if err != nil {
		return err
	}
	damaged, err := h.Store.Damaged(ctx)
	if err != nil {
		return err
	}
	if len(damaged) > 0 {
		if err := h.OpenPeers(); err != nil {
			return err
		}
	}
	for _, d := range damaged {
		m, err := mend(ctx, h, d.Shard)
		if err != nil {
			return fmt.Errorf("%w: %w; repair failed: %w", ErrDamaged, d.Err, err)
		}
		r.Shards = append(r.Shards, RepairedShard{d, m})
	}
	if r.Entries, err = scrub(ctx, h); errors.Is(err, store.ErrPoisoned) && !errors.Is(err, store.ErrCorrupt) {
		return err // a write has failed
	} else if errors.Is(err, ErrDamaged) {
		r.Database, err = err, nil
	}
	return err
}

// mend has a shard written again with the help of one member after the other: who gives
// wrong leaves costs an attempt. Where all attempts fail, what is left of the shard may
// be what is wrong.
func mend(ctx context.Context, h *host.Host, shard uint64) (m store.Repaired, err error) {
	others := slices.Sorted(maps.Keys(h.Members()))
	others = slices.DeleteFunc(others, func(d exchange.Dept) bool { return d == h.Config.Department })
	for _, fresh := range []bool{false, true} {
		for i := range max(1, len(others)) {
			asked := slices.Concat(others[min(i, len(others)):], others[:min(i, len(others))])
			m, e := h.Store.Mend(ctx, shard, fresh, func(ctx context.Context, from, size uint64) (ledger.Stretch, error) {
				return leavesOf(ctx, h, asked, from, size)
			})
			if e == nil {
				return m, nil
			}
			if err = errors.Join(err, e); !errors.Is(e, store.ErrCorrupt) {
				return m, err // nobody has them, or this disk cannot take them
			}
		}
	}
	return m, err
}

// leavesOf asks members in turn.
func leavesOf(ctx context.Context, h *host.Host, depts []exchange.Dept, from, size uint64) (ledger.Stretch, error) {
	err := fmt.Errorf("no member returned entry %d", from)
	for _, dept := range depts {
		s, e := h.Leaves(ctx, dept, from, size)
		if e == nil {
			return s, nil
		}
		err = errors.Join(err, fmt.Errorf("%s: %w", dept, e))
	}
	return ledger.Stretch{}, err
}

// ErrRuns: the node's process holds its directory.
var ErrRuns = errors.New("the node is running")

// Rejoin prepares the stopped node of a configuration to come back although it has
// forgotten what it once knew: its raft log is put aside, the others give it the
// ledger again, and it takes no part in elections before it has all of it. What the
// store holds stays, and what it has cosigned above all. It returns where the old raft
// log is.
func Rejoin(c host.Config) (aside string, err error) {
	unlock, err := host.Lock(context.Background(), c, slog.New(slog.DiscardHandler))
	if err != nil {
		return "", err
	}
	defer unlock()
	if info, err := os.Stat(host.LedgerFile(c)); err == nil && info.Size() > 0 {
		return rejoin(c, replica.Rejoin)
	}
	if aside, err = rejoin(c, replica.Reset); err != nil { // first, so that the empty ledger never gets a vote
		return aside, err
	}
	if err := os.RemoveAll(host.LedgerFile(c)); err != nil { // an empty file would count as damage
		return aside, err
	}
	return aside, host.AllowNewLedger(c)
}

func rejoin(c host.Config, moveAside func(dir string) (string, error)) (aside string, err error) {
	if err := os.MkdirAll(c.Data, 0o700); err != nil {
		return "", err
	}
	if aside, err = moveAside(host.RaftDir(c)); errors.Is(err, replica.ErrLocked) {
		return "", fmt.Errorf("%w: %w", ErrRuns, err)
	} else if err != nil {
		return aside, err
	}
	if err := os.Remove(host.ForgottenMarker(c)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return aside, err
	}
	return aside, nil
}
