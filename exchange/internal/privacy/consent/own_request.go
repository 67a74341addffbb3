package consent

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// ownForm is what is registered for a person's own request.
type ownForm struct {
	Covered exchange.Covered
	Request authority.OwnRequest
}

// RegisterOwn records a person's own request under the ID that its proof gives. It is idempotent.
func (m *Manager) RegisterOwn(ctx context.Context, id ledger.ID, c exchange.Covered,
	o authority.OwnRequest) (exchange.AuthorityInfo, error) {
	const op = "consent.RegisterOwn"
	if fact, err := m.member.Fact(ctx, ledger.FactAuthority, id.String()); err != nil {
		return exchange.AuthorityInfo{}, err
	} else if fact != nil {
		return m.ledgerStatus(ctx, id.String())
	}
	return m.register(ctx, op, "own request\x00"+id.String(), ownForm{c, o}, c, func(ledger.ID) (registered, error) {
		law, err := m.member.Law(ctx)
		if err != nil {
			return registered{}, err
		}
		record, err := authority.FromOwnRequest(id, m.member.Self, c, o, law, m.member.Clock())
		if err != nil {
			return registered{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op,
				Msg: err.Error(), Hint: "check the identifiers and the dates", Err: err}
		}
		return m.prepareRecord(id, record)
	})
}

// CheckPeople adds to a holder's facts what no ledger has: whether the proof of a person's own request is valid, and
// whether whoever acted in the subject's place may do so now.
func (m *Manager) CheckPeople(ctx context.Context, r *decision.Reading) error {
	if own := r.Record.Request; own != nil && own.Proof != nil && m.VerifyProof != nil {
		err := m.VerifyProof(ctx, r.Record)
		if exchange.Is(err, exchange.Unavailable) {
			return err
		}
		if err != nil {
			m.member.Log.Info("rejected a person's proof", "requester", string(r.Facts.Requester), "err", err)
		}
		r.Facts.Own.Proven = err == nil
	}
	if actor, _ := r.Record.Representative(); actor == (exchange.Subject{}) {
		return nil
	}
	may, err := m.mayActUnder(ctx, r.Record)
	r.Facts.Authority.Barred = !may
	return err
}
