package consent

import (
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// A consent that the requester has collected is the requester's word. Where the holder's
// rule demands more, a request that lacks nothing else is denied and the person is asked by
// the holder. What they say stands on the ledger, once.

// inquiry is what this department keeps of somebody whom it has to ask.
type inquiry struct {
	Denial ledger.ID `cbor:"1,keyasint"` // whose detail has what they are asked: it is erased there
	// No has the keys under which a no is kept. So it counts whatever the requester or an
	// erasure does before the person answers.
	No    [][]byte `cbor:"2,keyasint"`
	AskBy int64    `cbor:"3,keyasint"` // Unix ms
	// Record and Answers are there when data may have been given on the consent: see PrepareFollowUp.
	Record  []byte      `cbor:"4,keyasint,omitempty"`
	Answers []ledger.ID `cbor:"5,keyasint,omitempty"` // entries; it was if one of them stands

	given bool // one does
}

// RequestConfirmation notes that a denial waits for the person's word. Who has just said no to the same
// is left in peace (eachInquiry), but can give it: it may have been somebody else's forgery that
// they said no to.
func (m *Manager) RequestConfirmation(q decision.Request, denial ledger.ID) error {
	defer m.member.DB.Lock("inquiry\x00" + q.Authority.Key)()
	id, asks, err := m.inquiryOf(q)
	if err != nil {
		return err
	}
	if until, err := m.refusedUnder(asks.No); err != nil {
		return err
	} else if !until.IsZero() {
		asks.AskBy = until.Add(askWithin).UnixMilli()
	}
	asks.Denial = denial
	return m.inquiries.Put(id[:], asks, m.states.activate(id)...)
}

// eachInquiry goes through the consents about which somebody had to be asked, in order, but
// for those who have since said no to the same and about whom nothing was given.
func (m *Manager) eachInquiry(from []byte, fn func(authority ledger.ID) error) error {
	return m.inquiries.Raw().EachFrom(from, func(key, _ []byte) error {
		if len(key) != len(ledger.ID{}) {
			return fmt.Errorf("malformed confirmation record for consent %x", key)
		}
		asks, _, err := m.loadInquiry(ledger.ID(key))
		if err == nil && !asks.given { // fn finds out about any other
			if until, err := m.refusedUnder(asks.No); err != nil || !until.IsZero() {
				return err
			}
		}
		return fn(ledger.ID(key))
	})
}

// waits reports whether a person's word about an authority is wanted, and whether that is
// over for good. Who was asked may still answer when the authority has ended, and who is
// called back is asked then too.
func waits(v *ledger.View, law profile.Profile, id ledger.ID, given bool) (open, over bool) {
	f := v.Fact(ledger.FactAuthority, id.String())
	if f == nil || decision.Confirmation(v, f.Key) != "" {
		return false, true
	}
	return f.In(v.Now()) || given, !v.Now().Before(law.RefusalRests.From(basisEnd(f)))
}

// basisEnd returns when a legal basis ends, or was withdrawn.
func basisEnd(f *ledger.Fact) time.Time {
	if !f.Active {
		return f.Time
	}
	return time.Unix(f.NotAfter, 0)
}

// Unconfirmed returns a page of the consents about which people have to be asked, in the order
// of their ids, and the cursor of the next, empty at the end. A deputy's consent is left out while a register
// cannot tell whether the deputy is blocked.
func (m *Manager) Unconfirmed(ctx context.Context, p exchange.Page) (list []exchange.Inquiry, next string, err error) {
	ids, next, err := records.PageIDs(p, m.eachInquiry)
	if err != nil {
		return nil, "", err
	}
	addressees := m.cfg.Notices.Addressees()
	s, err := m.cfg.Notices.Renderer(ctx)
	for i := 0; i < len(ids) && err == nil; i++ {
		var r authority.Record
		var asks inquiry
		var open bool
		r, asks, open, err = m.unconfirmed(ctx, ids[i])
		switch {
		case err == nil && open:
			q := publicInquiry(r, asks, s)
			switch addressees.Check(ctx, q.Subject, q.Deputy, dependsOnPaper(r)) {
			case notice.AddressAllowed:
				list = append(list, q)
			case notice.AddressBlocked:
				q.Deputy = nil
				q.Blocked = true
				list = append(list, q)
			}
		case exchange.Is(err, exchange.Internal): // one that cannot be read holds up no other
			m.member.Log.Warn("failed to read a consent that needs confirmation", "authority", ids[i].String(),
				"err", err)
			err = nil
		}
	}
	return list, next, err
}

// unconfirmed returns the record about which a person has to be asked, unless that is over.
func (m *Manager) unconfirmed(ctx context.Context, id ledger.ID) (r authority.Record, asks inquiry, open bool,
	err error) {
	asks, known, err := m.loadInquiry(id)
	if err != nil || !known {
		return r, asks, false, err
	}
	law, err := m.member.Law(ctx)
	if err != nil {
		return r, asks, false, err
	}
	over := false
	err = m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		open, over = waits(v, law, id, asks.given)
		return nil
	})
	switch {
	case err != nil:
		return r, asks, false, local.LedgerError("broker.Inquiries", err)
	case over:
		return r, asks, false, m.member.DB.Commit(m.dropInquiry(id)...)
	case !open:
		return r, asks, false, nil
	}
	r, open, err = m.about(asks)
	return r, asks, open, err
}

func publicInquiry(r authority.Record, asks inquiry, s notice.Renderer) exchange.Inquiry {
	q := exchange.Inquiry{ID: ledger.ID(r.ID).String(), AskBy: local.FromMillis(asks.AskBy), Given: asks.given, Requester: r.Grantee, Assurance: string(r.Collection.Assurance), Covered: exchange.Covered{
		Provider: r.Provider, Subject: r.Subject, Matter: r.Matter, Case: r.Case, Purposes: r.Purposes, Views: r.Views,
		Params: r.Params, NotAfter: local.FromMillis(r.NotAfter * 1000), MaxReads: r.Use.MaxReads}}
	if d := r.Collection.Deputy; d != nil {
		q.Deputy = &d.Subject
	}
	q.Text, q.TextEN = s.Confirmation(r, asks.given)
	return q
}

// confirmation is what this department keeps of how it has heard from a person.
type confirmation struct {
	System  string    `cbor:"1,keyasint"` // that said so
	Channel string    `cbor:"2,keyasint"`
	Given   bool      `cbor:"3,keyasint"`
	Entry   ledger.ID `cbor:"4,keyasint"`
}

func confirmationKey(id string) []byte { return []byte("confirmation " + id) }

// Confirm records what a person has said about a consent of theirs. A no ends it for good:
// once it returns, nothing is released on it any more. To say the same again is no error.
// Only the department that had to ask can say anything.
func (m *Manager) Confirm(ctx context.Context, system, id string, r exchange.Reply) (exchange.AuthorityInfo, error) {
	defer m.member.DB.Lock("confirm\x00" + id)()
	info, err := m.ledgerStatus(ctx, id)
	if err != nil {
		return info, err
	}
	key, err := ledger.ParseID(id)
	if err != nil {
		return info, err
	}
	asks, asked, err := m.inquiries.Get(key[:])
	if err != nil {
		return info, err
	}
	said, content := exchange.Disowned, []byte(nil)
	if r.Given {
		said, content = exchange.Confirmed, []byte(ledger.Given)
	}
	switch {
	case info.Confirmation == said:
		return info, nil
	case info.Confirmation != "":
		return info, conflictingReply()
	case !asked:
		return info, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.Confirm",
			Msg:  "this department has no pending confirmation for this consent",
			Hint: "see GET /api/v1/confirmations for pending confirmations"}
	}
	if err := m.cfg.Views.RecordStatement(ctx, system, exchange.Heard{By: r.Officer, LoggedIn: r.Channel != "window"}, said, info); err != nil {
		return info, err
	}
	if !r.Given {
		if _, err := m.keepRefusal(ctx, asks.No, system); err != nil {
			return info, err
		}
		// Before the answer itself: the ledger orders a withdrawal against accesses.
		if info, err = m.end(ctx, id, withdrawal{System: system, Reason: "denied"}, withoutWitness); err != nil {
			return info, err
		}
	}
	entry := m.member.FactEntry(ledger.FactChange{Type: ledger.FactConfirmation, Key: id, Action: ledger.Set, Provider: info.Provider, Grantee: info.Grantee, Content: content})
	unlock := m.member.DB.Lock(inquiryLock(key)) // or a survey could set the inquiry aside right after this write
	err = m.confirmations.Put(confirmationKey(id), confirmation{System: system, Channel: r.Channel, Given: r.Given, Entry: entry.ID},
		m.states.activate(key)...)
	unlock()
	if err != nil {
		return info, err
	}
	placed, err := m.member.Ledger.Append(ctx, entry)
	if err != nil {
		return info, local.LedgerError("broker.Confirm", err)
	}
	m.member.Log.Info("recorded a consent confirmation", "system", system, "authority", id, "said", said,
		"index", placed.Index, "result", placed.Result.String())
	// An entry that came second is refused, and then the state says so.
	if info, err = m.ledgerStatus(ctx, id); err == nil && info.Confirmation != said {
		return info, conflictingReply()
	}
	return info, err
}

func conflictingReply() error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeAnswered, Op: "broker.Confirm",
		Msg:  "a different reply from the person is already recorded",
		Hint: "the first reply is final; if the person revokes the consent, withdraw it"}
}

// awaits reports whether a rule under which the record is to be used wants the person's word
// first. It is for people to read, and decides nothing.
func (m *Manager) awaits(v *ledger.View, r authority.Record) bool {
	if r.Basis == exchange.BasisDeceased {
		return true
	}
	vocabulary, err := m.member.Reader.Vocabulary(v)
	if err != nil || r.Basis != exchange.BasisConsent || r.Collection.Own != nil { // that is their word
		return false
	}
	return slices.ContainsFunc(m.rulesUnder(v, vocabulary, r), func(rule policy.Rule) bool { return rule.Confirm })
}

// rulesUnder returns the provider's rules that open something of the record to its grantee.
func (m *Manager) rulesUnder(v *ledger.View, vocabulary decision.Vocabulary, r authority.Record) (rules []policy.Rule) {
	var items []exchange.Item
	for _, view := range r.Views {
		items = append(items, view.Item)
	}
	slices.Sort(items)
	for _, item := range slices.Compact(items) {
		held, _ := m.member.Reader.RulesOf(v, r.Provider, item, vocabulary) // a broken bundle opens nothing
		for _, rule := range held {
			if slices.ContainsFunc(rule.To, func(to policy.Recipient) bool { return to.Dept == r.Grantee }) {
				rules = append(rules, rule)
			}
		}
	}
	return rules
}
