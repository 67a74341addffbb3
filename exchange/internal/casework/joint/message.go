package joint

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
)

const (
	domainMessage = "xinqiao/joint/v1"
	// sendTimeout bounds how long an unreachable department delays a caller, or a run of the queue.
	sendTimeout = 10 * time.Second
	// resendAfter is the pause after a failed delivery.
	resendAfter = 3 * time.Second
)

// numberMessages numbers the new messages. A number is at least the Unix time, so that a restore does not rewind it:
// the receiver tells by the numbers which messages have overtaken another; see isNew.
func numberMessages(r *casefile.Record, now time.Time) {
	for i := range r.Outbox {
		if m := &r.Outbox[i]; m.Number == 0 {
			p := r.Peer(m.To)
			p.Sent = max(p.Sent+1, uint32(now.Unix()))
			m.Number = p.Sent
		}
	}
}

// isNew reports whether a message has not been applied yet, and notes it. Its content counts as well as its number,
// which a restored sender may use again. Messages with higher numbers are forgotten: they have overtaken one that is
// being repeated, and must be applied again after it.
func isNew(p *casefile.Peer, e gm.Engine, m casefile.Message) bool {
	sum := e.Sum(canon.MustMarshal(m))
	fingerprint := uint64(m.Number)<<32 | uint64(binary.BigEndian.Uint32(sum[:]))
	if slices.Contains(p.Seen, fingerprint) {
		return false
	}
	p.Seen = slices.DeleteFunc(p.Seen, func(seen uint64) bool { return seen>>32 > uint64(m.Number) })
	p.Seen = append(p.Seen, fingerprint)
	return true
}

func sealContext(from, to exchange.Dept) []byte {
	return gm.Preimage(domainMessage, []byte(string(from)+"\x00"+string(to)))
}

// Flush tries to deliver a case's messages now, and returns its steps as they are then. What fails stays queued.
func (j *Coordinator) Flush(ctx context.Context, r *casefile.Record, l lang.Language) ([]cases.Step, error) {
	deliver := func(p casefile.Peer) error { return j.deliver(ctx, r.ID, p.Dept) }
	if err := casefile.Concurrently(r.Peers, deliver); err != nil {
		j.member.Log.Debug("joint case messages stay queued", "id", r.ID.String(), "err", err)
	}
	r, err := j.store.Load(r.ID)
	if err != nil {
		return nil, err
	}
	return j.ReportSteps(ctx, r, l)
}

// lockDelivery keeps a case's messages to a department in order.
func (j *Coordinator) lockDelivery(id ledger.ID, to exchange.Dept) (unlock func()) {
	return j.cfg.DB.Lock("case delivery\x00" + string(jobKey(id, to, sendMessages)))
}

// deliver sends a case's messages for one department, in order, until none is left.
func (j *Coordinator) deliver(ctx context.Context, id ledger.ID, to exchange.Dept) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	defer j.lockDelivery(id, to)()
	for {
		m, statement, err := j.nextMessage(id, to)
		if err != nil || m == nil {
			return err
		}
		if m.Refer != nil {
			entry, err := ledger.DecodeEntry(statement)
			if err == nil {
				err = j.member.Append(ctx, "casework.refer", entry)
			}
			if err != nil {
				return err
			}
		}
		sealed, err := j.seal(ctx, *m)
		if err != nil {
			return err
		}
		refusal := j.cfg.Send(ctx, to, sealed)
		if refusal != nil && !exchange.Is(refusal, exchange.Invalid) && !exchange.Is(refusal, exchange.NotFound) {
			return refusal
		}
		j.member.Crash("joint-after-send")
		if err := j.markReferredScans(ctx, *m); err != nil {
			return err
		}
		if err := j.delivered(id, *m, refusal); err != nil {
			return err
		}
	}
}

// nextMessage returns the oldest message for a department, with the statement of its referral. If there is none, it
// removes the job.
func (j *Coordinator) nextMessage(id ledger.ID, to exchange.Dept) (*casefile.Message, []byte, error) {
	defer j.store.Lock(id)()
	r, _, err := j.store.Cases.Get(id[:])
	if err != nil {
		return nil, nil, err
	}
	if m := casefile.Find(r.Outbox, func(m *casefile.Message) bool { return m.To == to }); m != nil {
		return m, r.Peer(to).Statement, nil
	}
	return nil, nil, j.cfg.DB.Commit(j.unsent.Done(jobKey(id, to, sendMessages)))
}

// delivered takes a message off the queue that was accepted, or refused for good.
func (j *Coordinator) delivered(id ledger.ID, sent casefile.Message, refusal error) error {
	defer j.store.Lock(id)()
	r, err := j.store.Load(id)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(r.Outbox, func(m casefile.Message) bool { return m.To == sent.To && m.Number == sent.Number })
	if i < 0 { // a closing has replaced it meanwhile
		return nil
	}
	r.Outbox = slices.Delete(r.Outbox, i, i+1)
	if refusal == nil {
		r.Delivered = append(r.Delivered, sent)
		return j.store.Commit(r)
	}
	lost := exchange.Is(refusal, exchange.NotFound)
	switch {
	case lost && sent.Close: // confirm checks the ledger for what the department had registered
	case lost && sent.Refer == nil && sent.Number != r.Peer(sent.To).NotFound:
		err = j.caseNotFound(r, sent)
	default:
		err = j.refused(r, sent, refusal)
	}
	if err != nil {
		return err
	}
	return j.store.Save(r, j.member.Clock()) // this department's later steps may be cancelled too
}

// refused handles a final refusal. That of a referral cancels its steps.
func (j *Coordinator) refused(r *casefile.Record, sent casefile.Message, refusal error) error {
	j.member.Log.Warn("a joint case message was refused", "id", r.ID.String(), "to", string(sent.To), "err", refusal)
	if sent.Extend != nil {
		withdrawReplaced(r, sent.To)
	}
	if sent.Refer == nil {
		return nil
	}
	return j.cancelSteps(r, sent.To, "referral-refused")
}

func (j *Coordinator) seal(ctx context.Context, m casefile.Message) ([]byte, error) {
	recipient, err := j.member.ActiveRecipient(ctx, "casework.send", m.To)
	if err != nil {
		return nil, err
	}
	signed, err := j.sign(domainMessage, m)
	if err != nil {
		return nil, err
	}
	return envelope.Seal(j.member.Engine, rand.Reader, sealContext(j.member.Self, m.To), signed, recipient)
}

func (j *Coordinator) sign(domain string, v any) ([]byte, error) {
	_, key, err := j.member.Signer("casework.sign")
	if err != nil {
		return nil, err
	}
	return local.Sign(key, domain, v)
}

// markReferredScans lets the links of referred consents survive a restore, once a message has handed them over.
func (j *Coordinator) markReferredScans(ctx context.Context, sent casefile.Message) error {
	f := cmp.Or(sent.Refer, sent.Extend)
	if f == nil {
		return nil
	}
	for _, b := range f.Bases {
		if b.Consent == nil {
			continue
		}
		if err := j.cfg.Consents.MarkScans(ctx, *b.Consent); err != nil {
			return err
		}
	}
	return nil
}
