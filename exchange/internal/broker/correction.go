package broker

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// FileCorrection asks the holder of a value that this department got to correct it. To
// file the same again changes nothing.
func (b *Broker) FileCorrection(ctx context.Context, system string, f exchange.CorrectionForm) (exchange.Correction, error) {
	var none exchange.Correction
	if err := f.Check(); err != nil {
		return none, err
	}
	id, err := ledger.ParseID(f.Exchange)
	if err != nil {
		return none, err
	}
	a, known, err := b.tables.answers.Get(id[:])
	if err != nil {
		return none, err
	}
	if !known {
		return none, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Pointer: "/exchange", Op: "broker.FileCorrection",
			Msg:  "this department received no response in this exchange, or it was erased",
			Hint: "use the id of the response"}
	}
	if !slices.ContainsFunc(a.Answer.disclosed(), func(d exchange.Disclosed) bool { return d.View.Field == f.Field }) {
		return none, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/field", Op: "broker.FileCorrection",
			Msg: "the response has no such field", Hint: "only fields that the holder disclosed can be corrected"}
	}
	return b.corrections.File(ctx, system, a.Author, a.Entry, f)
}
