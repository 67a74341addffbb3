package casework

import (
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
	"xinqiao/exchange/internal/core/party"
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

// A peer is another department of a joint case: each of the others at the lead, and the lead at the others.
type peer struct {
	Dept exchange.Dept `cbor:"1,keyasint"`
	// Referral is the id of the lead's statement, and of the case at the other department.
	Referral  ledger.ID `cbor:"2,keyasint"`
	Statement []byte    `cbor:"3,keyasint,omitempty"`
	Sent      uint32    `cbor:"4,keyasint,omitempty"` // number of the last message
	Received  uint32    `cbor:"5,keyasint,omitempty"` // unused; stored cases may have it

	Seen         []uint64 `cbor:"6,keyasint,omitempty"` // the fingerprints of the messages that were applied
	Finished     bool     `cbor:"7,keyasint,omitempty"` // the lead needs no more messages
	PendingSince int64    `cbor:"8,keyasint,omitempty"` // when the oldest pending withdrawal was made
	NotFound     uint32   `cbor:"9,keyasint,omitempty"` // the last message for which the case was sent again
}

// A message is signed and sealed. Messages between two departments about one case are numbered, and delivered in order.
type message struct {
	Suite    string        `cbor:"1,keyasint"`
	To       exchange.Dept `cbor:"2,keyasint"`
	Referral ledger.ID     `cbor:"3,keyasint"`
	Number   uint32        `cbor:"4,keyasint"`

	News *stepReport `cbor:"5,keyasint,omitempty"` // to the lead, like Mismatches and Matches; the others are from it

	Refer    *referral   `cbor:"6,keyasint,omitempty"`
	Steps    []step      `cbor:"7,keyasint,omitempty"`
	Form     []formValue `cbor:"8,keyasint,omitempty"`
	Withdraw *lineRef    `cbor:"9,keyasint,omitempty"`
	Close    bool        `cbor:"10,keyasint,omitempty"`

	Names map[string]nameResult `cbor:"11,keyasint,omitempty"` // by party
	// Mismatches tells the lead which holder has another name for a party.
	Mismatches map[string]exchange.Dept `cbor:"12,keyasint,omitempty"`
	// Extend has the needs and legal bases that an extension replaces.
	Extend *referral `cbor:"13,keyasint,omitempty"`
	// Matches tells the lead which holder has the name of a party. It needs the feature 0.6.
	Matches map[string]exchange.Dept `cbor:"14,keyasint,omitempty"`
}

func (m message) forLead() bool { return m.News != nil || len(m.Mismatches)+len(m.Matches) > 0 }

type lineRef struct {
	Basis string         `cbor:"1,keyasint"`
	Kind  cases.LineKind `cbor:"2,keyasint"`
}

func (r *record) peer(dept exchange.Dept) *peer {
	return find(r.Peers, func(p *peer) bool { return p.Dept == dept })
}

// send queues a message. It is stored with the case, and leaves only after that. A closing replaces the messages that
// have not arrived, so that nobody's data is sent after the case has ended.
func (r *record) send(to exchange.Dept, m message) {
	if m.Close {
		r.forgetMessages(to)
	}
	m.Suite = gm.Suite
	m.To = to
	m.Referral = r.peer(to).Referral
	r.Outbox = append(r.Outbox, m)
	r.pending.recipients = union(r.pending.recipients, to)
}

func (r *record) forgetMessages(to exchange.Dept) {
	r.Outbox = slices.DeleteFunc(r.Outbox, func(m message) bool { return m.To == to })
	r.Delivered = slices.DeleteFunc(r.Delivered, func(m message) bool { return m.To == to })
}

// numberMessages numbers the new messages. A number is at least the Unix time, so that a restore does not rewind it:
// the receiver tells by the numbers which messages have overtaken another; see isNew.
func (r *record) numberMessages(now time.Time) {
	for i := range r.Outbox {
		if m := &r.Outbox[i]; m.Number == 0 {
			p := r.peer(m.To)
			p.Sent = max(p.Sent+1, uint32(now.Unix()))
			m.Number = p.Sent
		}
	}
}

// isNew reports whether a message has not been applied yet, and notes it. Its content counts as well as its number,
// which a restored sender may use again. Messages with higher numbers are forgotten: they have overtaken one that is
// being repeated, and must be applied again after it.
func (p *peer) isNew(e gm.Engine, m message) bool {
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

// flush tries to deliver a case's messages now, and returns its steps as they are then. What fails stays queued.
func (j *Joint) flush(ctx context.Context, r *record, l lang.Language) ([]cases.Step, error) {
	if err := concurrently(r.Peers, func(p peer) error { return j.deliver(ctx, r.ID, p.Dept) }); err != nil {
		j.party.Log.Debug("joint case messages stay queued", "id", r.ID.String(), "err", err)
	}
	r, err := j.store.load(r.ID)
	if err != nil {
		return nil, err
	}
	return j.reportSteps(ctx, r, l)
}

// lockDelivery keeps a case's messages to a department in order.
func (j *Joint) lockDelivery(id ledger.ID, to exchange.Dept) (unlock func()) {
	return j.cfg.DB.Lock("case delivery\x00" + string(jobKey(id, to, sendMessages)))
}

// deliver sends a case's messages for one department, in order, until none is left.
func (j *Joint) deliver(ctx context.Context, id ledger.ID, to exchange.Dept) error {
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
				err = j.party.Append(ctx, "casework.refer", entry)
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
		j.party.Crash("joint-after-send")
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
func (j *Joint) nextMessage(id ledger.ID, to exchange.Dept) (*message, []byte, error) {
	defer j.store.lock(id)()
	r, _, err := j.store.cases.Get(id[:])
	if err != nil {
		return nil, nil, err
	}
	if m := find(r.Outbox, func(m *message) bool { return m.To == to }); m != nil {
		return m, r.peer(to).Statement, nil
	}
	return nil, nil, j.cfg.DB.Commit(j.unsent.Done(jobKey(id, to, sendMessages)))
}

// delivered takes a message off the queue that was accepted, or refused for good.
func (j *Joint) delivered(id ledger.ID, sent message, refusal error) error {
	defer j.store.lock(id)()
	r, err := j.store.load(id)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(r.Outbox, func(m message) bool { return m.To == sent.To && m.Number == sent.Number })
	if i < 0 { // a closing has replaced it meanwhile
		return nil
	}
	r.Outbox = slices.Delete(r.Outbox, i, i+1)
	if refusal == nil {
		r.Delivered = append(r.Delivered, sent)
		return j.store.commit(r)
	}
	lost := exchange.Is(refusal, exchange.NotFound)
	switch {
	case lost && sent.Close: // confirm checks the ledger for what the department had registered
	case lost && sent.Refer == nil && sent.Number != r.peer(sent.To).NotFound:
		err = j.caseNotFound(r, sent)
	default:
		err = j.refused(r, sent, refusal)
	}
	if err != nil {
		return err
	}
	return j.store.save(r, j.party.Clock()) // this department's later steps may be cancelled too
}

// refused handles a final refusal. That of a referral cancels its steps.
func (j *Joint) refused(r *record, sent message, refusal error) error {
	j.party.Log.Warn("a joint case message was refused", "id", r.ID.String(), "to", string(sent.To), "err", refusal)
	if sent.Extend != nil {
		r.withdrawReplaced(sent.To)
	}
	if sent.Refer == nil {
		return nil
	}
	return j.cancelSteps(r, sent.To, "referral-refused")
}

func (j *Joint) seal(ctx context.Context, m message) ([]byte, error) {
	recipient, err := j.party.ActiveRecipient(ctx, "casework.send", m.To)
	if err != nil {
		return nil, err
	}
	signed, err := j.sign(domainMessage, m)
	if err != nil {
		return nil, err
	}
	return envelope.Seal(j.party.Engine, rand.Reader, sealContext(j.party.Self, m.To), signed, recipient)
}

func (j *Joint) sign(domain string, v any) ([]byte, error) {
	_, key, err := j.party.Signer("casework.sign")
	if err != nil {
		return nil, err
	}
	return party.Sign(key, domain, v)
}
