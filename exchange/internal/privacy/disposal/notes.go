package disposal

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

const (
	maxNotes    = 1000 // in one message
	maxNoteSize = 256
	notePurpose = "disposal"

	notifyTimeout = 2 * time.Second // how long a holder can delay the acknowledgement of a disposal
	retellEvery   = 2 * time.Second
	repeatEvery   = time.Hour // a holder may lose its notes in a rollback that it does not notice
)

// A note is the method of one disposal, sealed with the requester's local key. The holder cannot make one up, so it
// cannot have the requester delete a response or certify a disposal that never happened.
type note struct {
	Entry  ledger.ID `cbor:"1,keyasint"`
	Sealed []byte    `cbor:"2,keyasint"`
}

// A message brings notes to the holder. Without notes it asks for those that follow After, which the reply brings.
type message struct {
	Notes []note    `cbor:"1,keyasint,omitempty"`
	After ledger.ID `cbor:"2,keyasint,omitzero"`
}

func noteKey(requester exchange.Dept, entry []byte) []byte {
	return slices.Concat([]byte("disposed\x00"+requester+"\x00"), entry)
}

func holderOf(key []byte) exchange.Dept { return exchange.Dept(key[len(ledger.ID{}):]) }

// Notify gives the holders a note of pending disposals. A holder that cannot be reached gets them later.
func (l *Log) Notify(ctx context.Context, keys [][]byte) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), notifyTimeout)
	defer cancel()
	l.notifyAll(ctx, keys, slog.LevelInfo)
}

func (l *Log) notifyAll(ctx context.Context, keys [][]byte, failures slog.Level) {
	byHolder := map[exchange.Dept][][]byte{}
	for _, key := range keys {
		byHolder[holderOf(key)] = append(byHolder[holderOf(key)], key)
	}
	var telling sync.WaitGroup
	for holder, keys := range byHolder {
		telling.Go(func() {
			if err := l.notify(ctx, holder, keys); err != nil && !errors.Is(err, errNotMember) {
				l.member.Log.Log(ctx, failures, "failed to tell a holder of disposals; retrying", "holder", holder,
					"disposals", len(keys), "err", err)
				l.markUntold(holder)
			}
		})
	}
	telling.Wait()
}

func (l *Log) notify(ctx context.Context, holder exchange.Dept, keys [][]byte) error {
	for batch := range slices.Chunk(keys, maxNotes) {
		var m message
		for _, key := range batch {
			stamp, pending, err := l.cfg.Pending.Get(key)
			if err != nil {
				return err
			}
			if !pending || stamp.Label == Recorded {
				continue
			}
			sealed, err := l.member.Keys.SealLocal(notePurpose, key, []byte(stamp.Label))
			if err != nil {
				return err
			}
			m.Notes = append(m.Notes, note{Entry: ledger.ID(key), Sealed: sealed})
		}
		if len(m.Notes) == 0 {
			continue
		}
		if _, err := l.send(ctx, holder, m); err != nil {
			return err
		}
	}
	return nil
}

var errNotMember = errors.New("the holder is not a member")

func (l *Log) send(ctx context.Context, holder exchange.Dept, m message) (reply message, err error) {
	if l.cfg.Send == nil || !slices.Contains(l.member.Ledger.Members(), holder) {
		return reply, errNotMember
	}
	raw, err := l.cfg.Send(ctx, holder, canon.MustMarshal(m))
	if err == nil {
		err = canon.Unmarshal(raw, &reply)
	}
	return reply, err
}

func (l *Log) markUntold(holders ...exchange.Dept) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, holder := range holders {
		l.untold[holder] = true
	}
}

// retell sends all their notes to the holders that may have missed some.
func (l *Log) retell(ctx context.Context) error {
	l.mu.Lock()
	untold := l.untold
	l.untold = map[exchange.Dept]bool{}
	l.mu.Unlock()
	if len(untold) == 0 {
		return nil
	}
	keys, err := l.pendingKeys()
	keys = slices.DeleteFunc(keys, func(key []byte) bool { return !untold[holderOf(key)] })
	l.notifyAll(ctx, keys, slog.LevelDebug)
	return err
}

func (l *Log) pendingKeys() ([][]byte, error) {
	keys, err := l.cfg.Pending.Keys()
	return slices.DeleteFunc(keys, func(key []byte) bool { return len(key) <= len(ledger.ID{}) }), err
}

// Receive stores or returns a requester's notes at the holder.
func (l *Log) Receive(ctx context.Context, from exchange.Dept, raw []byte) ([]byte, error) {
	var m, reply message
	err := canon.Unmarshal(raw, &m)
	tooLarge := func(n note) bool { return len(n.Sealed) > maxNoteSize }
	if err != nil || len(m.Notes) > maxNotes || slices.ContainsFunc(m.Notes, tooLarge) {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "disposal.Receive", Err: err,
			Msg: fmt.Sprintf("want at most %d notes of at most %d bytes", maxNotes, maxNoteSize)}
	}
	if len(m.Notes) == 0 {
		l.markUntold(from) // only a restored node asks, and as a holder it has lost this department's notes
		reply.Notes, err = l.list(from, m.After)
	} else {
		err = l.store(ctx, from, m.Notes)
	}
	if err != nil {
		return nil, err
	}
	return canon.Marshal(reply)
}

// store keeps the notes about responses that the requester has received from this department.
func (l *Log) store(ctx context.Context, from exchange.Dept, notes []note) error {
	if err := l.member.CatchUp(ctx); err != nil {
		return err
	}
	var changes []records.Change
	for _, n := range notes {
		_, e, err := l.member.Access(l.member.Self, n.Entry)
		switch {
		case errors.Is(err, ledger.ErrNotFound), errors.Is(err, ledger.ErrArchived):
		case err != nil:
			return err
		case e.Access.Requester == from:
			changes = append(changes, l.notes.Set(noteKey(from, n.Entry[:]), n.Sealed))
			changes = append(changes, l.cfg.Withdraw(e)...)
		}
	}
	if len(changes) == 0 {
		return nil
	}
	return l.member.DB.Commit(changes...)
}

func (l *Log) list(requester exchange.Dept, after ledger.ID) (notes []note, err error) {
	prefix := noteKey(requester, nil)
	first := append(noteKey(requester, after[:]), 0)
	err = l.notes.EachFrom(first, func(key, sealed []byte) error {
		id, own := bytes.CutPrefix(key, prefix)
		if !own || len(notes) == maxNotes {
			return records.ErrStop
		}
		notes = append(notes, note{Entry: ledger.ID(id), Sealed: bytes.Clone(sealed)})
		return nil
	})
	return notes, err
}

// open returns the key and the method of a disposal. ok is false if this department did not write the note.
func (l *Log) open(holder exchange.Dept, n note) (key []byte, how exchange.Disposal, ok bool, err error) {
	key = local.BodyKey(holder, n.Entry)
	label, err := l.member.Keys.OpenLocal(notePurpose, key, n.Sealed)
	if errors.Is(err, keyring.ErrUnavailable) {
		return nil, "", false, err
	}
	return key, exchange.Disposal(label), err == nil, nil
}
