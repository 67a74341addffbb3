package casework

import (
	"context"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/party"
)

// Receive handles another department's message about a joint case. When it returns nil, the message is stored, and a
// withdrawal in it is in effect. Receiving a message again is no error.
func (s *Service) Receive(ctx context.Context, from exchange.Dept, sealed []byte) error {
	m, signed, err := s.openMessage(ctx, from, sealed)
	if err != nil {
		return err
	}
	id := m.Referral
	if m.forLead() {
		if id, _, err = s.lookUp([]byte(referralPrefix + m.Referral.String())); err != nil {
			return err
		}
	}
	defer s.lock(id)()
	r, err := s.load(id)
	if exchange.Is(err, exchange.NotFound) && m.Refer != nil && !m.forLead() {
		r, err = s.acceptReferral(ctx, from, id, m.Refer)
	}
	if err != nil {
		return err
	}
	p := r.peer(from)
	if p == nil || p.Referral != m.Referral || r.leads() != m.forLead() {
		return noCase()
	}
	if m.Number > p.Received && r.State == cases.Open {
		p.Received = m.Number
		if m.News != nil {
			err = s.receiveNews(ctx, r, from, *m.News, signed)
		} else if m.forLead() {
			err = s.receiveMismatches(ctx, r, from, m.Mismatches)
		} else {
			err = s.receiveOrder(ctx, r, m)
		}
		if err == nil {
			err = s.save(r, s.party.Clock())
		}
	}
	if err != nil || m.Refer == nil && m.Extend == nil && !m.Close {
		return err
	}
	// Register or withdraw the consents before the lead reports that to the person.
	if _, err := s.advance(ctx, r); err != nil {
		return err
	}
	if m.Close && slices.ContainsFunc(r.ownBases(), (*basis).live) {
		return notYetClosed()
	}
	return nil
}

func (s *Service) openMessage(ctx context.Context, from exchange.Dept, sealed []byte) (m message, signed []byte,
	err error) {
	const op = "casework.Receive"
	forged := func(code exchange.Code, err error) error {
		return &exchange.Error{Kind: exchange.Forged, Code: code, Op: op, Err: err,
			Msg: "the message about a joint case does not verify"}
	}
	member, err := s.party.Member(ctx, from)
	if err != nil {
		return m, nil, party.LedgerError(op, err)
	}
	if signed, err = s.party.Unseal(sealContext(from, s.party.Self), sealed); err != nil {
		return m, nil, forged(exchange.CodeEnvelope, err)
	}
	_, err = s.party.VerifyMessage(member, from, domainMessage, signed, &m, s.party.Clock())
	if err != nil || !member.Active(s.party.Clock()) || m.Suite != gm.Suite || m.To != s.party.Self {
		return m, nil, forged(exchange.CodeSignature, err)
	}
	return m, signed, nil
}

// receiveNews applies a department's report at the lead. One that has crossed a cancellation is dropped.
func (s *Service) receiveNews(ctx context.Context, r *record, from exchange.Dept, n news, signed []byte) error {
	st := r.step(n.Step)
	if st == nil || r.stepSpec(st.ID).Department != from {
		return invalid("", "", "the step is not the sender's")
	}
	if err := n.check(); err != nil || !st.allows(n) {
		return err
	}
	return s.applyNews(ctx, r, st, n, signed)
}

// receiveOrder applies a message from the lead.
func (s *Service) receiveOrder(ctx context.Context, r *record, m message) error {
	if err := s.receiveNames(ctx, r, m.Names); err != nil {
		return err
	}
	for _, told := range m.Steps {
		st := r.step(told.ID)
		if st == nil {
			continue
		}
		st.Due = told.Due
		if starts := st.State == cases.Pending && told.State == cases.Referred; starts {
			r.emit(exchange.EventCaseReferred)
		} else if st.State.Ended() || told.State != cases.Cancelled {
			continue
		}
		st.State, st.Changed = told.State, s.party.Clock().Unix()
		r.emit(exchange.EventCaseProgress)
	}
	if len(m.Form) > 0 {
		if err := r.enterForwarded(m.Form); err != nil {
			return err
		}
		r.emit(exchange.EventCaseChanged)
	}
	if m.Extend != nil {
		if err := s.receiveExtension(ctx, r, m.Extend); err != nil {
			return err
		}
	}
	if w := m.Withdraw; w != nil && r.basis(w.Basis) != nil {
		// The lead has checked the officer or the login.
		if err := s.endConsent(ctx, r, r.basis(w.Basis), w.Kind, exchange.Heard{LoggedIn: true}); err != nil {
			return err
		}
	}
	if m.Close {
		for i := range r.Steps {
			if st := &r.Steps[i]; !st.State.Ended() {
				st.State, st.Changed = cases.Cancelled, s.party.Clock().Unix()
			}
		}
		r.close()
	}
	return nil
}
