package broker

import (
	"context"
	"errors"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/material"
	"xinqiao/policy"
)

// datedSource is a Source whose data can be older than the request, as an export is.
type datedSource interface {
	// FetchDated is Fetch, and also returns the time of the data, zero if it is current. "No record" has one too.
	FetchDated(context.Context, policy.Permit, exchange.Subject) (material.Material, time.Time, error)
}

// fetchFrom fetches the subject's material, and notes the time of the data if withTime is set.
func (d *draft) fetchFrom(
	ctx context.Context, s Source, permit policy.Permit, withTime bool,
) (material.Material, error) {
	dated, ok := s.(datedSource)
	if !ok || !withTime {
		return s.Fetch(ctx, permit, d.q.Subject)
	}
	m, at, err := dated.FetchDated(ctx, permit, d.q.Subject)
	d.noteDataTime(at)
	return m, err
}

func (d *draft) noteDataTime(at time.Time) {
	if !at.IsZero() && at.Before(d.asOf) {
		d.dataTime = max(at.UnixMilli(), 1) // zero would mean "current"
	}
}

// sourceError is what the requester gets for a source that gives no answer now.
func sourceError(cause error) error {
	if keys, ok := errors.AsType[*exchange.Error](cause); ok && keys.Code == exchange.CodeKeys {
		return keys // the record was read, but could not be signed
	}
	msg := "the holder's source could not be read; nothing was released"
	if errors.Is(cause, lookup.ErrHeld) {
		msg = "the holder's data is incomplete or being reloaded; nothing was released"
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource, Op: "broker.Answer", Msg: msg,
		Hint: "retry later with the same idempotency key", Err: cause}
}

// dataFault returns the reason for a denial if err says that the source's data about the subject is unreliable.
func dataFault(err error) (exchange.Reason, bool) {
	if !exchange.Is(err, exchange.Integrity) {
		return rowFault(err)
	}
	switch e := exchange.AsError(err); e.Code {
	case exchange.DenyQuarantined, exchange.DenyIncomplete, exchange.DenyBadValue, exchange.DenyRows,
		exchange.DenyIncomparable,
		exchange.DenyDocument:
		if len(e.Reasons) == 1 {
			return e.Reasons[0], true
		}
		return exchange.Reason{Code: e.Code}, true
	}
	return exchange.Reason{}, false
}

// denyForData denies a permitted request because of the holder's data. The reason says something about the subject's
// record, so it goes on the ledger instead of being returned as a plain error.
func (d *draft) denyForData(why exchange.Reason) {
	d.outcome, d.retain, d.reasons, d.told = exchange.Refused, "", []exchange.Reason{why}, true
}

// denyForName denies a request to a source that finds records by name. A stated name counts as a guess, as it does
// when the node compares it.
func (d *draft) denyForName(why exchange.Reason) {
	if d.q.SubjectName != "" {
		d.misnamed()
	}
	d.denyForData(why)
}

// chargeGuesses makes a denial count as the request's guesses, but not as a read.
func (d *draft) chargeGuesses() {
	d.accounts, d.charged = accounts{probes: d.accounts.probes}, d.accounts.probes != nil
}
