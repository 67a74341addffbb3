package broker

import (
	"context"
	"errors"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/grounds"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/core/records"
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

// errWatchPermitted is the cause of Answer's error for a watch that the rules permit.
var errWatchPermitted = errors.New("the watch is permitted")

func (s standing) Admit(ctx context.Context, from exchange.Dept, msg []byte) (denial []byte, err error) {
	if denial, err = s.b.Answer(ctx, from, msg); errors.Is(err, errWatchPermitted) {
		return nil, nil
	}
	return denial, err
}

func changeKey(requester exchange.Dept, change ledger.ID) []byte {
	return outboxKey(requester, change, gm.Digest{}, false)
}

func (s standing) Done(requester exchange.Dept, change ledger.ID) records.Change {
	return s.b.tables.outbox.Unset(changeKey(requester, change))
}

// incoming returns a watch's request as the request for one change, which counts against the rule's limits by itself.
func (s standing) incoming(msg []byte, change ledger.ID) (*incoming, error) {
	req, err := party.ReadUnverified(msg)
	req.ID = change
	x := newIncoming(s.b, req.Requester, msg)
	x.req = req
	return x, err
}

func (s standing) Recorded(ctx context.Context, msg []byte, change ledger.ID) ([]byte, error) {
	x, err := s.incoming(msg, change)
	if err != nil {
		return nil, err
	}
	p, known, err := x.outbox(x.outboxKey())
	if err != nil || !known {
		return nil, err
	}
	if err := x.party.CatchUp(ctx); err != nil {
		return nil, err
	}
	if _, committed, err := x.party.EntryStatus(p.entry.ID); err != nil || !committed {
		return nil, err
	}
	out, err := x.recordAndRelease(ctx, p)
	if errors.Is(err, errStale) || exchange.Is(err, exchange.Expired) { // withdrawn, erased, or too late to release
		return nil, nil
	}
	return out, err
}

func (s standing) Release(ctx context.Context, msg []byte, change ledger.ID) ([]byte, error) {
	x, err := s.incoming(msg, change)
	if err != nil {
		return nil, err
	}
	// Even a stale entry would show the requester that the record has changed, so the decision must not lag.
	if err := x.party.CatchUp(ctx); err != nil {
		return nil, err
	}
	return retryIfStale(func() ([]byte, error) {
		d, err := x.decideChange(ctx)
		if err != nil {
			return nil, err
		}
		p, err := x.prepare(d, d.allowed(content{}))
		if err != nil {
			return nil, err
		}
		return x.recordAndRelease(ctx, p)
	})
}

// decideChange evaluates a watch by the current facts. A denial is an error and gets no entry, because the entry would
// disclose the change.
func (x *incoming) decideChange(ctx context.Context) (decision, error) {
	d := decision{at: x.party.Clock()}
	denied := &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyMember, Op: "broker.Watch",
		Msg: "the change may not be reported now"}
	requester, err := x.party.Member(ctx, x.from)
	if err != nil {
		return d, err
	}
	if _, err := x.party.VerifyMessage(requester, x.from, grounds.DomainRequest, x.msg, &grounds.Request{},
		d.at); err != nil {
		return d, denied
	}
	if d.inputs, err = x.readInputs(ctx, x.req); err != nil {
		return d, err
	}
	if d.Decision = policy.Decide(d.inputs.Facts); !d.Allow {
		denied.Code, denied.Reasons = d.Reasons[0].Code, d.Reasons
		return d, denied
	}
	d.recipient, err = x.party.Recipient(x.from, d.inputs.EncCert)
	return d, err
}

func (s standing) Receive(ctx context.Context, holder exchange.Dept, digest gm.Digest, out []byte) (
	got watch.Received, err error) {
	b, r := s.b, &recordedReply{digest: digest}
	if r.reply, err = decodeReply(out); err != nil {
		return got, err
	}
	within, cancel := context.WithTimeout(ctx, b.cfg.AnswerWithin)
	defer cancel()
	if _, r.leaf, r.entry, err = b.party.Ledger.Await(within, holder, r.reply.Entry); err != nil {
		return got, party.LedgerError("broker.Watch", err)
	}
	entry := r.entry
	detail, _, _, err := b.party.UnsealBody(entry.ID, r.reply.Body)
	if exchange.Is(err, exchange.Unavailable) {
		return got, err
	}
	if err != nil || grounds.Digest(b.party.Engine, detail.Request) != digest {
		return got, invalidReply(exchange.CodeBinding, "the entry's detail is not of this watch", err)
	}
	if r.req, err = party.ReadUnverified(detail.Request); err == nil {
		err = r.checkEntry(b.party)
	}
	if err == nil {
		err = r.checkDetail(b.party, detail.Request)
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
	got.Changes = []records.Change{r.keepDetail(b.party)}
	got.Stored = func() { b.indexDetail(holder, entry.ID, detail, "") }
	if got.Denied, got.Reasons = entry.Access.Outcome == exchange.Refused, detail.Reasons; got.Denied {
		return got, nil
	}
	retain, err := s.open(ctx, r)
	if err != nil {
		return got, err
	}
	if _, got.InForce, err = b.revalidator.current(ctx, *entry.Access, r.req, responseTerms{}); err != nil {
		return got, err
	}
	r.req.ID = entry.ID // each access has a notice of its own
	owed, err := b.obligations(ctx, r.req, entry, answerRecord{Outcome: exchange.Allowed, Retain: retain})
	got.Changes = append(got.Changes, owed...)
	return got, err
}

// open verifies the holder's signed statement that the record has changed, and returns its retention period.
func (s standing) open(ctx context.Context, r *recordedReply) (string, error) {
	holder, err := s.b.party.Member(ctx, r.entry.Author)
	if err != nil {
		return "", party.LedgerError("broker.Watch", err)
	}
	resp, err := r.decrypt(s.b.party, holder)
	if err != nil || resp.Request != r.digest || resp.Entry != r.entry.ID || resp.Outcome != exchange.Allowed ||
		r.entry.Access.Outcome != exchange.Allowed || resp.Presentation != nil {
		return "", invalidReply(exchange.CodeBinding, "the response is not the holder's report of a change", err)
	}
	return resp.Retain, nil
}

func (s standing) Obstacles(ctx context.Context, msg []byte) (reasons []exchange.Reason, err error) {
	q, err := party.ReadUnverified(msg)
	if err != nil {
		return nil, err
	}
	err = s.b.party.Ledger.Read(ctx, func(v *ledger.View) error {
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
