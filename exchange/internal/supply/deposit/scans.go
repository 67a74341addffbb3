package deposit

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// Scans knows the scans of the consents that people have withdrawn. It is a consent.Manager.
type Scans interface {
	CheckScans(ctx context.Context, who exchange.Subject, hashes []string, sameSheet ...ledger.ID) error
	WithdrawScans(ctx context.Context, who exchange.Subject, hashes []string) error
	LinkScans(who exchange.Subject, hashes []string, consent ledger.ID) ([]records.Change, error)
}

// checkScans refuses the form of a withdrawn consent. A guardian's proof is among the evidence and may come again, so
// with a guardian one new file is enough.
func (k *Keeper) checkScans(ctx context.Context, f exchange.DepositForm) (refusal error) {
	for _, hash := range f.Consent.Evidence {
		err := k.cfg.Scans.CheckScans(ctx, f.Subject, []string{hash})
		switch {
		case exchange.Is(err, exchange.Invalid):
			refusal = invalid("/consent/evidence", "this evidence belongs to a consent that the person has withdrawn",
				"have the person sign a new form or log in again, and send only the new evidence")
		case err != nil:
			return err
		case f.Consent.Guardian != nil:
			return nil
		}
	}
	return refusal
}

// withdrawStoredScans withdraws the form of a deposit that was withdrawn under an earlier release.
func (k *Keeper) withdrawStoredScans(r record) ([]records.Change, error) {
	if r.Deposit == nil || !r.Deposit.withdrawn() {
		return nil, nil
	}
	return k.cfg.Scans.LinkScans(r.Deposit.Form.Subject, r.Deposit.Form.Consent.Evidence, ledger.ID{})
}
