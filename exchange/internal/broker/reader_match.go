package broker

import (
	"context"
	"errors"
	"iter"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/match"
	"xinqiao/policy"
)

// matchSource is a Source that has items about rolls.
type matchSource interface {
	Match(ctx context.Context, permit policy.Permit, item exchange.CatalogueItem, people iter.Seq2[string, string]) (
		[]exchange.Presence, time.Time, error)
}

// matchReader answers both requests of a match. The admission reads nothing, and the result is a table of the hits.
type matchReader struct{ *sourceQuery }

func (r matchReader) read(ctx context.Context) (result, error) {
	if r.req.IsAdmission() {
		return r.decision.allowed(content{admitted: true}), nil
	}
	admission := r.req.Admission
	found, err := r.rolls.Result(ctx, r.from, admission.Entry, decision.Digest(r.member.Engine, admission.Request),
		r.match)
	lookup.OriginOf(ctx).Load = found.Load
	switch {
	case errors.Is(err, match.ErrRunning):
		return result{}, err
	case errors.Is(err, match.ErrNoRoll):
		return denial(exchange.Reason{Code: exchange.DenyRollUnknown}), nil
	case err != nil:
		return r.resultOfError(ctx, err)
	case found.WrongNames:
		return denial(exchange.Reason{Code: exchange.DenyRollNames}), nil
	}
	file, _ := exchange.ParsePart(found.File)
	manifest := exchange.Manifest{Schema: r.item.Version, Columns: match.ResultColumns(),
		AsOf: local.FromMillis(found.DataTime), Rows: found.Hits, Absent: r.req.Subject.RollSize() - found.Hits}
	return r.deliver(file, manifest), nil
}

func (r matchReader) match(ctx context.Context, people iter.Seq2[string, string]) (
	[]exchange.Presence, time.Time, error) {
	source, ok := r.cfg.Source.(matchSource)
	if !ok {
		return nil, time.Time{}, errors.New("the source has no items about rolls")
	}
	return source.Match(ctx, r.permit, r.item, people)
}
