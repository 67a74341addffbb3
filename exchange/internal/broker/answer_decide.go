package broker

import (
	"context"
	"time"

	"xinqiao/crypto/envelope"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// An evaluation is the policy's decision on a request, with the inputs that led to it.
type evaluation struct {
	policy.Decision
	inputs    inputs
	at        time.Time
	recipient envelope.Recipient // the requester's encryption key, if the request is allowed
}

// inputs are the ledger's facts with their versions, and the quota counters that only the holder keeps.
type inputs struct {
	decision.Reading
	accounts accounts
	holder   decision.Party // if the request asks for a certificate
}

// decide is step 4. It evaluates the policy. Inputs that cannot be read lead to a denial, unless a retry may succeed.
func (x *incoming) decide(ctx context.Context) (evaluation, error) {
	d := evaluation{at: x.member.Clock()}
	if x.rejection != nil {
		d.Reasons = []exchange.Reason{*x.rejection}
		if sender, err := x.member.Member(ctx, x.from); err == nil {
			d.inputs.EncCert = sender.Certs.Enc // so that it can read the detail
		}
		return d, nil
	}
	in, err := x.readInputs(ctx, x.req)
	if err != nil && exchange.AsError(err).Code == exchange.CodeKeys {
		return d, err // catching up would not help, and a new connection to the leader needs the keys too
	}
	verdict := policy.Decide(in.Facts) // unused if err is not nil
	// Step 7 catches a permit that is based on outdated facts, but not a denial. So catch up before denying.
	if err != nil || !verdict.Allow {
		if err := x.member.Sync(ctx); err != nil {
			return d, err
		}
		in, err = x.readInputs(ctx, x.req)
		verdict = policy.Decide(in.Facts)
	}
	if err == nil && verdict.Allow {
		verdict, err = x.unlessMoved(ctx, in, verdict)
	}
	switch {
	case exchange.Is(err, exchange.Unavailable):
		return d, err
	case err != nil:
		x.member.Log.Error("request denied: failed to read its decision inputs", "err", err, x.trace.Attr())
		d.inputs.EncCert, d.Reasons = in.EncCert, []exchange.Reason{{Code: exchange.DenyUndetermined}}
		return d, nil
	case verdict.Allow && x.req.Watch: // a subscription releases nothing now; Admit in watch.go expects this error
		return d, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: opAnswer,
			Msg: "a watch gets no response", Hint: "send it to the route for watches", Err: errWatchPermitted}
	}
	d.Decision, d.inputs = verdict, in
	if d.Allow {
		if d.recipient, err = x.member.Recipient(x.from, in.EncCert); err != nil {
			d.Allow, d.Reasons = false, x.fault(exchange.DenyMember, "cannot encrypt for the requester", err).reasons
		}
	}
	return d, nil
}

// unlessMoved turns a permit into a denial if the matter is no longer the requester's. Successions are not among the
// inputs that an entry names, so a replay shows such a denial as the holder's own.
func (x *incoming) unlessMoved(ctx context.Context, in inputs, permit policy.Decision) (policy.Decision, error) {
	lead, err := x.consents.MovedMatter(ctx, in.Reading)
	if err != nil || lead == "" {
		return permit, err
	}
	why := exchange.Reason{Code: exchange.DenyMatter, Detail: "moved to " + string(lead)}
	return policy.Decision{Rule: permit.Rule, Reasons: []exchange.Reason{why}}, nil
}

// readInputs reads the facts from one consistent view of the ledger, and adds this holder's quota counters.
func (b *Broker) readInputs(ctx context.Context, q decision.Request) (r inputs, err error) {
	var rules, restrictions *ledger.Fact
	err = b.member.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		rules = v.Fact(ledger.FactRules, string(q.Holder))
		restrictions = v.Fact(ledger.FactRestrictions, string(q.Requester))
		r.Reading, err = b.member.Reader.Read(v, q)
		return err
	})
	if err != nil {
		return r, err
	}
	// Withdrawals are among the facts. This invalidates a consent that the subject signed with a revoked personal key.
	b.consents.CheckRevoked(q, &r.Reading)
	if err := b.consents.CheckPeople(ctx, &r.Reading); err != nil {
		return r, err
	}
	if own := r.Record.Request; own != nil && own.Certificate != nil { // its terms are part of the proof
		r.Facts.Own.Proven = r.Facts.Own.Proven && certifiable(q, r.Item, *own.Certificate, b.member.Clock())
		if r.holder, err = b.member.Member(ctx, q.Holder); err != nil {
			return r, err
		}
	}
	r.Facts.Signing = q.Signing(b.member.Engine)
	if q.Admission != nil { // a match was counted at its admission; the ledger still counts the duty's reads
		r.Facts = withoutQuotas(r.Facts)
		return r, nil
	}
	if r.Facts.Own.Present { // the quotas of officers and cases do not apply
		r.Facts = withoutQuotas(r.Facts)
		if r.accounts, err = OwnRequestsOf(b).accounts(q, r); err != nil {
			return r, err
		}
		return r, b.count(r.accounts, &r.Facts)
	}
	if r.accounts, err = b.accountsOf(q, r.Facts); err != nil {
		return r, err
	}
	if err := b.earlierReads.addTo(r.accounts.reads, operatorCounter(q), rules); err != nil {
		return r, err
	}
	if err := b.earlierReads.addTo(r.accounts.unit, unitCounter(q), restrictions); err != nil {
		return r, err
	}
	return r, b.count(r.accounts, &r.Facts)
}
