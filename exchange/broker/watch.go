package broker

import (
	"context"
	"errors"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/supply/watch"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// Watches returns the steps of an exchange as package watch needs them for standing requests.
func (b *Broker) Watches() watch.Exchange { return standing{b} }

type standing struct{ b *Broker }

func (s standing) Sign(ctx context.Context, id ledger.ID, q exchange.Question) ([]byte, error) {
	ordinary, err := s.b.newRequest(ctx, q, gm.Digest{})
	if err != nil {
		return nil, err
	}
	r, err := party.ReadUnverified(ordinary.Request)
	if err != nil {
		return nil, err
	}
	cert, key, err := s.b.party.Signer("broker.Watch")
	if err != nil {
		return nil, err
	}
	r.ID, r.Watch, r.RequesterCert = id, true, cert
	return party.Sign(key, grounds.DomainRequest, r)
}

func (s standing) Admit(ctx context.Context, from exchange.Dept, msg []byte) (denial []byte, err error) {
	if denial, err = s.b.Answer(ctx, from, msg); errors.Is(err, errStanding) {
		return nil, nil
	}
	return denial, err
}

func changeKey(requester exchange.Dept, change ledger.ID) []byte {
	return outboxKey(requester, change, gm.Digest{}, false)
}

func (s standing) Done(requester exchange.Dept, change ledger.ID) Change {
	return s.b.tables.outbox.Unset(changeKey(requester, change))
}

func (s standing) Recorded(ctx context.Context, msg []byte, change ledger.ID) ([]byte, error) {
	b := s.b
	q, err := party.ReadUnverified(msg)
	if err != nil {
		return nil, err
	}
	p, known, err := b.outbox(changeKey(q.Requester, change))
	if err != nil || !known {
		return nil, err
	}
	if err := b.cfg.CatchUp(ctx); err != nil {
		return nil, err
	}
	if _, committed, err := b.party.EntryStatus(p.entry.ID); err != nil || !committed {
		return nil, err
	}
	out, _, err := b.record(ctx, q, p)
	if exchange.Is(err, exchange.Expired) { // erased, or too late to release
		return nil, nil
	}
	return out, err
}

func (s standing) Release(ctx context.Context, msg []byte, change ledger.ID) ([]byte, error) {
	b := s.b
	q, err := party.ReadUnverified(msg)
	if err != nil {
		return nil, err
	}
	q.ID = change // each change counts against the rule's limits
	// Even a stale entry would show the requester that the record has changed, so the decision must not lag.
	if err := b.cfg.CatchUp(ctx); err != nil {
		return nil, err
	}
	var corrects ledger.ID
	for range decideAgain {
		var p prepared
		d, err := s.decide(ctx, q, msg, corrects)
		if err == nil {
			p, err = b.prepare(d)
		}
		if err == nil {
			err = b.keep(changeKey(q.Requester, change), p, d)
		}
		if errors.Is(err, errSpent) {
			continue
		} else if err != nil {
			return nil, err
		}
		out, stale, err := b.record(ctx, q, p)
		if err != nil || stale.IsZero() {
			return out, err
		}
		corrects = stale
	}
	return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStale, Op: "broker.Watch",
		Msg: "the decision's inputs kept changing"}
}

// decide evaluates a standing request by the current facts. A denial is an error and gets no entry, because the entry
// would disclose the change.
func (s standing) decide(ctx context.Context, q request, msg []byte, corrects ledger.ID) (d draft, err error) {
	b, now := s.b, s.b.cfg.Clock()
	denied := &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyMember, Op: "broker.Watch",
		Msg: "the change may not be reported now"}
	requester, err := b.party.Member(ctx, q.Requester)
	if err != nil {
		return d, err
	}
	if _, err := b.party.VerifyMessage(requester, q.Requester, grounds.DomainRequest, msg, &request{},
		now); err != nil {
		return d, denied
	}
	r, err := b.read(ctx, q)
	if err != nil {
		return d, err
	}
	decision := policy.Decide(r.Facts)
	if !decision.Allow {
		denied.Code, denied.Reasons = decision.Reasons[0].Code, decision.Reasons
		return d, denied
	}
	d = draft{from: q.Requester, q: q, msg: msg, digest: grounds.Digest(b.cfg.Engine, msg), corrects: corrects,
		authentic: true, asOf: now, outcome: exchange.Allowed, rule: decision.Rule, retain: decision.Obligations.Retain,
		encCert: r.EncCert, basis: r.Basis, beside: r.Beside, gate: r.Gate, facts: r.Facts, accounts: r.accounts}
	d.to, err = b.party.Recipient(d.from, d.encCert)
	return d, err
}

func (s standing) Receive(ctx context.Context, holder exchange.Dept, digest gm.Digest, out []byte) (
	got watch.Received, err error) {
	b := s.b
	var r reply
	if err := canon.Unmarshal(out, &r); err != nil {
		return got, untrue(exchange.CodeEnvelope, "the holder's reply is malformed", err)
	}
	within, cancel := context.WithTimeout(ctx, b.cfg.AnswerWithin)
	defer cancel()
	_, leaf, entry, err := b.cfg.Ledger.Await(within, holder, r.Entry)
	if err != nil {
		return got, party.LedgerError("broker.Watch", err)
	}
	detail, _, _, err := b.party.UnsealBody(entry.ID, r.Body)
	if exchange.Is(err, exchange.Unavailable) {
		return got, err
	}
	if err != nil || grounds.Digest(b.cfg.Engine, detail.Request) != digest {
		return got, untrue(exchange.CodeBinding, "the entry's detail is not of this watch", err)
	}
	q, err := party.ReadUnverified(detail.Request)
	if err == nil {
		err = b.matches(entry, leaf, q, digest, r)
	}
	if err == nil {
		_, err = b.takeBody(entry, r.Body, q, detail.Request)
	}
	if err == nil {
		err = b.party.RefuseErased("broker.Watch", holder, entry.ID)
	}
	if err == nil {
		got.Receipt, _, err = b.party.Receipt(ctx, holder, entry.ID)
	}
	if err != nil {
		return got, err
	}
	got.Changes = []Change{b.party.Bodies.Set(party.BodyKey(holder, entry.ID), r.Body)}
	got.Stored = func() { b.opened(holder, entry.ID, detail) }
	if got.Denied, got.Reasons = entry.Access.Outcome == exchange.Refused, detail.Reasons; got.Denied {
		return got, nil
	}
	retain, err := s.open(ctx, digest, entry, r.Sealed)
	if err != nil {
		return got, err
	}
	if _, got.InForce, err = b.revalidator.current(ctx, *entry.Access, q, responseTerms{}); err != nil {
		return got, err
	}
	q.ID = entry.ID // each access has a notice of its own
	owed, err := b.notices.Prepare(ctx, q, entry, exchange.Allowed, retain)
	got.Changes = append(slices.Concat(got.Changes, owed, b.retention.start(entry, retain)),
		b.queues.acks.Enqueue(party.BodyKey(holder, entry.ID), holder))
	return got, err
}

// open verifies the holder's signed statement that the record has changed, and returns its retention period.
func (s standing) open(ctx context.Context, digest gm.Digest, entry ledger.Entry, sealed []byte) (string, error) {
	p := s.b.party
	holder, err := p.Member(ctx, entry.Author)
	if err != nil {
		return "", party.LedgerError("broker.Watch", err)
	}
	var resp response
	msg, err := p.Unseal(sealContext(digest, entry.ID), sealed)
	if err == nil {
		_, err = p.VerifyMessage(holder, entry.Author, domainResponse, msg, &resp, p.Clock())
	}
	if err != nil || resp.Request != digest || resp.Entry != entry.ID || resp.Outcome != exchange.Allowed ||
		entry.Access.Outcome != exchange.Allowed || resp.Presentation != nil {
		return "", untrue(exchange.CodeBinding, "the response is not the holder's report of a change", err)
	}
	return resp.Retain, nil
}

func (s standing) Obstacles(ctx context.Context, msg []byte) (reasons []exchange.Reason, err error) {
	q, err := party.ReadUnverified(msg)
	if err != nil {
		return nil, err
	}
	err = s.b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		r, unreadable := s.b.party.Reader.Read(v, q)
		if unreadable != nil {
			reasons = []exchange.Reason{{Code: exchange.DenyUndetermined}}
			return nil
		}
		f, unused := r.Facts, policy.Count{Known: true} // only the holder knows the counters
		f.Signing, f.OfficerReads, f.CaseReads, f.UnitReads, f.Probes = policy.Asserted, unused, unused, unused, unused
		reasons = policy.Decide(f).Reasons
		return nil
	})
	return reasons, party.LedgerError("broker.Watch", err)
}
