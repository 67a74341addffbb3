package broker

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/catalogue"
)

// Answered returns an answer again, to the system that asked. What it rested on
// must still hold: an answer after a withdrawal is refused like a new request.
func (b *Broker) Answered(ctx context.Context, system, id string) (exchange.Answer, error) {
	missing := &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.Answered",
		Msg: "this system has no such exchange, or it has no answer yet", Hint: "ask again with the key of the question"}
	eid, err := ledger.ParseID(id)
	if err != nil {
		return exchange.Answer{}, missing
	}
	var a answered
	if ok, err := b.load(kindAnswer, eid[:], &a); err != nil {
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
	receipt, entry, err := b.receipt(ctx, a.Author, a.Entry)
	if err != nil {
		return exchange.Answer{}, err
	}
	out := a.Answer.public(eid, receipt)
	if entry.Access.Outcome != exchange.Refused {
		if err := b.stillGiven(ctx, entry.Access, a.Answer, &out); err != nil {
			return exchange.Answer{}, err
		}
		if err := b.stillAskable(ctx, a); err != nil {
			return exchange.Answer{}, err
		}
	}
	return out, nil
}

// stillGiven refuses an answer whose ground is gone. What its holder has said of other
// licences since changes nothing; of the one that it shows, it does.
func (b *Broker) stillGiven(ctx context.Context, access *ledger.Access, a answerRecord, out *exchange.Answer) error {
	slot, ok := b.cfg.Ledger.Current(access)
	code, detail := exchange.DenyWithdrawn, slot.String()
	if slot == ledger.SlotStatus || ok && a.Licence != nil {
		state, at, err := b.licenceNow(ctx, a.Holder, a.Licence)
		if err != nil {
			return appendError("broker.Answered", err)
		}
		if ok = state == exchange.LicenceValid; ok && a.Licence != nil {
			out.Licence.Position = at
		}
		if state != "" {
			code, detail = exchange.DenyMaterial, string(state)
		}
	}
	if ok {
		return nil
	}
	return groundGone(code, detail)
}

// stillAskable refuses an answer whose question the holder's catalogue offers no more.
func (b *Broker) stillAskable(ctx context.Context, a answered) error {
	var sent asked
	if _, err := b.load(kindIdempotency, a.Key, &sent); err != nil {
		return err
	}
	q, _ := readUnverified(sent.Request) // of one that was erased a moment ago, nothing is offered
	return b.stillOffered(ctx, a.Author, a.Answer.Item, func(c exchange.CatalogueItem) bool {
		return catalogue.Offers(c, q.Subject.Kind, q.Purpose, q.Views)
	})
}

// stillOffered holds what goes out after its decision to the catalogue of now, which is no slot of a basis.
func (b *Broker) stillOffered(ctx context.Context, holder exchange.Dept, name exchange.Item, offers func(exchange.CatalogueItem) bool) error {
	offered := false
	if err := b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		item, known := b.reader.Holdings(v, holder).Item(name)
		offered = known && offers(item)
		return nil
	}); err != nil {
		return appendError("broker.Answered", err)
	}
	if !offered {
		return groundGone(exchange.DenyUnknownItem, "catalogue")
	}
	return nil
}

func groundGone(code exchange.Code, detail string) error {
	return &exchange.Error{Kind: exchange.Denied, Code: code, Op: "broker.Answered",
		Msg: "what the answer rested on was withdrawn or changed: " + detail, Hint: "ask again with a new key; the decision is made anew",
		Reasons: []exchange.Reason{{Code: code, Detail: detail}}}
}
