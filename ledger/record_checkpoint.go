package ledger

import (
	"context"
	"errors"
	"sync"

	"xinqiao/ledger/checkpoint"
)

// errCosigners reports that the members whose cosignatures RecordCheckpoint needs did not all respond.
var errCosigners = errors.New("too few of the required members cosigned")

// RecordCheckpoint appends a clock entry whose checkpoint satisfies accept, so that every replica keeps its
// cosignatures. If the newest checkpoint does not, it asks every member again and waits for the slow ones.
//
// Only the leader may call it. The entry is stale if it does not advance the witnessed time, and a leader admits such
// an entry only from itself. Nodes of every version apply it.
func (l *Ledger) RecordCheckpoint(ctx context.Context, w Witnesses, accept func(note []byte) bool) error {
	_, text, err := l.Checkpoint()
	if err != nil {
		return err
	}
	note, err := checkpoint.Parse(text)
	if err != nil {
		return err
	}
	e, err := l.clockEntry(note)
	if err != nil || !accept(e.Clock.Note) {
		if note, err = l.askAll(ctx, w); err != nil {
			return err
		}
		if e, err = l.clockEntry(note); err != nil || !accept(e.Clock.Note) {
			return errors.Join(errCosigners, err)
		}
	}
	l.recording.Store(&e.ID)
	ctx, cancel := context.WithTimeout(ctx, giveUpAfter)
	defer cancel()
	return l.appendClockEntry(ctx, e)
}

// records reports whether e is the entry that RecordCheckpoint is appending.
func (l *Ledger) records(e Entry) bool {
	id := l.recording.Load()
	return id != nil && e.Author == l.cfg.Self && e.ID == *id
}

// askAll returns the newest head with the cosignature of every member that responds in time.
func (l *Ledger) askAll(ctx context.Context, w Witnesses) (checkpoint.Note, error) {
	ctx, cancel := context.WithTimeout(ctx, publishWithin)
	defer cancel()
	voters := l.electorate()
	size := l.Verified()
	root, err := l.Root(size)
	if err != nil {
		return checkpoint.Note{}, err
	}
	head := checkpoint.Checkpoint{Origin: l.cfg.Origin, Size: size, Root: root}
	note := checkpoint.Note{Checkpoint: head}
	var mu sync.Mutex
	var asking sync.WaitGroup
	for _, dept := range l.Members() {
		asking.Go(func() {
			if c := l.ask(ctx, w, dept, voters, head); c != nil {
				mu.Lock()
				defer mu.Unlock()
				note.Cosignatures = append(note.Cosignatures, *c)
			}
		})
	}
	asking.Wait()
	return note, nil
}
