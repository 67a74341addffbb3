package ledger

import (
	"context"
	"errors"
	"fmt"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
)

// A Manifest describes a ledger at a position of the replicated log: what a
// snapshot is. The leaves themselves are fetched from any node and prove
// themselves against Root.
type Manifest struct {
	Origin    string    `cbor:"1,keyasint"`
	Applied   uint64    `cbor:"2,keyasint"` // position in the replicated log
	Leaves    uint64    `cbor:"3,keyasint"`
	Time      int64     `cbor:"4,keyasint"` // ledger time, Unix ms
	Witnessed int64     `cbor:"5,keyasint"` // Unix ms
	Root      gm.Digest `cbor:"6,keyasint"`
}

// DecodeManifest reads a manifest.
func DecodeManifest(b []byte) (m Manifest, err error) {
	if err := canon.Unmarshal(b, &m); err != nil {
		return m, fmt.Errorf("%w: manifest: %w", ErrFormat, err)
	}
	return m, nil
}

// Manifest describes what has been applied here, encoded.
func (l *Ledger) Manifest() ([]byte, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.haltErr != nil {
		return nil, l.haltErr
	}
	root, err := l.tree.RootAt(l.state.size)
	if err != nil {
		return nil, err
	}
	return canon.Marshal(Manifest{Origin: l.cfg.Origin, Applied: l.applied, Leaves: l.state.size, Time: l.state.time,
		Witnessed: l.state.witnessed, Root: root})
}

// AwaitFlushed blocks until everything up to a position of the replicated log is
// verified and on disk, or ctx ends.
func (l *Ledger) AwaitFlushed(ctx context.Context, applied uint64) error {
	return l.awaitFlush(ctx, func() bool {
		return l.applied >= applied && (len(l.batches) == 0 || l.batches[0].Applied > applied) && !l.flushing
	})
}

// Reached reports whether this ledger holds all that an encoded manifest
// describes, and on disk. A manifest of another ledger, or of a tree that is not a
// part of this one, is an error.
func (l *Ledger) Reached(manifest []byte) (bool, error) {
	m, err := DecodeManifest(manifest)
	if err != nil {
		return false, err
	}
	l.mu.RLock()
	defer l.mu.RUnlock()
	switch {
	case l.haltErr != nil:
		return false, l.haltErr
	case m.Origin != l.cfg.Origin:
		return false, fmt.Errorf("%w: manifest of ledger %q", ErrFormat, m.Origin)
	case l.state.size < m.Leaves:
		return false, nil
	}
	if root, err := l.tree.RootAt(m.Leaves); err != nil || root != m.Root {
		return false, fmt.Errorf("%w: manifest: this ledger has another root at size %d", ErrFormat, m.Leaves)
	}
	return l.stats.Flushed >= m.Leaves, nil
}

// TakeUp has the replicated log go on behind the position of a manifest that was
// reached: every leaf that the log brings up to there is here. It is for whoever
// keeps the log, once that log stands behind the position as well; a ledger that were
// ahead of its log could not be told from one whose log was lost.
func (l *Ledger) TakeUp(manifest []byte) error {
	if ok, err := l.Reached(manifest); err != nil || !ok {
		return errors.Join(ErrNotFound, err)
	}
	m, err := DecodeManifest(manifest)
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.applied < m.Applied {
		l.applied = m.Applied
		l.batches = append(l.batches, l.position())
		l.wake()
	}
	return nil
}

// position is what has been applied. The caller holds mu.
func (l *Ledger) position() Position {
	return Position{Applied: l.applied, Leaves: l.state.size, Time: l.state.time, Witnessed: l.state.witnessed}
}
