package broker

import (
	"context"
	"errors"
	"time"

	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/privacy/disposal"
	"xinqiao/ledger"
)

// retention follows each response until its disposal. Timers put a late one into one of two sets, so that counting the
// late ones reads none.
type retention struct {
	member   *local.Member
	retained records.Unencrypted[time.Time]

	overdue     records.Unencrypted[struct{}] // received, and not disposed of in time
	uncertified records.Unencrypted[struct{}] // provided, and without a certificate in time
	late        *records.Timers               // when a response enters one of them
	announce    *records.Timers               // when a received response gets its event
}

// retentionLock keeps a response from entering a set while it is disposed of.
const retentionLock = "\x00retention"

func newRetention(p *local.Member, retained records.Unencrypted[time.Time]) *retention {
	r := &retention{member: p, retained: retained,
		overdue:     records.NewPlain(p.DB, "overdue", records.Empty(), records.UntilDisposed, records.Deleted),
		uncertified: records.NewPlain(p.DB, "uncertified", records.Empty(), records.UntilDisposed, records.Deleted),
	}
	r.late = records.NewTimers("disposal-late", retained, retained.Backfill(r.lateTimers))
	r.announce = records.NewTimers("disposal-event", retained, retained.Backfill(r.eventTimers))
	return r
}

func (r *retention) received(key []byte) bool {
	return len(key) > len(ledger.ID{}) && string(key[len(ledger.ID{}):]) != string(r.member.Self)
}

func (r *retention) lateTimers(key []byte, until time.Time) []records.Timer {
	if !r.received(key) {
		until = until.Add(disposal.CertifyWithin)
	}
	return []records.Timer{{At: until.Add(disposeWithin), Key: key}}
}

func (r *retention) eventTimers(key []byte, until time.Time) []records.Timer {
	if !r.received(key) {
		return nil
	}
	return []records.Timer{{At: until, Key: key}}
}

// start returns the changes that note until when the requester may keep a response. Both parties note it, without
// encryption. A holder that does not say how long gives no time at all.
func (r *retention) start(e ledger.Entry, retain string) []records.Change {
	key, until := local.BodyKey(e.Author, e.ID), local.AddPeriod(local.FromMillis(e.Origin), retain)
	changes := []records.Change{r.retained.Set(key, until), r.late.Set(r.lateTimers(key, until)[0])}
	for _, t := range r.eventTimers(key, until) {
		changes = append(changes, r.announce.Set(t))
	}
	return changes
}

// end stops following the responses with these keys, in one transaction with the changes.
func (r *retention) end(keys [][]byte, changes ...records.Change) error {
	defer r.member.DB.Lock(retentionLock)()
	for _, key := range keys {
		if until, found, err := r.retained.Get(key); found && err == nil { // otherwise its timers expire by themselves
			changes = append(changes, r.late.Unset(r.lateTimers(key, until)[0]),
				r.announce.Unset(records.Timer{At: until, Key: key}))
		}
		changes = append(changes, r.retained.Unset(key), r.overdue.Unset(key), r.uncertified.Unset(key))
	}
	return r.member.DB.Commit(changes...)
}

// count returns how many responses are late: received ones, and provided ones.
func (r *retention) count(ctx context.Context) (own, others int, err error) {
	lock := func([]byte) string { return retentionLock }
	errFire := r.late.Fire(ctx, r.member.Clock(), lock, r.markLate)
	own, errOwn := r.overdue.Count()
	others, err = r.uncertified.Count()
	return own, others, errors.Join(errFire, errOwn, err)
}

func (r *retention) markLate(t records.Timer) ([]records.Change, error) {
	if _, found, err := r.retained.Get(t.Key); err != nil || !found || len(t.Key) <= len(ledger.ID{}) {
		return nil, err
	}
	leaf, _, err := r.member.Access(ofBody(t.Key))
	switch {
	case errors.Is(err, ledger.ErrNotFound): // prepared and never recorded, unless this node's ledger is behind
		t.At = r.member.Clock().Add(disposeWithin)
		return []records.Change{r.late.Set(t)}, nil
	case err != nil:
		return nil, err
	case leaf.Result != ledger.Committed: // never released
		return []records.Change{r.retained.Unset(t.Key)}, nil
	case r.received(t.Key):
		return []records.Change{r.overdue.Set(t.Key, struct{}{})}, nil
	}
	return []records.Change{r.uncertified.Set(t.Key, struct{}{})}, nil
}
