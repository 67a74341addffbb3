package broker

import (
	"bytes"
	"context"
	"errors"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// erasure is an access whose detail was erased and may still be here.
type erasure struct {
	holder exchange.Dept
	entry  ledger.ID
}

// eraseEvery bounds how long an erased detail waits to be deleted. Nobody reads it
// meanwhile: whatever hands out a detail asks the ledger first.
const eraseEvery = 200 * time.Millisecond

// Erase tells of a verified erasure; EraseLoop then deletes the detail. It is told again
// after each restart until the detail is gone.
func (b *Broker) Erase(holder exchange.Dept, entry ledger.ID) {
	if done, err := b.isForgotten(holder, entry); done && err == nil {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.erasures = append(b.erasures, erasure{holder, entry})
	select {
	case b.erased <- struct{}{}:
	default:
	}
}

// EraseLoop deletes what was erased, until ctx ends. What fails is tried again, and
// after a restart as well; it does not hold up the others.
func (b *Broker) EraseLoop(ctx context.Context) {
	idle := func() <-chan struct{} {
		b.mu.Lock()
		defer b.mu.Unlock()
		if len(b.erasures) > 0 {
			return nil
		}
		return b.erased
	}
	jobs.WhileBusy(ctx, b.member.Log, eraseEvery, "failed to delete erased details", idle, b.erasePending)
}

func (b *Broker) erasePending(ctx context.Context) error {
	b.mu.Lock()
	list := b.erasures
	b.erasures = nil
	b.mu.Unlock()
	var errs []error
	var left []erasure
	for _, e := range list {
		err := ctx.Err()
		if err == nil {
			err = b.Forget(e.holder, e.entry)
		}
		if err != nil {
			errs, left = append(errs, err), append(left, e)
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.erasures = append(left, b.erasures...)
	return errors.Join(errs...)
}

// isForgotten reports whether an erasure was carried out here: an empty body stands
// in the place of the erased one. It lies in the same file, so an older copy of that
// file brings back neither without the other.
func (b *Broker) isForgotten(holder exchange.Dept, entry ledger.ID) (bool, error) {
	sealed, ok, err := b.member.Bodies.Get(local.BodyKey(holder, entry))
	return ok && len(sealed) == 0, err
}

// Forget deletes what this node keeps of an access whose detail was erased: the
// sealed body with its salt, and the prepared answer or the request and the answer.
// All of it is gone from the store when Forget returns nil. What stays says that there
// was such a request, so that none is answered twice, and not what it was about. An
// access that is none of this department's is none of Forget's.
func (b *Broker) Forget(holder exchange.Dept, id ledger.ID) error {
	if done, err := b.isForgotten(holder, id); done || err != nil {
		return err
	}
	leaf, entry, err := b.member.Access(holder, id)
	if err != nil {
		return err
	}
	if entry.Access.Holder != b.member.Self && entry.Access.Requester != b.member.Self {
		return nil
	}
	sealed, kept, err := b.member.Bodies.Get(local.BodyKey(holder, id))
	if err != nil {
		return err
	}
	access := lifecycle.Access{Entry: entry, Committed: leaf.Result == ledger.Committed}
	if kept { // without the request, what belongs to it is searched for
		if d, _, _, err := b.member.UnsealBody(id, sealed); err == nil {
			access.Request = d.Request
		}
	}
	return b.member.Lifecycle.Erase(access)
}

// forgetPrepared empties the outbox record of a holder's access. What is left refuses
// the same request when it comes again; without it, it would be decided anew.
func (b *Broker) forgetPrepared(id ledger.ID, a *ledger.Access, msg []byte) error {
	keys := [][]byte{outboxKey(a.Requester, ledger.ID{}, a.Request, true)}
	if q, err := local.ReadUnverified(msg); err == nil {
		keys = append(keys, outboxKey(a.Requester, q.ID, a.Request, false))
	} else if err := b.tables.outbox.Each(func(key, raw []byte) error {
		var p prepared
		if canon.Unmarshal(raw, &p) == nil && p.Request == a.Request {
			keys = append(keys, bytes.Clone(key))
		}
		return nil
	}); err != nil {
		return err
	}
	for _, key := range keys {
		if err := b.emptyOutbox(key, id); err != nil {
			return err
		}
	}
	return nil
}

// emptyOutbox waits for who is working on the request. A decision that has taken the
// erased one's place stays.
func (b *Broker) emptyOutbox(key []byte, id ledger.ID) error {
	defer b.db.Lock(string(key))()
	p, ok, err := b.outbox(key)
	if err != nil || !ok {
		return err
	}
	if p.entry.ID != id {
		return nil
	}
	return b.db.Commit(b.tables.outbox.Set(key, p.tombstone()))
}

// forgetAnswer deletes a requester's answer and optionally its delivered notice, in one write,
// and before it empties what its system's key stands for: the answer names the key.
func (b *Broker) forgetAnswer(id ledger.ID, a *ledger.Access, msg []byte, withNotice bool) error {
	key, request, err := b.askedAs(id, a, msg)
	if err != nil {
		return err
	}
	if key != nil {
		defer b.db.Lock(string(key))()
		q, known, err := b.tables.requests.Get(key)
		if err != nil {
			return err
		}
		if known && q.ID == request {
			if err := b.tables.requests.Put(key, storedRequest{ID: q.ID}); err != nil {
				return err
			}
		}
	}
	defer b.notices.Lock(request)()
	b.member.Crash("erase-before-answer")
	gone := b.tables.unsetAnswer(request)
	was, _, err := b.tables.answers.Get(request[:])
	if err != nil {
		return err
	}
	for _, l := range was.Answer.licences() {
		gone = append(gone, b.licenceEvents.drop(l, request)...)
	}
	if withNotice {
		notice, err := b.notices.Erase(request)
		if err != nil {
			return err
		}
		gone = append(gone, notice...)
	}
	return b.db.Commit(gone...)
}

// askedAs returns the id of the request that an access is about, and the name of the
// idempotency record that holds it, nil when there is none. What the request or its
// answer does not tell is searched for among all of them.
func (b *Broker) askedAs(id ledger.ID, a *ledger.Access, msg []byte) (key []byte, request ledger.ID, err error) {
	var was storedAnswer
	if q, err := local.ReadUnverified(msg); err == nil && q.Watch {
		return nil, id, nil // a watch has many accesses; the notice of each is under its entry's id
	} else if err == nil {
		request = q.ID
		if was, _, err = b.tables.answers.Get(request[:]); err != nil {
			return nil, request, err
		}
	} else {
		name, found, err := b.tables.answers.Find(func(v *storedAnswer) bool {
			return v.Author == a.Holder && v.Entry == id
		})
		if err != nil {
			return nil, request, err
		}
		copy(request[:], name)
		was = found
	}
	if len(was.Key) > 0 {
		return was.Key, request, nil
	}
	// Anybody can copy the digest of a request into an entry of its own and erase that.
	key, q, err := b.tables.requests.Find(func(v *storedRequest) bool {
		q, err := local.ReadUnverified(v.Request)
		return err == nil && q.Holder == a.Holder && decision.Digest(b.member.Engine, v.Request) == a.Request
	})
	if key != nil {
		request = q.ID
	}
	return key, request, err
}
