package broker

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// checkNotSuspended denies the response to an emergency request, whose entry is at index, if the requester's emergency
// access has been suspended since. Like a withdrawal, that is final: lifting the suspension brings no response back.
//
// The ledger's gate does not see a suspension, because it follows from reviews and deadlines and replaces no fact.
func (r revalidator) checkNotSuspended(ctx context.Context, index uint64, q decision.Request) error {
	if q.Authority == nil {
		return nil
	}
	if _, ok := authority.DecodeWithBasis(q.Authority.Record, exchange.BasisEmergency); !ok {
		return nil
	}
	suspended := false
	err := r.ledger.Read(ctx, func(v *ledger.View) (err error) {
		now, _ := r.reader.Read(v, q) // without a baseline, every review is overdue
		suspended, err = decision.SuspendedSince(v, now.Facts.Baseline, q.Requester, index)
		return err
	})
	if err != nil || !suspended {
		return local.LedgerError("broker.Answered", err)
	}
	return withdrawnError(exchange.DenyEmergency, "suspended")
}
