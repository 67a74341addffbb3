package broker

import (
	"cmp"
	"context"
	"errors"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/catalogue"
)

// errAwaitsDeletion is the cause of a missing response that is still stored. Its request must not be sent again.
var errAwaitsDeletion = errors.New("the response was erased or disposed of")

// noResponse cannot name one cause, because a deleted response leaves nothing under its id.
func noResponse(op string) *exchange.Error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: op,
		Msg:  "this system has no such exchange, or its response has not arrived, or was erased or disposed of",
		Hint: "resend the request with its idempotency key, which returns the response or says that it was erased"}
}

// resume loads the request of an earlier call with the same key. If that call got its answer, resume returns it, unless
// its consent or another basis has been withdrawn since. If done is false, the request has to be sent.
func (x *outgoing) resume(ctx context.Context) (answer exchange.Answer, done bool, err error) {
	earlier, found, err := x.tables.requests.Get(x.key[:])
	switch {
	case err != nil:
		return answer, true, err
	case !found:
		return answer, false, nil
	case len(earlier.Request) == 0:
		return answer, true, local.ErasedError(opAsk)
	case earlier.Question != x.fingerprint:
		return answer, true, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: opAsk,
			Msg: "the idempotency key was used for another request", Hint: "use a new key for each request"}
	}
	x.sent = earlier
	answer, err = x.Answered(ctx, x.system, earlier.ID.String())
	switch {
	case errors.Is(err, errAwaitsDeletion):
		return answer, true, local.ErasedError(opAsk)
	case exchange.Is(err, exchange.NotFound):
		return answer, false, nil // sent, but no answer was stored
	}
	return answer, true, err
}

// Answered returns a stored answer to the system that requested it. This appends no entry, so the node first catches up
// with the leader: after a withdrawal, it returns an error instead of the answer.
func (b *Broker) Answered(ctx context.Context, system, id string) (exchange.Answer, error) {
	missing := noResponse("broker.Answered")
	eid, err := ledger.ParseID(id)
	if err != nil {
		return exchange.Answer{}, missing
	}
	a, ok, err := b.tables.answers.Get(eid[:])
	if err != nil {
		return exchange.Answer{}, err
	} else if !ok || a.System != system {
		return exchange.Answer{}, missing
	}
	if a.Answer.Outcome != exchange.Refused {
		if err := b.member.CatchUp(ctx); err != nil {
			return exchange.Answer{}, err
		}
	}
	if _, gone, err := b.member.Ledger.Erased(a.Author, a.Entry); err != nil {
		return exchange.Answer{}, err
	} else if gone {
		missing.Err = errAwaitsDeletion
		return exchange.Answer{}, missing
	}
	receipt, entry, err := b.member.Receipt(ctx, a.Author, a.Entry)
	if err != nil {
		return exchange.Answer{}, err
	}
	out := a.Answer.public(eid, receipt)
	if entry.Access.Outcome == exchange.Refused {
		return out, nil
	}
	if a.Answer.hasData() {
		if disposed, err := b.disposals.Disposed(ctx, entry, receipt.Index); err != nil {
			return exchange.Answer{}, err
		} else if disposed {
			missing.Err = errAwaitsDeletion
			return exchange.Answer{}, missing
		}
	}
	q, err := sentRequest(b.member, entry)
	if err != nil {
		return exchange.Answer{}, err
	}
	if err := b.revalidator.checkNotSuspended(ctx, receipt.Index, q); err != nil {
		return exchange.Answer{}, err
	}
	err = b.checkStillPermitted(ctx, entry, q, a, &out)
	if exchange.Is(err, exchange.Denied) {
		err = checkDelivered(ctx, b, entry, q, a, &out, err)
	}
	if err == nil {
		err = b.withdrawals.check(ctx, entry.Access, receipt.Index, q, a.Answer.Retain)
	}
	if err != nil {
		return exchange.Answer{}, err
	}
	return out, nil
}

// checkDelivered returns denial, unless the response is a material that an open case may still read, or its item has
// moved to another holder.
func checkDelivered(ctx context.Context, b *Broker, entry ledger.Entry, q decision.Request, stored storedAnswer,
	out *exchange.Answer, denial error) error {
	moved, err := b.member.Successions(ctx)
	inCase := false
	if err == nil && b.consents.Custody != nil {
		inCase, err = b.consents.Custody.Keeps(ctx, out.ID)
	}
	if err != nil || !inCase && moved.Holder(out.Holder, out.Item) == out.Holder {
		return cmp.Or(err, denial)
	}
	if err := b.revalidator.delivered(ctx, entry.Access, q, stored.Answer.Retain, inCase); err != nil {
		return err
	}
	return checkContent(ctx, b, entry, stored.Answer, out)
}

// checkStillPermitted refuses a stored response once the facts or the catalogue no longer permit it, or its retention
// period has ended. It updates the ledger position of the licences in out.
func (b *Broker) checkStillPermitted(ctx context.Context, entry ledger.Entry, q decision.Request, stored storedAnswer,
	out *exchange.Answer) error {
	a := stored.Answer
	slot, ok, err := b.revalidator.current(ctx, *entry.Access, q, responseTerms{Retain: a.Retain})
	if err != nil {
		return err
	}
	if !ok && slot != ledger.SlotStatus {
		return withdrawnError(exchange.DenyWithdrawn, slot.String())
	}
	if err := checkContent(ctx, b, entry, a, out); err != nil {
		return err
	}
	return b.checkStillOffered(ctx, q)
}

// checkContent refuses a stored response whose licences or retention period have ended. A change of the holder's
// licence status list matters only if it concerns a licence in the response.
func checkContent(ctx context.Context, b *Broker, entry ledger.Entry, a answerRecord, out *exchange.Answer) error {
	const op = "broker.Answered"
	switch status, at, err := b.licences.StatusOfAll(ctx, a.Holder, a.licences()); {
	case err != nil:
		return local.LedgerError(op, err)
	case status == "":
		return withdrawnError(exchange.DenyWithdrawn, ledger.SlotStatus.String())
	case status != exchange.LicenceValid:
		return withdrawnError(exchange.DenyMaterial, string(status))
	default:
		out.Licence, out.Rows = validStatus(a.Licence, at), a.publicRows(at)
	}
	if !b.member.Ledger.Now().Before(local.AddPeriod(local.FromMillis(entry.Origin), a.Retain)) {
		return &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeReleaseLate, Op: op,
			Msg: "the retention period of the response has ended", Hint: "send a new request with a new key"}
	}
	return nil
}

// sentRequest returns the request of an access from its detail, which outlives the idempotency key. Without the
// detail, as after an erasure a moment ago, it is the zero request, to which nothing is offered.
func sentRequest(p *local.Member, entry ledger.Entry) (decision.Request, error) {
	body, _, err := p.BodyOf(entry)
	q, _ := local.ReadUnverified(body.Request)
	return q, err
}

// checkStillOffered fails if the holder's catalogue no longer offers the views. A basis does not cover the catalogue.
func (b *Broker) checkStillOffered(ctx context.Context, q decision.Request) error {
	offered := false
	if err := b.member.Ledger.Read(ctx, func(v *ledger.View) error {
		item, known := b.member.Reader.Holdings(v, q.Holder).Item(q.Item)
		offered = known && catalogue.Offers(item, q.Subject.Kind, q.Purpose, q.Views)
		return nil
	}); err != nil {
		return local.LedgerError("broker.Answered", err)
	}
	if !offered {
		return withdrawnError(exchange.DenyUnknownItem, "catalogue")
	}
	return nil
}

func withdrawnError(code exchange.Code, detail string) error {
	return &exchange.Error{Kind: exchange.Denied, Code: code, Op: "broker.Answered",
		Msg:     "a basis of the decision was withdrawn or changed: " + detail,
		Hint:    "send a new request with a new idempotency key",
		Reasons: []exchange.Reason{{Code: code, Detail: detail}}}
}
