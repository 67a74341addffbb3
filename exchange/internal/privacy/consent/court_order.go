package consent

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

const opCourtOrder = "consent.RegisterCourtOrder"

// CourtOrderToSign returns the bytes that two officers sign. It refuses an order that they could not register.
func (m *Manager) CourtOrderToSign(ctx context.Context, f exchange.CourtOrderForm) ([]byte, error) {
	message, id := authority.CourtOrderMessage(m.member.Engine, m.member.Ledger.Origin(), m.member.Self, f)
	_, err := m.unsignedOrder(ctx, id, f)
	return message, err
}

// RegisterCourtOrder records a signed order as the basis legal_claim. Under whatever keys an order is registered, it
// is one legal basis.
func (m *Manager) RegisterCourtOrder(ctx context.Context, system, key string,
	f exchange.CourtOrderForm) (exchange.AuthorityInfo, error) {
	message, id := authority.CourtOrderMessage(m.member.Engine, m.member.Ledger.Origin(), m.member.Self, f)
	defer m.member.DB.Lock("order\x00" + string(id[:]))()
	create := func(ledger.ID) (registered, error) {
		name := ledger.ID(id).String()
		earlier, err := m.fact(ctx, name)
		if err != nil {
			return registered{}, err
		}
		record, err := m.unsignedOrder(ctx, id, f)
		if err != nil {
			return registered{}, err
		}
		record.Order.Officers, err = m.member.TwoSigners(ctx, opCourtOrder, message, f.Signatures)
		if err != nil || earlier != nil {
			return registered{Key: name}, err
		}
		stored, known, err := m.Record(ctx, name)
		if err != nil {
			return registered{}, err
		}
		if known { // an earlier attempt's entry may still arrive, and has to find its record
			record = stored
		}
		return m.prepareRecord(id, record)
	}
	return m.register(ctx, opCourtOrder, "order\x00"+system+"\x00"+key, f, f.Covered, create)
}

// unsignedOrder returns an order's record without its officers, if this department may register it.
func (m *Manager) unsignedOrder(ctx context.Context, id authority.ID,
	f exchange.CourtOrderForm) (authority.Record, error) {
	bad := func(msg, hint string) (authority.Record, error) {
		return authority.Record{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: opCourtOrder,
			Msg: msg, Hint: hint}
	}
	base, err := m.member.Baseline(ctx)
	switch {
	case err != nil:
		return authority.Record{}, local.LedgerError(opCourtOrder, err)
	case base == nil || !slices.Contains(base.Courts, m.member.Self):
		return bad("only a court or an arbitration body registers an order",
			"the sharing authority lists them under courts in its baseline")
	}
	record, err := authority.FromCourtOrder(id, m.member.Self, f, authority.Signers{}, base.Law, m.member.Clock())
	if err != nil {
		return bad(err.Error(), "see xinqiao manual privacy/court-orders")
	}
	return record, nil
}
