package broker

import (
	"context"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// Holds reports whether this node may still have something of what an access was about: its leaf
// is needed for as long, also to erase that. A requester that never got the answer has no detail,
// and has its own signed request all the same.
func (b *Broker) Holds(access ledger.Entry) (bool, error) {
	sealed, known, err := b.member.Bodies.Get(local.BodyKey(access.Author, access.ID))
	involved := access.Author == b.member.Self || access.Access.Requester == b.member.Self
	return len(sealed) > 0 || involved && !known, err
}

// Reopen hands the body of a verified entry to the search index, where this node holds
// one: a holder does when it has answered, and both parties when the index
// is rebuilt. One that does not open is left out: the ledger row stays,
// without its detail.
func (b *Broker) Reopen(author exchange.Dept, entry ledger.ID) {
	sealed, ok, err := b.member.SealedBody(author, entry)
	if err != nil || !ok {
		return
	}
	var d ledger.Body
	raw, err := b.member.RawBody(entry, sealed)
	if err == nil {
		d, err = ledger.ReadBody(raw)
	}
	if err != nil {
		b.member.Log.Warn("failed to decrypt a stored detail", "entry", entry.String(), "err", err)
		return
	}
	b.indexDetail(author, entry, d, "")
}

// indexDetail passes a decrypted detail to the search index and the misuse rules.
func (b *Broker) indexDetail(author exchange.Dept, entry ledger.ID, d ledger.Body, system string) {
	if b.cfg.BodyOpened == nil {
		return
	}
	b.cfg.BodyOpened(author, entry, Detail{Item: d.Item, Views: d.Views, Purpose: d.Purpose, Case: d.Case, Operator: d.Operator, Unit: d.Unit, Supervisor: d.Supervisor, Authority: d.Authority,
		Signed: d.Signed, Subject: d.Subject, Rule: d.Rule, Reasons: d.Reasons, Request: d.Request,
		Deferred: d.Deferred, System: system})
}

// ackEvery is how often a node with unacknowledged responses considers a round of acknowledgements.
const ackEvery = 500 * time.Millisecond

// AcknowledgeLoop appends, in batches, that this department has opened answers,
// until ctx ends. What is not appended stays queued.
func (b *Broker) AcknowledgeLoop(ctx context.Context) {
	var pace ackSchedule
	b.queues.acks.Every(ctx, b.member.Log, ackEvery, "acknowledgements wait", func(ctx context.Context) error {
		waiting, err := b.queues.acks.Len()
		if err != nil || !pace.allow(b.member.Clock(), waiting) {
			return err
		}
		return b.acknowledge(ctx)
	})
}

func (b *Broker) acknowledge(ctx context.Context) error {
	return b.queues.acks.RunBatches(ctx, func(ctx context.Context, batch []ackJob) error {
		ack := ledger.Ack{Holder: batch[0].Value}
		var done []records.Change
		for _, job := range batch {
			ack.Entries, done = append(ack.Entries, ledger.ID(job.Key)), append(done, b.queues.acks.Done(job.Key))
		}
		return b.appendAck(ctx, "broker.acknowledge", ack, b.member.Clock(), done...)
	})
}

// appendAck records an acknowledgement or a disposal certificate on the ledger, and then commits done.
func (b *Broker) appendAck(ctx context.Context, op string, ack ledger.Ack, at time.Time, done ...records.Change) error {
	id := ledger.NewID()
	e := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindAck, ID: id, Author: b.member.Self, Origin: at.UnixMilli(), Ack: &ack}
	if err := b.member.Append(ctx, op, e); err != nil {
		return err
	}
	return b.db.Commit(done...)
}

// detailRecovered indexes a recovered detail, or deletes it again if it was erased in the meantime.
func (b *Broker) detailRecovered(holder exchange.Dept, entry ledger.ID) {
	if _, erased, err := b.member.Ledger.Erased(holder, entry); erased && err == nil {
		b.Erase(holder, entry)
		return
	}
	b.Reopen(holder, entry)
	if holder != b.member.Self {
		return
	}
	if err := recount(b, entry); err != nil {
		b.member.Log.Warn("failed to count a recovered access", "entry", entry.String(), "err", err)
	}
}
