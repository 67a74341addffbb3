package broker

import (
	"context"
	"errors"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// authenticate is step 3. It decodes and verifies the request. An invalid request is not an error: the connection has
// identified a member, so its attempt is recorded as a denial, with x.rejection as the reason.
func (x *incoming) authenticate(ctx context.Context) error {
	x.member.Crash("holder-after-receive")
	// The requester's membership or certificate may be in entries that this node has not verified yet.
	if unverified, err := local.ReadUnverified(x.msg); err == nil {
		x.trace.Hide(unverified.Subject) // the requester should have done so, but is not trusted
		x.trace.AddExchange(loggedID(unverified))
		if err := x.awaitSeen(ctx, unverified.Seen); err != nil {
			_, x.rejection = x.verifyRequest(ctx) // decides the level of the log line
			return err
		}
	}
	if x.req, x.rejection = x.verifyRequest(ctx); x.rejection == nil {
		return nil
	}
	if err := x.member.Sync(ctx); err != nil { // both nodes may be behind the leader
		return err
	}
	x.req, x.rejection = x.verifyRequest(ctx)
	return nil
}

// verifyRequest checks that the request is signed by the sender, addressed to this department, fresh and well-formed.
func (x *incoming) verifyRequest(ctx context.Context) (req decision.Request, rejection *exchange.Reason) {
	malformed := func(code exchange.Code) *exchange.Reason {
		return &exchange.Reason{Code: exchange.DenyBadMessage, Detail: string(code)}
	}
	var sender, self decision.Party
	err := x.member.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		if sender, err = decision.ReadParty(v, x.from); err == nil {
			self, err = decision.ReadParty(v, x.member.Self)
		}
		return err
	})
	now := x.member.Clock()
	if err != nil || !sender.Active(now) { // a membership that cannot be read admits nobody
		return req, &exchange.Reason{Code: exchange.DenyMember}
	}
	cert, err := x.member.VerifyMessage(sender, x.from, decision.DomainRequest, x.msg, &req, now)
	switch {
	case errors.Is(err, local.ErrCertificate):
		return decision.Request{}, &exchange.Reason{Code: exchange.DenyMember}
	case err != nil:
		return decision.Request{}, malformed(exchange.CodeSignature)
	case req.Suite != gm.Suite:
		return req, malformed(exchange.CodeSuite)
	case req.Requester != x.from || req.RequesterCert != cert:
		return req, malformed(exchange.CodeSignature)
	case req.Holder != x.member.Self || !x.member.AcceptsCert(self, req.HolderCert, now) ||
		req.Origin != x.member.Ledger.Origin():
		return req, malformed(exchange.CodeAudience)
	case req.ID.IsZero() || req.Tag == (ledger.Tag{}) || req.Epoch != ledger.Epoch(local.FromMillis(req.Issued)):
		return req, malformed(exchange.CodeField)
	case !isFresh(req, now):
		return req, malformed(exchange.CodeExpired)
	}
	if err := req.Question().Check(x.member.PopulationOf(req.Subject)); err != nil {
		return req, malformed(err.Code)
	}
	if misusesPortalOperator(req) {
		return req, malformed(exchange.CodeField)
	}
	if req.Deferral != nil && x.member.CheckDeferral(ctx, req.Question(), local.FromMillis(req.Issued)) != nil {
		return req, malformed(exchange.CodeField)
	}
	return req, nil
}

// isFresh reports whether a request is within its lifetime. The requester chooses both times, so they are compared
// before they are subtracted, which could overflow.
func isFresh(req decision.Request, now time.Time) bool {
	at, skew := now.UnixMilli(), decision.ClockSkew.Milliseconds()
	return req.Issued <= at+skew && req.Issued > 0 && req.Expires > req.Issued && at <= req.Expires &&
		req.Expires-req.Issued <= local.RequestLife.Milliseconds()
}

// catchUpWithin bounds how long a holder waits for what a requester has seen.
const catchUpWithin = 2 * time.Second

// awaitSeen waits until this node has verified as much of the ledger as the requester had. Otherwise nothing is decided
// or recorded, so a requester that claims entries which do not exist fails only its own request.
func (x *incoming) awaitSeen(ctx context.Context, seen uint64) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpWithin)
	defer cancel()
	err := x.member.Ledger.AwaitVerified(ctx, seen)
	if errors.Is(err, context.DeadlineExceeded) {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: opAnswer,
			Msg:  "the holder's ledger is behind the requester's; nothing was decided",
			Hint: "retry shortly with the same idempotency key"}
	}
	return local.LedgerError(opAnswer, err)
}
