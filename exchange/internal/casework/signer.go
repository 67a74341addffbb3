package casework

import (
	"cmp"
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
)

// signerField returns the pointer to whoever has signed a sheet in another's place.
func signerField(signed cases.SignedSheet) string {
	switch {
	case signed.Guardian != nil:
		return "/guardian"
	case signed.Representative != nil:
		return "/representative"
	case signed.Agent != nil:
		return "/agent"
	}
	return ""
}

// aboutPerson points a refusal, or a register's outage, to the person who wants to act for another.
func aboutPerson(pointer string, err error) error {
	if exchange.Is(err, exchange.Invalid) || exchange.Is(err, exchange.Internal) {
		return err
	}
	e := *exchange.AsError(err)
	e.Pointer = pointer
	return &e
}

// confirmSigner asks the registers about a guardian or representative for whom paper evidence is missing or not
// enough. The stored draft keeps the confirmation, so that a dry run or a corrected application records no second one.
func (s *Service) confirmSigner(ctx context.Context, r *casefile.Record, signed *cases.SignedSheet,
	clerk exchange.Operator, c exchange.Covered) error {
	claimed := cmp.Or(signed.Guardian, signed.Representative)
	if claimed == nil || claimed.Mandate != nil || claimed.Relationship != nil {
		return nil
	}
	d := *claimed
	if known := r.Person(signed.Party).Sheet.Signer; known != nil && known.Actor == d.Subject {
		if valid, err := s.cfg.Consents.MayAct(ctx, c.Subject, d.Subject, &known.Ref); err != nil {
			return err
		} else if valid {
			d.Relationship = &known.Ref
		}
	}
	confirmed, err := s.cfg.Consents.ConfirmDeputy(ctx, &d, clerk, c.Subject, c.NotAfter)
	if err != nil {
		return under(signerField(*signed)+"/evidence", err)
	}
	if signed.Guardian != nil {
		signed.Guardian = confirmed
	} else {
		signed.Representative = confirmed
	}
	if confirmed.Relationship == d.Relationship {
		return nil
	}
	draft, err := s.store.Load(r.ID) // r has the application entered, which may yet be refused
	if err != nil {
		return err
	}
	draft.Person(signed.Party).Sheet.Signer = &casefile.ConfirmedSigner{Actor: d.Subject, Ref: *confirmed.Relationship}
	return s.store.Commit(draft)
}
