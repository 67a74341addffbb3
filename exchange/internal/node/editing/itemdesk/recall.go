package itemdesk

import (
	"context"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/rule"
)

const recallsKey = "item-recalls"

// halfSigned is a recall with its first signature. An item has at most one.
type halfSigned struct {
	Content []byte             `cbor:"1,keyasint"`
	Role    exchange.AdminRole `cbor:"2,keyasint"`

	recall governance.Recall
	shown  *offer.Recall
}

// waitingRecalls leaves out those that can no longer be published.
func (d *Desk) waitingRecalls() (map[exchange.Item]halfSigned, error) {
	stored, _, err := d.halfSigned.Get([]byte(recallsKey))
	waiting := map[exchange.Item]halfSigned{}
	for item, h := range stored {
		r, err := governance.ReadRecall(d.Member.Engine, h.Content)
		if due := time.Unix(r.Manifest.NotAfter, 0); err == nil && d.Host.Clock().Before(due) {
			h.recall, h.shown = r, &offer.Recall{RecallForm: r.Form, Signed: h.Role, Due: due}
			waiting[item] = h
		}
	}
	return waiting, err
}

// Recall returns the request to sign a new recall or, if f is nil, the item's waiting one. A new one replaces that.
// The request's Run returns the recall's ID once it is published.
func (d *Desk) Recall(ctx context.Context, item exchange.Item, f *exchange.RecallForm) (q signing.Request, err error) {
	waiting, err := d.waitingRecalls()
	r := waiting[item].recall
	switch {
	case err != nil:
		return q, err
	case f != nil:
		r, err = governance.NewRecall(d.Member.Engine, d.Host.Ledger.Origin(), d.Member.Self, *f, d.Host.Clock())
		if err != nil {
			return q, offer.Invalid("reason")
		}
	case r.ID == "":
		return q, offer.Refuse("changed", "")
	}
	if err := d.Recalls.CheckResponses(ctx, r.Form); exchange.Is(err, exchange.Invalid) {
		return q, offer.Refuse("no-responses", "")
	} else if err != nil {
		return q, err
	}
	vocabulary, err := d.Member.RuleVocabulary(ctx)
	if err != nil {
		return q, err
	}
	q.Run = func(ctx context.Context, by exchange.Administrator, sig gm.Signature) (string, error) {
		return d.signRecall(ctx, r, waiting[item].recall.ID, by, sig)
	}
	q.Payload, err = signing.NewBundlePayload(r.Bundle.Manifest, signing.Change{Files: r.Bundle.Files})
	q.Names = signing.Glossary{Vocabulary: vocabulary}.Names(q.Payload)
	return q, err
}

// signRecall stores a first signature, or publishes with the second. seen is the ID of the recall that was waiting.
func (d *Desk) signRecall(ctx context.Context, r governance.Recall, seen string, by exchange.Administrator,
	sig gm.Signature) (published string, err error) {
	d.applying.Lock()
	defer d.applying.Unlock()
	waiting, err := d.waitingRecalls()
	if err != nil {
		return "", err
	}
	item, second := r.Form.Item, len(r.Bundle.Signatures) > 0
	if waiting[item].recall.ID != seen || second && waiting[item].Role == by.Role {
		return "", offer.Refuse("changed", "")
	}
	r.Bundle.Signatures = append(r.Bundle.Signatures, rule.Signature{Key: by.Key, Sig: sig})
	content, err := r.Bundle.Encode()
	if waiting[item] = (halfSigned{Content: content, Role: by.Role}); second && err == nil {
		delete(waiting, item)
		published = r.ID
		_, err = d.Recalls.Publish(ctx, content)
	}
	if err != nil {
		return "", err
	}
	return published, d.halfSigned.Put([]byte(recallsKey), waiting)
}
