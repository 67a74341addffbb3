package joint

import (
	"context"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
)

// Receive handles another department's message about a joint case. When it returns nil, the message is stored, and a
// withdrawal in it is in effect. Receiving a message again is no error.
func (j *Coordinator) Receive(ctx context.Context, from exchange.Dept, sealed []byte) error {
	m, signed, err := j.openMessage(ctx, from, sealed)
	if err != nil {
		return err
	}
	id := m.Referral
	if m.ForLead() {
		if id, err = j.store.Referred(m.Referral); err != nil {
			return err
		}
	}
	defer j.store.Lock(id)()
	r, err := j.store.Load(id)
	if exchange.Is(err, exchange.NotFound) && m.Refer != nil && !m.ForLead() {
		r, err = j.acceptReferral(ctx, from, id, m.Refer)
	}
	if err != nil {
		return err
	}
	p := r.Peer(from)
	if p == nil || p.Referral != m.Referral || r.Leads() != m.ForLead() {
		return casefile.NoCase()
	}
	if r.State == cases.Open && isNew(p, j.member.Engine, m) || m.Close && r.AwaitsLead() {
		if m.News != nil {
			err = j.receiveReport(ctx, r, from, *m.News, signed)
		} else if len(m.Mismatches) > 0 {
			err = j.receiveVerdicts(ctx, r, from, cases.NameDiffers, m.Mismatches)
		} else if len(m.Matches) > 0 {
			err = j.receiveVerdicts(ctx, r, from, cases.NameMatched, m.Matches)
		} else {
			err = j.receiveFromLead(ctx, r, m)
		}
		if err == nil {
			_ = j.local.FollowRejections(ctx, r) // a rejection counts even without the ledger; advance retries
			err = j.store.Save(r, j.member.Clock())
		}
	}
	if err != nil || m.Refer == nil && m.Extend == nil && !m.Close {
		return err
	}
	// Register or withdraw the consents before the lead reports that to the person.
	if _, err := j.local.Advance(ctx, r); err != nil {
		return err
	}
	if m.Close && slices.ContainsFunc(r.OwnBases(), (*casefile.Basis).Live) {
		return casefile.NotYetClosed()
	}
	return nil
}

func (j *Coordinator) openMessage(ctx context.Context, from exchange.Dept, sealed []byte) (
	m casefile.Message, signed []byte, err error) {
	const op = "casework.Receive"
	forged := func(code exchange.Code, err error) error {
		return &exchange.Error{Kind: exchange.Forged, Code: code, Op: op, Err: err,
			Msg: "the message about a joint case does not verify"}
	}
	member, err := j.member.Member(ctx, from)
	if err != nil {
		return m, nil, local.LedgerError(op, err)
	}
	if signed, err = j.member.Unseal(sealContext(from, j.member.Self), sealed); err != nil {
		return m, nil, forged(exchange.CodeEnvelope, err)
	}
	_, err = j.member.VerifyMessage(member, from, domainMessage, signed, &m, j.member.Clock())
	if err != nil || !member.Active(j.member.Clock()) || m.Suite != gm.Suite || m.To != j.member.Self {
		return m, nil, forged(exchange.CodeSignature, err)
	}
	return m, signed, nil
}

// receiveReport applies a department's report at the lead. One that has crossed a cancellation is dropped. A restored
// department may repeat reports, or decide a step again, and a restored lead may have missed some.
func (j *Coordinator) receiveReport(ctx context.Context, r *casefile.Record, from exchange.Dept, n casefile.StepReport,
	signed []byte) error {
	st := r.Step(n.Step)
	if st == nil || r.StepSpec(st.ID).Department != from {
		return casefile.Invalid("", "", "the step is not the sender's")
	}
	if err := n.Check(); err != nil {
		return err
	}
	if st.State == cases.Pending {
		return casefile.Conflict("", "the lead has not referred this step again since its restore")
	}
	redecided := st.State == cases.Decided && n.State == cases.Decided
	if st.Shows(n) || st.State.Ended() && !redecided {
		return nil
	}
	return j.ApplyReport(ctx, r, st, n, signed)
}

// receiveFromLead applies a message from the lead.
func (j *Coordinator) receiveFromLead(ctx context.Context, r *casefile.Record, m casefile.Message) error {
	if r.State == cases.Closed {
		endPart(r, "", j.member.Clock())
		return nil
	}
	if err := j.receiveNames(ctx, r, m.Names); err != nil {
		return err
	}
	for _, sent := range m.Steps {
		st := r.Step(sent.ID)
		if st == nil {
			continue
		}
		st.Due = sent.Due
		if starts := st.State == cases.Pending && sent.State == cases.Referred; starts {
			r.Emit(exchange.EventCaseReferred)
		} else if st.State.Ended() || sent.State != cases.Cancelled {
			continue
		}
		st.State, st.Changed = sent.State, j.member.Clock().Unix()
		r.Emit(exchange.EventCaseProgress)
	}
	if len(m.Form) > 0 {
		if err := enterForwarded(r, m.Form); err != nil {
			return err
		}
		r.Emit(exchange.EventCaseChanged)
	}
	if m.Extend != nil {
		if err := j.receiveExtension(ctx, r, m.Extend); err != nil {
			return err
		}
	}
	if w := m.Withdraw; w != nil && r.Basis(w.Basis) != nil {
		// The lead has checked the officer or the login.
		if err := j.local.EndConsent(ctx, r, r.Basis(w.Basis), w.Kind, exchange.Heard{LoggedIn: true}); err != nil {
			return err
		}
	}
	if m.Close {
		endPart(r, "", j.member.Clock())
	}
	return nil
}

// endPart closes a department's part of a case that has ended at its lead.
func endPart(r *casefile.Record, reason string, now time.Time) {
	r.Peer(r.Matter.Lead).Finished = true
	r.ForgetMessages(r.Matter.Lead)
	if r.State == cases.Open {
		cancelOwnSteps(r, reason, now)
		r.Close()
	}
}

func cancelOwnSteps(r *casefile.Record, reason string, now time.Time) {
	for i := range r.Steps {
		if st := &r.Steps[i]; !st.State.Ended() {
			st.State = cases.Cancelled
			st.Reason = reason
			st.Changed = now.Unix()
		}
	}
}
