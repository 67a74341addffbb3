package service

import (
	"context"

	"xinqiao/exchange"
)

// ReceivedCorrections is the correction requests about this department's data, as its officers see them.
type ReceivedCorrections struct{ Service *Service }

// Waiting returns the unanswered ones, without their subjects and values.
func (c ReceivedCorrections) Waiting(ctx context.Context) ([]exchange.Correction, error) {
	return c.Service.services.Corrections.Waiting(ctx)
}

// Show returns one in full, once the read is recorded.
func (c ReceivedCorrections) Show(ctx context.Context, officer, id string) (none exchange.Correction, _ error) {
	found, err := corrections{c.Service}.Correction(ctx, id)
	if err != nil {
		return none, err
	}
	if found.Holder != c.Service.services.Member.Self {
		return none, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "the correction is about another department's data"}
	}
	read := exchange.Viewing{Action: "show", Entries: 1, Sight: exchange.ByOfficer, By: officer,
		For: map[string]string{"correction": id}}
	if err := c.Service.services.Views.Record(ctx, read, ""); err != nil {
		return none, err
	}
	return found, nil
}

// Answer does what the command `correction answer` does.
func (c ReceivedCorrections) Answer(ctx context.Context, id string, ruling exchange.CorrectionRuling) error {
	_, err := corrections{c.Service}.AnswerCorrection(ctx, byHand, id, ruling)
	return err
}
