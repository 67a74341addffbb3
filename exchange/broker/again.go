package broker

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/ledger"
	"xinqiao/policy/catalogue"
)

// Answered returns an answer again, to the system that asked. What it rested on
// must still hold: an answer after a withdrawal is refused like a new request.
func (b *Broker) Answered(ctx context.Context, system, id string) (exchange.Answer, error) {
	missing := &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.Answered",
		Msg:  "this system has no such exchange, or it has no response yet",
		Hint: "resend the request with its idempotency key"}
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
		if err := b.cfg.CatchUp(ctx); err != nil {
			return exchange.Answer{}, err
		}
	}
	if _, gone, err := b.cfg.Ledger.Erased(a.Author, a.Entry); err != nil {
		return exchange.Answer{}, err
	} else if gone {
		return exchange.Answer{}, missing
	}
	receipt, entry, err := b.party.Receipt(ctx, a.Author, a.Entry)
	if err != nil {
		return exchange.Answer{}, err
	}
	out := a.Answer.public(eid, receipt)
	if entry.Access.Outcome != exchange.Refused {
		if err := b.stillGiven(ctx, entry, a, &out); err != nil {
			return exchange.Answer{}, err
		}
	}
	return out, nil
}

// stillGiven refuses a stored response once the facts or the catalogue no longer permit it, or its retention period
// has ended. It updates the ledger position of the licences in out.
func (b *Broker) stillGiven(ctx context.Context, entry ledger.Entry, stored storedAnswer, out *exchange.Answer) error {
	const op = "broker.Answered"
	q, err := sentRequest(b.party, entry)
	if err != nil {
		return err
	}
	a := stored.Answer
	slot, ok, err := b.revalidator.current(ctx, *entry.Access, q, responseTerms{Retain: a.Retain})
	if err != nil {
		return err
	}
	code, detail := exchange.DenyWithdrawn, slot.String()
	if shown := a.licences(); slot == ledger.SlotStatus || ok && len(shown) > 0 {
		state, at, err := b.licences.StatusOfAll(ctx, a.Holder, shown)
		if err != nil {
			return party.LedgerError(op, err)
		}
		if ok = state == exchange.LicenceValid; ok {
			out.Licence, out.Rows = validStanding(a.Licence, at), a.publicRows(at)
		}
		if state != "" {
			code, detail = exchange.DenyMaterial, string(state)
		}
	}
	if !ok {
		return groundGone(code, detail)
	}
	if !b.cfg.Clock().Before(party.AddPeriod(party.FromMillis(entry.Origin), a.Retain)) {
		return &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeReleaseLate, Op: op,
			Msg: "the retention period of the response has ended", Hint: "send a new request with a new key"}
	}
	return b.stillOffered(ctx, q)
}

// sentRequest returns the request of an access from its detail, which outlives the idempotency key. Without the
// detail, as after an erasure a moment ago, it is the zero request, to which nothing is offered.
func sentRequest(p *party.Party, entry ledger.Entry) (request, error) {
	body, _, err := p.BodyOf(entry)
	q, _ := party.ReadUnverified(body.Request)
	return q, err
}

// stillOffered holds what goes out after its decision to the catalogue of now, which is no slot of a basis.
func (b *Broker) stillOffered(ctx context.Context, q request) error {
	offered := false
	if err := b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		item, known := b.party.Reader.Holdings(v, q.Holder).Item(q.Item)
		offered = known && catalogue.Offers(item, q.Subject.Kind, q.Purpose, q.Views)
		return nil
	}); err != nil {
		return party.LedgerError("broker.Answered", err)
	}
	if !offered {
		return groundGone(exchange.DenyUnknownItem, "catalogue")
	}
	return nil
}

func groundGone(code exchange.Code, detail string) error {
	return &exchange.Error{Kind: exchange.Denied, Code: code, Op: "broker.Answered",
		Msg:     "a basis of the decision was withdrawn or changed: " + detail,
		Hint:    "send a new request with a new idempotency key",
		Reasons: []exchange.Reason{{Code: code, Detail: detail}}}
}
