package broker

import (
	"context"
	"errors"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// outboxLife is how long a holder keeps a prepared response. Nothing is released after ledger.FilesWithin, but the
// record also refuses another request with the same id, and earlierReads needs ids to be distinct within a day.
const outboxLife = 25 * time.Hour

// expiry deletes the records of an exchange that nothing needs any more. Details, notices and the responses that
// await disposal are not among them.
type expiry struct {
	member *local.Member
	tables tables

	outbox *records.Timers // by outbox key; with an entry's id, only that entry's response is to go
	named  *records.Timers // by entry
	keys   *records.Timers // by idempotency record, with the id of its request
	tasks  *records.Timers // by task
}

func newExpiry(p *local.Member, t tables) *expiry {
	e := &expiry{member: p, tables: t}
	e.outbox = records.NewTimers("outbox", t.outbox, func(key, raw []byte) ([]records.Timer, error) {
		_, entry := decodePrepared(raw)
		return []records.Timer{{At: outboxEnd(entry), Key: key}}, nil
	})
	e.named = records.NewTimers("named", t.named, func(key, _ []byte) ([]records.Timer, error) {
		return []records.Timer{{At: p.Clock().Add(outboxLife), Key: key}}, nil
	})
	e.keys = records.NewTimers("request-key", t.requests, e.backfillKey)
	e.tasks = records.NewTimers("task", t.tasks, func(key, _ []byte) ([]records.Timer, error) {
		return []records.Timer{{At: p.Clock().Add(local.KeyLife), Key: key}}, nil
	})
	return e
}

func ownKey(key []byte) string { return string(key) }

func (e *expiry) expirePrepared(ctx context.Context) error {
	now := e.member.Clock()
	return errors.Join(
		e.outbox.Fire(ctx, now, ownKey, e.expireOutbox),
		e.named.Fire(ctx, now, ownKey, func(t records.Timer) ([]records.Change, error) {
			return []records.Change{e.tables.named.Unset(t.Key)}, nil
		}))
}

func (e *expiry) expireKeys(ctx context.Context) error {
	return e.keys.Fire(ctx, e.member.Clock(), ownKey, e.expireKey)
}

func (e *expiry) expireTasks(ctx context.Context) error {
	return e.tasks.Fire(ctx, e.member.Clock(), func(key []byte) string { return taskLock(idOf(key)) }, e.expireTask)
}

func (e *expiry) expireUses(ctx context.Context) error {
	accountLock := func(key []byte) (string, error) { return string(key), nil }
	return e.tables.uses.Sweep(ctx, e.member.Clock(), accountLock, e.tables.uses.Delete)
}

func idOf(key []byte) (id ledger.ID) {
	copy(id[:], key)
	return id
}

// decodePrepared returns zero values for a record that cannot be decoded, which has therefore expired.
func decodePrepared(raw []byte) (p prepared, entry ledger.Entry) {
	if canon.Unmarshal(raw, &p) == nil {
		entry, _ = ledger.DecodeEntry(p.Entry)
	}
	return p, entry
}

func outboxEnd(entry ledger.Entry) time.Time { return local.FromMillis(entry.Origin).Add(outboxLife) }

func (e *expiry) expireOutbox(t records.Timer) ([]records.Change, error) {
	raw, found, err := e.tables.outbox.Get(t.Key)
	if err != nil || !found {
		return nil, err
	}
	p, entry := decodePrepared(raw)
	switch {
	case !outboxEnd(entry).After(t.At): // otherwise a later decision has replaced it, with its own timer
		return []records.Change{e.tables.outbox.Unset(t.Key)}, nil
	case entry.ID == idOf(t.Value):
		return []records.Change{e.tables.outbox.Set(t.Key, p.tombstone())}, nil
	}
	return nil, nil
}

// disposed returns the changes by which a response leaves the outbox early, after its disposal. If its
// request cannot be read, it stays for the rest of outboxLife.
func (e *expiry) disposed(entry ledger.Entry) []records.Change {
	now := e.member.Clock()
	if !outboxEnd(entry).After(now) {
		return nil
	}
	q, err := sentRequest(e.member, entry)
	if err != nil || q.ID.IsZero() {
		return nil
	}
	key := outboxKey(q.Requester, q.ID, entry.Access.Request, false)
	return []records.Change{e.outbox.Set(records.Timer{At: now, Key: key, Value: entry.ID[:]})}
}

// keyEnd returns until when the idempotency key of a request is kept at least. It outlasts the legal basis, so that
// a retry with an expired key is denied and cannot release the data a second time.
func keyEnd(q decision.Request) time.Time {
	end := local.FromMillis(q.Expires).Add(local.KeyLife)
	if q.Authority != nil {
		if basis, err := authority.Decode(q.Authority.Record); err == nil {
			return local.Later(end, time.Unix(basis.NotAfter, 0).Add(decision.ClockSkew))
		}
	}
	return end
}

func keyTimer(key []byte, a storedRequest) (records.Timer, error) {
	q, err := local.ReadUnverified(a.Request)
	return records.Timer{At: keyEnd(q), Key: key, Value: a.ID[:]}, err
}

// longestBasis stands in for the end of the legal basis where an earlier version has emptied the request. Only a
// consent that its subject has signed can last longer.
const longestBasis = 366 * 24 * time.Hour

func (e *expiry) backfillKey(key, raw []byte) ([]records.Timer, error) {
	a, ok, err := e.tables.requests.Decode(key, raw)
	if !ok {
		return nil, err
	}
	timer, err := keyTimer(key, a)
	if err != nil {
		timer.At = e.member.Clock().Add(longestBasis)
	}
	return []records.Timer{timer}, nil
}

// retentionEnd returns until when a stored response can be fetched again. It is the zero time for a denial.
func (e *expiry) retentionEnd(a storedAnswer) (time.Time, error) {
	if a.Answer.Outcome == exchange.Refused {
		return time.Time{}, nil
	}
	_, entry, err := e.member.Access(a.Author, a.Entry)
	return local.AddPeriod(local.FromMillis(entry.Origin), a.Answer.Retain), err
}

func (e *expiry) expireKey(t records.Timer) ([]records.Change, error) {
	sent, found, err := e.tables.requests.Get(t.Key)
	if err != nil || !found || sent.ID != idOf(t.Value) { // a request that was signed again has its own timer
		return nil, err
	}
	a, answered, err := e.tables.answers.Get(sent.ID[:])
	if answered && err == nil {
		t.At, err = e.retentionEnd(a)
	}
	if err != nil {
		return nil, err
	}
	if t.At.After(e.member.Clock()) {
		return []records.Change{e.keys.Set(t)}, nil
	}
	changes := []records.Change{e.tables.requests.Unset(t.Key)}
	if answered && !a.Answer.hasData() {
		changes = append(changes, e.tables.unsetAnswer(sent.ID)...)
	}
	return changes, nil
}

// expireTask deletes an asynchronous request that has ended, once the key of its last attempt has expired.
func (e *expiry) expireTask(t records.Timer) ([]records.Change, error) {
	was, found, err := e.tables.tasks.Get(t.Key)
	if err != nil || !found {
		return nil, err
	}
	name, err := requestKey(e.member.Keys, was.System, was.key())
	if err != nil {
		return nil, err
	}
	_, keyKept, err := e.tables.requests.Raw().Get(name[:])
	if was.Question != nil || keyKept {
		t.At = e.member.Clock().Add(local.KeyLife)
		return []records.Change{e.tasks.Set(t)}, err
	}
	return []records.Change{e.tables.tasks.Unset(t.Key)}, err
}
