package rollback

import (
	"context"
	"crypto/subtle"
	"encoding/binary"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

// A mark travels in the 32 bytes of a trace's commitment: its ID, its value and its topic, masked with a keyed hash of
// the entry's unique ID. To other members, marks of all topics and plain traces look alike. The entry's signature
// protects the mark from change.
const (
	valueAt = len(ledger.ID{})
	topicAt = valueAt + 8

	markingKey = "marking"
)

func encodeMark(m lifecycle.Mark) (raw gm.Digest) {
	copy(raw[:], m.ID[:])
	binary.BigEndian.PutUint64(raw[valueAt:], uint64(m.Value))
	copy(raw[topicAt:], m.Topic)
	return raw
}

// decodeMark gives a trace that was stored without a mark a random topic, which no owner knows.
func decodeMark(raw gm.Digest) lifecycle.Mark {
	return lifecycle.Mark{ID: ledger.ID(raw[:]), Value: int64(binary.BigEndian.Uint64(raw[valueAt:])),
		Topic: strings.TrimRight(string(raw[topicAt:]), "\x00")}
}

// mask is its own inverse.
func mask(h *host.Host, entry ledger.ID, raw gm.Digest) (gm.Digest, error) {
	pad, err := h.ID.Keys.LocalTag("mark", entry[:])
	subtle.XORBytes(raw[:], raw[:], pad[:])
	return raw, err
}

func isTrace(e ledger.Entry) bool { return e.Statement != nil && e.Statement.Type == traceType }

// Mark is local.Member.Mark.
func (t *Tracer) Mark(ctx context.Context, m lifecycle.Mark) error {
	ctx, cancel := context.WithTimeout(ctx, markWithin)
	defer cancel()
	return local.LedgerError("node.Mark", t.append(ctx, m))
}

// Begin tells the Tracer that the records agree with the ledger. Only from then on can it vouch for their marks.
func (t *Tracer) Begin() error {
	_, noted, err := t.table.Get([]byte(markingKey))
	if err != nil || noted {
		return err
	}
	return t.db.Commit(t.table.Set([]byte(markingKey), struct{}{}))
}

// ReadMarks fills in the marks that this department has made since restore.Entries.
func (t *Tracer) ReadMarks(ctx context.Context, p *local.Member, restore *lifecycle.Restore) (err error) {
	if _, restore.AllMarked, err = t.table.Get([]byte(markingKey)); err != nil {
		return err
	}
	return p.EachOwnEntry(ctx, restore.Entries, func(leaf ledger.Leaf, e ledger.Entry) error {
		if !isTrace(e) {
			return nil
		}
		raw, err := mask(t.host, e.ID, e.Statement.Commitment)
		if m := decodeMark(raw); err == nil && m.Topic != "" {
			m.At = leaf.At()
			restore.Marks = append(restore.Marks, m)
		}
		return err
	})
}
