package broker

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/policy"
)

// fetch is step 5. It reads the holder's source, which opens only for the permit of an allowing decision.
func (x *incoming) fetch(ctx context.Context, d evaluation) (result, error) {
	permit, ok := d.Permit()
	if !ok {
		return denial(d.Reasons...), nil
	}
	if !d.inputs.Item.FindsBy(x.req.Subject) { // the source has no column for this kind of identity document
		return dataDenial(exchange.Reason{Code: exchange.DenyDocument}), nil
	}
	q := &sourceQuery{incoming: x, decision: &d, permit: permit, item: d.inputs.Item}
	source := readerFor(q)
	if d.inputs.Facts.Own.Relationship {
		source = relationshipReader{q}
	} else if x.req.Subject.Document != "" {
		source = birthDateReader{q, source}
	}
	r, err := source.read(lookup.WithOrigin(lookup.WithName(ctx, x.req.SubjectName), &q.origin))
	r.load = q.origin.Load
	r.dataTime, r.suspended = q.dataTime, q.suspended
	if r.outcome == exchange.Allowed {
		x.member.Crash("holder-after-fetch")
	}
	return r, err
}

// A reader reads one kind of item and discloses only the permitted views. An error means that the source gave no
// reliable answer: nothing is recorded, and the requester may retry.
type reader interface {
	read(context.Context) (result, error)
}

func readerFor(q *sourceQuery) reader {
	switch {
	case q.item.IsMatch():
		return matchReader{q}
	case q.item.Table != nil:
		return tableReader{q}
	case q.item.Rows != nil:
		return withholdingReader{q, listReader{q}}
	}
	return withholdingReader{q, recordReader{q}}
}

// sourceQuery is a permitted request, as the readers see it.
type sourceQuery struct {
	*incoming
	decision *evaluation
	permit   policy.Permit
	item     exchange.CatalogueItem
	dataTime int64
	origin   lookup.Origin

	suspended [][16]byte // see responseTerms.Suspended
}

// noteDataTime notes the time of the source's data if it is older than the decision, as an export is.
func (q *sourceQuery) noteDataTime(at time.Time) {
	if !at.IsZero() && at.Before(q.decision.at) {
		q.dataTime = max(at.UnixMilli(), 1) // zero would mean "current"
	}
}

// checkComplete fails if a restore may have lost licences of the item. A lost licence is still valid, so neither
// "no record" nor a list would be true.
func (q *sourceQuery) checkComplete() error {
	if !licence.IsItem(q.item) {
		return nil
	}
	return q.recovery.CheckHold(recovery.HoldItem + string(q.item.Item))
}

// isRequested reports whether this department issued a material about the requested subject and item. The requester
// checks this too, but by then it would already have somebody else's record.
func (q *sourceQuery) isRequested(m *material.Material, head material.Head) bool {
	return head.Item == q.req.Item && head.Issuer == q.member.Self && m.About(q.member.Engine, q.req.Subject)
}
