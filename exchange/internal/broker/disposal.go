package broker

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/privacy/disposal"
	"xinqiao/ledger"
)

// ofBody returns the author and the entry that bodyKey was made of.
func ofBody(key []byte) (author exchange.Dept, entry ledger.ID) {
	return exchange.Dept(key[len(entry):]), ledger.ID(key[:len(entry)])
}

// overdue goes through the answers whose time was over by then, of others' data here and of
// this department's elsewhere.
func (b *Broker) overdue(from []byte, then time.Time, fn func(key []byte, until time.Time) error) error {
	return b.tables.retained.EachFrom(from, func(key []byte, until time.Time) error {
		if len(key) <= len(ledger.ID{}) {
			return fmt.Errorf("malformed retention record for response %x", key)
		}
		if until.After(then) {
			return nil
		}
		// A holder notes it with the answer that it prepares, which may never have left.
		if leaf, _, err := b.member.Access(ofBody(key)); errors.Is(err, ledger.ErrNotFound) || err == nil && leaf.Result != ledger.Committed {
			return nil
		} else if err != nil {
			return err
		}
		return fn(key, until)
	})
}

const (
	// disposeWithin is what whoever disposes of data each night may take.
	disposeWithin = 24 * time.Hour

	certifyEvery = time.Second
)

// OverdueStats counts the answers whose time has been over for too long: those that this
// department still has, and those of whose end at others it has no certificate.
func (b *Broker) OverdueStats() (own, others int64, err error) {
	received, provided, err := b.retention.count(context.Background())
	return int64(received), int64(provided), err
}

// Overdue returns a page of the answers whose time is over, oldest first, and the cursor of
// the next, empty at the end.
func (b *Broker) Overdue(ctx context.Context, p exchange.Page) (list []exchange.Overdue, next string, err error) {
	if p.Limit == 0 {
		p.Limit = 50
	}
	type found struct {
		key   []byte
		until time.Time
	}
	var page []found
	from, _ := hex.DecodeString(p.Cursor) // of a malformed cursor, the part before the fault
	err = b.overdue(from, b.member.Clock(), func(key []byte, until time.Time) error {
		if hex.EncodeToString(key) <= p.Cursor {
			return nil
		}
		if len(page) == p.Limit {
			next = hex.EncodeToString(page[len(page)-1].key)
			return records.ErrStop
		}
		page = append(page, found{append([]byte(nil), key...), until})
		return nil
	})
	if err != nil {
		return nil, "", err
	}
	for _, f := range page {
		holder, id := ofBody(f.key)
		o, err := b.describe(ctx, holder, id)
		if err != nil {
			return nil, "", err
		}
		o.Until = f.until
		list = append(list, o)
	}
	return list, next, nil
}

// describe tells what an answer was about, as far as this department still knows.
func (b *Broker) describe(ctx context.Context, holder exchange.Dept, id ledger.ID) (o exchange.Overdue, err error) {
	receipt, entry, err := b.member.Receipt(ctx, holder, id)
	if err != nil {
		return o, err
	}
	o = exchange.Overdue{Access: receipt.Index, Holder: holder, Requester: entry.Access.Requester}
	body, gap, err := b.member.BodyOf(entry)
	if err != nil || gap != "" {
		return o, err
	}
	q, err := local.ReadUnverified(body.Request)
	o.Exchange, o.Item, o.Case = q.ID.String(), body.Item, body.Case
	return o, err
}

// Dispose takes down that this department has disposed of what it got in some accesses, due
// or not, and returns by when the ledger says so. This node deletes its own copy of the
// answers first. To certify again does no harm.
//
// What is disposed of together mostly belongs to one case. So each access has a certificate
// of its own, at a time of its own: the ledger is not to tell which accesses those are.
func (b *Broker) Dispose(ctx context.Context, system string,
	f exchange.DisposalForm) (c exchange.Certified, err error) {
	if err := f.Check(); err != nil {
		return c, err
	}
	var keys [][]byte
	for i, at := range f.Accesses {
		holder, id, err := b.got(at)
		if err != nil {
			return c, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Pointer: fmt.Sprintf("/accesses/%d", i), Op: "broker.Dispose",
				Msg:  "this department received no data in this access",
				Hint: "see GET /api/v1/disposals for what is due", Err: err}
		}
		keys = append(keys, local.BodyKey(holder, id))
	}
	var changes []records.Change
	for _, key := range keys {
		if err := b.discard(ofBody(key)); err != nil {
			return c, err
		}
		changes = append(changes, b.disposals.Schedule(key, f.How))
	}
	b.member.Crash("disposal-before-certificate")
	if err := b.retention.end(keys, changes...); err != nil {
		return c, err
	}
	b.disposals.Notify(ctx, keys)
	b.member.Trace(ctx)
	b.member.Log.Info("data disposed of", "system", system, "accesses", len(f.Accesses), "how", string(f.How))
	return exchange.Certified{By: b.member.Clock().Add(disposal.CertifyWithin)}, nil
}

// CertifyLoop appends the certificates of disposals when their time has come, until ctx ends.
func (b *Broker) CertifyLoop(ctx context.Context) {
	b.queues.disposals.Every(ctx, b.member.Log, certifyEvery, "failed to record disposal certificates", b.certify)
}

// certify appends what is due in any order: after a stop that can be much at once.
func (b *Broker) certify(ctx context.Context) error {
	now := b.member.Clock()
	return b.queues.disposals.RunOnce(ctx, func(ctx context.Context, job stampedJob) error {
		if err := b.disposals.Finish(job.Key); err != nil {
			return err
		}
		if job.Value.Label == disposal.Recorded {
			return b.db.Commit(b.queues.disposals.Done(job.Key))
		}
		holder, entry := ofBody(job.Key)
		ack := ledger.Ack{Holder: holder, Entries: []ledger.ID{entry}, Disposed: exchange.Disposal(job.Value.Label)}
		return b.appendAck(ctx, "broker.Dispose", ack, now, b.queues.disposals.Done(job.Key))
	})
}

var errNothingGot = errors.New("the entry is not a response to this department")

// got returns the access at an index of the ledger, if this department was answered in it.
func (b *Broker) got(at uint64) (holder exchange.Dept, id ledger.ID, err error) {
	leaf, e, err := b.member.EntryAt(at)
	if err == nil && (e.Access == nil || leaf.Result != ledger.Committed || e.Access.Requester != b.member.Self || e.Access.Outcome != exchange.Allowed) {
		err = errNothingGot
	}
	return e.Author, e.ID, err
}

// discard deletes this node's copy of an answer, and what was said about its values. That
// the person has to be told stays.
func (b *Broker) discard(holder exchange.Dept, id ledger.ID) error {
	_, e, err := b.member.Access(holder, id)
	if err != nil {
		return err
	}
	body, _, err := b.member.BodyOf(e)
	if err != nil {
		return err
	}
	return b.member.Lifecycle.Dispose(lifecycle.Access{Entry: e, Committed: true, Request: body.Request})
}

func (b *Broker) isRetained(key []byte) (bool, error) {
	_, kept, err := b.tables.retained.Get(key)
	return kept, err
}

// Disposed tells of a verified certificate about this department's data. It counts for what
// its author got, and for nothing else.
func (b *Broker) Disposed(by exchange.Dept, entries []ledger.ID) error {
	for _, id := range entries {
		key := local.BodyKey(b.member.Self, id)
		_, kept, err := b.tables.retained.Get(key)
		if err != nil {
			return err
		}
		if !kept { // a start may tell of a certificate again
			continue
		}
		_, e, err := b.member.Access(b.member.Self, id)
		if err == nil && e.Access.Requester == by {
			err = b.retention.end([][]byte{key}, b.expiry.disposed(e)...)
		}
		if err != nil && !errors.Is(err, ledger.ErrNotFound) {
			return err
		}
	}
	return b.disposals.CertifiedBy(by, entries)
}
