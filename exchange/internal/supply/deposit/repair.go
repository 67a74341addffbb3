package deposit

import (
	"context"
	"strings"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// IDOf returns the id of the deposit that is stored as a licence, if that is one.
func IDOf(licence string) (id ledger.ID, ok bool) {
	parsed, bad := exchange.ParseECertID(licence)
	if bad != nil || !strings.HasSuffix(parsed.Type, licenceType) {
		return id, false
	}
	id, err := ledger.ParseID(strings.ToLower(parsed.Serial))
	return id, err == nil
}

// Repair stores a deposit that the vault has lost again, from its record. One whose attachment is lost stays as it is.
func (k *Keeper) Repair(ctx context.Context, id ledger.ID) error {
	defer k.cfg.DB.Lock(string(keyOf(id)))()
	d, err := k.get(id)
	if err != nil || d == nil || d.public(id, k.cfg.Member.Clock()).State != exchange.LicenceValid {
		return err
	}
	_, err = k.cfg.Licences.IssueDeposit(ctx, "node", d.licenceForm(id))
	if exchange.Is(err, exchange.Invalid) {
		return nil
	}
	return err
}
