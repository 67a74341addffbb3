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

// FileCorrection files a request about the record that this department fetched for a person in an access. The caller
// has verified who asks.
func (o OwnRequests) FileCorrection(ctx context.Context, access uint64,
	f exchange.CorrectionForm) (exchange.Correction, error) {
	return o.b.corrections.FileOwn(ctx, access, f)
}

// Corrections returns the requests that this holder has received from a subject, or from those who act for them.
func (o OwnRequests) Corrections(ctx context.Context, subject exchange.Subject) ([]exchange.Correction, error) {
	return o.b.corrections.OfSubject(ctx, subject)
}

// DeliveredCorrections returns the requests that this department has passed on about a person's own fetch.
func (o OwnRequests) DeliveredCorrections(ctx context.Context, access uint64) ([]exchange.Correction, error) {
	return o.b.corrections.Delivered(ctx, access)
}
