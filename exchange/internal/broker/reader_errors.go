package broker

import (
	"context"
	"errors"
	"log/slog"
	"net"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/lookup"
)

// resultOfError converts an error of the source into "no record", a denial, or a retryable error for the requester.
func (q *sourceQuery) resultOfError(ctx context.Context, err error) (result, error) {
	why, badData := dataFault(err)
	switch e := exchange.AsError(err); {
	case errors.Is(err, lookup.ErrName) && q.req.SubjectName != "":
		return q.decision.nameDenial(e.Reasons[0]), nil
	case errors.Is(err, lookup.ErrName):
		return dataDenial(e.Reasons[0]), nil
	case badData:
		q.member.Log.Warn("request denied because of the source's data; run xinqiao source check",
			"item", string(q.req.Item), "err", err, q.trace.Attr())
		if q.item.NeedsLists() { // the denial may say something about the rows in the requested period
			return q.decision.guessDenial(why), nil
		}
		return dataDenial(why), nil
	case e.Kind == exchange.NotFound:
		if err := q.checkComplete(); err != nil {
			return result{}, err
		}
		return q.decision.noRecord(), nil
	case e.Kind == exchange.Integrity && e.Code == exchange.DenyIdentity:
		r := q.fault(exchange.DenyIdentity, "the source has several records of the subject", err)
		r.revealsExistence = true
		return r, nil
	case e.Kind == exchange.Integrity:
		return q.fault(exchange.DenyMaterial, "the source's records contradict each other", err), nil
	}
	level := slog.LevelWarn // the requester does not learn the cause
	if exchange.Is(err, exchange.Unavailable) {
		level = slog.LevelDebug // the source is busy, or has logged its outage itself
	}
	q.member.Log.Log(ctx, level, "a permitted exchange failed: "+sourceFailure(err),
		"item", string(q.req.Item), "err", err, q.trace.Attr())
	return result{}, sourceError(err)
}

// sourceFailure tells the holder's operator whether to look at the item's configuration or at the connection.
func sourceFailure(err error) string {
	if errors.Is(err, lookup.ErrUnrecognised) {
		return "the source's response was not recognised"
	}
	if _, network := errors.AsType[net.Error](err); network { // includes a timeout
		return "the source did not respond"
	}
	return "the source could not be read"
}

// sourceError is what the requester gets for a source that gives no answer now.
func sourceError(cause error) error {
	if e := exchange.AsError(cause); e.Code == exchange.CodeKeys || e.Code == exchange.CodeNoQuorum {
		return e // the record was read, but could not be signed, or its load could not be recorded
	}
	msg := "the holder's source could not be read; nothing was released"
	hint := "retry later with the same idempotency key"
	if errors.Is(cause, lookup.ErrHeld) {
		msg = "the holder's data is incomplete or being reloaded; nothing was released"
		if _, outage := errors.AsType[lookup.Outage](cause); !outage {
			hint = hintPartlyHeld
		}
	}
	if errors.Is(cause, lookup.ErrDamaged) {
		msg = "the holder's vault is damaged or was rolled back, and needs repair; nothing was released"
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource, Op: opAnswer, Msg: msg,
		Hint: hint, Err: cause}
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

// rowFault returns the reason for a denial if err is about the rows of a list.
func rowFault(err error) (exchange.Reason, bool) {
	if cell, ok := errors.AsType[material.CellError](err); ok {
		return exchange.Reason{Code: exchange.DenyBadValue, Detail: string(cell.Field)}, true
	}
	switch {
	case errors.Is(err, material.ErrTooManyRows):
		return exchange.Reason{Code: exchange.DenyRows, Detail: "max"}, true
	case errors.Is(err, material.ErrDuplicateKey):
		return exchange.Reason{Code: exchange.DenyRows, Detail: "key"}, true
	case errors.Is(err, material.ErrTooLarge):
		return exchange.Reason{Code: exchange.DenyRows, Detail: "size"}, true
	}
	return exchange.Reason{}, false
}
