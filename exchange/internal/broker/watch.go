package broker

import (
	"context"
	"errors"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/watch"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// Watches returns the steps of an exchange as package watch needs them for standing requests.
func (b *Broker) Watches() watch.Exchange { return watchExchange{b} }

type watchExchange struct{ b *Broker }

func (s watchExchange) Sign(ctx context.Context, id ledger.ID, q exchange.Question) ([]byte, error) {
	ordinary, err := s.b.newRequest(ctx, q, gm.Digest{})
	if err != nil {
		return nil, err
	}
	r, err := local.ReadUnverified(ordinary.Request)
	if err != nil {
		return nil, err
	}
	cert, key, err := s.b.member.Signer("broker.Watch")
	if err != nil {
		return nil, err
	}
	r.ID, r.Watch, r.RequesterCert = id, true, cert
	return local.Sign(key, decision.DomainRequest, r)
}

// errWatchPermitted is the cause of Answer's error for a watch that the rules permit.
var errWatchPermitted = errors.New("the watch is permitted")

func (s watchExchange) Admit(ctx context.Context, from exchange.Dept, msg []byte) (denial []byte, err error) {
	if denial, err = s.b.Answer(ctx, from, msg); errors.Is(err, errWatchPermitted) {
		return nil, nil
	}
	return denial, err
}

func changeKey(requester exchange.Dept, change ledger.ID) []byte {
	return outboxKey(requester, change, gm.Digest{}, false)
}

func (s watchExchange) Done(requester exchange.Dept, change ledger.ID) records.Change {
	return s.b.tables.outbox.Unset(changeKey(requester, change))
}

// incoming returns a watch's request as the request for one change, which counts against the rule's limits by itself.
func (s watchExchange) incoming(msg []byte, change ledger.ID) (*incoming, error) {
	req, err := local.ReadUnverified(msg)
	req.ID = change
	x := newIncoming(s.b, req.Requester, msg)
	x.req = req
	return x, err
}

func (s watchExchange) Recorded(ctx context.Context, msg []byte, change ledger.ID) ([]byte, error) {
	x, err := s.incoming(msg, change)
	if err != nil {
		return nil, err
	}
	p, known, err := x.outbox(x.outboxKey())
	if err != nil || !known {
		return nil, err
	}
	if err := x.member.CatchUp(ctx); err != nil {
		return nil, err
	}
	if _, committed, err := x.member.EntryStatus(p.entry.ID); err != nil || !committed {
		return nil, err
	}
	out, err := x.recordAndRelease(ctx, p)
	if errors.Is(err, errStale) || exchange.Is(err, exchange.Expired) { // withdrawn, erased, or too late to release
		return nil, nil
	}
	return out, err
}

func (s watchExchange) Release(ctx context.Context, msg []byte, change ledger.ID) ([]byte, error) {
	x, err := s.incoming(msg, change)
	if err != nil {
		return nil, err
	}
	// Even a stale entry would show the requester that the record has changed, so the decision must not lag.
	if err := x.member.CatchUp(ctx); err != nil {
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
func (x *incoming) decideChange(ctx context.Context) (evaluation, error) {
	d := evaluation{at: x.member.Clock()}
	denied := &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyMember, Op: "broker.Watch",
		Msg: "the change may not be reported now"}
	requester, err := x.member.Member(ctx, x.from)
	if err != nil {
		return d, err
	}
	if _, err := x.member.VerifyMessage(requester, x.from, decision.DomainRequest, x.msg, &decision.Request{},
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
	d.recipient, err = x.member.Recipient(x.from, d.inputs.EncCert)
	return d, err
}

func (s watchExchange) Receive(ctx context.Context, holder exchange.Dept, digest gm.Digest, out []byte) (
	got watch.Received, err error) {
	b, r := s.b, &recordedReply{digest: digest}
	if r.reply, err = decodeReply(out); err != nil {
		return got, err
	}
	within, cancel := context.WithTimeout(ctx, b.cfg.AnswerWithin)
	defer cancel()
	if _, r.leaf, r.entry, err = b.member.Ledger.Await(within, holder, r.reply.Entry); err != nil {
		return got, local.LedgerError("broker.Watch", err)
	}
	entry := r.entry
	detail, _, _, err := b.member.UnsealBody(entry.ID, r.reply.Body)
	if exchange.Is(err, exchange.Unavailable) {
		return got, err
	}
	if err != nil || decision.Digest(b.member.Engine, detail.Request) != digest {
		return got, invalidReply(exchange.CodeBinding, "the entry's detail is not of this watch", err)
	}
	if r.req, err = local.ReadUnverified(detail.Request); err == nil {
		err = r.checkEntry(b.member)
	}
	if err == nil {
		err = r.checkDetail(b.member, detail.Request)
	}
	if err == nil {
		err = b.member.RefuseErased("broker.Watch", holder, entry.ID)
	}
	if err == nil {
		got.Receipt, _, err = b.member.Receipt(ctx, holder, entry.ID)
	}
	if err != nil {
		return got, err
	}
	got.Changes = []records.Change{r.keepDetail(b.member)}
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
func (s watchExchange) open(ctx context.Context, r *recordedReply) (string, error) {
	holder, err := s.b.member.Member(ctx, r.entry.Author)
	if err != nil {
		return "", local.LedgerError("broker.Watch", err)
	}
	resp, err := r.decrypt(s.b.member, holder)
	if err != nil || resp.Request != r.digest || resp.Entry != r.entry.ID || resp.Outcome != exchange.Allowed ||
		r.entry.Access.Outcome != exchange.Allowed || resp.Presentation != nil {
		return "", invalidReply(exchange.CodeBinding, "the response is not the holder's report of a change", err)
	}
	return resp.Retain, nil
}

func (s watchExchange) Obstacles(ctx context.Context, msg []byte) (reasons []exchange.Reason, err error) {
	q, err := local.ReadUnverified(msg)
	if err != nil {
		return nil, err
	}
	err = s.b.member.Ledger.Read(ctx, func(v *ledger.View) error {
		r, unreadable := s.b.member.Reader.Read(v, q)
		if unreadable != nil {
			reasons = []exchange.Reason{{Code: exchange.DenyUndetermined}}
			return nil
		}
		f, unused := r.Facts, policy.Count{Known: true} // only the holder knows the counters
		f.Signing, f.OfficerReads, f.CaseReads, f.UnitReads, f.Probes = policy.Asserted, unused, unused, unused, unused
		reasons = policy.Decide(f).Reasons
		return nil
	})
	return reasons, local.LedgerError("broker.Watch", err)
}
