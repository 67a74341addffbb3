package broker

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/party"
)

// refusal is a person's no to a department, for one purpose and holder. It lies under a tag
// of those and of the person, whom it does not name.
type refusal struct {
	Until  int64  `cbor:"1,keyasint"` // Unix ms: nobody asks them again before
	System string `cbor:"2,keyasint"` // that said so
}

// refusalKeys returns the names under which a person's no to a department is kept, one for
// each purpose.
func (b *Broker) refusalKeys(by exchange.Dept, of exchange.Refusal) (keys [][]byte, err error) {
	for _, p := range of.Purposes {
		d, err := b.cfg.Keys.LocalTag("refusal", []byte(string(by)+"\x00"+string(of.Provider)+"\x00"+string(p)+"\x00"+party.SubjectKey(of.Subject)))
		if err != nil {
			return nil, err
		}
		keys = append(keys, d[:])
	}
	return keys, nil
}

// Refuse records that a person has refused this department a consent, and returns until when
// it may not ask them again for any of these purposes.
func (b *Broker) Refuse(ctx context.Context, system string, f exchange.Refusal) (time.Time, error) {
	keys, err := b.refusalKeys(b.cfg.Self, f)
	if err == nil {
		err = b.silenced(ctx, system, f)
	}
	if err != nil {
		return time.Time{}, err
	}
	return b.keepRefusal(ctx, keys, system)
}

func (b *Broker) keepRefusal(ctx context.Context, keys [][]byte, system string) (time.Time, error) {
	law, err := b.party.Law(ctx)
	if err != nil {
		return time.Time{}, err
	}
	until := law.RefusalRests.From(b.cfg.Clock())
	var kept []Change
	for _, key := range keys {
		c, err := b.tables.refusals.Set(key, refusal{Until: until.UnixMilli(), System: system})
		if err != nil {
			return time.Time{}, err
		}
		kept = append(kept, c)
	}
	return until, b.db.Commit(kept...)
}

// Refused returns until when this department may not ask the person for one of the purposes;
// the zero time when it may.
func (b *Broker) Refused(ctx context.Context, system string, f exchange.Refusal) (until time.Time, err error) {
	keys, err := b.refusalKeys(b.cfg.Self, f)
	if err == nil {
		until, err = b.refusedUnder(keys)
	}
	if err == nil && !until.IsZero() {
		err = b.silenced(ctx, system, f)
	}
	if err != nil {
		return time.Time{}, err
	}
	return until, nil
}

// silenced records that a system says or learns of somebody that they have refused, before it does:
// a no in another's name keeps them from what they need for a month.
func (b *Broker) silenced(ctx context.Context, system string, f exchange.Refusal) error {
	return b.views.Record(ctx, exchange.Viewing{Action: "search", Entries: 1, Sight: exchange.BySystem, By: system, For: map[string]string{"refusals": string(f.Provider)}}, f.Subject.ID)
}

// Reconsider ends a refusal, because the person has come to an officer of this department and said
// that they agree after all. Nobody is asked for that: who has said no is left in peace, and whoever
// claims this stands on record.
func (b *Broker) Reconsider(ctx context.Context, system string, officer exchange.Operator, f exchange.Refusal) error {
	if err := b.party.RequireOfficer(ctx, "broker.Reconsider", officer); err != nil {
		return err
	}
	keys, err := b.refusalKeys(b.cfg.Self, f)
	if err != nil {
		return err
	}
	said := map[string]string{"agrees": string(f.Provider), exchange.LookedBy: string(officer)}
	if err := b.views.Record(ctx, exchange.Viewing{Action: "search", Entries: 1, Sight: exchange.BySystem, By: system, For: said}, f.Subject.ID); err != nil {
		return err
	}
	var gone []Change
	for _, key := range keys {
		gone = append(gone, b.tables.refusals.Unset(key))
	}
	return b.db.Commit(gone...)
}

func (b *Broker) refusedUnder(keys [][]byte) (until time.Time, err error) {
	for _, key := range keys {
		r, _, err := b.tables.refusals.Get(key)
		if err != nil {
			return time.Time{}, err
		}
		if at := party.FromMillis(r.Until); at.After(b.cfg.Clock()) && at.After(until) {
			until = at
		}
	}
	return until, nil
}

// mayAsk refuses a consent that the person was asked for although they had said no.
func (b *Broker) mayAsk(ctx context.Context, system string, c exchange.Covered) error {
	until, err := b.Refused(ctx, system, exchange.Refusal{Provider: c.Provider, Subject: c.Subject, Purposes: c.Purposes})
	if err != nil || until.IsZero() {
		return err
	}
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeRefused, Op: "broker.Register",
		Msg: "the person has refused this, and may be asked again from " + until.Format(time.RFC3339), Hint: "POST /api/v1/refusals/search says this before anybody asks them; where they come of their own accord and agree after all, POST /api/v1/refusals/end first"}
}
