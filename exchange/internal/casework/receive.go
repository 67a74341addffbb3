package casework

import (
	"context"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/party"
)

// Receive handles another department's message about a joint case. When it returns nil, the message is stored, and a
// withdrawal in it is in effect. Receiving a message again is no error.
func (j *Joint) Receive(ctx context.Context, from exchange.Dept, sealed []byte) error {
	m, signed, err := j.openMessage(ctx, from, sealed)
	if err != nil {
		return err
	}
	id := m.Referral
	if m.forLead() {
		if id, err = j.store.referred(m.Referral); err != nil {
			return err
		}
	}
	defer j.store.lock(id)()
	r, err := j.store.load(id)
	if exchange.Is(err, exchange.NotFound) && m.Refer != nil && !m.forLead() {
		r, err = j.acceptReferral(ctx, from, id, m.Refer)
	}
	if err != nil {
		return err
	}
	p := r.peer(from)
	if p == nil || p.Referral != m.Referral || r.leads() != m.forLead() {
		return noCase()
	}
	if r.State == cases.Open && p.isNew(j.party.Engine, m) || m.Close && r.awaitsLead() {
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
			err = j.store.save(r, j.party.Clock())
		}
	}
	if err != nil || m.Refer == nil && m.Extend == nil && !m.Close {
		return err
	}
	// Register or withdraw the consents before the lead reports that to the person.
	if _, err := j.local.Advance(ctx, r); err != nil {
		return err
	}
	if m.Close && slices.ContainsFunc(r.ownBases(), (*basis).live) {
		return notYetClosed()
	}
	return nil
}

func (j *Joint) openMessage(ctx context.Context, from exchange.Dept, sealed []byte) (m message, signed []byte,
	err error) {
	const op = "casework.Receive"
	forged := func(code exchange.Code, err error) error {
		return &exchange.Error{Kind: exchange.Forged, Code: code, Op: op, Err: err,
			Msg: "the message about a joint case does not verify"}
	}
	member, err := j.party.Member(ctx, from)
	if err != nil {
		return m, nil, party.LedgerError(op, err)
	}
	if signed, err = j.party.Unseal(sealContext(from, j.party.Self), sealed); err != nil {
		return m, nil, forged(exchange.CodeEnvelope, err)
	}
	_, err = j.party.VerifyMessage(member, from, domainMessage, signed, &m, j.party.Clock())
	if err != nil || !member.Active(j.party.Clock()) || m.Suite != gm.Suite || m.To != j.party.Self {
		return m, nil, forged(exchange.CodeSignature, err)
	}
	return m, signed, nil
}

// receiveReport applies a department's report at the lead. One that has crossed a cancellation is dropped. A restored
// department may repeat reports, or decide a step again, and a restored lead may have missed some.
func (j *Joint) receiveReport(ctx context.Context, r *record, from exchange.Dept, n stepReport, signed []byte) error {
	st := r.step(n.Step)
	if st == nil || r.stepSpec(st.ID).Department != from {
		return invalid("", "", "the step is not the sender's")
	}
	if err := n.check(); err != nil {
		return err
	}
	if st.State == cases.Pending {
		return conflict("", "the lead has not referred this step again since its restore")
	}
	redecided := st.State == cases.Decided && n.State == cases.Decided
	if st.shows(n) || st.State.Ended() && !redecided {
		return nil
	}
	return j.applyReport(ctx, r, st, n, signed)
}

// receiveFromLead applies a message from the lead.
func (j *Joint) receiveFromLead(ctx context.Context, r *record, m message) error {
	if r.State == cases.Closed {
		r.endPart("", j.party.Clock())
		return nil
	}
	if err := j.receiveNames(ctx, r, m.Names); err != nil {
		return err
	}
	for _, sent := range m.Steps {
		st := r.step(sent.ID)
		if st == nil {
			continue
		}
		st.Due = sent.Due
		if starts := st.State == cases.Pending && sent.State == cases.Referred; starts {
			r.emit(exchange.EventCaseReferred)
		} else if st.State.Ended() || sent.State != cases.Cancelled {
			continue
		}
		st.State, st.Changed = sent.State, j.party.Clock().Unix()
		r.emit(exchange.EventCaseProgress)
	}
	if len(m.Form) > 0 {
		if err := r.enterForwarded(m.Form); err != nil {
			return err
		}
		r.emit(exchange.EventCaseChanged)
	}
	if m.Extend != nil {
		if err := j.receiveExtension(ctx, r, m.Extend); err != nil {
			return err
		}
	}
	if w := m.Withdraw; w != nil && r.basis(w.Basis) != nil {
		// The lead has checked the officer or the login.
		if err := j.local.EndConsent(ctx, r, r.basis(w.Basis), w.Kind, exchange.Heard{LoggedIn: true}); err != nil {
			return err
		}
	}
	if m.Close {
		r.endPart("", j.party.Clock())
	}
	return nil
}

// endPart closes a department's part of a case that has ended at its lead.
func (r *record) endPart(reason string, now time.Time) {
	r.peer(r.Matter.Lead).Finished = true
	r.forgetMessages(r.Matter.Lead)
	if r.State == cases.Open {
		r.cancelOwnSteps(reason, now)
		r.close()
	}
}

func (r *record) cancelOwnSteps(reason string, now time.Time) {
	for i := range r.Steps {
		if st := &r.Steps[i]; !st.State.Ended() {
			st.State = cases.Cancelled
			st.Reason = reason
			st.Changed = now.Unix()
		}
	}
}
