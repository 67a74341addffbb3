package broker

import (
	"context"
	"errors"
	"log/slog"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/tracing"
)

// call sends the request to the holder under the caller's trace. Without one, no line of the API will report the
// exchange, so call starts a trace and logs it.
func (x *outgoing) call(ctx context.Context) ([]byte, error) {
	if tracing.From(ctx) != nil {
		return x.cfg.Peer.Ask(ctx, x.question.Holder, x.sent.Request)
	}
	ctx = tracing.With(ctx, tracing.New())
	x.noteID(ctx)
	reply, err := x.cfg.Peer.Ask(ctx, x.question.Holder, x.sent.Request)
	x.member.Log.Info("exchange request sent", "holder", string(x.question.Holder), "code", codeOf(err),
		tracing.From(ctx).Attr())
	return reply, err
}

// noteID adds the exchange's id to the trace, if the request got far enough to have one.
func (x *outgoing) noteID(ctx context.Context) {
	if !x.sent.ID.IsZero() {
		tracing.From(ctx).AddExchange(x.sent.ID.String())
	}
}

// follow continues the requester's trace. It starts one if the request has no valid trace header.
func (x *incoming) follow(ctx context.Context) context.Context {
	x.trace = tracing.From(ctx)
	if x.trace == nil {
		x.trace = tracing.New()
	}
	return tracing.With(ctx, x.trace)
}

// loggedID returns a request's id for the holder's log. The requester chose it, so it could contain the subject.
func loggedID(req decision.Request) string {
	id := req.ID.String()
	if req.ID.IsZero() || tracing.Reveals(id, req.Subject) {
		return ""
	}
	return id
}

// logAnswer writes the holder's one line for a request. A request that fails authentication gets it at the default
// level only with a new ledger entry, so fair.DenialShare also limits how many such lines a sender can cause.
func (x *incoming) logAnswer(ctx context.Context, err error) {
	if errors.Is(err, errWatchPermitted) { // no exchange has taken place
		return
	}
	level := slog.LevelInfo
	if x.rejection != nil && (x.released == nil || x.released.signedAt.IsZero()) { // the outbox keeps no signedAt
		level = slog.LevelDebug
	}
	result := slog.String("code", codeOf(err))
	if err == nil && x.released != nil {
		result = slog.String("outcome", x.released.entry.Access.Outcome.String())
	}
	x.member.Log.LogAttrs(ctx, level, "exchange request handled", slog.String("requester", string(x.from)), result,
		x.trace.Attr())
}

func codeOf(err error) string {
	if err == nil {
		return ""
	}
	return string(exchange.AsError(err).Code)
}
