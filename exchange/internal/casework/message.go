package casework

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/core/records"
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
	Received  uint32    `cbor:"5,keyasint,omitempty"`
}

// A message is signed and sealed. Messages between two departments about one case are numbered, and delivered in order.
type message struct {
	Suite    string        `cbor:"1,keyasint"`
	To       exchange.Dept `cbor:"2,keyasint"`
	Referral ledger.ID     `cbor:"3,keyasint"`
	Number   uint32        `cbor:"4,keyasint"`

	News *news `cbor:"5,keyasint,omitempty"` // to the lead, like Mismatches; the others are from it

	Refer    *referral   `cbor:"6,keyasint,omitempty"`
	Steps    []step      `cbor:"7,keyasint,omitempty"`
	Form     []formValue `cbor:"8,keyasint,omitempty"`
	Withdraw *lineRef    `cbor:"9,keyasint,omitempty"`
	Close    bool        `cbor:"10,keyasint,omitempty"`

	Names map[string]nameResult `cbor:"11,keyasint,omitempty"` // by party; needs ledger.FeatureNameChecks
	// Mismatches tells the lead which holder has another name for a party. It needs the same feature.
	Mismatches map[string]exchange.Dept `cbor:"12,keyasint,omitempty"`
	// Extend has the needs and legal bases that an extension replaces. It needs ledger.FeatureCaseExtensions.
	Extend *referral `cbor:"13,keyasint,omitempty"`
}

func (m message) forLead() bool { return m.News != nil || len(m.Mismatches) > 0 }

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
		r.Outbox = slices.DeleteFunc(r.Outbox, func(old message) bool { return old.To == to })
	}
	p := r.peer(to)
	p.Sent++
	m.Suite, m.To, m.Referral, m.Number = gm.Suite, to, p.Referral, p.Sent
	r.Outbox = append(r.Outbox, m)
	r.pending.recipients = union(r.pending.recipients, to)
}

func unsentKey(id ledger.ID, to exchange.Dept) []byte { return append(id[:], to...) }

func sealContext(from, to exchange.Dept) []byte {
	return gm.Preimage(domainMessage, []byte(string(from)+"\x00"+string(to)))
}

// flush tries to deliver a case's messages now, and returns its steps as they are then. What fails stays queued.
func (s *Service) flush(ctx context.Context, r *record, l lang.Language) ([]cases.Step, error) {
	if err := concurrently(r.Peers, func(p peer) error { return s.deliver(ctx, r.ID, p.Dept) }); err != nil {
		s.party.Log.Debug("joint case messages stay queued", "id", r.ID.String(), "err", err)
	}
	r, err := s.load(r.ID)
	if err != nil {
		return nil, err
	}
	return s.reportSteps(ctx, r, l)
}

// deliverDue delivers queued messages. It gives up on a department for this run as soon as that one is unreachable.
func (s *Service) deliverDue(ctx context.Context) error {
	return s.unsent.RunBatches(ctx, func(ctx context.Context, batch []jobs.Job[records.Stamp]) error {
		var errs []error
		for i, job := range batch {
			err := s.deliver(ctx, ledger.ID(job.Key), exchange.Dept(job.Value.Label))
			if err == nil {
				continue
			}
			failed := batch[i : i+1]
			if party.IsTransient(err) {
				failed = batch[i:]
			}
			var later []records.Change
			for _, job := range failed {
				job.Value.At = s.party.Clock().Add(resendAfter)
				later = append(later, s.unsent.Enqueue(job.Key, job.Value))
			}
			if errs = append(errs, err, s.cfg.DB.Commit(later...)); party.IsTransient(err) {
				break
			}
		}
		return errors.Join(errs...)
	})
}

// deliver sends a case's messages for one department, in order, until none is left.
func (s *Service) deliver(ctx context.Context, id ledger.ID, to exchange.Dept) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	defer s.cfg.DB.Lock("case delivery\x00" + string(unsentKey(id, to)))()
	for {
		m, statement, err := s.nextMessage(id, to)
		if err != nil || m == nil {
			return err
		}
		if m.Refer != nil {
			entry, err := ledger.DecodeEntry(statement)
			if err == nil {
				err = s.party.Append(ctx, "casework.refer", entry)
			}
			if err != nil {
				return err
			}
		}
		sealed, err := s.seal(ctx, *m)
		if err != nil {
			return err
		}
		refusal := s.cfg.Send(ctx, to, sealed)
		if refusal != nil && !exchange.Is(refusal, exchange.Invalid) && !exchange.Is(refusal, exchange.NotFound) {
			return refusal
		}
		s.party.Crash("joint-after-send")
		if err := s.delivered(id, *m, refusal); err != nil {
			return err
		}
	}
}

// nextMessage returns the oldest message for a department, with the statement of its referral. If there is none, it
// removes the job.
func (s *Service) nextMessage(id ledger.ID, to exchange.Dept) (*message, []byte, error) {
	defer s.lock(id)()
	r, _, err := s.cases.Get(id[:])
	if err != nil {
		return nil, nil, err
	}
	if m := find(r.Outbox, func(m *message) bool { return m.To == to }); m != nil {
		return m, r.peer(to).Statement, nil
	}
	return nil, nil, s.cfg.DB.Commit(s.unsent.Done(unsentKey(id, to)))
}

// delivered removes a message that was accepted, or refused for good. A refused referral cancels its steps.
func (s *Service) delivered(id ledger.ID, sent message, refusal error) error {
	defer s.lock(id)()
	r, err := s.load(id)
	if err != nil {
		return err
	}
	r.Outbox = slices.DeleteFunc(r.Outbox, func(m message) bool { return m.To == sent.To && m.Number == sent.Number })
	if refusal == nil || sent.Close && exchange.Is(refusal, exchange.NotFound) { // it has replaced the referral
		return s.commit(r)
	}
	s.party.Log.Warn("a joint case message was refused", "id", id.String(), "to", string(sent.To), "err", refusal)
	if sent.Extend != nil {
		r.withdrawReplaced(sent.To)
	}
	if sent.Refer == nil {
		return s.commit(r)
	}
	if err := s.cancelSteps(r, sent.To, "referral-refused"); err != nil {
		return err
	}
	return s.save(r, s.party.Clock()) // this department's later steps are cancelled too
}

func (s *Service) seal(ctx context.Context, m message) ([]byte, error) {
	recipient, err := s.party.ActiveRecipient(ctx, "casework.send", m.To)
	if err != nil {
		return nil, err
	}
	signed, err := s.sign(domainMessage, m)
	if err != nil {
		return nil, err
	}
	return envelope.Seal(s.party.Engine, rand.Reader, sealContext(s.party.Self, m.To), signed, recipient)
}

func (s *Service) sign(domain string, v any) ([]byte, error) {
	_, key, err := s.party.Signer("casework.sign")
	if err != nil {
		return nil, err
	}
	return party.Sign(key, domain, v)
}
