package consent

import (
	"context"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// DeclareEmergency puts an emergency on the ledger, and the authority record that accesses may
// rest on. The emergency comes first: nobody reads on a record that others do not see as
// one.
func (m *Manager) DeclareEmergency(ctx context.Context, system, key string, f exchange.EmergencyForm) (exchange.AuthorityInfo, error) {
	return m.register(ctx, "broker.Declare", "declare\x00"+system+"\x00"+key, f, f.Covered,
		func(id ledger.ID) (registered, error) { return m.newEmergency(ctx, id, f) })
}

func (m *Manager) newEmergency(ctx context.Context, id ledger.ID, f exchange.EmergencyForm) (registered, error) {
	const op = "broker.Declare"
	officer, err := m.member.ActiveTicket(ctx, op, "/officer", f.Officer, false)
	if err != nil {
		return registered{}, err
	}
	second, err := m.member.ActiveTicket(ctx, op, "/second", f.Second, true)
	if err != nil {
		return registered{}, err
	}
	salt, err := m.member.Keys.LocalTag("incident", []byte(string(f.Provider)+"\x00"+string(f.Incident)+"\x00"+local.SubjectKey(f.Subject)))
	if err != nil {
		return registered{}, err
	}
	law, err := m.member.Law(ctx)
	if err != nil {
		return registered{}, err
	}
	record, err := authority.FromEmergency(id, m.member.Self, f, officer, second, salt, law, m.member.Clock())
	if err != nil {
		return registered{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Msg: err.Error(),
			Hint: "see the API description for the fields of an emergency", Err: err}
	}
	tag := record.Tag(m.member.Engine)
	if err := m.mayDeclare(ctx, f, tag, law); err != nil {
		return registered{}, err
	}
	r, err := m.prepareRecord(id, record)
	if err != nil {
		return r, err
	}
	r.First, err = m.member.EncodedFactEntry(ledger.FactChange{Type: ledger.FactEmergency, Key: r.Key, Action: ledger.Set, Provider: f.Provider, Grantee: m.member.Self,
		NotBefore: record.NotBefore, NotAfter: record.NotAfter, Commitment: tag})
	return r, err
}

// mayDeclare refuses what the holder would deny, before it stands on the ledger and wants
// a review.
func (m *Manager) mayDeclare(ctx context.Context, f exchange.EmergencyForm, tag gm.Digest, law profile.Profile) error {
	list, err := m.emergencies(ctx, m.member.Self)
	if err != nil {
		return err
	}
	now := m.member.Clock()
	if len(authority.Suspended(list, m.member.Self, now)) > 0 {
		return &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyEmergency, Op: "broker.Declare",
			Msg:     "this department's right to emergency access is suspended",
			Hint:    "have another department review the open emergencies: xinqiao emergency list",
			Reasons: []exchange.Reason{{Code: exchange.DenyEmergency, Article: law.Denials[string(exchange.DenyEmergency)].ZH}}}
	}
	for _, e := range list {
		if over := law.EmergencyLasts.From(e.At); e.Provider == f.Provider && e.Grantee == m.member.Self && e.Tag == tag && f.NotAfter.After(over) {
			return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Declare", Pointer: "/notAfter",
				Msg: "emergency access for this incident and person expires at " + over.UTC().Format(time.RFC3339) +
					" and cannot be extended",
				Hint: "use another basis afterwards, such as consent or a statutory duty"}
		}
	}
	return nil
}

// Emergencies lists the emergencies on the ledger, oldest first, with what came of them.
func (m *Manager) Emergencies(ctx context.Context) ([]authority.Emergency, error) {
	return m.emergencies(ctx, "")
}

// emergencies lists those of one requester, or of all if it is empty.
func (m *Manager) emergencies(ctx context.Context, requester exchange.Dept) (list []authority.Emergency, err error) {
	facts := map[ledger.FactType][]*ledger.Fact{}
	for _, t := range []ledger.FactType{ledger.FactEmergency, ledger.FactReview} {
		for f, err := range m.member.Ledger.After(ctx, ledger.Selection{Type: t, Grantee: requester}, 0) {
			if err != nil {
				return nil, local.LedgerError("broker.Emergencies", err)
			}
			facts[t] = append(facts[t], f)
		}
	}
	err = m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		_, base, err := m.member.Vocabulary(v)
		if err != nil {
			return err
		}
		list, err = decision.Emergencies(v, base, func(t ledger.FactType) []*ledger.Fact { return facts[t] })
		return err
	})
	if err != nil {
		return nil, local.LedgerError("broker.Emergencies", err)
	}
	return list, nil
}
