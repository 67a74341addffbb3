package consent

import (
	"encoding/binary"
	"errors"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// Where no rule wants the person's word first, this department gives what it has on the word of
// whoever registered the consent. Of some of those it asks the people afterwards (抽样回访), so
// that nobody can forge consents for long.

// askWithin is how long this department has to ask a person about a consent.
const askWithin = 7 * 24 * time.Hour

// PrepareFollowUp returns the change that notes whom to call back about an answer, to be written
// together with it, and holds the inquiry until done is called. It has the record itself: to
// take the consent back or to erase the access spares nobody the question.
func (m *Manager) PrepareFollowUp(q decision.Request, facts *policy.Facts, answer ledger.ID) (
	changes []records.Change, done func(), err error) {
	done = func() {}
	if a := facts.Authority; a.Basis != exchange.BasisConsent || a.Confirmed || a.OwnKey { // the latter two are their own word
		return nil, done, nil
	}
	if drawn, err := m.drawn(q.Authority.Key); err != nil || !drawn {
		return nil, done, err
	}
	done = m.member.DB.Lock("inquiry\x00" + q.Authority.Key)
	id, asks, err := m.inquiryOf(q)
	if err != nil || asks.given {
		return nil, done, err
	}
	asks.Record, asks.Answers = q.Authority.Record, append(asks.Answers, answer)
	c, err := m.inquiries.Set(id[:], asks)
	return append(m.states.activate(id), c), done, err
}

// drawn reports whether a consent is among those about which people are asked. It depends on
// the consent alone, so who asks often, or tries again, has no other lot; and on a key of this
// department, so nobody else can tell the lot or choose an id by it.
func (m *Manager) drawn(id string) (bool, error) {
	lot, err := m.member.Keys.LocalTag("call-back", []byte(id))
	return binary.BigEndian.Uint64(lot[:8])%100 < uint64(m.cfg.FollowUpPercent), err
}

// inquiryOf returns what is kept of the inquiry about a request's consent, or a new one. The
// caller holds its lock.
func (m *Manager) inquiryOf(q decision.Request) (id ledger.ID, asks inquiry, err error) {
	if id, err = ledger.ParseID(q.Authority.Key); err != nil {
		return id, asks, err
	}
	asks, known, err := m.loadInquiry(id)
	if err != nil || known {
		return id, asks, err
	}
	r, err := authority.Decode(q.Authority.Record)
	if err != nil {
		return id, asks, err
	}
	asks.AskBy = m.member.Clock().Add(askWithin).UnixMilli()
	if r.Basis != exchange.BasisDeceased { // there a no says that somebody lives, who has refused nothing
		asks.No, err = m.refusalKeys(q.Requester, exchange.Refusal{Provider: r.Provider, Subject: r.Subject, Purposes: r.Purposes})
	}
	return id, asks, err
}

func (m *Manager) loadInquiry(id ledger.ID) (asks inquiry, known bool, err error) {
	if asks, known, err = m.inquiries.Get(id[:]); err != nil || !known {
		return asks, known, err
	}
	for _, answer := range asks.Answers {
		_, stands, err := m.member.EntryStatus(answer)
		if err != nil && !errors.Is(err, ledger.ErrArchived) {
			return asks, true, err
		}
		asks.given = asks.given || stands || err != nil // whom to ask in doubt is the person
	}
	return asks, true, nil
}

// about returns the record that a person is asked about; ok is false when it was erased or is
// not on the ledger yet.
func (m *Manager) about(asks inquiry) (r authority.Record, ok bool, err error) {
	if asks.given {
		r, err = authority.Decode(asks.Record)
		return r, err == nil, err
	}
	if asks.Denial.IsZero() {
		return r, false, nil
	}
	raw, ok, err := m.member.Body(m.member.Self, asks.Denial)
	if err != nil || !ok {
		return r, false, err
	}
	body, _, err := ledger.DecodeBody(m.member.Engine, raw)
	if err != nil {
		return r, false, err
	}
	q, err := local.ReadUnverified(body.Request)
	if err != nil || q.Authority == nil {
		return r, false, err
	}
	r, err = authority.Decode(q.Authority.Record)
	return r, err == nil, err
}

// Unconfirmed counts the consents about which people have to be asked, and those of them about
// which they should have been by now.
type Unconfirmed struct{ All, Late uint64 }

func (u *Unconfirmed) add(asks inquiry, now time.Time) {
	u.All++
	if now.UnixMilli() >= asks.AskBy {
		u.Late++
	}
}
